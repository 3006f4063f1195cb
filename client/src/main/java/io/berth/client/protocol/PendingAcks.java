package io.berth.client.protocol;

/**
 * Result acknowledgements that the transport could not send immediately. The oldest is dropped when
 * the queue is full, or when its worker must have discarded the result anyway.
 */
final class PendingAcks {
    /** How long an acknowledgement is worth sending, in nanoseconds. */
    static final long USEFUL_NS = 30_000_000_000L;

    private static final int CAPACITY = 256;

    private final Placement[] placements = new Placement[CAPACITY];
    private final long[] sinceNs = new long[CAPACITY];
    private int head;
    private int count;

    void send(final long nowNs, final ClientOutput output, final Placement placement) {
        if (count > 0 || !output.sendResultAck(placement)) {
            add(nowNs, placement);
        }
    }

    /** Retries the pending acknowledgements and returns how many were sent. */
    int poll(final long nowNs, final ClientOutput output) {
        int sent = 0;
        while (count > 0) {
            if (nowNs - sinceNs[head] >= USEFUL_NS) {
                drop();
            } else if (output.sendResultAck(placements[head])) {
                drop();
                sent++;
            } else {
                // One unreachable worker must not block the acknowledgements to the others.
                rotate();
                break;
            }
        }
        return sent;
    }

    boolean isEmpty() {
        return count == 0;
    }

    private void add(final long nowNs, final Placement placement) {
        if (count == CAPACITY) {
            drop();
        }
        final int at = (head + count) % CAPACITY;
        if (placements[at] == null) {
            placements[at] = new Placement();
        }
        placements[at].copyFrom(placement);
        sinceNs[at] = nowNs;
        count++;
    }

    private void rotate() {
        final int to = (head + count) % CAPACITY;
        final Placement first = placements[head];
        placements[head] = placements[to];
        placements[to] = first;
        sinceNs[to] = sinceNs[head];
        head = (head + 1) % CAPACITY;
    }

    private void drop() {
        head = (head + 1) % CAPACITY;
        count--;
    }
}
