package io.berth.placement;

import static io.berth.placement.Messages.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.ClientRequests.Cancel;
import io.berth.placement.message.ClientRequests.ClientHello;
import io.berth.placement.message.ClientRequests.ClientResync;
import io.berth.placement.message.ClientRequests.ClientResyncRequest;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.ClientRequests.Release;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.OperatorMessages;
import io.berth.placement.message.OperatorRequests.CreateFunction;
import io.berth.placement.message.OperatorRequests.DescribeCellEpoch;
import io.berth.placement.message.OperatorRequests.InitialiseCell;
import io.berth.placement.message.OperatorRequests.RaiseCellEpoch;
import io.berth.placement.message.OperatorRequests.SetPolicy;
import io.berth.placement.message.OperatorRequests.SetTenant;
import io.berth.placement.message.WorkerRequests.BookingUse;
import io.berth.placement.message.WorkerRequests.WorkerEvents;
import io.berth.placement.message.WorkerRequests.WorkerHello;
import io.berth.placement.message.WorkerRequests.WorkerPulse;
import io.berth.placement.message.WorkerRequests.WorkerReport;
import io.berth.placement.message.WorkerRequests.WorkerReportSlot;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.FeatureLevel;
import io.berth.placement.state.PolicySettings;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerEventKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A cell under test that reads like what happens to it: one state machine, its peers, the time. */
public final class Cell {
    public static final long MS = 1_000_000L;
    public static final long ADMIN = 1;
    public static final int MAY_WAIT = 1;
    static final int PREVIOUS_ENDED = 4;
    public static final int MAY_BOOK = 8;

    public final RecordingOutput out = new RecordingOutput();
    public PlacementStateMachine machine = new PlacementStateMachine(out.asOutput());
    long nowNs = 1_000_000 * MS;
    private long nextSession = 100;
    private final Map<String, PlacementCommands.FunctionSettings> functions = new HashMap<>();

    public static Cell started() {
        return started(ClusterSettings.defaults(42, 1, 2));
    }

    static Cell started(final ClusterSettings settings) {
        return started(settings, FeatureLevel.NEWEST);
    }

    static Cell startedAtLevel(final int featureLevel) {
        return started(ClusterSettings.defaults(42, 1, 2), featureLevel);
    }

    static Cell started(final ClusterSettings settings, final int featureLevel) {
        final Cell cell = new Cell();
        cell.machine.newTerm(cell.nowNs, 1, 0, featureLevel);
        cell.receive(new InitialiseCell(ADMIN, 1, settings));
        return cell;
    }

    void check() {
        assertNull(machine.brokenInvariant());
    }

    /** Hands the state machine a message, and checks the invariants. */
    void receive(final IngressMessage message) {
        machine.receive(nowNs, message);
        check();
    }

    /** Hands over an operator's request, and returns the reason in its result. */
    RejectReason ask(final IngressMessage request) {
        receive(request);
        return (RejectReason) out.last("adminResult").args()[4];
    }

    /** Replaces the state machine with one that is loaded from its snapshot. */
    void reload() {
        machine = Snapshots.load(Snapshots.save(machine), out.asOutput());
        check();
    }

    long newSession() {
        return nextSession++;
    }

    /** Lets the time pass in ticks, as the cluster timer would. */
    public void pass(final long ms) {
        long left = ms;
        while (left > 0) {
            final long step = left < 100 ? left : 100;
            nowNs += step * MS;
            left -= step;
            machine.timerFired(nowNs, 0);
            check();
        }
    }

    /** Lets the time pass in steps of half a second, after each of which these workers pulse. */
    void live(final int ms, final Worker... workers) {
        for (int i = 0; i < ms; i += 500) {
            pass(500);
            for (final Worker worker : workers) {
                worker.pulse();
            }
        }
    }

    // ---- functions

    static PlacementCommands.FunctionSettings settings(final String name) {
        return FunctionMaker.named(name).settings();
    }

    public long function(final String name) {
        return function(settings(name));
    }

    public long function(final PlacementCommands.FunctionSettings settings) {
        functions.put(settings.name(), settings);
        receive(new CreateFunction(ADMIN, 7, settings));
        final Said result = out.last("adminResult");
        if (result.args()[4] != RejectReason.NONE) {
            throw new AssertionError(result.toString());
        }
        return result.longArg(2);
    }

    public void tenantLimit(final String tenant, final int limit) {
        receive(new SetTenant(ADMIN, 8, tenant, limit, 1, 100_000));
    }

    void policy(final PolicySettings policy) {
        assertEquals(RejectReason.NONE, ask(new SetPolicy(ADMIN, 9, policy)));
    }

    void keepAlive(final KeepAlivePolicy keepAlive) {
        policy(machine.state().policy.with(p -> p.keepAlive = keepAlive));
    }

    /** An operator raises the cell epoch. @return the answer. */
    Said raise(final int epoch, final long settleMs, final boolean ignoreShown) {
        receive(new RaiseCellEpoch(ADMIN, 10, epoch, settleMs * MS, ignoreShown));
        return out.last("cellEpochReply");
    }

    OperatorMessages.CellEpochStatus epochs() {
        machine.receive(nowNs, new DescribeCellEpoch(ADMIN, 11));
        return (OperatorMessages.CellEpochStatus) out.last("cellEpochReply").args()[3];
    }

    // ---- clients

    public final class Client {
        long session;
        public final long id;
        final long secretHigh;
        final long secretLow;
        final int slots;

        Client(final Said welcome) {
            session = welcome.longArg(0);
            id = welcome.longArg(3);
            secretHigh = welcome.longArg(4);
            secretLow = welcome.longArg(5);
            slots = (int) welcome.longArg(8);
        }

        public void invoke(
                final int slot, final long sequence, final long functionId, final int flags) {
            invoke(slot, sequence, functionId, flags, 5_000);
        }

        public void invoke(
                final int slot,
                final long sequence,
                final long functionId,
                final int flags,
                final long deadlineMs) {
            receive(request(slot, sequence, functionId, flags, deadlineMs));
        }

        /** Returns an Invoke of 100 bytes with priority 0 and no zone, for a test to change. */
        Invoke request(
                final int slot,
                final long sequence,
                final long functionId,
                final int flags,
                final long deadlineMs) {
            final Invoke invoke = message(Invoke.class, session, id, slot, sequence, functionId);
            invoke.deadlineNs = deadlineMs * MS;
            invoke.payloadLength = 100;
            invoke.flags = flags;
            invoke.zone = 255;
            return invoke;
        }

        void invokeIn(final int zone, final int slot, final long sequence, final long functionId) {
            final Invoke invoke = request(slot, sequence, functionId, MAY_WAIT, 5_000);
            invoke.zone = zone;
            receive(invoke);
        }

        void cancel(final int slot, final long sequence) {
            receive(new Cancel(session, id, slot, sequence));
        }

        void release(final int slot, final long sequence, final long token) {
            receive(new Release(session, id, slot, sequence, token));
        }

        void resync(final int slot, final long sequence) {
            receive(
                    new ClientResync(
                            session, id, List.of(new ClientResyncRequest(slot, sequence))));
        }

        void resume(final long onSession) {
            session = onSession;
            receive(new ClientHello(onSession, 0, 77, 78, id, secretHigh, secretLow, 0, 0, slots));
        }
    }

    public Client client() {
        return client(newSession(), 16);
    }

    Client client(final long session, final int slots) {
        receive(new ClientHello(session, 0, session, 5, 0, 0, 0, 0, 0, slots));
        return new Client(out.last("clientWelcome"));
    }

    void closeSession(final long session) {
        machine.sessionClosed(nowNs, session);
        check();
    }

    // ---- workers

    public final class Worker {
        String labels = "";
        final String name;
        final long incarnation;
        long session;
        public long id;
        long epoch;
        long nextEvent = 1;
        long applied;
        long pulse;
        long cellEpochSeen;
        long highestToken;
        long completed;
        long failed;
        int maxSandboxes = 100;
        int zone;
        int guestOverheadMb;
        String endpoint = "127.0.0.1:4000";

        Worker(final String name, final long incarnation) {
            this.name = name;
            this.incarnation = incarnation;
        }

        Said hello(final long onSession, final long nonce, final int memoryMb) {
            out.clear();
            receive(
                    new WorkerHello(
                            onSession,
                            nonce,
                            1,
                            incarnation,
                            highestToken,
                            applied,
                            nextEvent - 1,
                            cellEpochSeen,
                            memoryMb,
                            maxSandboxes,
                            zone,
                            name,
                            endpoint,
                            labels,
                            guestOverheadMb));
            if (out.has("workerWelcome")) {
                final Said welcome = out.last("workerWelcome");
                session = onSession;
                id = welcome.longArg(3);
                epoch = welcome.longArg(4);
                return welcome;
            }
            return out.last("helloRejected");
        }

        /** Confirms every command said so far. */
        void applyAll() {
            applied =
                    machine.state()
                            .workers
                            .get(ClusterIds.index(id), WorkerTable.LAST_COMMAND_ISSUED);
        }

        public void event(final WorkerEventKind kind, final long sandboxId, final long token) {
            event(kind, sandboxId, token, RefuseReason.NONE);
        }

        void event(
                final WorkerEventKind kind,
                final long sandboxId,
                final long token,
                final RefuseReason refuseReason) {
            applyAll();
            final WorkerEvents events =
                    message(WorkerEvents.class, session, id, epoch, applied, nextEvent, ++pulse);
            events.add(sandboxId, token, 10 * MS, 0, kind, refuseReason);
            machine.receive(nowNs, events);
            nextEvent++;
            check();
        }

        void pulse() {
            applyAll();
            receive(
                    message(
                            WorkerPulse.class,
                            session,
                            id,
                            epoch,
                            applied,
                            nextEvent - 1,
                            ++pulse));
        }

        /** The last word on a booking. */
        public void bookingOver(final WorkerEventKind kind, final Said placed, final long lastRun) {
            applyAll();
            final WorkerEvents events =
                    message(WorkerEvents.class, session, id, epoch, applied, nextEvent, ++pulse);
            events.add(placed.longArg(6), placed.longArg(5), lastRun, 0, kind, RefuseReason.NONE);
            machine.receive(nowNs, events);
            nextEvent++;
            check();
        }

        /** The same, and in one message with it that the sandbox is gone. */
        void bookingOverAndStopped(final Said placed) {
            applyAll();
            final WorkerEvents events =
                    message(WorkerEvents.class, session, id, epoch, applied, nextEvent, ++pulse);
            final long sandbox = placed.longArg(6);
            events.add(
                    sandbox,
                    placed.longArg(5),
                    1,
                    0,
                    WorkerEventKind.BOOKING_ENDED,
                    RefuseReason.NONE);
            events.add(sandbox, 0, 0, 0, WorkerEventKind.STOPPED, RefuseReason.NONE);
            machine.receive(nowNs, events);
            nextEvent += 2;
            check();
        }

        /** Takes bookings. */
        public void use() {
            receive(message(BookingUse.class, session, id, epoch));
        }

        /** Tells of runs of 10 ms under a booking. */
        public void use(final Said placed, final long runs, final long failures) {
            final BookingUse use = message(BookingUse.class, session, id, epoch);
            completed += runs - failures;
            failed += failures;
            use.completed = completed;
            use.failed = failed;
            use.add(placed.longArg(6), placed.longArg(5), runs * 10 * MS, runs, runs);
            receive(use);
        }

        void report(final long reportId, final long... sandboxLastRunning) {
            applyAll();
            final List<WorkerReportSlot> slots = new ArrayList<>();
            for (int i = 0; i < sandboxLastRunning.length; i += 3) {
                slots.add(
                        new WorkerReportSlot(
                                sandboxLastRunning[i],
                                sandboxLastRunning[i + 1],
                                sandboxLastRunning[i + 2],
                                0,
                                SandboxState.IDLE));
            }
            receive(
                    new WorkerReport(
                            session, id, epoch, reportId, applied, nextEvent - 1, 0, true, slots));
        }

        /** Answers the newest start command. @return the sandbox. */
        public long startLast() {
            final long sandbox = out.last("startSandbox").longArg(4);
            event(WorkerEventKind.STARTED, sandbox, 0);
            return sandbox;
        }
    }

    Worker worker(final String name) {
        return worker(name, 1, 1024);
    }

    /** Registers a worker of 1024 MB in this zone. */
    Worker workerIn(final int zone, final String name) {
        final Worker worker = new Worker(name, 1);
        worker.zone = zone;
        worker.hello(newSession(), 1, 1024);
        return worker;
    }

    public Worker worker(final String name, final long incarnation, final int memoryMb) {
        final Worker worker = new Worker(name, incarnation);
        worker.hello(newSession(), 1, memoryMb);
        return worker;
    }
}
