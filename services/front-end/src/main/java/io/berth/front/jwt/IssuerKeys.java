package io.berth.front.jwt;

import com.nimbusds.jose.jwk.JWK;
import io.berth.concurrent.BackgroundThread;
import io.berth.concurrent.Throttle;
import io.berth.errors.Errors;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The keys of one allowed issuer. At most one fetch runs at a time, on a thread of its own, and no
 * method blocks. Thread-safe.
 */
final class IssuerKeys {
    private static final long REFRESH_NS = TimeUnit.MINUTES.toNanos(5);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(30);

    /** How long keys outlive their last fetch. API Gateway caches them for as long. */
    private static final long LIFETIME_NS = TimeUnit.HOURS.toNanos(2);

    /** Anybody can invent a key ID, so tokens cause a few fetches and then one in each period. */
    private static final long PACE_NS = TimeUnit.SECONDS.toNanos(5);

    private static final CompletableFuture<Void> IDLE = CompletableFuture.completedFuture(null);
    private static final int BURST = 3;
    private static final int MAX_REASON = 500;

    /** Whether tokens can be verified. {@code STALE} keys still serve, but their renewal fails. */
    enum State {
        CURRENT,
        STALE,
        UNAVAILABLE
    }

    private record Fetched(Map<String, List<JWK>> byId, long atNs) {}

    private final String issuer;
    private final ProviderClient client;
    private final LongSupplier clock;
    private final Consumer<String> log;
    private final Throttle failures;
    private volatile Fetched fetched;
    private volatile boolean isFailing;
    private CompletableFuture<Void> running = IDLE;
    private long dueNs;

    /** The time at which the fetches that tokens have caused are paid for. */
    private long pacedUntilNs;

    IssuerKeys(
            final String issuer,
            final ProviderClient client,
            final LongSupplier clock,
            final Consumer<String> log) {
        this.issuer = issuer;
        this.client = client;
        this.clock = clock;
        this.log = log;
        failures = new Throttle(REFRESH_NS, clock);
        dueNs = clock.getAsLong();
        pacedUntilNs = dueNs;
    }

    private boolean isUsable(final Fetched keys) {
        return keys != null && clock.getAsLong() - keys.atNs < LIFETIME_NS;
    }

    State state() {
        if (!isUsable(fetched)) {
            return State.UNAVAILABLE;
        }
        return isFailing ? State.STALE : State.CURRENT;
    }

    /** Returns the keys with this ID that may be used now. */
    List<JWK> withId(final String id) {
        final Fetched keys = fetched;
        return isUsable(keys) ? keys.byId.getOrDefault(id, List.of()) : List.of();
    }

    /** Completes after a fetch, or at once if tokens have caused too many. */
    synchronized CompletableFuture<Void> fetchForToken() {
        if (!running.isDone()) {
            return running;
        }
        final long nowNs = clock.getAsLong();
        final long owedNs = Math.max(0, pacedUntilNs - nowNs);
        if (owedNs > (BURST - 1) * PACE_NS) {
            return IDLE;
        }
        pacedUntilNs = nowNs + owedNs + PACE_NS;
        return start();
    }

    /** Starts a fetch if one is due, so that keys which the issuer has withdrawn stop working. */
    synchronized void refresh() {
        if (running.isDone() && clock.getAsLong() - dueNs >= 0) {
            start();
        }
    }

    private CompletableFuture<Void> start() {
        final CompletableFuture<Void> done = new CompletableFuture<>();
        BackgroundThread.daemon("berth-front-jwt-keys", () -> fetch(done)).start();
        running = done;
        return done;
    }

    private void fetch(final CompletableFuture<Void> done) {
        try {
            final Map<String, List<JWK>> byId =
                    client.keysOf(issuer, this::reportUnreadableKey).stream()
                            .filter(key -> key.getKeyID() != null)
                            .collect(Collectors.groupingBy(JWK::getKeyID));
            if (state() != State.CURRENT) {
                log.accept("has fetched the keys of the issuer " + issuer);
            }
            end(new Fetched(byId, clock.getAsLong()));
        } catch (final IOException | RuntimeException ex) {
            end(null);
            report(ex);
        } finally {
            done.complete(null);
        }
    }

    /** {@code result} is null if the fetch has failed. */
    private synchronized void end(final Fetched result) {
        isFailing = result == null;
        fetched = isFailing ? fetched : result;
        dueNs = clock.getAsLong() + (isFailing ? RETRY_NS : REFRESH_NS);
        running = IDLE;
    }

    /** A reason may quote the provider. */
    private static String quoted(final String reason) {
        return reason.substring(0, Math.min(reason.length(), MAX_REASON)).replaceAll("[^ -~]", "?");
    }

    private void reportUnreadableKey(final String description) {
        if (failures.admits("unreadable key")) {
            log.accept(
                    "the issuer %s has a key that cannot be used: %s"
                            .formatted(issuer, quoted(description)));
        }
    }

    private void report(final Exception failure) {
        final String reason = quoted(Errors.reason(failure));
        if (failures.admits(state() + reason)) {
            final String effect =
                    state() == State.STALE
                            ? "the previous keys serve for another %s min"
                                    .formatted(
                                            TimeUnit.NANOSECONDS.toMinutes(
                                                    fetched.atNs + LIFETIME_NS - clock.getAsLong()))
                            : "its tokens are refused";
            log.accept(
                    "cannot fetch the keys of the issuer %s, so %s: %s"
                            .formatted(issuer, effect, reason));
        }
    }
}
