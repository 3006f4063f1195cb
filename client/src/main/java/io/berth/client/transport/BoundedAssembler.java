package io.berth.client.transport;

import io.aeron.FragmentAssembler;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2IntHashMap;

/**
 * Reassembles fragments into messages of at most {@link PayloadChannels#MAX_MESSAGE_LENGTH} bytes,
 * so that a peer cannot exhaust memory. A longer message is dropped as soon as it exceeds the
 * limit, and so are its remaining fragments. Not thread-safe.
 */
public final class BoundedAssembler implements FragmentHandler {
    private static final int NO_PART = 0;
    private static final int TOO_LONG = -1;

    private final FragmentAssembler assembler;
    private final Runnable onTooLong;
    private final Int2IntHashMap partLengths = new Int2IntHashMap(NO_PART);

    /** {@code handler} gets complete messages; {@code onTooLong} runs once per dropped message. */
    public BoundedAssembler(final FragmentHandler handler, final Runnable onTooLong) {
        assembler = new FragmentAssembler(handler);
        this.onTooLong = onTooLong;
    }

    @Override
    public void onFragment(
            final DirectBuffer buffer, final int offset, final int length, final Header header) {
        final byte flags = header.flags();
        final boolean whole =
                (flags & FrameDescriptor.UNFRAGMENTED) == FrameDescriptor.UNFRAGMENTED;
        if (whole || isBearable(flags, length, header.sessionId())) {
            assembler.onFragment(buffer, offset, length, header);
        }
    }

    /** Discards the session's incomplete message. */
    public void freeSession(final int sessionId) {
        partLengths.remove(sessionId);
        assembler.freeSessionBuffer(sessionId);
    }

    /** Discards all incomplete messages. */
    public void clear() {
        partLengths.clear();
        assembler.clear();
    }

    /** Returns the number of sessions that have an incomplete message. */
    public int parts() {
        return partLengths.size();
    }

    private boolean isBearable(final byte flags, final int length, final int sessionId) {
        final boolean begins =
                (flags & FrameDescriptor.BEGIN_FRAG_FLAG) == FrameDescriptor.BEGIN_FRAG_FLAG;
        final boolean ends =
                (flags & FrameDescriptor.END_FRAG_FLAG) == FrameDescriptor.END_FRAG_FLAG;
        final int before = begins ? NO_PART : partLengths.get(sessionId);
        if (before == TOO_LONG) {
            return false;
        }
        if (!begins && before == NO_PART) {
            return false; // the message's first fragment never arrived
        }
        if (before + length > PayloadChannels.MAX_MESSAGE_LENGTH) {
            partLengths.put(sessionId, TOO_LONG);
            assembler.freeSessionBuffer(sessionId);
            onTooLong.run();
            return false;
        }
        if (ends) {
            partLengths.remove(sessionId);
        } else if (before + length > NO_PART) {
            partLengths.put(sessionId, before + length);
        }
        return true;
    }
}
