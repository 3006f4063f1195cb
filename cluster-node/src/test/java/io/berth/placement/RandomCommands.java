package io.berth.placement;

import static io.berth.placement.Messages.message;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.ClientRequests.Cancel;
import io.berth.placement.message.ClientRequests.ClientGoodbye;
import io.berth.placement.message.ClientRequests.ClientHello;
import io.berth.placement.message.ClientRequests.ClientResync;
import io.berth.placement.message.ClientRequests.ClientResyncRequest;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.ClientRequests.Release;
import io.berth.placement.message.ClientRequests.ResolveFunction;
import io.berth.placement.message.OperatorRequests.CancelInvocation;
import io.berth.placement.message.OperatorRequests.CreateFunction;
import io.berth.placement.message.OperatorRequests.DeleteFunction;
import io.berth.placement.message.OperatorRequests.DescribeInvocation;
import io.berth.placement.message.OperatorRequests.InitialiseCell;
import io.berth.placement.message.OperatorRequests.ListFunctions;
import io.berth.placement.message.OperatorRequests.ListInvocations;
import io.berth.placement.message.OperatorRequests.ListTenants;
import io.berth.placement.message.OperatorRequests.ListWorkers;
import io.berth.placement.message.OperatorRequests.MarkDigest;
import io.berth.placement.message.OperatorRequests.QueryStatus;
import io.berth.placement.message.OperatorRequests.SetPolicy;
import io.berth.placement.message.OperatorRequests.SetTenant;
import io.berth.placement.message.WorkerRequests.BookingUse;
import io.berth.placement.message.WorkerRequests.WorkerEvents;
import io.berth.placement.message.WorkerRequests.WorkerGoodbye;
import io.berth.placement.message.WorkerRequests.WorkerHello;
import io.berth.placement.message.WorkerRequests.WorkerPulse;
import io.berth.placement.message.WorkerRequests.WorkerReport;
import io.berth.placement.message.WorkerRequests.WorkerReportSlot;
import io.berth.placement.message.WorkerRequests.WorkerResync;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.PolicySettings;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.BookingMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Makes commands that mostly make sense, from what the state machine has said, and some that never
 * do.
 */
final class RandomCommands {
    private static final long MS = 1_000_000L;
    private static final int SESSIONS = 40;
    private static final String[] WORKER_LABELS = {
        "", "gpu,runtime/v1", "gpu,ssd,runtime/arm64,runtime/v2", "ssd,arch=arm,runtime/arm64"
    };

    /** One log entry. */
    interface Command {
        void on(PlacementCommands machine);
    }

    private static final class Client {
        long id;
        long session;
        long secretHigh;
        long secretLow;
        final long[] sequences = new long[4];
    }

    private static final class Worker {
        String name;
        long incarnation;
        long id;
        long epoch;
        long session;
        long nextEvent;
        long lastCommand;
        String labels;
        final List<long[]> sandboxes = new ArrayList<>();
        final List<long[]> tokens = new ArrayList<>();
    }

    private final Random random;
    private final boolean areBooked;
    private final List<Client> clients = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private final List<Long> functions = new ArrayList<>();
    private final List<Long> invocations = new ArrayList<>();
    private final RandomSettings settings;
    private final RandomDrains drains;
    private final RandomEpochs epochs;
    private final InsaneCommands insane;
    long timestampNs = 77_000 * MS;
    private long term = 1;
    private int cellEpoch = 1;
    private boolean isInitialised;
    private Worker helloing;
    private int step;

    /**
     * @param areBooked whether half of the invocations may be bookings.
     */
    RandomCommands(final long seed, final boolean areBooked) {
        this.areBooked = areBooked;
        random = new Random(seed);
        settings = new RandomSettings(random);
        drains = new RandomDrains(random);
        epochs = new RandomEpochs(random);
        insane = new InsaneCommands(random);
    }

    private long time() {
        final int dice = random.nextInt(100);
        if (dice < 90) {
            timestampNs += random.nextInt(4) * MS;
        } else if (dice < 99) {
            timestampNs += random.nextInt(150) * MS;
        } else {
            timestampNs += random.nextInt(120_000) * MS - 60_000 * MS;
        }
        return timestampNs;
    }

    Command next(final PlacementStateMachine machine) {
        final long now = time();
        step++;
        if (!isInitialised && step > 20) {
            isInitialised = true;
            final PolicySettings policy = settings.policy();
            return m -> {
                m.receive(now, new InitialiseCell(1, 1, RandomSettings.cell()));
                m.receive(now, new SetPolicy(1, 10, policy));
            };
        }
        if (cellEpoch != machine.state().cellEpoch()) {
            cellEpoch = machine.state().cellEpoch();
            forgetFormerLife();
        }
        if (isInitialised && epochs.isDue(machine)) {
            return epochs.next(now, ++term, machine);
        }
        final int dice = random.nextInt(1000);
        if (dice < 20) {
            return insane.next(now);
        } else if (dice < 22) {
            final long newTerm = ++term;
            return m -> m.newTerm(now, newTerm);
        } else if (dice < 80) {
            final long id = random.nextInt(200);
            return m -> m.timerFired(now, id);
        } else if (dice < 84) {
            final long session = session();
            return m -> m.sessionClosed(now, session);
        } else if (dice < 125) {
            return admin(now);
        } else if (dice < 140 || clients.isEmpty()) {
            return clientHello(now);
        } else if (dice < 480) {
            return request(now);
        } else if (dice < 500 || workers.isEmpty()) {
            return workerHello(now);
        } else {
            return ofWorker(now, machine);
        }
    }

    /** After a raise: a few go on with ids that mean nothing any more. */
    private void forgetFormerLife() {
        functions.clear();
        clients.removeIf(client -> random.nextInt(4) > 0);
        workers.removeIf(worker -> random.nextInt(4) > 0);
    }

    private long session() {
        return 100 + random.nextInt(SESSIONS);
    }

    private Command admin(final long now) {
        switch (random.nextInt(16)) {
            case 0:
                final String gone = settings.functionName();
                final String owner = settings.tenantName();
                return random.nextInt(3) > 0
                        ? m -> m.receive(now, new QueryStatus(1, 6))
                        : m -> m.receive(now, new DeleteFunction(1, 2, owner, gone));
            case 1:
                return setTenant(now);
            case 2:
                return m -> m.receive(now, new ListFunctions(1, 4, 0));
            case 3:
                return m -> m.receive(now, new ListWorkers(1, 5, 0));
            case 4:
                return m -> m.receive(now, new ListTenants(1, 6, 0));
            case 5:
                return m -> m.receive(now, new MarkDigest(1, 7));
            case 6:
                return m -> m.receive(now, new ListInvocations(1, 9, 0));
            case 7:
            case 8:
                return drains.next(now);
            case 9:
                final PolicySettings policy = settings.policy();
                return m -> m.receive(now, new SetPolicy(1, 10, policy));
            case 10:
            case 11:
                final long invocation =
                        invocations.isEmpty()
                                ? 9
                                : invocations.get(random.nextInt(invocations.size()));
                return random.nextBoolean()
                        ? m -> m.receive(now, new CancelInvocation(1, 11, invocation))
                        : m -> m.receive(now, new DescribeInvocation(1, 12, invocation));
            default:
                final PlacementCommands.FunctionSettings made = settings.function();
                return m -> m.receive(now, new CreateFunction(1, 8, made));
        }
    }

    private Command setTenant(final long now) {
        final String tenant = settings.tenantName();
        final int limit = 2 + random.nextInt(10);
        final int weight = 1 + random.nextInt(3);
        final int maxQueued = random.nextInt(3) == 0 ? random.nextInt(8) : 1_000;
        return m -> m.receive(now, new SetTenant(1, 3, tenant, limit, weight, maxQueued));
    }

    private Command clientHello(final long now) {
        final long session = session();
        if (!clients.isEmpty() && random.nextBoolean()) {
            final Client client = clients.get(random.nextInt(clients.size()));
            final long flaw = random.nextInt(10) == 0 ? 1 : 0;
            return m ->
                    m.receive(
                            now,
                            new ClientHello(
                                    session,
                                    0,
                                    1,
                                    2,
                                    client.id,
                                    client.secretHigh,
                                    client.secretLow + flaw,
                                    0,
                                    0,
                                    4));
        }
        final long nonce = random.nextInt(50);
        return m -> m.receive(now, new ClientHello(session, 0, nonce, nonce, 0, 0, 0, 0, 0, 4));
    }

    private int flags() {
        final int flags = random.nextInt(8) | random.nextInt(2);
        return areBooked && random.nextBoolean() ? flags | Cell.MAY_BOOK : flags;
    }

    private Command request(final long now) {
        final Client client = clients.get(random.nextInt(clients.size()));
        final int slot = random.nextInt(4);
        final long sequence = client.sequences[slot];
        final long function =
                functions.isEmpty() ? 5 : functions.get(random.nextInt(functions.size()));
        final long deadline = (1 + random.nextInt(2_000)) * MS;
        final int flags = flags();
        final int priority = random.nextInt(3);
        switch (random.nextInt(20)) {
            case 0:
                return m -> m.receive(now, new Cancel(client.session, client.id, slot, sequence));
            case 1:
                client.sequences[slot]++;
                return m ->
                        m.receive(now, new Cancel(client.session, client.id, slot, sequence + 1));
            case 2:
                final long token = ClusterIds.token(cellEpoch, random.nextInt(400));
                return m ->
                        m.receive(
                                now, new Release(client.session, client.id, slot, sequence, token));
            case 3:
                return m -> {
                    final List<ClientResyncRequest> requests = new ArrayList<>();
                    for (int i = 0; i < 5; i++) {
                        requests.add(
                                new ClientResyncRequest(
                                        i, client.sequences[i % 4] + (i == 1 ? 1 : 0)));
                    }
                    m.receive(now, new ClientResync(client.session, client.id, requests));
                };
            case 4:
                return m ->
                        m.receive(
                                now,
                                message(
                                        Invoke.class,
                                        client.session,
                                        client.id,
                                        slot,
                                        sequence,
                                        function,
                                        deadline,
                                        5,
                                        flags,
                                        0,
                                        255));
            case 5:
                return random.nextInt(4) == 0
                        ? m -> m.receive(now, new ClientGoodbye(client.session, client.id))
                        : m -> m.receive(now, new ResolveFunction(client.session, 3, "t1", "f1"));
            default:
                client.sequences[slot]++;
                return m ->
                        m.receive(
                                now,
                                message(
                                        Invoke.class,
                                        client.session,
                                        client.id,
                                        slot,
                                        sequence + 1,
                                        function,
                                        deadline,
                                        5,
                                        flags,
                                        priority,
                                        255));
        }
    }

    private Command workerHello(final long now) {
        final long session = session();
        final Worker worker;
        final boolean isResume = !workers.isEmpty() && random.nextInt(3) > 0;
        if (isResume) {
            worker = workers.get(random.nextInt(workers.size()));
        } else {
            worker = new Worker();
            worker.name = "w" + random.nextInt(5);
            worker.incarnation = random.nextLong();
            worker.labels = WORKER_LABELS[random.nextInt(WORKER_LABELS.length)];
            worker.nextEvent = 1;
        }
        helloing = worker;
        final long nonce = random.nextInt(1000);
        return m ->
                m.receive(
                        now,
                        new WorkerHello(
                                session,
                                nonce,
                                1,
                                worker.incarnation,
                                0,
                                worker.lastCommand,
                                worker.nextEvent - 1,
                                0,
                                600,
                                6,
                                (int) (worker.incarnation & 1),
                                worker.name,
                                "127.0.0.1:" + (1 + (worker.incarnation >>> 1 & 1)),
                                worker.labels,
                                0));
    }

    private Command ofWorker(final long now, final PlacementStateMachine machine) {
        final Worker w = workers.get(random.nextInt(workers.size()));
        final int dice = random.nextInt(100);
        if (areBooked && dice < 6) {
            return use(now, w);
        } else if (dice < 10) {
            return m ->
                    m.receive(
                            now,
                            message(
                                    WorkerPulse.class,
                                    w.session,
                                    w.id,
                                    w.epoch,
                                    w.lastCommand,
                                    w.nextEvent - 1,
                                    3));
        } else if (dice < 14) {
            return m ->
                    m.receive(
                            now,
                            new WorkerResync(
                                    w.session, w.id, w.epoch, w.lastCommand, w.nextEvent - 1, 3));
        } else if (dice < 20) {
            return report(now, w);
        } else if (dice == 20 && random.nextInt(3) == 0) {
            return m -> m.receive(now, new WorkerGoodbye(w.session, w.id, w.epoch));
        }
        return events(now, w, machine);
    }

    private Command use(final long now, final Worker w) {
        final List<long[]> used =
                w.tokens.stream().filter(token -> random.nextInt(3) > 0).limit(24).toList();
        final int runs = random.nextInt(20);
        final long strange = random.nextLong();
        return m -> {
            final BookingUse use = message(BookingUse.class, w.session, w.id, w.epoch);
            if (runs == 0) {
                w.sandboxes.forEach(one -> use.add(one[0], strange, -strange, strange, -1));
            }
            used.forEach(t -> use.add(t[0], t[1], runs * MS, runs, runs).running = runs > 9);
            use.completed = runs;
            m.receive(now, use);
        };
    }

    /** What is said of a booking, which goes on if its run does. */
    private WorkerEventKind kindOf(final Worker w, final long[] held) {
        final int dice = random.nextInt(10);
        if (dice < 3) {
            w.tokens.add(held);
            return WorkerEventKind.BOOKING_RUNS;
        }
        return dice < 8
                ? WorkerEventKind.BOOKING_ENDED
                : dice == 8 ? WorkerEventKind.BOOKING_TIMED_OUT : WorkerEventKind.REVOKED;
    }

    private Command report(final long now, final Worker w) {
        final List<long[]> rows = new ArrayList<>();
        for (final long[] sandbox : w.sandboxes) {
            if (random.nextInt(10) > 0) {
                rows.add(
                        new long[] {
                            sandbox[0],
                            ClusterIds.token(cellEpoch, random.nextInt(300)),
                            random.nextInt(8) == 0 ? 1 : 0
                        });
            }
        }
        for (final long[] token : w.tokens) {
            if (random.nextInt(4) > 0) {
                rows.add(new long[] {token[0], token[1], token[1]});
            }
        }
        final long id = random.nextInt(100);
        final boolean last = random.nextInt(5) > 0;
        return m -> {
            final List<WorkerReportSlot> slots = new ArrayList<>();
            for (final long[] row : rows) {
                slots.add(new WorkerReportSlot(row[0], row[1], row[2], 0, SandboxState.IDLE));
            }
            m.receive(
                    now,
                    new WorkerReport(
                            w.session,
                            w.id,
                            w.epoch,
                            id,
                            w.lastCommand,
                            w.nextEvent - 1,
                            0,
                            last,
                            slots));
        };
    }

    private Command events(final long now, final Worker w, final PlacementStateMachine machine) {
        final int count = 1 + random.nextInt(3);
        final WorkerEventKind[] kind = new WorkerEventKind[count];
        final long[] sandbox = new long[count];
        final long[] token = new long[count];
        for (int i = 0; i < count; i++) {
            final int dice = random.nextInt(100);
            if (!w.tokens.isEmpty() && dice < 55) {
                final long[] held = w.tokens.remove(random.nextInt(w.tokens.size()));
                sandbox[i] = held[0];
                token[i] = held[1];
                kind[i] =
                        dice < 45
                                ? held[2] == 0 ? WorkerEventKind.COMPLETED : kindOf(w, held)
                                : RandomRouting.anyKind(random, held[0], machine.state());
            } else if (!w.sandboxes.isEmpty() && dice < 95) {
                final int at = random.nextInt(w.sandboxes.size());
                sandbox[i] = w.sandboxes.get(at)[0];
                kind[i] =
                        dice < 80
                                ? WorkerEventKind.STARTED
                                : dice < 88
                                        ? WorkerEventKind.STOPPED
                                        : WorkerEventKind.START_FAILED;
                if (dice >= 80) {
                    w.sandboxes.remove(at);
                }
            } else {
                kind[i] =
                        random.nextInt(60) == 0
                                ? WorkerEventKind.DRAINING
                                : random.nextInt(40) == 0
                                        ? WorkerEventKind.STUCK
                                        : WorkerEventKind.REVOKED;
            }
        }
        final long first = w.nextEvent + (random.nextInt(20) == 0 ? random.nextInt(5) - 2 : 0);
        final RefuseReason[] reasons = RefuseReason.values();
        final RefuseReason reason = reasons[random.nextInt(reasons.length - 1)];
        final int row = ClusterIds.index(w.id);
        if (random.nextInt(3) > 0 && machine.state().workers.isLive(row)) {
            w.lastCommand = machine.state().workers.get(row, WorkerTable.LAST_COMMAND_ISSUED);
        }
        w.nextEvent += count;
        return m -> {
            final WorkerEvents events =
                    message(WorkerEvents.class, w.session, w.id, w.epoch, w.lastCommand, first, 9);
            for (int i = 0; i < count; i++) {
                events.add(sandbox[i], token[i], 5 * MS, 0, kind[i], reason);
            }
            m.receive(now, events);
        };
    }

    /** Learns ids, sessions, sandboxes and tokens from what was said. */
    void hear(final List<Said> said) {
        for (final Said s : said) {
            switch (s.name()) {
                case "clientWelcome":
                    hearClient(s);
                    break;
                case "workerWelcome":
                    hearWorker(s);
                    break;
                case "adminResult":
                    if (s.longArg(1) == 8 && s.longArg(2) != 0) {
                        functions.add(s.longArg(2));
                        if (functions.size() > 6) {
                            functions.remove(0);
                        }
                    }
                    break;
                case "startSandbox":
                    workers.stream()
                            .filter(w -> w.id == s.longArg(1))
                            .forEach(w -> w.sandboxes.add(new long[] {s.longArg(4)}));
                    break;
                case "waiting":
                    hearInvocation(s);
                    break;
                case "placed":
                    hearInvocation(s);
                    workers.stream()
                            .filter(w -> w.id == s.longArg(8))
                            .forEach(w -> w.tokens.add(tokenOf(s)));
                    break;
                case "workerAck":
                    workers.stream()
                            .filter(w -> w.id == s.longArg(1))
                            .forEach(w -> w.nextEvent = s.longArg(3) + 1);
                    break;
                default:
                    break;
            }
        }
    }

    private static long[] tokenOf(final Said placed) {
        final boolean isBooking = BookingMark.isBooking(placed.longArg(13));
        return new long[] {placed.longArg(6), placed.longArg(5), isBooking ? 1 : 0};
    }

    private void hearInvocation(final Said s) {
        invocations.add(s.longArg(4));
        if (invocations.size() > 20) {
            invocations.remove(0);
        }
    }

    private void hearClient(final Said s) {
        Client client = clients.stream().filter(c -> c.id == s.longArg(3)).findFirst().orElse(null);
        if (client == null) {
            client = new Client();
            client.id = s.longArg(3);
            clients.add(client);
            if (clients.size() > 6) {
                clients.remove(0);
            }
        }
        client.session = s.longArg(0);
        client.secretHigh = s.longArg(4);
        client.secretLow = s.longArg(5);
    }

    private void hearWorker(final Said s) {
        final Worker worker = helloing;
        worker.session = s.longArg(0);
        worker.id = s.longArg(3);
        worker.epoch = s.longArg(4);
        worker.nextEvent = s.longArg(5) + 1;
        if (!workers.contains(worker)) {
            workers.add(worker);
            if (workers.size() > 6) {
                workers.remove(0);
            }
        }
    }
}
