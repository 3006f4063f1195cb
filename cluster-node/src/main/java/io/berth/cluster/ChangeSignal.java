package io.berth.cluster;

import io.berth.placement.view.CallJournal;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * Wakes one other thread when the leader has applied a change or registered a worker. What happened
 * while the node was a follower is not reported, so a fail-over causes no work.
 */
public final class ChangeSignal {
    /** Holds the oldest mark that has not been taken, which covers all later changes as well. */
    private final BlockingQueue<Mark> pending = new ArrayBlockingQueue<>(1);

    private volatile long countAsLeader = -1;

    // Used only on the service's thread.
    private long count;
    private boolean hasChanged;
    private long timestampNs;
    private long registrationEpoch;

    /**
     * The state before a change.
     *
     * @param timestampNs the timestamp of the last log entry.
     * @param registrationEpoch the epoch of the last registration of a worker.
     */
    public record Mark(long timestampNs, long registrationEpoch) {}

    void onChange() {
        hasChanged = true;
    }

    /**
     * Returns a number that each change and each new leadership raises, or -1 unless this node
     * leads.
     */
    public long countAsLeader() {
        return countAsLeader;
    }

    /** Called on the service's thread between log entries. */
    void poll(final CallJournal journal) {
        final long epoch = journal.directory().registrationEpoch();
        if ((hasChanged || epoch != registrationEpoch) && journal.leads()) {
            pending.offer(new Mark(timestampNs, registrationEpoch));
        }
        if (hasChanged || journal.leads() != countAsLeader >= 0) {
            countAsLeader = journal.leads() ? ++count : -1;
        }
        hasChanged = false;
        timestampNs = journal.directory().timestampNs();
        registrationEpoch = epoch;
    }

    /** Waits for a change, and returns the state before the first one since the last call. */
    public Mark await() throws InterruptedException {
        return pending.take();
    }
}
