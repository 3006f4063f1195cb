package io.berth.placement;

import static io.berth.placement.state.DeadlineQueue.DRAIN;
import static io.berth.placement.state.DeadlineQueue.FUNCTION;
import static io.berth.placement.state.DeadlineQueue.INVOCATION;
import static io.berth.placement.state.DeadlineQueue.RESEND;
import static io.berth.placement.state.DeadlineQueue.SANDBOX;
import static io.berth.placement.state.DeadlineQueue.SUSPECT;
import static io.berth.placement.state.DeadlineQueue.WORKER;

import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.PlacementState;

/** Runs due deadlines in order (rule 9) and keeps the single cluster timer armed (rule 8). */
final class Deadlines {
    /** Budget cost, in search nodes, of re-sorting a deadline that was postponed. */
    private static final int NODES_PUT_RIGHT = 32;

    /** Maximum delay before unfinished work continues. */
    private static final long LEFTOVER_TICK_NS = 10_000_000L;

    /** The timer is re-armed only if the new time is earlier by at least this much. */
    private static final long REARM_NS = 10_000_000L;

    private final PlacementCore core;
    private final PlacementState state;

    Deadlines(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
    }

    void runDue() {
        core.outages.poll();
        final DeadlineQueue queue = state.deadlines;
        while (core.steps.areLeft()) {
            final long due = queue.takeDue(state.nowNs());
            if (due == DeadlineQueue.NONE) {
                return;
            }
            if (due == DeadlineQueue.PUT_RIGHT) {
                core.steps.takeNodes(NODES_PUT_RIGHT);
                continue;
            }
            core.steps.take(1);
            run(DeadlineQueue.kindOf(due), DeadlineQueue.ownerOf(due));
        }
    }

    private void run(final int kind, final int owner) {
        switch (kind) {
            case INVOCATION:
                core.invocations.onTimer(owner);
                break;
            case SANDBOX:
                core.sandboxes.onTimer(owner);
                break;
            case FUNCTION:
                core.scheduler.onFunctionTimer(owner);
                core.provisioned.relist(owner);
                core.workerDrains.replaced(owner);
                core.keepAlive.onFunctionTimer(owner);
                if (!state.functions.isLive(owner)) {
                    break;
                }
                if (state.functions.hasServers(owner)) {
                    core.borrowers.onTimer(owner);
                    core.servers.onTimer(owner);
                } else {
                    core.partitions.onTimer(owner);
                }
                break;
            case WORKER:
                core.workerSessions.onTimer(owner);
                break;
            case RESEND:
                core.commands.onResendTimer(owner);
                break;
            case DRAIN:
                core.workerDrains.onTimer(owner);
                break;
            case SUSPECT:
                core.startFailures.onTimer(owner);
                break;
            default:
                core.clientSessions.onGraceOver(owner);
                break;
        }
    }

    void fired(final long timerId) {
        if (timerId == state.cell.get(ClusterTable.TIMER_ID)) {
            state.cell.set(ClusterTable.TIMER_ARMED, 0);
        }
    }

    void disarm() {
        state.cell.set(ClusterTable.TIMER_ARMED, 0);
    }

    void arm() {
        final long wakeNs = wakeNs();
        if (wakeNs == Long.MAX_VALUE) {
            return;
        }
        final ClusterTable cell = state.cell;
        final boolean isArmed = cell.get(ClusterTable.TIMER_ARMED) == 1;
        if (!isArmed || wakeNs <= cell.get(ClusterTable.ARMED_AT_NS) - REARM_NS) {
            cell.set(ClusterTable.TIMER_ARMED, 1);
            cell.set(ClusterTable.ARMED_AT_NS, wakeNs);
            cell.add(ClusterTable.TIMER_ID, 1);
            core.output.scheduleTimer(cell.get(ClusterTable.TIMER_ID), wakeNs - state.nowNs());
        }
    }

    private long wakeNs() {
        final DeadlineQueue queue = state.deadlines;
        final long nowNs = state.nowNs();
        if (core.epochs.isClosed() && !core.epochs.isRaising() && !core.digestWalk.hasWork()) {
            return Long.MAX_VALUE; // nothing is due until an operator raises the epoch
        }
        if (core.hasWork()) {
            return nowNs + LEFTOVER_TICK_NS;
        }
        if (queue.earliest() == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        final boolean isUnconfirmed = state.fleet.hasUnconfirmed();
        final long tickNs =
                nowNs + (isUnconfirmed ? state.settings.fastTickNs() : state.settings.tickNs());
        final long earliestNs = queue.earliest();
        final long soonestNs = earliestNs < nowNs + 1 ? nowNs + 1 : earliestNs;
        return soonestNs < tickNs ? soonestNs : tickNs;
    }
}
