package io.berth.placement;

import static io.berth.wire.CpuLoad.ONE;

import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.wire.CpuLoad;
import io.berth.wire.InvokeFlags;

/**
 * Decides whether calls wait for the sandboxes that already run, instead of getting one more on a
 * worker whose CPUs are saturated (rule 57). More processes would not finish more calls there.
 *
 * <p>The measurements may be wrong, so every hold has a way out that does not depend on them: it
 * ends when no call of the function completes any more, or when the queue grows long.
 */
final class CpuGate {
    /** Demand, in thousandths of the available CPU, from which a worker gets no further start. */
    private static final int START_LOAD = 1_250;

    /** The same for an idle sandbox, which costs nothing to use. */
    private static final int GRANT_LOAD = 2_000;

    /** The same for taking a booking away. The gap to the other two prevents oscillation. */
    private static final int SHRINK_LOAD = 3_000;

    /** With fewer millicores available, the worker's own threads lack CPU, too. */
    private static final int STARVED_CPU = ONE / 2;

    /** Calls of this length share the CPUs rather than queue behind each other. */
    private static final long LONG_CALL_NS = 500_000_000L;

    /** Workers report their load this often, so a held function is tried again this often. */
    private static final long RETRY_NS = 250_000_000L;

    /** After this time, the reports of workers reflect the burst that began the wait. */
    private static final long MEASURED_NS = 2 * RETRY_NS;

    /** Workers tell of runs under bookings only once a second. */
    private static final long BOOKED_DELAY_NS = 1_500_000_000L;

    /** A function has stalled when no call has ended for this many average runs. */
    private static final int STALL_RUNS = 4;

    /**
     * While CPUs are idle against the prediction, a function grows by one in this many at a time.
     */
    private static final int GROWTH_DIVISOR = 4;

    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final InvocationTable invocations;

    CpuGate(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
        this.invocations = state.invocations;
    }

    // ---- decisions

    /**
     * Whether the queue of the function waits instead of getting a start on this worker, its best.
     */
    boolean holdsStart(final int function, final int worker) {
        // Its sandboxes are all in use now, even if the last report is from before the burst.
        final long here =
                (long) state.fleet.onWorker(function, worker) * core.loads.share(function);
        if (!isSaturated(function, worker, START_LOAD) && !reaches(here, worker, START_LOAD)) {
            return false;
        }
        // Labels may confine a function to less than its fair share of the fleet.
        final boolean fillsWorker =
                here >= Math.max(ONE, state.workers.get(worker, WorkerTable.AVAILABLE_CPU));
        return (fillsWorker || hasFairShare(function, 1)) && holdsQueue(function, worker);
    }

    /**
     * Whether the function waits for its running start instead of getting another on this worker,
     * its best, whatever its share. On a starved worker calls hold their slots for longer, which
     * asks for more sandboxes, whose starts take yet more CPU.
     */
    boolean pacesStart(final int function, final int worker) {
        return core.loads.reports(worker)
                && state.workers.get(worker, WorkerTable.AVAILABLE_CPU) < STARVED_CPU
                && !core.loads.hasIdleCpu(worker)
                && functions.get(function, FunctionTable.STARTING) > 0
                && core.loads.computesToStart(function)
                && !isQueueFilling(function)
                && !hasStalled(function);
    }

    /**
     * Whether the queue of the function waits instead of getting an idle sandbox on this worker.
     */
    boolean holdsGrant(final int function, final int worker) {
        return isSaturated(function, worker, GRANT_LOAD)
                && hasFairShare(function, 1)
                && holdsQueue(function, worker);
    }

    /** The same for a request that has just arrived at an empty queue. */
    boolean holdsArrival(
            final int function, final int worker, final int flags, final long deadlineNs) {
        return isSaturated(function, worker, GRANT_LOAD)
                && hasFairShare(function, 1)
                && mayWait(function, worker, flags, deadlineNs);
    }

    /** Whether the function has so many more bookings than CPUs that this one should end. */
    boolean isSurplus(final int booking, final int worker) {
        final int function = invocations.get(booking, InvocationTable.FUNCTION);
        return isSaturated(function, worker, SHRINK_LOAD)
                && !core.loads.hasIdleCpu(worker)
                && hasFairShare(function, 2)
                && functions.get(function, FunctionTable.IN_FLIGHT)
                                - functions.get(function, FunctionTable.ENDING)
                        > 1
                && expectedWaitNs(function) < longestWaitNs(deadlineOf(booking)) / 2
                && mayWait(
                        function,
                        worker,
                        invocations.get(booking, InvocationTable.FLAGS),
                        deadlineOf(booking));
    }

    private boolean isSaturated(final int function, final int worker, final int load) {
        return core.loads.share(function) > 0 && reaches(core.loads.demand(worker), worker, load);
    }

    private boolean reaches(final long demand, final int worker, final int load) {
        return core.loads.reports(worker)
                && demand * ONE
                        >= (long) load * state.workers.get(worker, WorkerTable.AVAILABLE_CPU);
    }

    /**
     * Workers share their CPUs between tenants and then functions, so a function below its share
     * gains from another sandbox even on a saturated worker.
     */
    private boolean hasFairShare(final int function, final int times) {
        final long fair =
                Math.max(
                        ONE,
                        state.cpu.fairShare(
                                functions.get(function, FunctionTable.TENANT),
                                functions.get(function, FunctionTable.IN_FLIGHT) > 0));
        return (long) slots(function) * core.loads.share(function) >= times * fair;
    }

    private int slots(final int function) {
        return functions.get(function, FunctionTable.IN_FLIGHT)
                + functions.get(function, FunctionTable.STARTING);
    }

    private boolean holdsQueue(final int function, final int worker) {
        final int head = core.scheduler.head(function);
        final int newest =
                state.queues[invocations.get(head, InvocationTable.PRIORITY)].last(function);
        return isPatient(invocations.get(head, InvocationTable.FLAGS))
                && mayWait(
                        function,
                        worker,
                        invocations.get(newest, InvocationTable.FLAGS),
                        deadlineOf(newest));
    }

    private long deadlineOf(final int invocation) {
        return invocations.get(invocation, InvocationTable.DEADLINE_AT_NS)
                - invocations.get(invocation, InvocationTable.QUEUED_AT_NS);
    }

    private boolean mayWait(
            final int function, final int worker, final int flags, final long deadlineNs) {
        if (slots(function) == 0
                || !isPatient(flags)
                || isQueueFilling(function)
                || hasStalled(function)
                || isWronglyPredicted(function, worker)) {
            return false;
        }
        final long soloNs = functions.get(function, FunctionTable.SOLO_RUN_NS);
        final long sharedNs =
                soloNs / ONE * core.loads.callSlowdown(function, core.loads.slowdown(worker));
        return sharedNs > functions.get(function, FunctionTable.TIMEOUT_NS) / 4 * 3
                || soloNs < LONG_CALL_NS && expectedWaitNs(function) < longestWaitNs(deadlineNs);
    }

    /** A client of release 0.2 leaves a request behind for each such call that a booking serves. */
    private static boolean isPatient(final int flags) {
        return (flags & InvokeFlags.MAY_BOOK) == 0
                || (flags & (InvokeFlags.MAY_WAIT | InvokeFlags.HOLDS_CALLS)) != 0;
    }

    /** A wait for CPU must not end in a rejection for a full queue. */
    private boolean isQueueFilling(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        return functions.get(function, FunctionTable.QUEUED)
                        >= functions.get(function, FunctionTable.MAX_QUEUED) / 2
                || state.tenants.get(tenant, TenantTable.QUEUED)
                        >= state.tenants.get(tenant, TenantTable.MAX_QUEUED) / 2;
    }

    private long expectedWaitNs(final int function) {
        final long runNs =
                Math.max(0, functions.get(function, FunctionTable.AVERAGE_RUN_NS))
                        + CpuLoad.HANDOVER_NS;
        final long rounds = 1 + functions.get(function, FunctionTable.QUEUED) / slots(function);
        return rounds > Long.MAX_VALUE / runNs ? Long.MAX_VALUE : rounds * runNs;
    }

    /** A wait for CPU must neither reach the deadline nor turn the queue into a standing one. */
    private long longestWaitNs(final long deadlineNs) {
        return Math.min(deadlineNs, state.policy.standingQueueNs()) / 2;
    }

    /** Its calls have begun to block, or wait for calls of the same function. */
    private boolean hasStalled(final int function) {
        if (functions.get(function, FunctionTable.CPU_WAIT_SINCE_NS) == 0) {
            return false;
        }
        final long runNs = Math.max(0, functions.get(function, FunctionTable.AVERAGE_RUN_NS));
        final long patienceNs =
                RETRY_NS
                        + STALL_RUNS * runNs
                        + functions.get(function, FunctionTable.AVERAGE_START_NS)
                        + (functions.get(function, FunctionTable.BOOKED) > 0 ? BOOKED_DELAY_NS : 0);
        return state.nowNs() - functions.get(function, FunctionTable.PROGRESS_NS) > patienceNs;
    }

    /** The worker still measures idle CPUs although the function has been waiting for them. */
    private boolean isWronglyPredicted(final int function, final int worker) {
        final long sinceNs = functions.get(function, FunctionTable.CPU_WAIT_SINCE_NS);
        return sinceNs != 0
                && state.nowNs() - sinceNs >= MEASURED_NS
                && core.loads.hasIdleCpu(worker)
                && functions.get(function, FunctionTable.STARTING)
                        <= functions.get(function, FunctionTable.IN_FLIGHT) / GROWTH_DIVISOR;
    }

    // ---- the state of a wait

    /** Leaves the queue of the function waiting for CPU until a slot is free, or the next retry. */
    void hold(final int function) {
        functions.set(function, FunctionTable.HELD_FOR_CPU, 1);
        if (functions.get(function, FunctionTable.CPU_WAIT_SINCE_NS) == 0) {
            functions.set(function, FunctionTable.CPU_WAIT_SINCE_NS, state.nowNs());
            functions.set(function, FunctionTable.PROGRESS_NS, state.nowNs());
        }
        core.scheduler.wakeAt(function, state.nowNs() + RETRY_NS);
    }

    boolean isHeld(final int function) {
        return functions.get(function, FunctionTable.HELD_FOR_CPU) == 1;
    }

    /** The queue is being served, which decides again whether it is held. */
    void reconsider(final int function) {
        functions.set(function, FunctionTable.HELD_FOR_CPU, 0);
    }

    /** A run or a start of the function has ended. */
    void progressed(final int function) {
        if (functions.get(function, FunctionTable.QUEUED) > 0
                && functions.get(function, FunctionTable.CPU_WAIT_SINCE_NS) != 0) {
            functions.set(function, FunctionTable.PROGRESS_NS, state.nowNs());
        }
    }

    /** The queue of the function is empty. */
    void waitEnded(final int function) {
        functions.set(function, FunctionTable.HELD_FOR_CPU, 0);
        functions.set(function, FunctionTable.CPU_WAIT_SINCE_NS, 0);
        functions.set(function, FunctionTable.PROGRESS_NS, 0);
    }
}
