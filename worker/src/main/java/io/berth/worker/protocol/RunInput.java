package io.berth.worker.protocol;

import io.berth.schemas.payload.BooleanType;
import io.berth.schemas.payload.OpenRunDecoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.wire.CallAttributes;
import org.agrona.DirectBuffer;

/**
 * Payload and attributes of a run, however they came. Reused: valid during {@link
 * SandboxRuntime#run} only, but for what {@link #takePayload} and {@link #attributes} return.
 */
public final class RunInput {
    private DirectBuffer payload;
    private int offset;
    private int length;
    private boolean isTransferred;
    private boolean isTaken;

    /** Null: the Run came alone. */
    OpenRunDecoder open;

    /** The body of this Run, without attributes. */
    public RunInput wrap(final RunDecoder run) {
        payload = run.buffer();
        offset = run.limit() + RunDecoder.bodyHeaderLength();
        length = run.bodyLength();
        isTransferred = false;
        isTaken = false;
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

    /** Whether the array of the transfer belongs to the sandbox now. */
    boolean isTaken() {
        return isTaken;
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

    /** The payload to keep, for any thread. A large one is not copied. */
    public byte[] takePayload() {
        if (isTransferred && !isTaken && payload.capacity() == length) {
            isTaken = true;
            return payload.byteArray();
        }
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
