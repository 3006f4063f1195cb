package io.berth.worker.protocol;

import io.berth.wire.SendWindow;

/** The bytes of a result that the caller has not acknowledged. May outlive its run (rule 43). */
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

    /** The connection on which the last credit arrived; valid if {@link #isAskedFor}. */
    long chunksTo;

    boolean isAskedFor;
    long heardNs;

    /** The outcome to send after the last byte, or null while the run is active. */
    KeptResult end;

    byte[] bytes = KeptResult.EMPTY;

    /** The offset of {@code bytes[0]} within the whole result. */
    int base;

    int length;

    /** Bytes that {@link Collectors} has not yet acknowledged to the run, which pauses it. */
    int untaken;

    /** Creates the delivery for the slot's current run. */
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
