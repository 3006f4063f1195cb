package io.berth.worker.protocol;

import io.berth.wire.SendWindow;

/** Bytes of a result that its caller has yet to confirm. It may outlast its run (rule 43). */
final class Delivery {
    final RunSlot slot;
    final long token;
    final long sequence;
    final int requestSlot;
    final boolean isStream;
    final String contentType;
    final SendWindow window = new SendWindow();

    long id;
    long replyTo;
    boolean isOfferDue;

    /** The way by which the last credit came, if {@link #isAskedFor}. */
    long chunksTo;

    boolean isAskedFor;
    long heardNs;

    /** The end that follows the last byte; null: the run goes on. */
    KeptResult end;

    byte[] bytes = KeptResult.EMPTY;

    /** Position in the result of the first of {@link #bytes}. */
    int base;

    int length;

    /** Bytes for which its run is held back by {@link Collectors}. */
    int untaken;

    /** Of the run that goes on in the slot. */
    Delivery(final RunSlot slot) {
        this.slot = slot;
        token = slot.runningToken;
        sequence = slot.sequence;
        requestSlot = slot.requestSlot;
        isStream = slot.output.wantsStream;
        contentType = slot.output.attributes.contentType();
    }

    void offerTo(final long caller) {
        replyTo = caller;
        isOfferDue = true;
    }

    void append(final byte[] part) {
        if (length - base + part.length > bytes.length) {
            final int needed = length - window.confirmed();
            final int wanted = needed + needed / 2 + part.length;
            final byte[] room = wanted > bytes.length ? new byte[wanted] : bytes;
            System.arraycopy(bytes, window.confirmed() - base, room, 0, needed);
            bytes = room;
            base = window.confirmed();
        }
        System.arraycopy(part, 0, bytes, length - base, part.length);
        length += part.length;
    }

    boolean isConfirmed() {
        return window.confirmed() == length;
    }
}
