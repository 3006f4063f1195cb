package io.berth.front.url;

import io.berth.front.cell.FunctionName;
import io.berth.front.http.Routes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The settings of the URLs in use, at most a second old. Those of a busy URL are read ahead, so its
 * calls do not wait. Any thread.
 */
public final class UrlDirectory {
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MOST = 4_096;

    private final Function<FunctionUrl, UrlSettings> cell;
    private final LongSupplier clock;
    private final Executor forKnown;

    /** Anybody can ask for URLs that do not exist: these wait by themselves. */
    private final Executor forUnknown;

    private final Map<FunctionUrl, Known> known = new HashMap<>();
    private final Map<FunctionUrl, CompletableFuture<UrlSettings>> reading = new HashMap<>();

    private record Known(UrlSettings settings, long askedNs) {}

    /**
     * @param cell blocks; gives null where there is no such URL.
     */
    public UrlDirectory(final Function<FunctionUrl, UrlSettings> cell) {
        this(
                cell,
                System::nanoTime,
                Routes.pool("berth-front-urls", 1),
                Routes.pool("berth-front-new-urls", 1));
    }

    UrlDirectory(
            final Function<FunctionUrl, UrlSettings> cell,
            final LongSupplier clock,
            final Executor forKnown,
            final Executor forUnknown) {
        this.cell = cell;
        this.clock = clock;
        this.forKnown = forKnown;
        this.forUnknown = forUnknown;
    }

    /** Completes with null where there is no such URL. */
    synchronized CompletableFuture<UrlSettings> find(final FunctionUrl url) {
        final Known last = known.get(url);
        final long ageNs = last == null ? VALID_NS : clock.getAsLong() - last.askedNs;
        if (ageNs >= VALID_NS / 2 && !reading.containsKey(url)) {
            final CompletableFuture<UrlSettings> answer = new CompletableFuture<>();
            (last == null ? forUnknown : forKnown).execute(() -> read(url, answer));
            reading.put(url, answer);
        }
        return ageNs < VALID_NS
                ? CompletableFuture.completedFuture(last.settings)
                : reading.get(url);
    }

    private void read(final FunctionUrl url, final CompletableFuture<UrlSettings> answer) {
        final long askedNs = clock.getAsLong();
        try {
            final UrlSettings settings = cell.apply(url);
            keep(url, answer, settings == null ? null : new Known(settings, askedNs));
            answer.complete(settings);
        } catch (final RuntimeException ex) {
            keep(url, answer, null);
            answer.completeExceptionally(ex);
        }
    }

    private synchronized void keep(
            final FunctionUrl url, final CompletableFuture<UrlSettings> answer, final Known news) {
        if (reading.remove(url, answer)) {
            if (known.size() >= MOST) {
                known.clear();
            }
            known.compute(url, (same, before) -> news);
        }
    }

    /** This front end has changed the function: what was read before does not count. */
    public synchronized void forget(final FunctionName function) {
        final Predicate<FunctionUrl> isIts =
                url ->
                        url.function().tenant().equals(function.tenant())
                                && url.function().name().equals(function.name());
        known.keySet().removeIf(isIts);
        reading.keySet().removeIf(isIts);
    }
}
