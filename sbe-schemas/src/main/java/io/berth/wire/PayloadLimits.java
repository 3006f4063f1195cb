package io.berth.wire;

/** Size limits of payloads and results in bytes, and timeouts of their transfers (rule 42). */
public final class PayloadLimits {
    /** The maximum size in a single message, and the overall limit for schema version 1 peers. */
    public static final int INLINE = 65_536;

    /** The maximum size of a payload or of a result that is not streamed: AWS Lambda's 6 MB. */
    public static final int WHOLE = 6_291_556;

    /** The maximum size of a streamed result. */
    public static final int STREAMED = 200 << 20;

    /** The size of a full chunk. With their headers, two fit a datagram of 32 KiB. */
    public static final int CHUNK = (16 << 10) - 64;

    /**
     * Limits the chunks that a sender offers in one poll, so that small messages are not delayed.
     */
    public static final int CHUNKS_PER_POLL = 8;

    /** The maximum size of a payload that may wait at its worker (rule 65). */
    public static final int PIPELINED = 8 << 10;

    /** The most runs that may wait behind a booking's current run, from schema version 5. */
    public static final int SUCCESSORS = 15;

    /** The flow control window: how far a sender may be ahead of its receiver. */
    public static final int WINDOW = 256 << 10;

    /** The total size that a worker or client reassembles at a time. Further transfers wait. */
    public static final int REASSEMBLY = 64 << 20;

    /** A placement expires if no byte of its payload arrives for this long. */
    public static final long STANDSTILL_NS = 2_000_000_000L;

    /** A placement expires after this time even if its payload is still arriving. */
    public static final long LONGEST_TRANSFER_NS = 120_000_000_000L;

    private PayloadLimits() {}

    /** Returns {@link #WHOLE} for a configured limit of 6 MiB, and any other size unchanged. */
    public static int meantBy(final int size) {
        return size == 6 << 20 ? WHOLE : size;
    }
}
