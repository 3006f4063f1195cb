package io.berth.worker.protocol;

import io.berth.schemas.payload.BooleanType;
import io.berth.schemas.payload.OpenRunDecoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.wire.CallAttributes;
import org.agrona.DirectBuffer;

/**
 * Payload and attributes of a run, however they came. Reused: valid during {@link
 * SandboxRuntime#run} only, but for what {@link #takePayload}, {@link #lendPayload} and {@link
 * #attributes} return.
 */
public final class RunInput {
    private DirectBuffer payload;
    private int offset;
    private int length;
    private boolean isTransferred;

    /** Null: the payload was not lent. */
    PayloadLoan loan;

    /** Null: the Run came alone. */
    OpenRunDecoder open;

    /** The body of this Run, without attributes. */
    public RunInput wrap(final RunDecoder run) {
        payload = run.buffer();
        offset = run.limit() + RunDecoder.bodyHeaderLength();
        length = run.bodyLength();
        isTransferred = false;
        loan = null;
        open = null;
        return this;
    }

    /** The payload has come in chunks, and is at the start of this array's buffer. */
    void transferred(final DirectBuffer whole) {
        payload = whole;
        offset = 0;
        length = (int) open.transferLength();
        isTransferred = true;
    }

    /** Whether the payload is still to come in chunks. */
    boolean isAwaited() {
        return open != null && open.transferLength() > 0 && !isTransferred;
    }

    boolean isTransferred() {
        return isTransferred;
    }

    public DirectBuffer payload() {
        return payload;
    }

    public int payloadOffset() {
        return offset;
    }

    public int payloadLength() {
        return length;
    }

    /** A large payload without copying it now; null for one that came in a single message. */
    public PayloadLoan lendPayload() {
        if (isTransferred && loan == null) {
            loan = new PayloadLoan(payload.byteArray(), length);
        }
        return loan;
    }

    /** A copy of the payload. */
    public byte[] takePayload() {
        final byte[] copy = new byte[length];
        payload.getBytes(offset, copy);
        return copy;
    }

    /** Whether the caller reads the result as it comes. A function may stream in any case. */
    public boolean wantsStream() {
        return open != null && open.wantsStream() == BooleanType.TRUE;
    }

    /** Decodes them, to keep; {@link CallAttributes#NONE} itself if the Run came alone. */
    public CallAttributes attributes() {
        if (open == null) {
            return CallAttributes.NONE;
        }
        final boolean wantsLogTail = open.wantsLogTail() == BooleanType.TRUE;
        final CallAttributes.Attempt identity =
                new CallAttributes.Attempt(open.identity(), open.roster(), open.attempt());
        open.sbeRewind().skipRun();
        try {
            return new CallAttributes(
                    open.requestId(),
                    open.invokedArn(),
                    open.traceId(),
                    open.clientContext(),
                    wantsLogTail,
                    identity);
        } catch (final IllegalArgumentException tooLong) {
            return new CallAttributes("", "", "", "", wantsLogTail, identity);
        }
    }
}
