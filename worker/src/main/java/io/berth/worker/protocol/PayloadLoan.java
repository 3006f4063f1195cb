package io.berth.worker.protocol;

import java.util.Arrays;

/**
 * A large payload in memory that the worker wants back. A new array for each transfer would live
 * long enough to be moved by the collector, and such pauses are those of every small call. The copy
 * is made on the thread of the sandbox, and dies young.
 */
public final class PayloadLoan {
    private final int length;

    /** Null: they are given back. */
    private volatile byte[] bytes;

    PayloadLoan(final byte[] bytes, final int length) {
        this.bytes = bytes;
        this.length = length;
    }

    /** The payload to keep. Once at most, on any thread. */
    public byte[] take() {
        final byte[] copy = Arrays.copyOf(bytes, length);
        bytes = null;
        return copy;
    }

    boolean isOut() {
        return bytes != null;
    }
}
