package io.berth.worker.protocol;

import java.util.Arrays;

/**
 * Lends a reusable buffer with a large payload to a sandbox. A new array per transfer would live
 * long enough for the garbage collector to copy it, and those pauses would delay every small call.
 * A copy made on the sandbox's thread is short-lived.
 */
public final class PayloadLoan {
    private final int length;

    /** The buffer, or null once it has been returned. */
    private volatile byte[] bytes;

    private volatile boolean isOpen;

    PayloadLoan(final byte[] bytes, final int length) {
        this.bytes = bytes;
        this.length = length;
    }

    /** Copies the payload and returns the buffer. Call at most once, on any thread. */
    public byte[] take() {
        final byte[] copy = Arrays.copyOf(bytes, length);
        giveBack();
        return copy;
    }

    /**
     * Gives access to the buffer without a copy; the payload starts at index 0. The caller must
     * call {@link #giveBack} afterwards.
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
