package io.berth.cluster;

import java.util.ArrayDeque;
import org.agrona.DirectBuffer;

/**
 * Holds responses to changes until a majority has synced the change to disk. A response gets its
 * sequence number only when released, so it does not delay the session's other messages.
 */
final class HeldResponses {
    /** The queue's capacity. On overflow the oldest response is dropped, and the client retries. */
    static final int MAX_HELD = 16_384;

    /** An encoded response, and the newest schema version that it may be sent in. */
    record Response(long position, long sessionId, byte[] message, int version) {}

    private final Durability durability;
    private final ArrayDeque<Response> held = new ArrayDeque<>();

    HeldResponses(final Durability durability) {
        this.durability = durability;
    }

    /** Queues a response, or returns false if no change is pending and it can be sent now. */
    boolean hold(
            final long sessionId, final DirectBuffer buffer, final int length, final int version) {
        if (held.isEmpty() && durability.lastChange() <= durability.onMajority()) {
            return false;
        }
        if (held.size() == MAX_HELD) {
            held.remove();
        }
        final byte[] message = new byte[length];
        buffer.getBytes(0, message);
        held.add(new Response(durability.awaitLastChange(), sessionId, message, version));
        return true;
    }

    boolean isDue() {
        return !held.isEmpty() && held.element().position <= durability.onMajority();
    }

    Response take() {
        return held.remove();
    }

    boolean has(final long sessionId) {
        return !held.isEmpty() && held.stream().anyMatch(one -> one.sessionId == sessionId);
    }

    void clear() {
        held.clear();
    }
}
