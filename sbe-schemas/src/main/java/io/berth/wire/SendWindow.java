package io.berth.wire;

import io.berth.schemas.payload.BooleanType;
import io.berth.schemas.payload.CreditDecoder;

/**
 * The sender's side of a transfer (rule 42). Streams lose nothing while they stand, so no byte is
 * sent again for a timer: an empty chunk asks, and the receiver says if there is a gap.
 */
public final class SendWindow {
    /** Nothing is to be sent now. */
    public static final int NOTHING = -1;

    private static final long ASK_NS = 250_000_000L;

    private int position;
    private int furthest;
    private int confirmed;
    private long upTo;
    private long sentNs;

    /** Every chunk behind a gap tells of it: it is filled once, until it is asked for again. */
    private int filledAt;

    /** Begins behind what the receiver has already. */
    public void begin(final long nowNs, final int received, final long allowed) {
        position = received;
        furthest = received;
        confirmed = received;
        upTo = allowed;
        sentNs = nowNs;
        filledAt = NOTHING;
    }

    /** Where the next chunk begins. */
    public int position() {
        return position;
    }

    /** Bytes that are never needed again. */
    public int confirmed() {
        return confirmed;
    }

    /** One that is outdated, or confirms what was never sent, changes nothing. */
    public void onCredit(final CreditDecoder credit) {
        if (credit.received() < confirmed || credit.received() > furthest) {
            return;
        }
        confirmed = (int) credit.received();
        upTo = Math.max(upTo, credit.upTo());
        position = Math.max(position, confirmed);
        if (credit.hasGap() == BooleanType.TRUE && filledAt != confirmed) {
            position = confirmed;
            filledAt = confirmed;
        }
    }

    /**
     * @param available bytes that there are so far, from the start.
     * @return length of the chunk to send, which may be 0, or {@link #NOTHING}.
     */
    public int next(final long nowNs, final int available) {
        final long length = Math.min(PayloadLimits.CHUNK, Math.min(available, upTo) - position);
        if (length > 0) {
            return (int) length;
        }
        return confirmed < available && nowNs - sentNs >= ASK_NS ? 0 : NOTHING;
    }

    /** The transport has taken the chunk. */
    public void sent(final long nowNs, final int length) {
        position += length;
        furthest = Math.max(furthest, position);
        sentNs = nowNs;
        if (length == 0) {
            filledAt = NOTHING;
        }
    }
}
