package io.berth.placement.state;

/** Valid ranges for requests from peers and operators, and suggested retry delays. */
public final class Limits {
    static final long MIN_DURATION_NS = 1_000_000L;
    public static final long MAX_DURATION_NS = 24L * 3600 * 1_000_000_000L;
    static final long MAX_PERIOD_NS = 3600L * 1_000_000_000L;
    public static final int MAX_SCALE_UP = 1_000_000;
    public static final int MAX_WEIGHT = 10_000;
    public static final int MAX_NAME_BYTES = 64;
    public static final int MAX_CODE_BYTES = 256;
    public static final int MAX_ENDPOINT_BYTES = 64;
    public static final int MAX_WORKER_MEMORY_MB = 1 << 24;

    /** Maximum memory of a sandbox, 128 GiB, because its column has 17 bits. */
    public static final int MAX_MEMORY_MB = 1 << 17;

    public static final int MAX_WORKER_SANDBOXES = 1 << 16;
    public static final int MAX_ZONE = 63;
    public static final int MAX_PER_SANDBOX = 64;

    /** Requests no particular zone, as does every value above {@link #MAX_ZONE}. */
    public static final int ANY_ZONE = 255;

    public static final int MAX_SLOTS_PER_CLIENT = 4096;
    public static final int MAX_QUEUED = 1 << 20;

    public static final long RETRY_CONCURRENCY_NS = 50_000_000L;
    public static final long RETRY_QUEUE_NS = 100_000_000L;
    public static final long RETRY_CAPACITY_NS = 100_000_000L;
    public static final long RETRY_TABLE_NS = 1_000_000_000L;
    public static final long RETRY_HELLO_NS = 500_000_000L;

    private static final int NOT_ENCODABLE = Integer.MAX_VALUE;

    private Limits() {}

    public static boolean isDuration(final long ns) {
        return ns >= MIN_DURATION_NS && ns <= MAX_DURATION_NS;
    }

    /** Returns whether the value is a valid rate period: 1 ms to 1 h. */
    static boolean isPeriod(final long ns) {
        return ns >= MIN_DURATION_NS && ns <= MAX_PERIOD_NS;
    }

    /** Whether the text is 64 hex digits in lower case. */
    public static boolean isSha256(final String text) {
        boolean isHex = text != null && text.length() == 64;
        for (int i = 0; isHex && i < text.length(); i++) {
            isHex = "0123456789abcdef".indexOf(text.charAt(i)) >= 0;
        }
        return isHex;
    }

    public static boolean isIn(final long value, final long least, final long most) {
        return value >= least && value <= most;
    }

    /** Returns whether the text is 1 to {@code maxBytes} UTF-8 bytes without control characters. */
    public static boolean isName(final String text, final int maxBytes) {
        return text != null && !text.isEmpty() && utf8Length(text) <= maxBytes;
    }

    /** Returns the UTF-8 length, or MAX_VALUE for control characters or unpaired surrogates. */
    public static int utf8Length(final String text) {
        int bytes = 0;
        for (int i = 0; i < text.length(); i++) {
            final char c = text.charAt(i);
            if (c < ' ' || c == 0x7f) {
                return NOT_ENCODABLE;
            } else if (c < 0x80) {
                bytes += 1;
            } else if (c < 0x800) {
                bytes += 2;
            } else if (!Character.isSurrogate(c)) {
                bytes += 3;
            } else if (Character.isHighSurrogate(c)
                    && i + 1 < text.length()
                    && Character.isLowSurrogate(text.charAt(i + 1))) {
                bytes += 4;
                i++;
            } else {
                return NOT_ENCODABLE;
            }
        }
        return bytes;
    }
}
