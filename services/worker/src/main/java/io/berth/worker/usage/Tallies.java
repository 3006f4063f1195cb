package io.berth.worker.usage;

import io.berth.control.Trials;
import io.berth.control.activity.CallStats;
import io.berth.control.activity.FunctionVersion;
import io.berth.control.activity.Increment;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.wire.Qualifier;
import io.berth.worker.protocol.CallMeter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Counts on the worker's thread, where a run only adds to a few fields. It hands the increments
 * over in batches, and other threads do the rest.
 */
public final class Tallies implements CallMeter {
    /** Leaves 300 ms for a report to reach the store within a second of the call's end. */
    static final long BATCH_NS = TimeUnit.MILLISECONDS.toNanos(700);

    private final Consumer<List<Increment>> consumer;
    private final Map<Key, Counts> open = new HashMap<>();
    private final List<Counts> changed = new ArrayList<>();
    private boolean isDueSet;
    private long dueNs;

    private record Key(FunctionVersion of, int memoryMb) {}

    /** Returns tallies whose counts go nowhere. */
    public static Tallies discarding() {
        return new Tallies(batch -> {});
    }

    Tallies(final Consumer<List<Increment>> consumer) {
        this.consumer = consumer;
    }

    @Override
    public Tally open(final StartSandboxDecoder command) {
        final String given = command.name();
        final boolean isTrial = command.provisioned() == 1 && Trials.isTrial(given);
        final String name = isTrial ? given.substring(0, given.lastIndexOf(':')) : given;
        command.skipCode();
        final String tenant = command.tenant();
        final Counts counts =
                open.computeIfAbsent(
                        new Key(
                                new FunctionVersion(
                                        tenant,
                                        Qualifier.withoutVersion(name),
                                        Qualifier.versionIn(name)),
                                (int) command.memoryMb()),
                        Counts::new);
        counts.sandboxes++;
        return isTrial ? new TrialTally(counts) : counts;
    }

    /** Bills a trial to its function, but keeps its start out of the figures of the live code. */
    private record TrialTally(Tally function) implements Tally {
        @Override
        public void onRan(final RunEnd end, final long ranNs) {
            function.onRan(end, ranNs);
        }

        @Override
        public void onCpu(final long usedNs) {
            function.onCpu(usedNs);
        }

        @Override
        public void close() {
            function.close();
        }
    }

    /** Hands over a batch if one is due. */
    public void poll(final long nowNs) {
        if (isDueSet && nowNs - dueNs >= 0) {
            flush();
        } else if (!isDueSet && !changed.isEmpty()) {
            isDueSet = true;
            dueNs = nowNs + BATCH_NS;
        }
    }

    /** Returns the time until the next batch is due, at most {@code mostNs}. */
    public long untilDueNs(final long nowNs, final long mostNs) {
        return isDueSet ? Math.max(0, Math.min(mostNs, dueNs - nowNs)) : mostNs;
    }

    void flush() {
        isDueSet = false;
        if (!changed.isEmpty()) {
            final List<Increment> batch = new ArrayList<>(changed.size());
            for (final Counts counts : changed) {
                batch.add(counts.take());
            }
            changed.clear();
            consumer.accept(batch);
        }
    }

    private final class Counts implements Tally {
        private final Key key;
        private final long[] durations = new long[CallStats.BUCKETS];
        private int sandboxes;
        private boolean isChanged;
        private long invocations;
        private long errors;
        private long timeouts;
        private long coldStarts;
        private long failedStarts;
        private long durationNs;
        private long cpuNs;
        private long peakBytes;

        Counts(final Key key) {
            this.key = key;
        }

        @Override
        public void onStarted(final boolean isProvisioned) {
            coldStarts += isProvisioned ? 0 : 1;
            change();
        }

        @Override
        public void onStartFailed() {
            failedStarts++;
            change();
        }

        @Override
        public void onRan(final RunEnd end, final long ranNs) {
            invocations++;
            errors += end == RunEnd.FAILED || end == RunEnd.TIMED_OUT ? 1 : 0;
            timeouts += end == RunEnd.TIMED_OUT ? 1 : 0;
            durationNs += ranNs;
            durations[CallStats.bucketOf(ranNs)]++;
            change();
        }

        @Override
        public void onCpu(final long usedNs) {
            cpuNs += usedNs;
            change();
        }

        @Override
        public void onMemory(final long bytes) {
            peakBytes = Math.max(peakBytes, bytes);
        }

        @Override
        public void close() {
            if (--sandboxes == 0) {
                open.remove(key);
            }
        }

        private void change() {
            if (!isChanged) {
                isChanged = true;
                changed.add(this);
            }
        }

        Increment take() {
            int used = durations.length;
            while (used > 0 && durations[used - 1] == 0) {
                used--;
            }
            final CallStats stats =
                    new CallStats(
                            invocations,
                            errors,
                            timeouts,
                            coldStarts,
                            failedStarts,
                            durationNs,
                            cpuNs,
                            peakBytes,
                            Arrays.copyOf(durations, used));
            isChanged = false;
            invocations = 0;
            errors = 0;
            timeouts = 0;
            coldStarts = 0;
            failedStarts = 0;
            durationNs = 0;
            cpuNs = 0;
            peakBytes = 0;
            Arrays.fill(durations, 0);
            return new Increment(key.of, key.memoryMb, stats);
        }
    }
}
