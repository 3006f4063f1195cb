package io.berth.bench;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The state machine benchmarks, in the order in which they run. */
public enum HeartBenchmark {
    /** An Invoke and its Completed, for a function with idle sandboxes. */
    WARM_PAIR(WarmPairBenchmark.class, "warmPair", 1),

    /** An Invoke and a Completed, while many other calls are running. */
    IN_FLIGHT_PAIR(InFlightPairBenchmark.class, "inFlightPair", 1),

    /** The whole life cycle of a sandbox that serves one invocation. */
    COLD_START(ColdStartBenchmark.class, "coldStart", 1),

    /** An Invoke queued at a concurrency limit, and a Completed that wakes a queued call. */
    QUEUE_AND_WAKE(QueueAndWakeBenchmark.class, "queueAndWake", 1),

    /** All log entries caused by the death of a worker with 1,000 sandboxes. */
    WORKER_DEATH(WorkerDeathBenchmark.class, "workerDeath", 10),

    /** The cost per sandbox when the keep-alive of 1,000 sandboxes expires. */
    EXPIRY(ExpiryBenchmark.class, "expiry", 10),

    /** Writing a snapshot of the whole state to memory. */
    SNAPSHOT_WRITE(SnapshotBenchmark.class, "snapshotWrite", 2),

    /** Loading a snapshot of the whole state from memory. */
    SNAPSHOT_LOAD(SnapshotBenchmark.class, "snapshotLoad", 2);

    private final Class<?> type;
    private final String method;
    private final int iterationFactor;

    HeartBenchmark(final Class<?> type, final String method, final int iterationFactor) {
        this.type = type;
        this.method = method;
        this.iterationFactor = iterationFactor;
    }

    /** Returns the name used on the command line and in reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the regular expression that selects this benchmark in JMH. */
    String pattern() {
        return type.getName().replace(".", "\\.") + "\\." + method + "$";
    }

    /** Returns the multiplier for the configured iterations, above 1 for single-shot benchmarks. */
    int iterationFactor() {
        return iterationFactor;
    }

    /** Returns whether each iteration is a single operation. */
    boolean isOneShot() {
        return iterationFactor > 1;
    }

    public static List<String> names() {
        return Arrays.stream(values()).map(HeartBenchmark::label).toList();
    }
}
