package io.berth.node.access;

import io.aeron.ControlledFragmentAssembler;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2IntHashMap;

/**
 * Reassembles ingress fragments in bounded memory, because the senders are untrusted. Messages
 * beyond the limits are dropped. Runs on the consensus thread.
 */
final class IngressAssembler extends ControlledFragmentAssembler {
    /**
     * The longest message that a peer's default term length allows, in bytes. Protocol messages
     * need about 2 KiB, but a custom authenticator's credentials may need more.
     */
    static final int MAX_MESSAGE_LENGTH = 16 << 10;

    static final int MAX_BUFFERS = 512;

    private static final int NO_BUFFER = -1;

    /** The buffered bytes per image that has a buffer, or 0 between messages. */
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

    /** Picks the image to evict: one with an empty buffer, or else the one with the fullest. */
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
