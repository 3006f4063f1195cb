package io.berth.worker.protocol;

import java.util.Arrays;

/**
 * A large payload in memory that the worker wants back. A new array for each transfer would live
 * long enough to be moved by the collector, and such pauses are those of every small call. A copy
 * is made on the thread of the sandbox, and dies young.
 */
public final class PayloadLoan {
    private final int length;

    /** Null: they are given back. */
    private volatile byte[] bytes;

    private volatile boolean isOpen;

    PayloadLoan(final byte[] bytes, final int length) {
        this.bytes = bytes;
        this.length = length;
    }

    /** The payload to keep. Once at most, on any thread. */
    public byte[] take() {
        final byte[] copy = Arrays.copyOf(bytes, length);
        giveBack();
        return copy;
    }

    /**
     * In place of {@link #take}: the array that it starts, until {@link #giveBack}, which must
     * follow.
     */
    public byte[] open() {
        isOpen = true;
        return bytes;
    }

    public int length() {
        return length;
    }

    public void giveBack() {
        bytes = null;
    }

    boolean isOpen() {
        return isOpen;
    }

    boolean isOut() {
        return bytes != null;
    }
}
