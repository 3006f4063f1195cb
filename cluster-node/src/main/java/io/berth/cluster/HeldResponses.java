package io.berth.cluster;

import java.util.ArrayDeque;
import org.agrona.DirectBuffer;

/**
 * Responses to changes that wait until a majority has the change on its disks. They get their
 * numbers only when they leave, so the calls of the same session do not wait behind them.
 */
final class HeldResponses {
    /** Beyond this the oldest response is dropped, and its sender retries. */
    static final int MAX_HELD = 16_384;

    /** An encoded response, and the newest schema version that it may be sent in. */
    record Response(long position, long sessionId, byte[] message, int version) {}

    private final Durability durability;
    private final ArrayDeque<Response> held = new ArrayDeque<>();

    HeldResponses(final Durability durability) {
        this.durability = durability;
    }

    /** Returns false if no change is pending, so that the response can go at once. */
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
