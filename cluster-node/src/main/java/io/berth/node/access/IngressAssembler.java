package io.berth.node.access;

import io.aeron.ControlledFragmentAssembler;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2IntHashMap;

/**
 * Puts the fragments of the ingress together in bounded memory, as anybody may send them. What is
 * beyond the bounds is dropped. On the consensus module's thread.
 */
final class IngressAssembler extends ControlledFragmentAssembler {
    /**
     * In bytes: all that fits the default term of a peer. The longest message of the protocol has
     * some 2 KiB, but the credentials for another authenticator may have more.
     */
    static final int MAX_MESSAGE_LENGTH = 16 << 10;

    static final int MAX_BUFFERS = 512;

    private static final int NO_BUFFER = -1;

    /** Bytes in the buffer of each image that has one; 0 between messages. */
    private final Int2IntHashMap held = new Int2IntHashMap(NO_BUFFER);

    IngressAssembler(final ControlledFragmentHandler delegate) {
        super(delegate);
    }

    @Override
    public Action onFragment(
            final DirectBuffer buffer, final int offset, final int length, final Header header) {
        final int image = header.sessionId();
        final boolean begins = (header.flags() & FrameDescriptor.BEGIN_FRAG_FLAG) != 0;
        final boolean ends = (header.flags() & FrameDescriptor.END_FRAG_FLAG) != 0;
        final int before = begins ? 0 : held.get(image);
        if (!begins && before <= 0 || length < 0 || length > MAX_MESSAGE_LENGTH - before) {
            freeSessionBuffer(image);
            return Action.CONTINUE;
        }
        if (!ends) {
            if (held.size() == MAX_BUFFERS && !held.containsKey(image)) {
                freeSessionBuffer(leastMissed());
            }
            held.put(image, before + length);
        }
        final Action action = super.onFragment(buffer, offset, length, header);
        if (ends && !begins && action != Action.ABORT) {
            held.replace(image, 0);
        }
        return action;
    }

    /** An image between messages, else the one that holds most. */
    private int leastMissed() {
        final int bytes = held.containsValue(0) ? 0 : held.maxValue();
        final Int2IntHashMap.KeyIterator images = held.keySet().iterator();
        int image = images.nextValue();
        while (held.get(image) != bytes) {
            image = images.nextValue();
        }
        return image;
    }

    @Override
    public boolean freeSessionBuffer(final int image) {
        held.remove(image);
        return super.freeSessionBuffer(image);
    }

    @Override
    public void clear() {
        held.clear();
        super.clear();
    }
}
