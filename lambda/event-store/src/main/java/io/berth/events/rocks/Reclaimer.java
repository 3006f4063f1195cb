package io.berth.events.rocks;

import io.berth.events.state.Event;
import io.berth.events.state.EventMachine;
import io.berth.events.state.EventView;
import io.berth.events.state.Keys;
import io.berth.events.state.TenantRow;
import io.berth.node.storage.Checkpoint;
import io.berth.node.storage.Checkpoints;
import io.berth.node.storage.NodeLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Removes the files of deleted payloads. Where a few payloads keep many files, or a file is
 * damaged, a pass moves all payloads to new files. It works in steps, so that it needs little free
 * space. Members do this independently, because it changes no value. Thread-safe.
 */
public final class Reclaimer {
    /** Less than this is not worth a compaction and two snapshots. */
    static final long LEAST_WASTE_BYTES = 32 << 20;

    /** The next checkpoint reads what a step has written, while the state machine waits. */
    private static final long STEP_BYTES = 128 << 20;

    /** Half a write buffer, so that a pass does not stall the state machine's writes. */
    private static final long FLUSH_BYTES = 8 << 20;

    private final RocksStore store;
    private final Path nodeDir;
    private volatile boolean dropsDamage;
    private volatile boolean hasLoss;
    private volatile boolean isStopped;

    /** The waste that the last compaction could not free. */
    private long keptWaste;

    // The current or last pass: the event numbers that remain, and the files that it replaces.
    private long next;
    private long end;
    private Set<String> replaced = Set.of();

    Reclaimer(final RocksStore store, final Path nodeDir) {
        this.store = store;
        this.nodeDir = nodeDir;
    }

    /**
     * Gives up each payload that turns out to be damaged, and replaces its file. This changes the
     * state outside the Raft log, so it is only for a member that has no others.
     */
    public void dropDamagedPayloads(final Consumer<String> onLoss) {
        dropsDamage = true;
        store.dropDamagedPayloads(
                reason -> {
                    // A pass that meets the damage is already replacing its file.
                    if (!Thread.holdsLock(this)) {
                        hasLoss = true;
                    }
                    onLoss.accept(reason);
                });
    }

    /**
     * Does the work that is due, which may take seconds.
     *
     * @param neededBytes the free space below which events are refused.
     * @param damage what a scrub has found, or an empty string.
     * @return whether a snapshot is needed, because checkpoints still link the removed files.
     */
    public synchronized boolean step(
            final long freeBytes, final long neededBytes, final String damage) throws IOException {
        if (isStopped) {
            return false;
        }
        if (freeBytes > store.compactionBytes() + FLUSH_BYTES) {
            final long liveBytes = liveBytes();
            final long waste = Math.max(0, store.payloadFileBytes() - liveBytes);
            final long worthwhile = Math.max(LEAST_WASTE_BYTES, liveBytes / 8);
            keptWaste = Math.min(keptWaste, waste);
            if (waste - keptWaste >= worthwhile) {
                compact();
            }
            final boolean isSparse =
                    keptWaste >= worthwhile && (keptWaste >= liveBytes || freeBytes < neededBytes);
            if (next == end && (isSparse || hasLoss || isDamaged(store.payloadFiles(), damage))) {
                startPass();
            }
            if (next < end && sum(removedFiles()) < STEP_BYTES) {
                move(Math.min(STEP_BYTES, (freeBytes - store.compactionBytes()) / 4));
                compact();
            }
        }
        final Map<String, Long> removed = removedFiles();
        return sum(removed) >= LEAST_WASTE_BYTES
                || !Collections.disjoint(removed.keySet(), replaced)
                || isDamaged(removed.keySet(), damage);
    }

    private boolean isDamaged(final Set<String> files, final String damage) {
        return dropsDamage && files.stream().anyMatch(damage::contains);
    }

    /** The service's own view belongs to its thread. */
    private EventView view() {
        return new EventMachine(store).view();
    }

    private long liveBytes() {
        return view().counts(TenantRow.ALL).bytes();
    }

    private void compact() {
        final long liveBefore = liveBytes();
        store.compactPayloads();
        keptWaste = Math.max(0, store.payloadFileBytes() - Math.max(liveBefore, liveBytes()));
    }

    private void startPass() {
        hasLoss = false;
        replaced = store.payloadFiles();
        next = 0;
        end = view().header().lastNumber() + 1;
    }

    private void move(final long mostBytes) {
        long moved = 0;
        long flushed = 0;
        for (List<byte[]> keys = nextKeys(); !keys.isEmpty(); keys = nextKeys()) {
            for (final byte[] key : keys) {
                if (moved >= mostBytes || isStopped) {
                    return;
                }
                final int length = store.movePayload(Keys.number(key));
                next = Keys.number(key) + 1;
                moved += length < 0 ? 0 : Event.ROW_BYTES + length;
                if (moved - flushed >= FLUSH_BYTES) {
                    store.flushPayloads();
                    flushed = moved;
                }
            }
        }
        next = end;
    }

    private List<byte[]> nextKeys() {
        try {
            return store.keys(Keys.payload(next), Keys.payload(end), 16);
        } catch (final StoreFailure failure) {
            if (!failure.isDamage()) {
                throw failure;
            }
            // An iterator cannot pass a damaged payload, but the events have the same numbers.
            return store.keys(Keys.event(next), Keys.event(end), 1_024);
        }
    }

    /** Returns the payload files that only the kept checkpoints have, with their lengths. */
    private Map<String, Long> removedFiles() throws IOException {
        final Map<String, Long> files = new HashMap<>();
        for (final long position :
                Checkpoints.positions(nodeDir).stream().limit(NodeLog.KEPT_SNAPSHOTS).toList()) {
            Checkpoint.read(Checkpoints.at(nodeDir, position)).parts().stream()
                    .filter(part -> RocksStore.isPayloadFile(part.name()))
                    .forEach(part -> files.put(part.name(), part.length()));
        }
        files.keySet().removeAll(store.payloadFiles());
        return files;
    }

    private static long sum(final Map<String, Long> lengths) {
        return lengths.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Aborts a running step and waits for it, so that the store can be closed. */
    void stop() {
        if (!isStopped) {
            isStopped = true;
            store.cancelBackgroundWork();
        }
        synchronized (this) {
            next = end;
        }
    }
}
