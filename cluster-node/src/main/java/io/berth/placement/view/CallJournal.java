package io.berth.placement.view;

import static io.berth.placement.view.CallNote.NEVER;
import static io.berth.wire.InvokeFlags.MAY_BOOK;

import io.berth.placement.LogEntries;
import io.berth.placement.PlacementCore;
import io.berth.placement.PlacementObserver;
import io.berth.placement.WaitLedger;
import io.berth.placement.WaitLedger.Reading;
import io.berth.placement.state.ClientTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.RecordTable;
import io.berth.placement.state.RequestSlotTable;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.placement.view.FunctionTallies.Tally;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.StartCause;
import io.berth.schemas.protocol.StopCause;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Records the history of recent calls for operators. The journal is outside the replicated state,
 * so it affects no decision, digest or snapshot, and is empty after a snapshot load. It has a fixed
 * size, allocates nothing per call, and runs on the state machine's thread.
 */
public final class CallJournal {
    /** Capacity of each array and ring of notes; a power of two. */
    static final int NOTES = 4_096;

    /** How many recent calls of a function are reported, not counting rejected ones. */
    private static final int LAST_CALLS = 8;

    private final PlacementCore core;
    private final PlacementState state;
    private final ClusterDirectory directory;
    private final InvocationTable table;
    private final FunctionTallies tallies;
    private final CallTotals totals = new CallTotals();

    /** Notes of open calls, by index. On a collision, the older call loses its history. */
    private final CallNote[] open = new CallNote[NOTES];

    private final SandboxNote[] sandboxes = new SandboxNote[NOTES];
    private final WaitLedger ledger;
    private final ServerView servers;
    private DemandView demand = DemandView.EMPTY;

    /** Parallel to {@link #open}: taken when a call is queued, and when it becomes a booking. */
    private final Reading[] callReadings = new Reading[NOTES];

    /** Parallel to {@link #sandboxes}: taken when a start command is issued. */
    private final Reading[] startReadings = new Reading[NOTES];

    /** Completed warm calls, kept apart so that they do not displace more interesting notes. */
    private final NoteRing plain = new NoteRing(NOTES);

    private final NoteRing notable = new NoteRing(NOTES);
    private final NoteRing refusals = new NoteRing(NOTES);
    private CallNote spare = new CallNote();
    private boolean leads;
    private long workerLostNs = -1;

    public CallJournal(final PlacementCore core, final LogEntries entries) {
        directory = new ClusterDirectory(core, entries);
        this.core = core;
        state = core.state;
        table = state.invocations;
        tallies = new FunctionTallies(state);
        Arrays.setAll(open, i -> new CallNote());
        Arrays.setAll(sandboxes, i -> new SandboxNote());
        ledger = new WaitLedger(core);
        servers = new ServerView(core);

        Arrays.setAll(callReadings, i -> new Reading());
        Arrays.setAll(startReadings, i -> new Reading());
        core.observer = new Recorder();
    }

    /** Sets whether this node leads. Every node takes notes, but only the leader counts totals. */
    public void leads(final boolean isLeader) {
        leads = isLeader;
    }

    public boolean leads() {
        return leads;
    }

    /** Handles a snapshot load by assuming that a worker may just have been lost. */
    public void snapshotLoaded() {
        workerLostNs = state.nowNs();
    }

    /** Returns a lower bound on the time since a worker last died or left. */
    public long sinceWorkerLostNs() {
        return workerLostNs < 0 ? Long.MAX_VALUE : state.nowNs() - workerLostNs;
    }

    /** Returns the cluster time. */
    public long nowNs() {
        return state.nowNs();
    }

    /** Returns a copy of the counters, which any thread may read. */
    public ClusterOverview overview() {
        return new OverviewMaker(core, demand).make(totals, tallies, ledger);
    }

    public HomeList homes() {
        return new HomeList(core);
    }

    public ServerView servers() {
        return servers;
    }

    public PoolView pools() {
        return new PoolView(core, servers);
    }

    /** Returns a view that lists workers and functions. */
    public ClusterDirectory directory() {
        return directory;
    }

    /** Creates the source of the demand that overviews show. It must not change the state. */
    public <T extends DemandView> T showDemand(final Function<PlacementCore, T> factory) {
        final T view = factory.apply(core);
        demand = view;
        return view;
    }

    /** Returns a view of the tenant, even if the cluster does not know that tenant. */
    public TenantView tenant(final String name) {
        return new TenantView(core, tallies, ledger, demand, name);
    }

    /** Returns the invocation's note, if any. Notes are valid until the next log entry. */
    public List<CallNote> ofInvocation(final long invocationId) {
        final int invocation = table.find(invocationId, state.cellEpoch());
        if (invocation != RecordTable.NONE) {
            noteOf(invocation);
        }
        return find(note -> note.invocationId == invocationId, 1);
    }

    /** Returns the request's note, if any. */
    public List<CallNote> ofRequest(
            final long clientId, final int requestSlot, final long sequence) {
        return find(
                note ->
                        note.clientId == clientId
                                && note.requestSlot == requestSlot
                                && note.sequence == sequence,
                1);
    }

    /** Returns recent calls, then rejections, newest first, or null if the function is unknown. */
    public List<CallNote> ofFunction(final String tenant, final String name) {
        final int function = core.functionService.find(tenant, name);
        if (function == RecordTable.NONE) {
            return null;
        }
        final long id = state.functionId(function);
        return ofFunctions(one -> one == id, LAST_CALLS);
    }

    /** Returns up to {@code most} recent calls of these function IDs, then their rejections. */
    public List<CallNote> ofFunctions(final LongPredicate hasId, final int most) {
        final List<CallNote> found =
                find(
                        note ->
                                hasId.test(note.functionId)
                                        && note.state != InvocationState.REJECTED,
                        most);
        found.addAll(
                find(
                        note ->
                                hasId.test(note.functionId)
                                        && note.state == InvocationState.REJECTED,
                        FunctionTallies.REFUSALS));
        return found;
    }

    private List<CallNote> find(final Predicate<CallNote> isWanted, final int most) {
        final List<CallNote> found = new ArrayList<>();
        for (final CallNote note : open) {
            if (note.invocationId != 0 && isWanted.test(note) && refresh(note)) {
                found.add(note);
            }
        }
        notable.find(isWanted, most, found);
        plain.find(isWanted, most, found);
        for (final Tally tally : tallies.all) {
            tally.refusals.find(isWanted, most, found);
        }
        refusals.find(isWanted, most, found);
        found.sort((a, b) -> Long.compare(b.arrivedNs, a.arrivedNs));
        return new ArrayList<>(found.subList(0, Math.min(most, found.size())));
    }

    /** Updates the note from the state. Returns false if its invocation is no longer open. */
    private boolean refresh(final CallNote note) {
        final int invocation = table.find(note.invocationId, state.cellEpoch());
        if (invocation == RecordTable.NONE) {
            return false;
        }
        if (note.state == InvocationState.QUEUED) {
            notePastWait(note, invocation, null);
            noteWait(note, invocation);
        }
        noteRuns(note, invocation);
        return true;
    }

    /** Returns the invocation's note, creating it from the state if necessary. */
    private CallNote noteOf(final int invocation) {
        final CallNote note = open[invocation & NOTES - 1];
        final long id = state.invocationId(invocation);
        if (note.invocationId != id) {
            begin(
                    note,
                    table.get(invocation, InvocationTable.FUNCTION),
                    table.get(invocation, InvocationTable.CLIENT),
                    table.get(invocation, InvocationTable.REQUEST_SLOT));
            note.invocationId = id;
            note.arrivedNs = table.get(invocation, InvocationTable.QUEUED_AT_NS);
            note.askedZone = table.get(invocation, InvocationTable.ZONE);
            note.state = InvocationState.QUEUED;
            readingOf(invocation).clear();
            if (table.get(invocation, InvocationTable.STATE) == InvocationTable.PLACED) {
                notePlace(note, invocation);
            }
        }
        return note;
    }

    private void begin(final CallNote note, final int function, final int client, final int slot) {
        note.clear();
        note.arrivedNs = state.nowNs();
        note.ahead = (int) NEVER;
        if (state.functions.isLive(function)) {
            note.functionId = state.functionId(state.partitions.parentOf(function));
            note.function = state.functions.get(function, FunctionTable.NAME);
            note.tenant =
                    state.tenants.get(
                            state.functions.get(function, FunctionTable.TENANT), TenantTable.NAME);
        }
        if (client != RecordTable.NONE) {
            note.clientId = state.clientId(client);
        }
        if (slot != RecordTable.NONE) {
            note.requestSlot = slot - state.clients.get(client, ClientTable.SLOT_BASE);
            note.sequence = state.requestSlots.get(slot, RequestSlotTable.SEQUENCE);
        }
    }

    private void noteArrival(final CallNote note, final int function) {
        note.idle = state.functions.get(function, FunctionTable.IDLE);
        note.busy =
                state.functions.get(function, FunctionTable.BUSY) + state.lending.lent(function);
        note.booked = state.functions.get(function, FunctionTable.BOOKED);
        note.starting = state.functions.get(function, FunctionTable.STARTING);
        note.ahead = state.functions.get(function, FunctionTable.QUEUED);
        final Tally tally = tallies.called(note.functionId);
        if (tally != null) {
            note.stopCause = tally.stopCause;
            note.stoppedNs = tally.stoppedNs;
        }
    }

    private void noteWait(final CallNote note, final int invocation) {
        note.state = InvocationState.QUEUED;
        note.cause = core.waitReason.causeForObservers(functionOf(invocation));
        note.limitCurrent = core.waitReason.current(invocation, note.cause);
        note.limitAllowed = core.waitReason.allowed(invocation, note.cause);
    }

    private void notePastWait(final CallNote note, final int invocation, final Reading start) {
        final int function = functionOf(invocation);
        ledger.explain(function, readingOf(invocation), start, note);
        final int otherBookings =
                state.functions.get(function, FunctionTable.BOOKED) - (note.isBooking ? 1 : 0);
        note.isAmongBookings |=
                (table.get(invocation, InvocationTable.FLAGS) & MAY_BOOK) != 0
                        && note.booked + otherBookings > 0;
    }

    private int functionOf(final int invocation) {
        return table.get(invocation, InvocationTable.FUNCTION);
    }

    private Reading readingOf(final int invocation) {
        return callReadings[invocation & NOTES - 1];
    }

    /** Notes what can only be known at the moment of the grant. */
    private void noteGrant(final CallNote note, final int invocation) {
        final int sandbox = table.get(invocation, InvocationTable.SANDBOX);
        final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        note.hasJoined = state.slots.held(sandbox) > 1;
        note.isByLoad = core.warm.wasByLoad();
        note.availableCpu = state.workers.get(worker, WorkerTable.AVAILABLE_CPU);
        note.cpuDemand = (int) Math.min(Integer.MAX_VALUE, core.loads.demand(worker));
        if (note.kind != PlacementKind.WARM) {
            final boolean isStartKnown =
                    note.kind == PlacementKind.COLD && note.sandbox.cause != StartCause.NONE;
            notePastWait(
                    note, invocation, isStartKnown ? startReadings[sandbox & NOTES - 1] : null);
        }
        if (note.isBooking) {
            ledger.read(functionOf(invocation), readingOf(invocation));
        }
    }

    private void notePlace(final CallNote note, final int invocation) {
        final int sandbox = table.get(invocation, InvocationTable.SANDBOX);
        note.state = InvocationState.PLACED;
        note.kind = PlacementKind.get((short) table.get(invocation, InvocationTable.KIND));
        note.placedNs = table.get(invocation, InvocationTable.GRANTED_AT_NS);
        note.isBooking = core.bookings.isBooking(invocation);
        if (state.sandboxes.isLive(sandbox)) {
            final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
            note.worker = state.workers.get(worker, WorkerTable.NAME);
            note.zone = state.workers.get(worker, WorkerTable.ZONE);
            note.sandbox.copyFrom(noteOfSandbox(sandbox));
            servers.placed(note, sandbox);
        }
    }

    private void noteRuns(final CallNote note, final int invocation) {
        if (note.isBooking) {
            note.lastRun = table.get(invocation, InvocationTable.LAST_RUN);
            note.bookedCpuWaitNs = ledger.cpuWaitNs(functionOf(invocation), readingOf(invocation));
        }
    }

    private SandboxNote noteOfSandbox(final int sandbox) {
        final SandboxNote note = sandboxes[sandbox & NOTES - 1];
        if (note.sandboxId != state.sandboxId(sandbox)) {
            note.clear(state.sandboxId(sandbox));
        }
        return note;
    }

    private long functionIdOf(final int sandbox) {
        return state.functionId(
                state.partitions.parentOf(state.sandboxes.get(sandbox, SandboxTable.FUNCTION)));
    }

    private void noteStop(final int sandbox, final StopCause cause) {
        final Tally tally = tallies.find(functionIdOf(sandbox));
        if (tally != null) {
            tally.stopCause = cause;
            tally.stoppedNs = state.nowNs();
        }
    }

    /** Replaces a finished invocation's note with an unused note object. */
    private void replace(final int invocation, final CallNote unused) {
        unused.invocationId = 0;
        open[invocation & NOTES - 1] = unused;
    }

    private final class Recorder implements PlacementObserver {
        @Override
        public void workerLost(final int worker) {
            directory.onWorkerLost(worker);
            workerLostNs = state.nowNs();
        }

        @Override
        public void serverProblem(final int function, final String text) {
            servers.told(function, text);
        }

        @Override
        public void starts(final int sandbox, final StartCause cause) {
            noteOfSandbox(sandbox).take(core, sandbox, cause);
            ledger.read(
                    state.sandboxes.get(sandbox, SandboxTable.FUNCTION),
                    startReadings[sandbox & NOTES - 1]);
        }

        @Override
        public void started(final int sandbox, final long durationNs) {
            noteOfSandbox(sandbox).startNs = durationNs;
            if (leads && durationNs >= 0) {
                totals.starts.add(1, durationNs);
            }
        }

        @Override
        public void goes(final int sandbox) {
            final int was = state.sandboxes.get(sandbox, SandboxTable.STATE);
            if (was == SandboxTable.STOPPING || was == SandboxTable.LOST) {
                return;
            }
            if (core.sandboxes.isFormer(sandbox)) {
                noteStop(sandbox, StopCause.NEW_VERSION);
            } else if (!state.isInUse(state.sandboxes.get(sandbox, SandboxTable.WORKER))
                    || core.sandboxes.lacksLabels(sandbox)) {
                noteStop(sandbox, StopCause.WORKER);
            } else if (was == SandboxTable.STARTING) {
                noteStop(sandbox, StopCause.START_FAILED);
            } else {
                noteStop(sandbox, was == SandboxTable.IDLE ? StopCause.IDLE : StopCause.AFTER_RUN);
            }
        }

        @Override
        public void evicted(final int sandbox) {
            noteStop(sandbox, StopCause.EVICTED);
        }

        @Override
        public void arrived(final int invocation) {
            noteArrival(noteOf(invocation), table.get(invocation, InvocationTable.FUNCTION));
        }

        @Override
        public void waits(final int invocation) {
            final CallNote note = noteOf(invocation);
            // Reset the placement, because a worker may have returned the call.
            note.placedNs = NEVER;
            note.kind = PlacementKind.NONE;
            note.isBooking = false;
            note.worker = "";
            ledger.observe(functionOf(invocation));
            ledger.read(functionOf(invocation), readingOf(invocation));
            noteWait(note, invocation);
        }

        @Override
        public void queueChanged(final int function) {
            if (state.functions.isLive(function)) {
                ledger.observe(function);
            }
        }

        @Override
        public void placed(final int invocation) {
            final CallNote note = noteOf(invocation);
            notePlace(note, invocation);
            noteGrant(note, invocation);
            note.placements++;
            if (leads && !table.isUncalled(invocation)) {
                totals.placements[note.kind.ordinal()]++;
                totals.waits.add(1, note.placedNs - note.arrivedNs);
                final Tally tally =
                        note.kind != PlacementKind.WARM ? tallies.find(note.functionId) : null;
                if (tally != null) {
                    tally.cold += note.kind == PlacementKind.COLD ? 1 : 0;
                    tally.waitNs += note.placedNs - note.arrivedNs;
                }
            }
        }

        @Override
        public void refused(
                final int client,
                final int slot,
                final RejectReason reason,
                final RejectReason cause,
                final long inUse,
                final long allowed) {
            final RequestSlotTable slots = state.requestSlots;
            final int invocation =
                    slots.get(slot, RequestSlotTable.STATE) == RequestSlotTable.OPEN
                            ? slots.get(slot, RequestSlotTable.INVOCATION)
                            : RecordTable.NONE;
            final CallNote note =
                    invocation == RecordTable.NONE
                            ? noteAtTheDoor(client, slot)
                            : noteOf(invocation);
            if (note.state == InvocationState.QUEUED) {
                notePastWait(note, invocation, null);
            }
            note.state = InvocationState.REJECTED;
            note.endedNs = state.nowNs();
            note.reason = reason;
            if (reason != RejectReason.DEADLINE || !outweighs(note.cause, cause)) {
                note.cause = lackedOnlyStartSlot(note, cause) ? RejectReason.NO_START_SLOT : cause;
                note.limitCurrent = inUse;
                note.limitAllowed = allowed;
            }
            final Tally tally = tallies.find(note.functionId);
            if (leads) {
                totals.refusals[reason.ordinal()]++;
                if (tally != null) {
                    tally.refused++;
                }
            }
            final CallNote unused =
                    refusals.exchange(tally == null ? note : tally.refusals.exchange(note));
            if (invocation == RecordTable.NONE) {
                spare = unused;
            } else {
                replace(invocation, unused);
            }
        }

        /** Returns whether to report a long CPU wait instead of the starts that followed it. */
        private static boolean outweighs(final RejectReason longest, final RejectReason last) {
            return longest == RejectReason.NO_CPU
                    && (last == RejectReason.SANDBOX_EXPECTED
                            || last == RejectReason.NO_START_SLOT);
        }

        /**
         * Detects a missing start slot, which rejections below feature level 3 call NO_CAPACITY.
         */
        private boolean lackedOnlyStartSlot(final CallNote note, final RejectReason cause) {
            if (note.reason != RejectReason.NO_CAPACITY && cause != RejectReason.NO_CAPACITY) {
                return false;
            }
            final int function = state.findFunction(note.functionId);
            return function != RecordTable.NONE && core.waitReason.fitsBehindStarts(function);
        }

        /** Returns a note for a request that was rejected before becoming an invocation. */
        private CallNote noteAtTheDoor(final int client, final int slot) {
            final int function =
                    state.findFunction(state.requestSlots.get(slot, RequestSlotTable.FUNCTION_ID));
            begin(spare, function, client, slot);
            if (function != RecordTable.NONE) {
                noteArrival(spare, function);
            }
            return spare;
        }

        @Override
        public void ran(
                final int sandbox, final int invocation, final long runs, final long sumNs) {
            servers.ran(sandbox, runs);
            if (sumNs < 0) {
                return;
            }

            if (invocation != RecordTable.NONE) {
                noteOf(invocation).runNs = sumNs / runs;
            }
            countRuns(functionIdOf(sandbox), runs, sumNs);
        }

        @Override
        public void lentFor(final int ticket) {
            final CallNote note = noteOf(ticket);
            final Tally tally = tallies.find(note.functionId);
            if (leads) {
                totals.waits.add(1, state.nowNs() - note.arrivedNs);
                if (tally != null) {
                    tally.waitNs += state.nowNs() - note.arrivedNs;
                }
            }
        }

        @Override
        public void ranOnLoans(final int function, final long requests, final long sumNs) {
            countRuns(state.functionId(function), requests, sumNs);
        }

        @Override
        public void served(final int server, final long requests) {
            servers.served(server, requests);
        }

        private void countRuns(final long functionId, final long runs, final long sumNs) {
            final Tally tally = tallies.called(functionId);
            if (leads) {
                totals.runs.add(runs, sumNs);
                if (tally != null) {
                    tally.runs += runs;
                    tally.runNs += sumNs;
                    tally.runBuckets[CallTotals.Durations.bucketOf(sumNs / runs)] += runs;
                }
            }
        }

        @Override
        public void throttled(final int function, final RejectReason limit, final long calls) {
            totals.refusals[limit.ordinal()] += calls;
            final Tally tally = tallies.find(state.functionId(function));
            if (tally != null) {
                tally.refused += calls;
            }
        }

        @Override
        public void bookedRuns(final long later, final long completed, final long failed) {
            if (leads) {
                totals.booked += later;
                totals.ends[InvocationState.COMPLETED.ordinal()] += completed;
                totals.ends[InvocationState.FAILED.ordinal()] += failed;
                if (later > 0) {
                    totals.waits.add(later, 0);
                }
            }
        }

        @Override
        public void ended(final int invocation, final InvocationState end) {
            final CallNote note = noteOf(invocation);
            noteRuns(note, invocation);
            if (note.state == InvocationState.QUEUED) {
                notePastWait(note, invocation, null);
            }
            note.state = end;
            note.endedNs = state.nowNs();
            // Booked runs are counted from worker reports, but a lost worker sends none.
            if (leads && (!note.isBooking || end == InvocationState.LOST)) {
                totals.ends[end.ordinal()]++;
            }
            final boolean isPlain =
                    end == InvocationState.COMPLETED
                            && note.kind == PlacementKind.WARM
                            && !note.isBooking;
            replace(invocation, (isPlain ? plain : notable).exchange(note));
        }
    }
}
