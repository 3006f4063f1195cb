package io.berth.node.repair;

import io.berth.cluster.Durability;
import io.berth.concurrent.BackgroundThread;
import io.berth.node.disk.DamageException;
import io.berth.node.disk.LogSync;
import io.berth.node.member.MemberContext;
import io.berth.node.member.NodeOperations;
import io.berth.storage.DiskFaults;
import java.io.IOException;
import java.io.SyncFailedException;
import java.util.concurrent.TimeUnit;

/**
 * Syncs this node's log to disk after each configuration change, snapshot and election, and every
 * 30 s. It runs on a dedicated thread, so calls never wait for the disk.
 */
final class SyncKeeper implements AutoCloseable {
    private static final long LOOK_MS = 1_000;
    private static final long ELECTION_POLL_MS = 20;
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long JOIN_MS = 5_000;

    private final MemberContext ctx;
    private final Durability durability;
    private final LogSync sync;
    private final Scrubber scrubber;
    private final BackgroundThread thread = new BackgroundThread("berth-sync", JOIN_MS, this::run);

    private volatile long synced;
    private volatile Runnable afterSync = () -> {};
    private volatile boolean hasEnded;
    private long syncedAtNs = System.nanoTime();
    private boolean hasComplained;

    SyncKeeper(final MemberContext ctx, final LogSync sync, final Scrubber scrubber) {
        this.ctx = ctx;
        this.sync = sync;
        this.scrubber = scrubber;
        durability = ctx.storage().durability();
    }

    void start(final Runnable listener) {
        afterSync = listener;
        thread.start();
    }

    /** Returns the position up to which this run of the node has synced the log. */
    long synced() {
        return synced;
    }

    /** Waits up to the timeout for this position and returns {@link #synced}. */
    long awaitSynced(final long position, final long limitMs) {
        durability.await(() -> synced >= position, limitMs);
        return synced;
    }

    private void run() {
        try (NodeOperations node = NodeOperations.open(ctx.configuration().aeronDir())) {
            while (!hasEnded) {
                final boolean hasChange =
                        durability.await(
                                () -> durability.lastChange() > synced || hasEnded, LOOK_MS);
                // Do not sync during an election: applied entries may still be truncated.
                final long applied = Math.max(durability.lastChange(), ctx.progress().position());
                if (!node.status().isSettled()) {
                    thread.pause(hasChange ? ELECTION_POLL_MS : 0);
                } else if (hasChange
                        || sync.hasNewEntries()
                        || applied > synced && System.nanoTime() - syncedAtNs > INTERVAL_NS) {
                    syncTo(applied);
                }
            }
        }
    }

    private void syncTo(final long position) {
        try {
            sync.sync(position);
            syncedAtNs = System.nanoTime();
            synced = position;
            hasComplained = false;
            durability.signal();
            afterSync.run();
        } catch (final IOException failure) {
            onFailure(failure);
            thread.pause(LOOK_MS);
        }
    }

    /** Handles a failed sync by scrubbing, stopping the node or logging a warning. */
    void onFailure(final IOException failure) {
        if (failure instanceof DamageException) {
            // This may be a race with the archive's write, so let the scrub confirm it.
            scrubber.hurry();
        } else if (failure instanceof SyncFailedException) {
            hasEnded = true;
            if (DiskFaults.isFull(failure)) {
                // Nothing is damaged. The next start writes the unsynced part again.
                ctx.log()
                        .accept(
                                "the node stops: "
                                        + DiskFaults.describe(failure)
                                        + ", and start the node again");
                ctx.terminationHook().run();
            } else {
                scrubber.report(failure.getMessage());
            }
        } else if (!hasComplained) {
            hasComplained = true;
            ctx.log()
                    .accept(
                            "warning: the log cannot be synced, so this node acknowledges no change: "
                                    + DiskFaults.describe(failure));
        }
    }

    @Override
    public void close() {
        hasEnded = true;
        durability.signal();
        thread.close();
    }
}
