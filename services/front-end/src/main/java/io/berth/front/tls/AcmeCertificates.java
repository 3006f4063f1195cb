package io.berth.front.tls;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.front.PublicCertificate;
import io.berth.errors.Errors;
import io.berth.front.access.ServedCertificate;
import io.berth.routes.HostNames;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.RenewalLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A front end's copies of the certificates that the leader orders from an ACME server. A host gets
 * its first one during a handshake, and only if it may be published. Thread-safe.
 */
public final class AcmeCertificates implements AutoCloseable {
    private static final long PERIOD_MS = 250;
    private static final long HANDSHAKE_WAIT_S = 10;
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);
    private static final int MAX_WANTED = 1_024;

    private final List<String> apiNames;
    private final Function<String, CompletableFuture<Boolean>> isServed;
    private final Leader leader;
    private final Duration checkInterval;
    private final Consumer<String> log;
    private final StoredCertificates stored;
    private final Map<String, Host> hosts = new ConcurrentHashMap<>();
    private final BackgroundThread thread =
            new BackgroundThread("berth-front-acme", PERIOD_MS, this::keep);

    /** Null until the leader has told it, and empty if the cluster has none. */
    private volatile String account;

    /** Asks for a {@link PublicCertificate}. */
    public interface Leader {
        PublicCertificate get(String name) throws IOException;
    }

    private final class Host {
        private final RenewalLog renewals;

        /** Completes when waiting for the first certificate is of no more use. */
        private final CompletableFuture<Void> settled = new CompletableFuture<>();

        private volatile HeldCertificate held;
        private volatile boolean isInUse = true;

        /** The account under which it has last asked the leader. */
        private String askedFor;

        private long askFromNs = System.nanoTime();

        Host(final String name) {
            renewals = new RenewalLog(name + " at the public port", log);
        }

        HeldCertificate valid() {
            final HeldCertificate now = held;
            return now != null && now.issued().expires().isAfter(Instant.now()) ? now : null;
        }
    }

    /** Loads the stored certificates. {@code isServed} must not block. */
    public AcmeCertificates(
            final Path directory,
            final List<String> apiNames,
            final Function<String, CompletableFuture<Boolean>> isServed,
            final Leader leader,
            final Consumer<String> log) {
        this(directory, apiNames, isServed, leader, PublicCertificate.CHECK_INTERVAL, log);
    }

    AcmeCertificates(
            final Path directory,
            final List<String> apiNames,
            final Function<String, CompletableFuture<Boolean>> isServed,
            final Leader leader,
            final Duration checkInterval,
            final Consumer<String> log) {
        this.checkInterval = checkInterval;
        this.apiNames =
                apiNames.stream().filter(name -> !name.equals(HostNames.LOCAL_DOMAIN)).toList();
        this.isServed = isServed;
        this.leader = leader;
        this.log = log;
        stored = new StoredCertificates(directory, log);
        stored.load(any -> true)
                .forEach(
                        (name, issued) ->
                                hosts.computeIfAbsent(name, Host::new).held =
                                        new HeldCertificate(issued));
        thread.start();
    }

    /** Takes the thumbprint of the cluster's account, or an empty string. */
    public void onAccount(final String thumbprint) {
        account = thumbprint;
    }

    /** Returns the response to a challenge, or null without an account. */
    public String keyAuthorization(final String token) {
        final String known = account;
        return known == null || known.isEmpty() ? null : token + '.' + known;
    }

    private boolean isOn() {
        return keyAuthorization("") != null;
    }

    /** Completes with a host's certificate, or with null. */
    CompletableFuture<ServedCertificate> find(final String name) {
        final Host known = name == null ? null : hosts.get(name);
        final ServedCertificate valid = known == null ? null : known.valid();
        if (valid != null
                || name == null
                || !isOn()
                || known == null && hosts.size() >= MAX_WANTED) {
            return CompletableFuture.completedFuture(valid);
        }
        return serves(name)
                .exceptionally(unknown -> false)
                .thenCompose(
                        serves -> {
                            if (!serves) {
                                return CompletableFuture.completedFuture(null);
                            }
                            final Host host = hosts.computeIfAbsent(name, Host::new);
                            return host.settled
                                    .copy()
                                    .completeOnTimeout(null, HANDSHAKE_WAIT_S, TimeUnit.SECONDS)
                                    .thenApply(any -> host.valid());
                        });
    }

    private CompletableFuture<Boolean> serves(final String name) {
        return apiNames.contains(name)
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.completedFuture(name).thenCompose(isServed);
    }

    /** Returns when each certificate in use expires. */
    public Stream<Instant> expiries() {
        return hosts.values().stream()
                .filter(host -> host.isInUse)
                .map(host -> host.held)
                .filter(Objects::nonNull)
                .map(held -> held.issued().expires());
    }

    private void keep() {
        while (!thread.pause(PERIOD_MS)) {
            final String current = account;
            if (isOn()) {
                apiNames.forEach(name -> hosts.computeIfAbsent(name, Host::new));
                hosts.forEach(
                        (name, host) -> {
                            if (isDue(host, current) && !thread.isStopped()) {
                                refresh(name, host, current);
                            }
                        });
            } else if (current != null) {
                hosts.keySet().forEach(this::drop);
            }
        }
    }

    private static boolean isDue(final Host host, final String current) {
        return !current.equals(host.askedFor) || System.nanoTime() - host.askFromNs >= 0;
    }

    private void refresh(final String name, final Host host, final String current) {
        final IssuedCertificate before = host.held == null ? null : host.held.issued();
        host.askedFor = current;
        try {
            host.isInUse = serves(name).orTimeout(HANDSHAKE_WAIT_S, TimeUnit.SECONDS).join();
            if (!host.isInUse && host.valid() == null) {
                drop(name);
                return;
            }
            final PublicCertificate response =
                    host.isInUse ? leader.get(name) : new PublicCertificate("", "");
            if (!response.text().isEmpty()) {
                hold(name, host, IssuedCertificate.parse(response.text()));
            }
            if (!response.problem().isEmpty()) {
                throw new IOException(response.problem());
            }
            host.askFromNs = System.nanoTime() + pauseOf(host.valid()).toNanos();
        } catch (final IOException | RuntimeException failure) {
            // A missed check of a recent certificate is no failed renewal.
            if (before == null
                    || PublicCertificate.renewalOf(before.own()).isBefore(Instant.now())) {
                host.renewals.onFailure(before, Errors.causeOf(failure));
            }
            host.askFromNs = System.nanoTime() + PAUSE_AFTER_FAILURE.toNanos();
            host.settled.complete(null);
        }
    }

    /** The pause shrinks with the time that is left. */
    private Duration pauseOf(final HeldCertificate valid) {
        return valid == null
                ? Duration.ZERO
                : Collections.min(
                        List.of(
                                checkInterval,
                                Duration.between(Instant.now(), valid.issued().expires())
                                        .dividedBy(20)));
    }

    private void hold(final String name, final Host host, final IssuedCertificate issued) {
        if (host.held == null || !host.held.own().equals(issued.own())) {
            stored.save(name, issued);
            host.held = new HeldCertificate(issued);
            host.renewals.onIssued(issued);
        }
        host.settled.complete(null);
    }

    private void drop(final String name) {
        stored.delete(name);
        hosts.remove(name).settled.complete(null);
    }

    @Override
    public void close() {
        thread.close();
    }
}
