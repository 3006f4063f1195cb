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
 * Decides whether calls wait for running sandboxes instead of getting another sandbox on a worker
 * whose CPUs are saturated (rule 57), where more processes would not raise throughput. It applies
 * only to requests whose client does not follow the advice of rule 62.
 *
 * <p>Because measurements may be wrong, a wait also ends when the function's calls stop completing
 * or its queue grows long.
 */
final class CpuGate {
    /** Demand, in thousandths of the available CPU, from which a worker gets no further start. */
    private static final int START_LOAD = 1_250;

    /** CPU demand (thousandths) from which a worker's idle sandboxes get no further calls. */
    private static final int GRANT_LOAD = 2_000;

    /** CPU demand (thousandths) from which bookings are ended; higher, to prevent oscillation. */
    private static final int SHRINK_LOAD = 3_000;

    /** With fewer millicores available, the worker's own threads lack CPU, too. */
    private static final int STARVED_CPU = ONE / 2;

    /** Calls at least this long share the CPUs instead of queueing behind each other. */
    private static final long LONG_CALL_NS = 500_000_000L;

    /** Calls shorter than this never wait for CPU: the wait would cost more CPU than the call. */
    private static final long BRIEF_CALL_NS = 50_000L;

    /** Retry interval for a function that waits for CPU; equal to the load report interval. */
    private static final long RETRY_NS = 250_000_000L;

    /** Time until the workers' load reports reflect the burst that caused the wait. */
    private static final long MEASURED_NS = 2 * RETRY_NS;

    /** Extra delay before a stall is assumed: workers report booked runs only once a second. */
    private static final long BOOKED_DELAY_NS = 1_500_000_000L;

    /** A function has stalled when no call has ended for this many average runs. */
    private static final int STALL_RUNS = 4;

    /** If CPUs are unexpectedly idle, a function may start one sandbox per this many busy slots. */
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

    /** Returns whether queued calls wait for CPU instead of starting a sandbox on this worker. */
    boolean holdsStart(final int function, final int worker) {
        // Assume all the function's sandboxes are busy: the last report may predate the burst.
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
     * Returns whether the function must finish its current start before another on this CPU-starved
     * worker. Starved calls run longer and so cause more starts, which take yet more CPU.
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

    /** Returns whether queued calls wait for CPU instead of using an idle sandbox here. */
    boolean holdsGrant(final int function, final int worker) {
        return isSaturated(function, worker, GRANT_LOAD)
                && hasFairShare(function, 1)
                && holdsQueue(function, worker);
    }

    /** Like {@link #holdsGrant}, for a request that has just arrived at an empty queue. */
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
     * Returns whether the function uses {@code times} its fair CPU share. Below that share, another
     * sandbox helps even on a saturated worker, as workers divide CPU by tenant and function.
     */
    private boolean hasFairShare(final int function, final int times) {
        final long fair =
                Math.max(
                        ONE,
                        state.cpu.fairShare(
                                functions.get(function, FunctionTable.TENANT),
                                functions.inUse(function) > 0));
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
        if (soloNs < BRIEF_CALL_NS) {
            return false;
        }
        final long sharedNs =
                soloNs / ONE * core.loads.callSlowdown(function, core.loads.slowdown(worker));
        return sharedNs > functions.get(function, FunctionTable.TIMEOUT_NS) / 4 * 3
                || soloNs < LONG_CALL_NS && expectedWaitNs(function) < longestWaitNs(deadlineNs);
    }

    /**
     * Returns whether a request may be held for CPU. A bookable request without HOLDS_CALLS may
     * not, because it stays queued even after a booking has served its call. Nor may one that
     * follows advice, because its calls have already waited in the client.
     */
    private static boolean isPatient(final int flags) {
        if ((flags & InvokeFlags.FOLLOWS_ADVICE) != 0) {
            return false;
        }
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

    /** Returns whether calls have stopped completing, e.g. because they block on each other. */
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

    /** Returns whether the worker still reports idle CPUs although the function waits for CPU. */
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

    /** Clears the CPU hold, because the scheduler is about to evaluate the queue again. */
    void reconsider(final int function) {
        functions.set(function, FunctionTable.HELD_FOR_CPU, 0);
    }

    /** Records that a run or sandbox start of the function has finished. */
    void progressed(final int function) {
        if (functions.get(function, FunctionTable.QUEUED) > 0
                && functions.get(function, FunctionTable.CPU_WAIT_SINCE_NS) != 0) {
            functions.set(function, FunctionTable.PROGRESS_NS, state.nowNs());
        }
    }

    /** Resets the CPU wait after the function's queue has become empty. */
    void waitEnded(final int function) {
        functions.set(function, FunctionTable.HELD_FOR_CPU, 0);
        functions.set(function, FunctionTable.CPU_WAIT_SINCE_NS, 0);
        functions.set(function, FunctionTable.PROGRESS_NS, 0);
    }
}
