package io.berth.wire;

/** Sizes of payloads and results in bytes, and times of their transfers (rule 42). */
public final class PayloadLimits {
    /** What travels in one message; all that peers of schema version 1 can take. */
    public static final int INLINE = 65_536;

    /** A payload, or a result that comes whole: the 6 MB of AWS Lambda. */
    public static final int WHOLE = 6_291_556;

    /** A result that its caller reads as a stream. */
    public static final int STREAMED = 200 << 20;

    /** One message of a transfer. */
    public static final int CHUNK = 16 << 10;

    /** A sender is so far ahead of its receiver at most. */
    public static final int WINDOW = 256 << 10;

    /** What a worker, or a client, puts together at a time. Further transfers wait. */
    public static final int REASSEMBLY = 64 << 20;

    /** A placement expires when no byte of its payload has come for so long. */
    public static final long STANDSTILL_NS = 2_000_000_000L;

    /** It expires after this, however its payload trickles. */
    public static final long LONGEST_TRANSFER_NS = 120_000_000_000L;

    private PayloadLimits() {}

    /** The limit that somebody means by this size: 6 MiB stands for {@link #WHOLE}. */
    public static int meantBy(final int size) {
        return size == 6 << 20 ? WHOLE : size;
    }
}
