package io.berth.control.activity;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/** Keeps the last hour of each version, by minute. Thread-safe. */
public final class ActivityBook {
    /** Beyond this number, the version that has been idle for longest is forgotten. */
    public static final int MAX_VERSIONS = 4_096;

    private static final long MINUTE_MS = 60_000;

    /** In the order of their last increment. */
    private final Map<FunctionVersion, Timeline> timelines = new LinkedHashMap<>();

    private record Slice(long timeMs, CallStats stats) {}

    private static final class Timeline {
        final String source = Long.toHexString(ThreadLocalRandom.current().nextLong());
        final Deque<Slice> recent = new ArrayDeque<>(1);
        final Deque<Slice> minutes = new ArrayDeque<>(1);
        CallStats total = CallStats.ZERO;

        void add(final CallStats stats, final long nowMs) {
            forget(nowMs);
            total = total.plus(stats);
            recent.add(new Slice(nowMs, stats));
            final long minuteMs = minuteOf(nowMs);
            final boolean isSameMinute = !minutes.isEmpty() && minutes.getLast().timeMs == minuteMs;
            minutes.add(
                    new Slice(
                            minuteMs,
                            isSameMinute ? minutes.removeLast().stats.plus(stats) : stats));
        }

        /** Also drops what lies in the future, which it does after the clock was set back. */
        void forget(final long nowMs) {
            recent.removeIf(
                    slice ->
                            slice.timeMs <= nowMs - VersionActivity.RECENT_MS
                                    || slice.timeMs > nowMs);
            minutes.removeIf(slice -> indexOf(slice, nowMs) < 0 || slice.timeMs > nowMs);
        }
    }

    private final LongSupplier clockMs;

    public ActivityBook(final LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    private static long minuteOf(final long timeMs) {
        return timeMs - Math.floorMod(timeMs, MINUTE_MS);
    }

    private static long indexOf(final Slice minute, final long nowMs) {
        return Activity.MINUTES - 1 - (minuteOf(nowMs) - minute.timeMs) / MINUTE_MS;
    }

    public synchronized void add(final List<Increment> batch) {
        final long nowMs = clockMs.getAsLong();
        for (final Increment increment : batch) {
            final Timeline timeline =
                    Objects.requireNonNullElseGet(timelines.remove(increment.of()), Timeline::new);
            timeline.add(increment.stats(), nowMs);
            timelines.put(increment.of(), timeline);
        }
        final Iterator<Timeline> oldest = timelines.values().iterator();
        while (oldest.hasNext()) {
            final Timeline timeline = oldest.next();
            timeline.forget(nowMs);
            if (timelines.size() <= MAX_VERSIONS && !timeline.minutes.isEmpty()) {
                return;
            }
            oldest.remove();
        }
    }

    public synchronized Activity query(final ActivityQuery query) {
        final long nowMs = clockMs.getAsLong();
        final List<VersionActivity> versions = new ArrayList<>();
        final CallStats[] minutes = new CallStats[Activity.MINUTES];
        Arrays.fill(minutes, CallStats.ZERO);
        timelines.forEach(
                (of, timeline) -> {
                    timeline.forget(nowMs);
                    if (query.covers(of.tenant(), of.function()) && !timeline.minutes.isEmpty()) {
                        for (final Slice minute : timeline.minutes) {
                            final int index = (int) indexOf(minute, nowMs);
                            minutes[index] = minutes[index].plus(minute.stats);
                        }
                        versions.add(
                                new VersionActivity(
                                        of.tenant(),
                                        of.function(),
                                        of.version(),
                                        sum(timeline.recent),
                                        sum(timeline.minutes),
                                        query.function().isEmpty()
                                                ? Map.of()
                                                : Map.of(timeline.source, timeline.total)));
                    }
                });
        return new Activity(versions, List.of(minutes), Map.of());
    }

    private static CallStats sum(final Deque<Slice> slices) {
        return slices.stream().map(Slice::stats).reduce(CallStats.ZERO, CallStats::plus);
    }
}
