package io.berth.wire;

import io.berth.schemas.payload.BooleanType;
import io.berth.schemas.payload.CreditDecoder;

/**
 * The sender's flow control for a transfer (rule 42). Connected streams are reliable, so a timeout
 * resends no data: it sends an empty chunk, and the receiver reports any gap.
 */
public final class SendWindow {
    /** The result of {@link #next} if there is nothing to send now. */
    public static final int NOTHING = -1;

    private static final long ASK_NS = 250_000_000L;

    private int position;
    private int furthest;
    private int confirmed;
    private long upTo;
    private long sentNs;

    /** The last gap that was resent. Further reports of it are ignored until the next probe. */
    private int filledAt;

    /** Starts the transfer after the bytes that the receiver already has. */
    public void begin(final long nowNs, final int received, final long allowed) {
        position = received;
        furthest = received;
        confirmed = received;
        upTo = allowed;
        sentNs = nowNs;
        filledAt = NOTHING;
    }

    /** Returns the offset of the next chunk. */
    public int position() {
        return position;
    }

    /** Returns the number of bytes that the receiver has acknowledged. */
    public int confirmed() {
        return confirmed;
    }

    /** Applies a Credit message, unless it is outdated or acknowledges bytes never sent. */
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
     * Returns the length of the next chunk, 0 for a probe, or {@link #NOTHING}.
     *
     * @param available how many bytes of the content exist so far.
     */
    public int next(final long nowNs, final int available) {
        final long length = Math.min(PayloadLimits.CHUNK, Math.min(available, upTo) - position);
        if (length > 0) {
            return (int) length;
        }
        return confirmed < available && nowNs - sentNs >= ASK_NS ? 0 : NOTHING;
    }

    /** Records that the transport has accepted a chunk. */
    public void sent(final long nowNs, final int length) {
        position += length;
        furthest = Math.max(furthest, position);
        sentNs = nowNs;
        if (length == 0) {
            filledAt = NOTHING;
        }
    }
}
