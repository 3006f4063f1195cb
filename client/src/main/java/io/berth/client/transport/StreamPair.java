package io.berth.client.transport;

/** A pair of streams between a client and a worker. Chunks have their own (rule 42). */
public enum StreamPair {
    /** Carries placements, and payloads and results that fit one message. */
    SMALL(
            PayloadChannels.RUN_STREAM_ID,
            PayloadChannels.ANSWER_STREAM_ID,
            PayloadChannels.TERM_LENGTH),
    /** Carries chunks and credits. All transfers together have at most half a term in flight. */
    BULK(13, 14, 256 * 1024);

    /** Stream id from client to worker. */
    public final int toWorker;

    /** Stream id from worker to client. */
    public final int toClient;

    final int termLength;

    StreamPair(final int toWorker, final int toClient, final int termLength) {
        this.toWorker = toWorker;
        this.toClient = toClient;
        this.termLength = termLength;
    }
}
