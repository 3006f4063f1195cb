package io.berth.wire;

import io.berth.schemas.payload.ChunkDecoder;

/** The receiver's flow control for a transfer (rule 42): accepts each byte once and in order. */
public final class ReceiveWindow {
    private int received;
    private int upTo;
    private boolean hasGap;
    private boolean isCreditDue;

    /** Returns the number of contiguous bytes received. */
    public int received() {
        return received;
    }

    /** Returns the credit: the total number of bytes that the sender may send. */
    public int upTo() {
        return upTo;
    }

    boolean hasGap() {
        return hasGap;
    }

    /** Accepts a verified chunk, and returns how many bytes at its end are new. */
    public int take(final ChunkDecoder chunk) {
        final long end = chunk.position() + chunk.bodyLength();
        hasGap = chunk.position() > received;
        if (hasGap || end <= received || end > upTo) {
            isCreditDue = true;
            return 0;
        }
        final int fresh = (int) end - received;
        received = (int) end;
        return fresh;
    }

    /** Whether at most half a window of credit is left, so that more should be granted. */
    public boolean runsLow() {
        return upTo - received <= PayloadLimits.WINDOW / 2;
    }

    /** Raises the credit to this total number of bytes. Credit never shrinks. */
    public void allow(final int total) {
        if (total > upTo) {
            upTo = total;
            isCreditDue = true;
        }
    }

    public boolean isCreditDue() {
        return isCreditDue;
    }

    /** Sets whether a Credit message must be sent to the sender. */
    public void creditDue(final boolean isDue) {
        isCreditDue = isDue;
    }
}
