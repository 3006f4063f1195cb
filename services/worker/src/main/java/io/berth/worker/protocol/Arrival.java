package io.berth.worker.protocol;

import io.berth.schemas.payload.OpenRunDecoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.wire.ReceiveWindow;
import org.agrona.MutableDirectBuffer;

/** An incoming chunked payload for a slot. Its run has not started yet (rule 22). */
final class Arrival {
    final long id;
    final RunSlot slot;
    final int length;
    final long openedNs;

    /** A copy of the OpenRun message, which is admitted again once the payload is complete. */
    final RunCopy copy = new RunCopy();

    final RunDecoder run = copy.run;

    ReceiveWindow window = new ReceiveWindow();

    /** The reassembly buffer, or null while the transfer waits for memory. */
    MutableDirectBuffer bytes;

    /** The loan of the buffer to the sandbox, or null if it was not lent. */
    PayloadLoan loan;

    long replyTo;
    long creditTo;
    long movedNs;

    /** Whether to revoke the token when the transfer ends, after its run had a chance to start. */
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
        copy.set(opened, inner);
    }

    boolean isWhole() {
        return window.received() == length;
    }

    /** Whether the sandbox still holds the buffer of this finished transfer. */
    boolean isLent() {
        return loan != null && loan.isOut();
    }

    /** Whether the run finished without ever opening the lent buffer. */
    boolean isForsaken() {
        return (slot.runningToken != run.token() || slot.sequence != run.sequence())
                && !loan.isOpen();
    }

    /** Whether the other transfer, under a later placement, can resume from this partial one. */
    boolean isBeginningOf(final Arrival other) {
        return !isWhole()
                && run.clientId() == other.run.clientId()
                && copy.open.payloadId() == other.copy.open.payloadId()
                && length == other.length;
    }
}
