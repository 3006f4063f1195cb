package io.berth.bench.latency;

/** Receives the progress of benchmark operations. */
public interface OperationListener {
    /** Called once per operation when its response arrives, which ends its measured latency. */
    void onAnswered(long operation);

    /**
     * Called once per operation, after {@link #onAnswered}, when its slot is free again. For a
     * decision, this is when the worker's Completed has been acknowledged.
     */
    void onFinished(long operation);
}
