package io.berth.wire;

import io.berth.schemas.payload.ChunkDecoder;

/** The receiver's side of a transfer (rule 42): takes each byte once, in order, within credit. */
public final class ReceiveWindow {
    private int received;
    private int upTo;
    private boolean hasGap;
    private boolean isCreditDue;

    /** Bytes that have come without a gap. */
    public int received() {
        return received;
    }

    /** Bytes that may be sent in all. */
    public int upTo() {
        return upTo;
    }

    boolean hasGap() {
        return hasGap;
    }

    /**
     * @param chunk whose checksum is right.
     * @return how many bytes at its end are new, and now count as received.
     */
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

    /** Whether half of the credit is used, so that more is worth a message. */
    public boolean runsLow() {
        return upTo - received <= PayloadLimits.WINDOW / 2;
    }

    /** There is room for so many bytes in all. Credit is never taken back. */
    public void allow(final int total) {
        if (total > upTo) {
            upTo = total;
            isCreditDue = true;
        }
    }

    public boolean isCreditDue() {
        return isCreditDue;
    }

    /** Whether the sender is to be told where the transfer stands. */
    public void creditDue(final boolean isDue) {
        isCreditDue = isDue;
    }
}
