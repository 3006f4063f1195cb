package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.RecordTable.NO_SESSION;

import io.berth.migration.LevelRule;
import io.berth.placement.message.WorkerRequests.BookingRuns;
import io.berth.placement.message.WorkerRequests.BookingUse;
import io.berth.placement.state.ClientTable;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.LongColumn;
import io.berth.placement.state.OpenBookings;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.InvocationState;
import io.berth.wire.InvokeFlags;
import io.berth.wire.SplitMix;

/**
 * Tracks bookings (rules 44, 46, 48): grants, usage reports from workers, and completion. A booking
 * is stored as the invocation it was granted to, and stays PLACED until its worker's final report.
 */
public final class Bookings {
    /** Maximum duration of a booking. */
    private static final long DURATION_NS = 30_000_000_000L;

    /** Maximum jitter subtracted from the duration, so that bookings do not expire together. */
    private static final long SPREAD_NS = DURATION_NS / 5;

    /** How long before its expiry a booking is renewed. Workers report once a second. */
    private static final long RENEWAL_NS = 4_000_000_000L;

    /** Ends each booking within 10 minutes, as only a new placement repacks shared sandboxes. */
    private static final int MAX_RENEWALS = 20;

    /** Last run number of a booking whose worker was lost. */
    static final long NOT_KNOWN = -1;

    /** Functions with a longer timeout are not booked by default: a recall could take as long. */
    private static final long MAX_TIMEOUT_NS = 60_000_000_000L;

    private final PlacementCore core;
    private final PlacementState state;
    private final OpenBookings open;
    private final InvocationTable invocations;
    private final SandboxTable sandboxes;
    private final WorkerTable workers;

    Bookings(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.open = state.openBookings;
        this.invocations = state.invocations;
        this.sandboxes = state.sandboxes;
        this.workers = state.workers;
    }

    /** Returns the maximum duration of the booking with this token, after jitter. */
    static long durationNs(final long token) {
        return DURATION_NS - (SplitMix.mix(token) >>> 1) % SPREAD_NS;
    }

    public boolean isBooking(final int invocation) {
        return open.areGranted() && invocations.get(invocation, InvocationTable.BOOKING) != 0;
    }

    public BookingMode mode(final int function) {
        return BookingMode.get(
                (short)
                        state.functions.get(
                                state.functions.baseOf(function), FunctionTable.BOOKING_MODE));
    }

    /** Whether the function may have bookings. A handover needs them, whatever the timeout. */
    public boolean areAllowed(final int function) {
        final BookingMode mode = mode(function);
        return mode == BookingMode.AUTO
                ? state.functions.get(function, FunctionTable.TIMEOUT_NS) <= MAX_TIMEOUT_NS
                        || core.handovers.isUnderWay(function)
                : mode == BookingMode.ON;
    }

    /** Makes a placement a booking if the function and worker allow it; returns true if so. */
    boolean book(final int invocation, final int sandbox) {
        assert !isBooking(invocation) : "a placement is booked once";
        final int function = invocations.get(invocation, InvocationTable.FUNCTION);
        final int worker = sandboxes.get(sandbox, SandboxTable.WORKER);
        final int flags = invocations.get(invocation, InvocationTable.FLAGS);
        final boolean isBooking =
                areAllowed(function)
                        && workers.get(worker, WorkerTable.TAKES_BOOKINGS) == 1
                        && (!state.functions.hasServers(function)
                                || core.servers.areWorthBooking(function))
                        && ((flags & InvokeFlags.MAY_STAND) != 0
                                        && mayStand(function)
                                        && core.standing.grant(invocation, function, worker)
                                || (flags & InvokeFlags.MAY_BOOK) != 0);
        if (isBooking) {
            invocations.set(invocation, InvocationTable.BOOKING, InvocationTable.UNHEARD);
            invocations.set(
                    invocation,
                    InvocationTable.SPILLED,
                    core.provisioned.isExceeded(function) ? 1 : 0);
            open.grantedChanged(invocation, 1);
            state.partitions.bookingsChanged(function, 1);
            open.add(invocation);
            open.gains(invocation);
            core.scheduler.slotBooked(function);
        }
        return isBooking;
    }

    /** After a worker's death, a standing slot would keep a server idle for the whole policy. */
    boolean mayStand(final int function) {
        return !state.functions.hasServers(function)
                && state.functions.get(function, FunctionTable.TENANCY) == 0;
    }

    /** Clears the booking state of an invocation that finishes or returns to the queue. */
    void over(final int invocation) {
        if (isBooking(invocation)) {
            core.recalls.forget(invocation);
            invocations.set(invocation, InvocationTable.BOOKING, 0);
            invocations.set(invocation, InvocationTable.LAST_RUN, 0);
            invocations.set(invocation, InvocationTable.SPILLED, 0);
            invocations.set(invocation, InvocationTable.RENEWALS, 0);
            invocations.set(invocation, InvocationTable.STANDING, 0);
            invocations.set(invocation, InvocationTable.USED_AT_NS, 0);
            open.setRunning(invocation, false);
            open.grantedChanged(invocation, -1);
            state.partitions.bookingsChanged(
                    invocations.get(invocation, InvocationTable.FUNCTION), -1);
        }
    }

    // ---- worker reports

    /** Records that the worker supports bookings. */
    public void areTaken(final int worker) {
        if (state.level.has(LevelRule.BOOKINGS)
                && workers.get(worker, WorkerTable.TAKES_BOOKINGS) == 0) {
            workers.set(worker, WorkerTable.TAKES_BOOKINGS, 1);
            core.scheduler.capacityFreed(); // shared sandboxes can now start here
        }
    }

    /** Counts booked runs. Workers send running totals, so a lost message loses no count. */
    public void count(final int worker, final BookingUse use) {
        if (!state.level.has(LevelRule.BOOKINGS)) {
            return;
        }
        final long later = growth(worker, WorkerTable.LATER_RUNS, use.laterRuns);
        final long completed = growth(worker, WorkerTable.BOOKED_COMPLETED, use.completed);
        final long failed = growth(worker, WorkerTable.BOOKED_FAILED, use.failed);
        state.cell.add(ClusterTable.LATER_RUNS, later);
        state.cell.add(ClusterTable.WARM_PLACEMENTS, later);
        state.cell.add(ClusterTable.BOOKED_COMPLETED, completed);
        state.cell.add(ClusterTable.COMPLETED, completed);
        state.cell.add(ClusterTable.BOOKED_FAILED, failed);
        core.observer.bookedRuns(later, completed, failed);
    }

    private long growth(final int worker, final LongColumn column, final long sum) {
        final long before = workers.get(worker, column);
        if (sum <= before) {
            return 0;
        }
        workers.set(worker, column, sum);
        return sum - before;
    }

    /** Updates run statistics from a usage report, even if the booking has already ended. */
    public void used(final int worker, final BookingRuns use) {
        final int sandbox = state.findSandbox(worker, use.sandboxId);
        if (sandbox == NONE) {
            state.countIgnored();
            return;
        }
        final int booking = state.slots.holderOf(sandbox, use.token);
        if (booking != NONE && isBooking(booking)) {
            heardOf(booking);
            begunUpTo(booking, use.lastRun);
            open.setRunning(booking, use.running);
        }
        final long idleNs =
                use.runs > 0 || use.running ? core.standing.used(booking, use.busyNs) : 0;
        if (use.runs > 0) {
            final int function = sandboxes.get(sandbox, SandboxTable.FUNCTION);
            core.functionService.runsTook(function, use.runs, use.busyNs);
            core.keepAlive.ranUnderBooking(function, idleNs);
            core.observer.ran(sandbox, booking, use.runs, use.busyNs);
            sandboxes.set(
                    sandbox,
                    SandboxTable.USES,
                    GreedyDual.more(sandboxes.get(sandbox, SandboxTable.USES), use.runs));
            // A new average run time changes when a sandbox is expected to become free.
            core.scheduler.mark(function);
            if (booking != NONE && isBooking(booking)) {
                core.rebalancer.bookingRan(booking, worker, use.runs);
                renewIfDue(booking, function);
            }
        }
    }

    /** Renews a booking that is in use, so that no call has to wait for its successor. */
    private void renewIfDue(final int booking, final int function) {
        final int renewals = invocations.get(booking, InvocationTable.RENEWALS);
        final long periodNs =
                durationNs(invocations.get(booking, InvocationTable.TOKEN)) - RENEWAL_NS;
        final long ageNs = state.nowNs() - invocations.get(booking, InvocationTable.GRANTED_AT_NS);
        if (ageNs >= (renewals + 1) * periodNs
                && renewals < MAX_RENEWALS
                && !invocations.isLasting(booking)
                && state.level.has(LevelRule.BOOKING_RENEWAL)
                && core.steps.areLeft()
                && !isToEnd(booking)
                && hasSession(invocations.get(booking, InvocationTable.CLIENT))
                && !isExpiryAwaited(function)) {
            invocations.set(booking, InvocationTable.RENEWALS, renewals + 1);
            if (!core.provisioned.isExceeded(function)) {
                invocations.set(booking, InvocationTable.SPILLED, 0);
            }
            core.invocations.command(booking, WorkerCommands.KEEP);
        }
    }

    boolean hasSession(final int client) {
        return client != NONE && state.clients.get(client, ClientTable.SESSION_ID) != NO_SESSION;
    }

    /**
     * Whether something may need the slot or memory of the function's bookings. A waiting call's
     * search for a recall can miss them, and provisioning and quotas never recall a booking.
     */
    private boolean isExpiryAwaited(final int function) {
        final int tenant = state.functions.get(function, FunctionTable.TENANT);
        return state.tenants.get(tenant, TenantTable.QUEUED) > 0
                || core.capacity.isContended()
                || state.cell.get(ClusterTable.PROVISION_WAITERS) > 0
                || core.quotas.isExceeded(function);
    }

    /** Records the last started run and counts spill-overs. The grant counted the first run. */
    private void begunUpTo(final int booking, final long lastRun) {
        final int before = invocations.get(booking, InvocationTable.LAST_RUN);
        if (lastRun > before && lastRun <= Integer.MAX_VALUE) {
            invocations.set(booking, InvocationTable.LAST_RUN, (int) lastRun);
            if (invocations.isUncalled(booking)) {
                // No grant has counted the first run of this booking.
                invocations.set(booking, InvocationTable.STANDING, InvocationTable.LASTING);
                state.cell.add(ClusterTable.WARM_PLACEMENTS, 1);
                core.observer.bookedRuns(1, 0, 0);
            }
            if (invocations.get(booking, InvocationTable.SPILLED) == 1) {
                state.functions.add(
                        invocations.get(booking, InvocationTable.FUNCTION),
                        FunctionTable.SPILL_OVERS,
                        lastRun - Math.max(1, before));
            }
        }
    }

    /** Marks the booking as confirmed by its worker and cancels its expiry, unless it is ending. */
    private void heardOf(final int invocation) {
        if (invocations.get(invocation, InvocationTable.BOOKING) == InvocationTable.UNHEARD) {
            invocations.set(invocation, InvocationTable.BOOKING, InvocationTable.HEARD);
            if (!isToEnd(invocation)) {
                goesOn(invocation);
            }
        }
    }

    /** Restores the normal deadline of a booking that is not to end. */
    void goesOn(final int invocation) {
        if (core.standing.isSettled(invocation)) {
            core.standing.scheduleCheck(invocation);
        } else if (invocations.get(invocation, InvocationTable.BOOKING) == InvocationTable.HEARD) {
            state.deadlines.cancel(DeadlineQueue.INVOCATION, invocation);
        } else {
            state.deadlines.set(
                    DeadlineQueue.INVOCATION,
                    invocation,
                    invocations.get(invocation, InvocationTable.GRANTED_AT_NS)
                            + state.settings.placementExpiryNs());
        }
    }

    /** Returns whether the worker was told to end the booking. */
    boolean isToEnd(final int invocation) {
        return isBooking(invocation)
                && (!open.isOpen(invocation)
                        || invocations.get(invocation, InvocationTable.RECALL) != 0);
    }

    /** Notes that a recalled booking is still running a call. Returns false for a non-booking. */
    boolean runs(final int slot) {
        final int invocation = state.slots.holder(slot);
        if (invocation == NONE || !isBooking(invocation)) {
            return false;
        }
        heardOf(invocation);
        core.recalls.runs(invocation);
        return true;
    }

    /**
     * Handles a worker's final report on a booking, which may already have been reported LOST.
     *
     * @param lastRun number of the last run that started.
     * @return false if the slot holds an ordinary invocation.
     */
    boolean ended(final int slot, final long lastRun, final boolean isTimedOut) {
        final int invocation = state.slots.holder(slot);
        if (invocation != NONE && !isBooking(invocation)) {
            return false;
        }
        core.sandboxes.releaseSlot(slot);
        if (invocation != NONE) {
            begunUpTo(invocation, lastRun);
            final InvocationState end =
                    core.invocations.isCancelled(invocation)
                            ? InvocationState.CANCELLED
                            : InvocationState.COMPLETED;
            core.invocations.finishBooking(
                    invocation, isTimedOut ? InvocationState.TIMED_OUT : end, lastRun);
        }
        return true;
    }
}
