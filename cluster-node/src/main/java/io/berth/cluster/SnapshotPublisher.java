package io.berth.cluster;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.cluster.client.ClusterException;
import io.berth.placement.snapshot.SnapshotSink;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * Writes snapshot records to the archive, retrying on back pressure. Throws, which discards the
 * snapshot, if the publication closes or stalls for {@link #STALL_TIMEOUT_NS}.
 */
public final class SnapshotPublisher implements SnapshotSink {
    static final long STALL_TIMEOUT_NS = 30_000_000_000L;

    /** How many bytes may wait for a sleeping archive, whose thread may have other work. */
    private static final int BATCH_BYTES = 64 << 10;

    private final ExclusivePublication publication;
    private final IdleStrategy idleStrategy;
    private final NanoClock clock;
    private int batchBytes;

    /** The clock only limits the wait and does not affect the replicated state. */
    public SnapshotPublisher(
            final ExclusivePublication publication,
            final IdleStrategy idleStrategy,
            final NanoClock clock) {
        this.publication = publication;
        this.idleStrategy = idleStrategy;
        this.clock = clock;
    }

    @Override
    public void onRecord(final DirectBuffer buffer, final int offset, final int length) {
        long deadlineNs = 0;
        batchBytes += length;
        if (batchBytes > BATCH_BYTES) {
            // The archive then records while this thread encodes, not only when the window is full.
            batchBytes = 0;
            onProgress();
        }
        idleStrategy.reset();
        while (true) {
            final long result = publication.offer(buffer, offset, length);
            if (result > 0) {
                return;
            }
            if (result != Publication.BACK_PRESSURED && result != Publication.ADMIN_ACTION) {
                throw new ClusterException(
                        "snapshot publication failed: " + Publication.errorString(result));
            }
            final long nowNs = clock.nanoTime();
            if (deadlineNs == 0) {
                deadlineNs = nowNs + STALL_TIMEOUT_NS;
            } else if (nowNs - deadlineNs > 0) {
                throw new ClusterException("snapshot publication made no progress");
            }
            idleStrategy.idle();
        }
    }

    @Override
    public void onProgress() {
        idleStrategy.reset();
        idleStrategy.idle();
    }
}
