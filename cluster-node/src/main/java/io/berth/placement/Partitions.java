package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.DeploymentTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.IntColumn;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.LongColumn;
import io.berth.placement.state.PartitionGates;
import io.berth.placement.state.PartitionIndex;
import io.berth.placement.state.PlacementState;
import io.berth.schemas.protocol.RejectReason;

/**
 * Keeps the calls of different tenant IDs apart (rule 74). Each ID gets a function record of its
 * own, a <i>partition</i>, so no sandbox, booking or queue can ever serve two of them.
 */
final class Partitions {
    /** The most tenant IDs that have a partition in one function, over all its versions. */
    static final int MAX_TENANT_IDS = 2_500;

    /** Partitions take at most this fraction of the function table. */
    private static final int TABLE_DIVISOR = 4;

    /** An empty partition stays this long, and so remembers the backoff of a failed start. */
    private static final long LINGER_NS = 2_000_000_000L;

    /** Maximum number of partitions that are examined to find one without calls. */
    private static final int MAX_LOOKED_AT = 32;

    private static final IntColumn[] NARROW_SETTINGS = {
        FunctionTable.TENANT,
        FunctionTable.KIND,
        FunctionTable.VERSION,
        FunctionTable.MEMORY_MB,
        FunctionTable.MORE_SLOTS,
        FunctionTable.MAX_QUEUED,
        FunctionTable.SCALE_UP_SIZE
    };
    private static final LongColumn[] WIDE_SETTINGS = {
        FunctionTable.LABELS,
        FunctionTable.TIMEOUT_NS,
        FunctionTable.KEEP_ALIVE_NS,
        FunctionTable.RESERVED_CONCURRENCY,
        FunctionTable.EXPECTED_START_UP_NS,
        FunctionTable.AVERAGE_START_NS
    };

    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final PartitionIndex index;

    Partitions(final PlacementCore core) {
        this.core = core;
        state = core.state;
        functions = state.functions;
        index = state.partitions;
    }

    /** Returns the tenant ID's partition, which is created if necessary, or -1 if none is free. */
    int of(final int function, final long tenantIdHigh, final long tenantIdLow) {
        final int known = index.candidate(function, tenantIdHigh);
        if (known == NONE) {
            return hasRoom(functions.baseOf(function))
                    ? create(function, tenantIdHigh, tenantIdLow)
                    : NONE;
        }
        if (!index.serves(known, tenantIdHigh, tenantIdLow)) {
            return NONE;
        }
        renew(known);
        return known;
    }

    /** At a limit, the least recently called partition without calls makes way. */
    private boolean hasRoom(final int base) {
        // A function that takes no more than is left over always leaves some for the next one.
        if (index.get(base, DeploymentTable.TENANT_IDS) < Math.min(MAX_TENANT_IDS, left())) {
            return true;
        }
        core.steps.takeNodes(MAX_LOOKED_AT);
        for (int i = 0; i < MAX_LOOKED_AT && index.first(base) != NONE; i++) {
            final int one = index.first(base);
            if (isUnused(one)) {
                index.touch(one);
                markAdopted(one);
                core.functionService.delete(one);
                return left() > 0;
            }
            // A booking makes no requests, so its partition would block the head of the list.
            renew(one);
        }
        return false;
    }

    /** Returns how many more partitions the cluster has room for. */
    private int left() {
        return functions.isFull() ? 0 : functions.capacity() / TABLE_DIVISOR - index.size();
    }

    private boolean isUnused(final int partition) {
        return functions.get(partition, FunctionTable.DELETED)
                        + functions.get(partition, FunctionTable.IN_FLIGHT)
                        + functions.get(partition, FunctionTable.QUEUED)
                == 0;
    }

    /** Copies columns, because building the function's settings would allocate. */
    private int create(final int function, final long tenantIdHigh, final long tenantIdLow) {
        core.steps.take(1);
        state.versions.deployment(function);
        final int partition = functions.allocate();
        for (final IntColumn column : NARROW_SETTINGS) {
            functions.set(partition, column, functions.get(function, column));
        }
        for (final LongColumn column : WIDE_SETTINGS) {
            functions.set(partition, column, functions.get(function, column));
        }
        functions.set(partition, FunctionTable.NAME, functions.get(function, FunctionTable.NAME));
        functions.set(partition, FunctionTable.CODE, functions.get(function, FunctionTable.CODE));
        index.add(function, partition, tenantIdHigh, tenantIdLow);
        markAdopted(partition);
        return partition;
    }

    /** Frees a partition for which a request has left nothing behind. */
    void afterRequest(final int partition) {
        if (functions.isLive(partition)
                && isEmpty(partition)
                && !core.startFailures.isBackingOff(partition)) {
            core.functionService.delete(partition);
        }
    }

    private boolean isEmpty(final int partition) {
        return isUnused(partition)
                && functions.get(partition, FunctionTable.SANDBOXES)
                                + functions.get(partition, FunctionTable.EVICTIONS)
                        == 0;
    }

    /** Schedules the expiry of a partition that has just lost its last sandbox or call. */
    void expireIfEmpty(final int partition) {
        if (isEmpty(partition)) {
            core.scheduler.wakeAt(partition, state.nowNs() + LINGER_NS);
        }
    }

    /**
     * Has the partitions follow a change or deletion of their function or version, which may free
     * it.
     */
    void changed(final int function) {
        final int base = functions.baseOf(function);
        if (functions.get(function, FunctionTable.TENANCY) == FunctionTable.ISOLATES
                && index.first(base) != NONE) {
            state.deployments.add(state.versions.deployment(base), DeploymentTable.CHANGES, 1);
            catchUp(base);
        }
    }

    /** Expires a partition, or updates a function's. The record may be free afterwards. */
    void onTimer(final int function) {
        if (functions.isPartition(function)) {
            if (isEmpty(function)) {
                core.functionService.delete(function);
            }
            return;
        }
        if (!functions.isVersion(function) && index.first(function) != NONE) {
            admitNext(function);
            catchUp(function);
        }
    }

    /** A partition that adopts goes to the end of the list, so those that are behind come first. */
    private void catchUp(final int base) {
        while (functions.isLive(base) && index.first(base) != NONE && isBehind(index.first(base))) {
            if (!core.steps.areLeft()) {
                core.scheduler.wakeAt(base, state.nowNs() + 1);
                return;
            }
            renew(index.first(base));
        }
    }

    /** Makes the partition the most recently called one, and brings it up to date. */
    private void renew(final int partition) {
        index.touch(partition);
        if (isBehind(partition)) {
            adopt(partition);
        }
    }

    private boolean isBehind(final int partition) {
        return index.get(partition, DeploymentTable.CHANGES)
                != index.get(functions.baseOf(partition), DeploymentTable.CHANGES);
    }

    private void markAdopted(final int partition) {
        state.deployments.set(
                state.versions.deployment(partition),
                DeploymentTable.CHANGES,
                index.get(functions.baseOf(partition), DeploymentTable.CHANGES));
    }

    private void adopt(final int partition) {
        core.steps.take(1);
        markAdopted(partition);
        final int parent = index.parentOf(partition);
        if (functions.get(partition, FunctionTable.DELETED) == 1) {
            return;
        }
        if (functions.get(parent, FunctionTable.DELETED) == 1) {
            core.functionService.delete(partition);
        } else {
            core.functionService.follow(partition, parent);
        }
    }

    // ---- waiting for the function's limits

    /**
     * Returns the {@link PartitionGates gate} at which a partition with queued calls must wait, or
     * 0. One with a booking or a recall waits as any function does, because the recalls of those
     * behind it would never be tried.
     */
    long gateOf(final int partition) {
        if (core.starts.missing(partition) > 0 && core.scaleUp.untilNextNs(partition) > 0) {
            return PartitionGates.RATE;
        }
        final int oldest = state.runnable.oldest(partition);
        return oldest != NONE
                        && core.limits.blocking(partition) == RejectReason.FUNCTION_CONCURRENCY
                        && functions.get(partition, FunctionTable.BOOKED) == 0
                        && state.invocations.get(oldest, InvocationTable.RECALL_PEER) == NONE
                ? PartitionGates.SLOT
                : 0;
    }

    /**
     * Lets the first partition at each open gate try. When its turn comes, the next one follows.
     */
    void admitNext(final int base) {
        final int forSlot = state.gates.firstForSlot(base);
        if (forSlot != NONE && core.limits.ofFunction(forSlot) > 0) {
            core.scheduler.mark(forSlot);
        }
        final int forStart = state.gates.firstForStart(base);
        if (forStart != NONE) {
            final long untilNs = core.scaleUp.untilNextNs(forStart);
            if (untilNs == 0) {
                core.scheduler.mark(forStart);
            } else {
                core.scheduler.wakeAt(base, state.nowNs() + untilNs);
            }
        }
    }

    /** Lets the first partition that waits for a slot recall a booking of this one. */
    void slotBooked(final int partition) {
        final int forSlot = state.gates.firstForSlot(functions.baseOf(partition));
        if (forSlot != NONE) {
            core.scheduler.mark(forSlot);
        }
    }
}
