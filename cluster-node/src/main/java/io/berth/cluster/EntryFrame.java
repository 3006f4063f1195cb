package io.berth.cluster;

/** The metadata of the log entry being applied. One instance is reused for all entries. */
final class EntryFrame {
    long timestampNs;
    long sessionId;
    long principalHash;
    int templateId;
    int blockLength;
    int version;
    private boolean dispatched;

    void begin(final long timestampNs, final long sessionId, final long principalHash) {
        this.timestampNs = timestampNs;
        this.sessionId = sessionId;
        this.principalHash = principalHash;
        templateId = -1;
        blockLength = 0;
        version = 0;
        dispatched = false;
    }

    void header(final int templateId, final int blockLength, final int version) {
        this.templateId = templateId;
        this.blockLength = blockLength;
        this.version = version;
    }

    /** Marks the end of decoding: later failures are the state machine's (rule 32). */
    void dispatching() {
        dispatched = true;
    }

    boolean isDispatched() {
        return dispatched;
    }
}
