package io.berth.worker.protocol;

import io.berth.schemas.payload.OpenRunDecoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.wire.ReceiveWindow;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A payload on its way to a slot. Its run has not begun (rule 22). */
final class Arrival {
    final long id;
    final RunSlot slot;
    final int length;
    final long openedNs;

    /** A copy of the OpenRun, which is judged again when the payload is whole. */
    final OpenRunDecoder open = new OpenRunDecoder();

    final RunDecoder run = new RunDecoder();

    ReceiveWindow window = new ReceiveWindow();

    /** Null: it waits for memory. */
    MutableDirectBuffer bytes;

    /** Of those bytes to the sandbox; null: there was none. */
    PayloadLoan loan;

    long replyTo;
    long creditTo;
    long movedNs;

    /** Its token is revoked as soon as the transfer is over, after its run has begun if it can. */
    boolean isRevoked;

    Arrival(
            final long id,
            final RunSlot slot,
            final OpenRunDecoder opened,
            final RunDecoder inner,
            final long nowNs) {
        this.id = id;
        this.slot = slot;
        length = (int) opened.transferLength();
        openedNs = nowNs;
        movedNs = nowNs;
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[opened.sbeDecodedLength()]);
        copy.putBytes(0, opened.buffer(), opened.offset(), copy.capacity());
        open.wrap(copy, 0, OpenRunDecoder.BLOCK_LENGTH, opened.actingVersion());
        run.wrap(
                copy,
                inner.offset() - opened.offset(),
                RunDecoder.BLOCK_LENGTH,
                inner.actingVersion());
    }

    boolean isWhole() {
        return window.received() == length;
    }

    /** It is over: whether its sandbox has yet to read its bytes. */
    boolean isLent() {
        return loan != null && loan.isOut();
    }

    /** Its run has ended without a look at the bytes that were lent. */
    boolean isForsaken() {
        return (slot.runningToken != run.token() || slot.sequence != run.sequence())
                && !loan.isOpen();
    }

    /** Whether the other, under a later placement, can go on from here. */
    boolean isBeginningOf(final Arrival other) {
        return !isWhole()
                && run.clientId() == other.run.clientId()
                && open.payloadId() == other.open.payloadId()
                && length == other.length;
    }
}
