package io.berth.simulation;

import static io.berth.simulation.Messages.message;
import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.client.protocol.Placement;
import io.berth.placement.PlacementCommands;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.VersionMessages.ChangeFunction;
import io.berth.placement.message.VersionMessages.Guard;
import io.berth.placement.message.WorkerRequests.WorkerEvents;
import io.berth.schemas.protocol.FunctionAction;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.SimulatedCall;
import io.berth.simulation.workload.FunctionCatalog;
import io.berth.simulation.workload.Workload;
import io.berth.wire.Route;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;

/** Directed histories, for mistakes that random ones meet too rarely. */
final class MutantScenarios {
    /** Another function of the same tenant. */
    private static final String OTHER = "f3";

    private static final int ANY_ZONE = 255;

    /** The last of the four that the client has: it is never in so many calls. */
    private static final int UNUSED_SLOT = 3;

    private final Tampering tampering;
    private final Map<String, Runnable> histories = new LinkedHashMap<>();
    private Scenario scenario;

    MutantScenarios(final Tampering tampering) {
        this.tampering = tampering;
        histories.put("many calls at the limit of a tenant", this::tenantLimit);
        histories.put("many calls at the limit of a function", this::functionLimit);
        histories.put("many calls of what is not reserved", this::unreserved);
        histories.put("many calls of a published version", this::publishedVersion);
        histories.put("a payload under way to a worker that is cut off", this::cutOff);
        histories.put("a worker that lives through its lease", this::leaseOver);
        histories.put("a worker that lives through its grace", this::graceOver);
        histories.put("payloads that race with the expiry of their placements", this::expiry);
        histories.put("an older event under a new number", this::olderEvent);
        histories.put("a start that crosses a report", this::startAndReport);
        histories.put("a cancel that overtakes its request", this::cancelFirst);
        histories.put("leaders whose clocks are minutes apart", this::clocks);
        histories.put("a client that comes back", this::clientBack);
        histories.put("runs past their time limit", this::longRuns);
        histories.put("messages of a former session", this::formerSession);
        histories.put("a new version beside the former one", this::newVersion);
        histories.put("nothing to do for a while", this::idleTime);
        histories.put("a payload under a forged placement", () -> badPayload(true));
        histories.put("a payload that is cut short", () -> badPayload(false));
        histories.put("a worker that begins anew amid a run", this::newLife);
        histories.put("a run past its time limit beside another", this::sharedSandbox);
        BookingScenarios.ALL.keySet().forEach(name -> histories.put(name, () -> booked(name)));
        TransferScenarios.ALL.keySet().forEach(name -> histories.put(name, () -> transfer(name)));
        LoadScenarios.ALL.keySet().forEach(name -> histories.put(name, () -> load(name)));
        TenantScenarios.ALL.keySet().forEach(name -> histories.put(name, () -> tenants(name)));
        DemandScenarios.ALL.keySet().forEach(name -> histories.put(name, () -> demand(name)));
        PipelineScenarios.ALL.keySet().forEach(name -> histories.put(name, () -> pipeline(name)));
        OutageScenarios.ALL.keySet().forEach(name -> histories.put(name, () -> outage(name)));
    }

    private void outage(final String name) {
        final OutageScenarios scenarios = new OutageScenarios(tampering);
        scenario = scenarios.scenario();
        scenarios.run(name);
    }

    private void pipeline(final String name) {
        final PipelineScenarios scenarios = new PipelineScenarios(tampering, Scenario.SEED);
        try {
            scenarios.run(name);
        } finally {
            scenario = scenarios.scenario();
        }
    }

    private void demand(final String name) {
        final DemandScenarios scenarios = new DemandScenarios(tampering);
        try {
            scenarios.run(name);
        } finally {
            scenario = scenarios.scenario();
        }
    }

    private void tenants(final String name) {
        final TenantScenarios scenarios = new TenantScenarios(tampering);
        try {
            scenarios.run(name);
        } finally {
            scenario = scenarios.scenario();
        }
    }

    private void load(final String name) {
        final LoadScenarios scenarios = new LoadScenarios(tampering);
        try {
            scenarios.run(name);
        } finally {
            scenario = scenarios.scenario();
        }
    }

    private void transfer(final String name) {
        final TransferScenarios scenarios = new TransferScenarios(tampering);
        scenario = scenarios.scenario();
        scenarios.run(name);
    }

    /** The first is answered after 5 s; the second runs until 8.5 s; the third comes in between. */
    private void sharedSandbox() {
        scenario = Scenario.booking(3, 1, 60 * SECOND, tampering);
        scenario.world().operator.setPerSandbox(Scenario.FUNCTION, 3);
        scenario.pass(SECOND);
        final SimulatedCall first = callOf(0);
        scenario.awaitBegin(first);
        scenario.pass(4 * SECOND);
        scenario.runsTake(4_500 * MS);
        final SimulatedCall second = callOf(1);
        scenario.awaitEnd(first);
        final SimulatedCall third = callOf(2);
        scenario.pass(3 * SECOND);
        if (!second.isOpen() || scenario.ended("LOST") > 0) {
            throw new CheckFailure("the first is answered late or lost, or the second cut short");
        }
        scenario.awaitEnd(third);
        scenario.finish();
    }

    private SimulatedCall callOf(final int client) {
        return scenario.world()
                .clients
                .get(client)
                .call(Scenario.FUNCTION, 30 * SECOND, 0, true, false);
    }

    private void booked(final String name) {
        final BookingScenarios bookings = new BookingScenarios(tampering);
        scenario = bookings.scenario();
        bookings.run(name);
    }

    long entries() {
        return scenario == null ? 0 : scenario.entries();
    }

    Set<String> names() {
        return histories.keySet();
    }

    void run(final String name) {
        final Runnable history = histories.get(name);
        if (history == null) {
            throw new IllegalArgumentException("no history is called " + name);
        }
        history.run();
    }

    private Scenario begin(final int workers, final long runNs) {
        scenario = Scenario.with(workers, runNs, tampering);
        return scenario;
    }

    private void callMany(final int calls) {
        callMany(Scenario.FUNCTION, calls);
        scenario.finish();
    }

    private void callMany(final String function, final int calls) {
        final List<SimulatedCall> open = new ArrayList<>();
        for (int i = 0; i < calls; i++) {
            open.add(call(function));
        }
        open.forEach(scenario::awaitEnd);
    }

    private SimulatedCall call(final String function) {
        return scenario.client().call(function, 30 * SECOND, 0, true, false);
    }

    private void create(final String function, final long reserved) {
        final FunctionSettings like = Scenario.settings(reserved);
        scenario.world()
                .operator
                .createFunction(
                        new FunctionSettings(
                                like.tenant(),
                                function,
                                like.kind(),
                                like.code(),
                                like.timeoutNs(),
                                like.keepAliveNs(),
                                like.expectedStartUpNs(),
                                like.memoryMb(),
                                like.reservedConcurrency(),
                                like.maxQueued()));
        scenario.pass(SECOND);
    }

    /** A function reserves two of three slots that another holds, and has a sandbox for them. */
    private void tenantLimit() {
        begin(6, 4 * SECOND);
        final String tenant = FunctionCatalog.tenantOf(OTHER);
        scenario.world().operator.setTenant(tenant, new Workload.TenantLimits(3, 1, 100));
        create(OTHER, FunctionSettings.NONE_RESERVED);
        callMany(OTHER, 1);
        final List<SimulatedCall> open = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            open.add(call(Scenario.FUNCTION));
        }
        open.forEach(scenario::awaitBegin);
        create(OTHER, 2);
        callMany(OTHER, 2);
        scenario.finish();
    }

    /** Eight sandboxes are there when the function may use three. */
    private void functionLimit() {
        begin(6, SECOND);
        callMany(Scenario.FUNCTION, 8);
        create(Scenario.FUNCTION, 3);
        callMany(12);
    }

    /** Eight sandboxes are there when another function of the tenant reserves six of its eight. */
    private void unreserved() {
        begin(6, SECOND);
        callMany(Scenario.FUNCTION, 8);
        create(OTHER, 6);
        callMany(12);
    }

    /** A function and its version have idle sandboxes when their limits are lowered. */
    private void publishedVersion() {
        begin(6, SECOND);
        callMany(Scenario.FUNCTION, 4);
        final World world = scenario.world();
        final String tenant = FunctionCatalog.tenantOf(Scenario.FUNCTION);
        final long functionId =
                world.checker.state().sandboxes().values().iterator().next().functionId();
        world.operator.say(
                (session, id) ->
                        new ChangeFunction(
                                FunctionAction.PUBLISH,
                                Route.to(0),
                                0,
                                tenant,
                                Scenario.FUNCTION,
                                "",
                                new Guard(session, id, functionId, 1, "")));
        scenario.pass(SECOND);
        final String version = Scenario.FUNCTION + ":1";
        callMany(version, 4);
        LoadScene.expect(world.checker.state().sandboxes().size() == 8, "the version has not run");

        create(Scenario.FUNCTION, 3);
        scenario.awaitBegin(call(Scenario.FUNCTION));
        callMany(version, 4);

        create(Scenario.FUNCTION, FunctionSettings.NONE_RESERVED);
        world.operator.setTenant(tenant, new Workload.TenantLimits(2, 1, 100));
        scenario.pass(SECOND);
        callMany(version, 4);
        scenario.finish();
    }

    private void cutOff() {
        cutOffWithAPayloadUnderWay(begin(1, SECOND));
    }

    static void cutOffWithAPayloadUnderWay(final Scenario scenario) {
        scenario.warm();
        scenario.world().payloads.delayTo(scenario.worker().name(), 8 * SECOND);
        final int from = scenario.entries();
        scenario.call();
        scenario.until(() -> scenario.entryOf("invoke", from) >= 0, "the invoke");
        scenario.world()
                .cluster
                .holdBack(message -> message.get(0).name().equals("workerHello"), 60 * SECOND);
        scenario.worker().loseSessionUnnoticed();
        scenario.pass(100 * SECOND);
        scenario.finish();
    }

    private void leaseOver() {
        begin(1, 500 * MS).warm();
        final SimulatedCall call = scenario.call();
        scenario.awaitBegin(call);
        scenario.worker().stall(2_800 * MS);
        scenario.awaitEnd(call);
        scenario.pass(SECOND);
        scenario.awaitEnd(scenario.call());
        scenario.finish();
    }

    private void graceOver() {
        begin(1, 500 * MS).warm();
        final SimulatedCall call = scenario.call();
        scenario.awaitBegin(call);
        scenario.worker().stall(40 * SECOND);
        scenario.awaitEnd(call);
        scenario.pass(45 * SECOND);
        scenario.awaitEnd(scenario.call());
        scenario.finish();
    }

    private void expiry() {
        begin(1, 300 * MS).warm();
        for (long delayMs = 1_900; delayMs <= 2_100; delayMs += 10) {
            scenario.world().payloads.delayTo(scenario.worker().name(), delayMs * MS);
            final SimulatedCall call = scenario.call();
            scenario.pass(2_600 * MS);
            scenario.world().payloads.delayTo(scenario.worker().name(), 0);
            scenario.awaitEnd(call);
        }
        scenario.finish();
    }

    /** A worker that says once more how an older run ended. It is not heard of again. */
    private void olderEvent() {
        begin(1, 2 * SECOND).warm();
        final SimulatedWorker worker = scenario.worker();
        final long older = scenario.lastToken();
        final SimulatedCall call = scenario.call();
        scenario.awaitBegin(call);
        scenario.world()
                .cluster
                .send(
                        worker.session(),
                        log -> {
                            final WorkerEvents events = nextEvents(worker, worker.session().id);
                            events.add(
                                    scenario.lastSandbox(),
                                    older,
                                    MS,
                                    0,
                                    WorkerEventKind.COMPLETED,
                                    RefuseReason.NONE);
                            log.receive(0, events);
                        });
        scenario.pass(SECOND);
    }

    private static WorkerEvents nextEvents(final SimulatedWorker worker, final long sessionId) {
        return Messages.message(
                WorkerEvents.class,
                sessionId,
                worker.protocol().workerId(),
                worker.protocol().registrationEpoch(),
                worker.protocol().lastCommandApplied(),
                worker.protocol().lastEventNumber() + 1,
                1);
    }

    private void startAndReport() {
        begin(1, 200 * MS).warm();
        final int from = scenario.entries();
        scenario.worker().replaceSession();
        scenario.world()
                .cluster
                .holdBack(message -> message.get(0).name().equals("beginWorkerReport"), 400 * MS);
        scenario.until(() -> scenario.entryOf("workerHello", from) >= 0, "the worker to be back");
        scenario.pass(100 * MS);
        callMany(3);
    }

    private void cancelFirst() {
        begin(1, SECOND).warm();
        scenario.world().cluster.killLeader();
        scenario.pass(100 * MS);
        final SimulatedCall call = scenario.call();
        scenario.pass(50 * MS);
        scenario.world().cluster.elect(0);
        scenario.client().cancel(call);
        scenario.awaitEnd(call);
        scenario.pass(5 * SECOND);
        scenario.finish();
    }

    private void clocks() {
        begin(2, 700 * MS).warm();
        scenario.call();
        scenario.changeLeader(300 * MS, 60 * SECOND);
        scenario.pass(SECOND);
        scenario.call();
        scenario.changeLeader(300 * MS, -60 * SECOND);
        callMany(2);
    }

    private void clientBack() {
        begin(1, 2 * SECOND).warm();
        final SimulatedCall running = scenario.call();
        final SimulatedCall waiting = scenario.call();
        scenario.awaitBegin(running);
        scenario.client().loseSessionUnnoticed();
        scenario.awaitEnd(running);
        scenario.awaitEnd(waiting);
        scenario.client().replaceSession();
        scenario.pass(SECOND);
        scenario.awaitEnd(scenario.call());
        scenario.finish();
    }

    /** The time limit is 5 s. */
    private void longRuns() {
        begin(2, 9 * SECOND);
        callMany(2);
    }

    /** Both peers are back, and something that they said before comes only now. */
    private void formerSession() {
        begin(1, 2 * SECOND).warm();
        final SimulatedCall call = scenario.call();
        scenario.awaitBegin(call);
        final SimulatedWorker worker = scenario.worker();
        final SimulatedSession ofWorker = worker.session();
        final long epoch = worker.protocol().registrationEpoch();
        int from = scenario.entries();
        worker.loseSessionUnnoticed();
        awaitEntry("workerHello", from);
        sayLate(
                ofWorker,
                log -> {
                    final WorkerEvents events = nextEvents(worker, ofWorker.id);
                    events.registrationEpoch = epoch;
                    log.receive(0, events);
                });
        final Call placed = scenario.lastPlaced();
        final SimulatedSession ofClient = scenario.client().session();
        from = scenario.entries();
        scenario.client().loseSessionUnnoticed();
        awaitEntry("clientHello", from);
        sayLate(
                ofClient,
                log ->
                        log.receive(
                                0,
                                message(
                                        Invoke.class,
                                        ofClient.id,
                                        placed.number("clientId"),
                                        UNUSED_SLOT,
                                        1,
                                        placed.number("functionId"),
                                        SECOND,
                                        16,
                                        1,
                                        0,
                                        ANY_ZONE)));
        scenario.awaitEnd(call);
        scenario.finish();
    }

    private void awaitEntry(final String name, final int from) {
        scenario.until(() -> scenario.entryOf(name, from) >= 0, "a " + name);
    }

    /** The log closes the session soon; this comes before. */
    private void sayLate(
            final SimulatedSession session, final Consumer<PlacementCommands> message) {
        session.openForOwner = true;
        scenario.world().cluster.send(session, message);
        session.openForOwner = false;
        scenario.pass(50 * MS);
    }

    private void newVersion() {
        begin(2, 2 * SECOND).warm();
        final SimulatedCall busy = scenario.call();
        scenario.awaitBegin(busy);
        scenario.awaitEnd(call(Scenario.FUNCTION));
        scenario.awaitEnd(busy);
        final FunctionSettings like = Scenario.settings(FunctionSettings.NONE_RESERVED);
        scenario.world()
                .operator
                .createFunction(
                        Scenario.settings(like.reservedConcurrency(), like.timeoutNs() + SECOND));
        scenario.pass(SECOND);
        callMany(3);
    }

    /** The keep-alive is 60 s. */
    private void idleTime() {
        begin(2, 100 * MS).warm();
        scenario.pass(70 * SECOND);
        callMany(1);
    }

    /** Comes from elsewhere before the payload of the caller, whose placement was overheard. */
    private void badPayload(final boolean isForged) {
        begin(1, 500 * MS).warm();
        final SimulatedWorker worker = scenario.worker();
        scenario.world().payloads.delayTo(worker.name(), 500 * MS);
        final long before = scenario.said("placed");
        final SimulatedCall call = scenario.call();
        scenario.until(() -> scenario.said("placed") > before, "the placement");
        final Placement placement = scenario.overheard(scenario.lastPlaced());
        final int length = (int) placement.payloadLength - (isForged ? 0 : 1);
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[length]);
        payload.putLong(0, call.number);
        if (isForged) {
            placement.mac[0] ^= 1;
        }
        worker.onCaller(
                scenario.world().wire.run(placement, payload),
                scenario.world().replyTo(scenario.client(), scenario.client().life()));
        scenario.world().payloads.delayTo(worker.name(), 0);
        scenario.awaitEnd(call);
        scenario.finish();
    }

    /** The caller asks the new life about a run of the one before. */
    private void newLife() {
        begin(1, 4 * SECOND).warm();
        final SimulatedCall call = scenario.call();
        scenario.awaitBegin(call);
        scenario.worker().crash();
        scenario.pass(200 * MS);
        scenario.worker().startAgain();
        scenario.awaitEnd(call);
        scenario.pass(45 * SECOND);
        scenario.finish();
    }
}
