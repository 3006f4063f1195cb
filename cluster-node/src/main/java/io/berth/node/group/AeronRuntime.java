package io.berth.node.group;

/** A node's running components and their assignment to threads. */
interface AeronRuntime extends AutoCloseable {
    /**
     * How long the driver outlives the consensus module, so that the log's end-of-stream reaches
     * the followers. They then start an election without waiting for the heartbeat timeout.
     */
    long END_OF_STREAM_MS = 300;

    /** Starts all components, and closes them again on failure. */
    void start();

    /** Stops the consensus module and, 300 ms later, service, archive and driver. Idempotent. */
    @Override
    void close();
}
