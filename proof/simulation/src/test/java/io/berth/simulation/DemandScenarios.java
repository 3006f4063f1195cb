package io.berth.simulation;

import static io.berth.simulation.LoadScene.FUNCTION;
import static io.berth.simulation.LoadScene.OTHER;
import static io.berth.simulation.LoadScene.expect;
import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.placement.message.OperatorRequests;
import io.berth.placement.message.VersionMessages.ChangeFunction;
import io.berth.placement.message.VersionMessages.Guard;
import io.berth.schemas.protocol.FunctionAction;
import io.berth.schemas.protocol.HandoverStep;
import io.berth.schemas.protocol.WorkerState;
import io.berth.simulation.model.SimulatedCall;
import io.berth.simulation.workload.FunctionCatalog;
import io.berth.wire.Route;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Scripted histories for rules 62 to 64. */
final class DemandScenarios {
    static final Map<String, Consumer<DemandScenarios>> ALL =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry(
                                    "a backlog of a computing function", DemandScenarios::backlog),
                            Map.entry(
                                    "a backlog without bookings",
                                    DemandScenarios::backlogWithoutBookings),
                            Map.entry(
                                    "slow first calls of a brief function",
                                    DemandScenarios::slowFirstCalls),
                            Map.entry(
                                    "a handover for an alias's rollback",
                                    DemandScenarios::aliasRollback),
                            Map.entry("a backlog of a waiting function", DemandScenarios::waiting),
                            Map.entry("a passing backlog", DemandScenarios::passingBacklog),
                            Map.entry(
                                    "an overload without bookings",
                                    DemandScenarios::overloadWithoutBookings),
                            Map.entry("an advised function that blocks", DemandScenarios::blocks),
                            Map.entry(
                                    "advised bookings that begin to compute",
                                    DemandScenarios::surplus),
                            Map.entry("a backlog beyond a limit", DemandScenarios::limit),
                            Map.entry("two tenants with backlogs", DemandScenarios::tenants),
                            Map.entry("a deployment with a handover", DemandScenarios::deployment),
                            Map.entry(
                                    "deployments beside an own worker",
                                    DemandScenarios::deploymentsAtHome),
                            Map.entry(
                                    "a handover that nobody ends",
                                    DemandScenarios::forgottenHandover),
                            Map.entry(
                                    "brief calls beside other programs",
                                    DemandScenarios::briefCalls),
                            Map.entry("a drain with a handover", DemandScenarios::drain),
                            Map.entry(
                                    "bursts that alternate between two clients",
                                    one -> one.alternatingBursts(false, false)),
                            Map.entry(
                                    "bursts that alternate on a worker that takes no successors",
                                    one -> one.alternatingBursts(false, true)),
                            Map.entry(
                                    "brief calls on a host with three workers",
                                    DemandScenarios::workersOfOneHost),
                            Map.entry(
                                    "three workers with half a core each",
                                    DemandScenarios::smallWorkers),
                            Map.entry(
                                    "first calls that take longer than a report",
                                    DemandScenarios::slowSecondCalls),
                            Map.entry(
                                    "bursts that alternate between two clients that queue no runs",
                                    one -> one.alternatingBursts(true, false)),
                            Map.entry(
                                    "a handover with a long timeout", DemandScenarios::longTimeout),
                            Map.entry(
                                    "a busy worker that is stopped",
                                    scenarios -> scenarios.stoppedWorker(5 * SECOND)),
                            Map.entry(
                                    "a busy worker without bookings that is stopped",
                                    scenarios -> scenarios.stoppedWorker(61 * SECOND)),
                            Map.entry(
                                    "an overload whose callers time out",
                                    DemandScenarios::overload),
                            Map.entry("callers that give up together", DemandScenarios::departure),
                            Map.entry(
                                    "an overload of calls that may wait",
                                    DemandScenarios::patientOverload),
                            Map.entry(
                                    "an overload of calls with short deadlines",
                                    scenarios ->
                                            scenarios.offerTwiceTheCapacity(false, 250 * MS))));

    private final Tampering tampering;
    private LoadScene scene;

    DemandScenarios(final Tampering tampering) {
        this.tampering = tampering;
    }

    Scenario scenario() {
        return scene == null ? null : scene.scenario;
    }

    void run(final String name) {
        ALL.get(name).accept(this);
        scene.stopCalling();
        scene.scenario.finish();
    }

    private void begin(final int... cores) {
        scene = new LoadScene(Scenario.quiet(0, 0).withBookings(true), 40, tampering, cores);
    }

    private Set<Long> heldTokens() {
        return Set.copyOf(scene.world.checker.state().held().keySet());
    }

    private void backlog() {
        begin(1_000);
        scene.computes(FUNCTION, 10 * MS);
        scene.keepBusy(0, FUNCTION, 30, SECOND);
        scene.scenario.changeLeader(50 * MS, 0);
        scene.pass(SECOND);
        expect(scene.sandboxes() <= 5, "a backlog starts " + scene.sandboxes() + " sandboxes");
        expect(
                scene.scenario.logged("invoke") + scene.scenario.logged("nodeMessage") < 40,
                "a backlog fills the log");
        scene.expectAllRan();
    }

    private void backlogWithoutBookings() {
        begin(1_000);
        scene.setTimeout(61 * SECOND);
        scene.computes(FUNCTION, 10 * MS);
        scene.keepBusy(0, FUNCTION, 30, 2 * SECOND);
        final long open = scene.scenario.logged("invoke") - (scene.calls.size() - openCalls());
        expect(open <= 8, "a backlog fills the log with " + open + " requests");
        expect(scene.sandboxes() <= 8, "a backlog starts " + scene.sandboxes() + " sandboxes");
        scene.expectAllRan();
    }

    private void slowFirstCalls() {
        begin(2_000);
        scene.worker(0).meter().mode = SimulatedMeter.Mode.STOPPED;
        scene.computes(FUNCTION, 65 * MS);
        scene.keepBusy(0, FUNCTION, 40, 0);
        scene.busyWorker();
        scene.pass(30 * MS);
        scene.computes(FUNCTION, MS / 5);
        scene.pass(200 * MS);
        scene.expectAllRan();
        expect(scene.sandboxes() <= 4, "a backlog starts " + scene.sandboxes() + " sandboxes");
    }

    private void slowSecondCalls() {
        begin(2_000);
        scene.waits(FUNCTION, 30 * MS);
        scene.keepBusy(0, FUNCTION, 40, 0);
        scene.busyWorker();
        for (final long runMs : new long[] {14, 40, 20, 8, 25, 12, 35, 5}) {
            scene.waits(FUNCTION, runMs * MS);
            scene.pass(runMs * MS);
        }
        scene.computes(FUNCTION, MS / 5);
        scene.pass(600 * MS);
        scene.expectAllRan();
        expect(scene.sandboxes() <= 2, "a backlog starts " + scene.sandboxes() + " sandboxes");
    }

    private void workersOfOneHost() {
        begin(2_000, 2_000, 2_000);
        for (int i = 1; i < 3; i++) {
            scene.worker(i).isOnFirstHost = true;
            scene.restart(scene.worker(i), scene.worker(i).schemaVersion());
        }
        scene.expectWithin(
                60 * SECOND,
                () ->
                        scene.world.checker.state().workers().values().stream()
                                        .filter(worker -> worker.state() == WorkerState.ACTIVE)
                                        .count()
                                == 3,
                "a restarted worker does not register");
        scene.pass(2 * SECOND);
        scene.world.clients.get(0).ownWorker = scene.worker(0);
        scene.computes(FUNCTION, MS / 2);
        scene.keepBusy(0, FUNCTION, 40, SECOND);

        scene.expectAllRan();
        expect(scene.sandboxes() <= 2, "a backlog starts " + scene.sandboxes() + " sandboxes");
    }

    private void smallWorkers() {
        begin(500, 500, 500);
        scene.world.clients.get(0).ownWorker = scene.worker(0);
        scene.computes(FUNCTION, 10 * MS);
        scene.keepBusy(0, FUNCTION, 1, 3 * SECOND);
        scene.keepBusy(0, FUNCTION, 15, 5 * SECOND);
        for (final SimulatedWorker worker : scene.world.workers) {
            expect(scene.runsOf(worker, 500 * MS) > 0, "a small worker stays idle under a backlog");
        }
        scene.expectAllRan();
    }

    private void alternatingBursts(final boolean hasOldClients, final boolean hasOldWorker) {
        begin(4_000);
        if (hasOldClients) {
            scene.world.clients.forEach(client -> scene.rollBack(client, 4));
        }
        if (hasOldWorker) {
            scene.restart(scene.worker(0), 4);
        }
        scene.computes(FUNCTION, 4 * MS / 5);
        scene.keepBusy(0, FUNCTION, 2, 0);
        scene.keepBusy(1, FUNCTION, 2, SECOND);
        final long before = scene.sandboxes();
        for (int burst = 0; burst < 6; burst++) {
            scene.keepBusy(burst % 2, FUNCTION, 40, 200 * MS);
            scene.stopCalling();
            scene.pass(150 * MS);
        }
        expect(
                scene.sandboxes() <= before + 1,
                "a backlog starts " + (scene.sandboxes() - before) + " sandboxes");
        scene.expectAllRan();
    }

    private void waiting() {
        begin(1_000);
        scene.waits(FUNCTION, 200 * MS);
        scene.keepBusy(0, FUNCTION, 24, 0);
        scene.expectWithin(
                1_500 * MS, () -> heldTokens().size() >= 23, "calls wait beside idle CPUs");
        scene.expectAllRan();
    }

    private void blocks() {
        begin(1_000);
        scene.computes(FUNCTION, 10 * MS);
        scene.keepBusy(0, FUNCTION, 8, SECOND);
        scene.worker(0).meter().mode = SimulatedMeter.Mode.STOPPED;
        scene.waits(FUNCTION, 4 * SECOND);
        scene.expectWithin(
                2 * SECOND,
                () -> scene.worker(0).runs().size() == 8,
                "calls still wait for a function that blocks");
    }

    private void surplus() {
        begin(1_000);
        scene.waits(FUNCTION, 100 * MS);
        scene.keepBusy(0, FUNCTION, 14, 1_500 * MS);
        expect(heldTokens().size() > 10, "calls wait beside idle CPUs");
        scene.computes(FUNCTION, 10 * MS);
        scene.expectWithin(4 * SECOND, () -> heldTokens().size() <= 4, "surplus bookings stay");
        scene.expectAllRan();
    }

    private void briefCalls() {
        begin(1_000, 1_000);
        scene.computes(FUNCTION, MS / 2);
        scene.keepBusy(0, FUNCTION, 1, SECOND);
        final SimulatedWorker first = scene.busyWorker();
        first.cpu().loseToOthers(550);
        scene.pass(3 * SECOND);
        expect(scene.sandboxes() == 1, "brief calls leave a worker with idle CPU");

        first.cpu().loseToOthers(900);
        scene.pass(3 * SECOND);
        expect(scene.runsOf(first, 300 * MS) == 0, "brief calls stay on a worker without CPU");
    }

    private void limit() {
        begin(1_000);
        scene.create(FUNCTION, 6, 1_000);
        scene.computes(FUNCTION, 400 * MS);
        scene.keepBusy(0, FUNCTION, 1, SECOND);
        scene.expectAllRan();
        scene.calls.clear();
        for (int i = 0; i < 16; i++) {
            scene.call(0, FUNCTION);
        }
        scene.stopCalling();
        final long ran = scene.calls.stream().filter(Scenario::ran).count();
        expect(ran == 6, ran + " calls of a burst pass a limit of 6");
        expect(scene.scenario.said("rejected") == 0, "a backlog fills the log");
    }

    private void overload() {
        offerTwiceTheCapacity(false, SECOND);
        expect(openCalls() < 25, "hopeless calls stay in the backlog: " + openCalls());
    }

    private void departure() {
        begin(1_000);
        scene.computes(FUNCTION, 20 * MS);
        scene.deadlineNs = 600 * MS;
        for (int i = 0; i < 100; i++) {
            scene.call(0, FUNCTION);
        }
        scene.pass(SECOND);
        scene.calls.clear();
        scene.deadlineNs = 30 * SECOND;
        scene.keepBusy(0, FUNCTION, 30, 2 * SECOND);
        scene.expectAllRan();
    }

    private void patientOverload() {
        offerTwiceTheCapacity(true, SECOND);
        expect(openCalls() > 35, "calls that may wait are rejected early");
    }

    /** Without bookings, the order of the requests is the order of the runs. */
    private void overloadWithoutBookings() {
        begin(1_000);
        scene.setTimeout(61 * SECOND);
        keepOfferingTwiceTheCapacity(true, SECOND);
    }

    private void passingBacklog() {
        begin(2_000);
        scene.waits(FUNCTION, 100 * MS);
        scene.keepBusy(0, FUNCTION, 16, 3 * SECOND);
        final int before = scene.sandboxes();
        for (int i = 0; i < 12; i++) {
            scene.call(0, FUNCTION);
        }
        scene.pass(150 * MS);
        expect(
                scene.sandboxes() <= before + 4,
                "a backlog starts " + (scene.sandboxes() - before) + " sandboxes");
        scene.pass(SECOND);
        scene.keepBusy(0, FUNCTION, 16, 0);
        scene.expectWithin(
                350 * MS, () -> scene.worker(0).runs().size() >= 30, "calls wait beside idle CPUs");
        scene.expectAllRan();
    }

    private void offerTwiceTheCapacity(final boolean mayWait, final long deadlineNs) {
        begin(1_000);
        keepOfferingTwiceTheCapacity(mayWait, deadlineNs);
    }

    private void keepOfferingTwiceTheCapacity(final boolean mayWait, final long deadlineNs) {

        scene.computes(FUNCTION, 20 * MS);
        scene.deadlineNs = deadlineNs;
        scene.mayWait = mayWait;
        for (int i = 0; i < 800; i++) {
            scene.call(0, FUNCTION);
            scene.pass(10 * MS);
        }
        // The CPU can serve 250 calls in the last five seconds.
        final long results = scene.calls.stream().skip(300).filter(Scenario::ran).count();
        expect(results >= 200, "an overload costs throughput: " + results + " results");
    }

    private long openCalls() {
        return scene.calls.stream().filter(SimulatedCall::isOpen).count();
    }

    private void tenants() {
        begin(4_000, 4_000);
        scene.keepBusy(0, FUNCTION, 20, SECOND);
        scene.keepBusy(1, OTHER, 20, 1_500 * MS);
        scene.calls.clear();
        scene.pass(SECOND);
        final long percent =
                100
                        * scene.calls.stream().filter(call -> call.function.equals(OTHER)).count()
                        / scene.calls.size();
        expect(
                percent >= 30 && percent <= 70,
                "two tenants share the CPU unequally: " + percent + " %");
        scene.expectAllRan();
    }

    private void deployment() {
        final Set<Long> former = beginHandover();
        deploy();
        finishHandover(former);
    }

    private void deploymentsAtHome() {
        begin(2_000, 2_000, 2_000);
        final SimulatedWorker own = scene.worker(1);
        scene.world.clients.get(0).ownWorker = own;
        scene.waits(FUNCTION, 40 * MS);
        scene.keepBusy(0, FUNCTION, 1, SECOND);
        for (int i = 0; i < 3; i++) {
            scene.world.operator.handOver(FUNCTION, HandoverStep.BEGIN, 0);
            final Set<Long> former = heldTokens();
            scene.world.operator.createFunction(Scenario.settings(6, SECOND + i));
            finishHandover(former);
            expect(
                    own.sandboxes().count() == scene.sandboxes(),
                    "a deployment moves calls off the own worker");
            scene.keepBusy(0, FUNCTION, 1, SECOND);
        }
    }

    private void drain() {
        final Set<Long> former = beginHandover();
        final String worker = scene.busyWorker().name();
        scene.world.operator.say(
                (session, id) -> new OperatorRequests.DrainWorker(session, id, worker, 0));
        finishHandover(former);
        scene.world.operator.say(
                (session, id) -> new OperatorRequests.UndrainWorker(session, id, worker));
    }

    private void longTimeout() {
        begin(1_000, 1_000);
        scene.setTimeout(61 * SECOND);
        scene.waits(FUNCTION, 40 * MS);
        scene.keepBusy(0, FUNCTION, 1, SECOND);
        scene.world.operator.handOver(FUNCTION, HandoverStep.BEGIN, 0);
        scene.pass(200 * MS);
        final Set<Long> booked = heldTokens();
        scene.pass(200 * MS);
        expect(heldTokens().equals(booked), "a handover has no bookings");
        scene.world.operator.handOver(FUNCTION, HandoverStep.END, 0);
        scene.pass(200 * MS);
        expect(!heldTokens().containsAll(booked), "a booking outlasts its handover");
        scene.expectAllRan();
    }

    private void stoppedWorker(final long timeoutNs) {
        begin(4_000, 1_000);
        scene.setTimeout(timeoutNs);
        scene.waits(FUNCTION, 40 * MS);
        scene.keepBusy(0, FUNCTION, 1, SECOND);
        final SimulatedWorker leaving = scene.busyWorker();
        leaving.drain();
        scene.pass(400 * MS);
        expect(scene.scenario.said("stopSandbox") == 0, "a worker drains before its replacements");
        final long starts = scene.scenario.said("startSandbox");
        scene.pass(2 * SECOND);
        expect(scene.busyWorker() != leaving, "a stopped worker keeps its traffic");
        expect(scene.scenario.said("startSandbox") == starts, "a call waits for a start");
        scene.expectAllRan();
    }

    private void aliasRollback() {
        begin(1_000);
        scene.keepBusy(0, FUNCTION, 1, 100 * MS);
        scene.stopCalling();
        final long functionId =
                scene.world.checker.state().sandboxes().values().iterator().next().functionId();
        int revision = 2;
        for (int version = 1; version <= 2; version++) {
            change(functionId, revision++, FunctionAction.PUBLISH, 0, "");
            change(functionId, revision++, FunctionAction.SET_ALIAS, version, "live");
            scene.setTimeout(version * SECOND);
            revision++;
        }
        scene.world.operator.handOver(FUNCTION + ":live", HandoverStep.PREPARE, 1);
        scene.pass(500 * MS);
        final long starts = scene.scenario.said("startSandbox");
        scene.call(0, FUNCTION + ":1");
        scene.expectAllRan();
        expect(scene.scenario.said("startSandbox") == starts, "a call waits for a start");
    }

    private void change(
            final long functionId,
            final int revision,
            final FunctionAction action,
            final int version,
            final String alias) {
        scene.world.operator.say(
                (session, id) ->
                        new ChangeFunction(
                                action,
                                Route.to(version),
                                0,
                                FunctionCatalog.tenantOf(FUNCTION),
                                FUNCTION,
                                alias,
                                new Guard(session, id, functionId, revision, "")));
        scene.pass(100 * MS);
    }

    private void forgottenHandover() {
        final Set<Long> former = beginHandover();
        deploy();
        scene.pass(10 * SECOND);
        scene.world.operator.handOver(FUNCTION, HandoverStep.BEGIN, 0);
        scene.pass(4 * SECOND);
        expect(heldTokens().equals(former), "a booking ends during its handover");
        scene.expectWithin(
                2 * SECOND,
                () -> !heldTokens().containsAll(former),
                "a booking outlasts its handover");
    }

    private Set<Long> beginHandover() {
        begin(1_000, 1_000);
        scene.waits(FUNCTION, 40 * MS);
        scene.keepBusy(0, FUNCTION, 1, SECOND);
        scene.world.operator.handOver(FUNCTION, HandoverStep.BEGIN, 0);
        return heldTokens();
    }

    private void deploy() {
        scene.world.operator.createFunction(Scenario.settings(6));
    }

    private void finishHandover(final Set<Long> former) {
        scene.world.operator.handOver(FUNCTION, HandoverStep.PREPARE, 1);
        scene.pass(500 * MS);
        scene.world.heart.copy();
        expect(heldTokens().equals(former), "a booking ends during its handover");
        final long starts = scene.scenario.said("startSandbox");
        scene.world.operator.handOver(FUNCTION, HandoverStep.END, 0);
        scene.pass(300 * MS);
        expect(!heldTokens().containsAll(former), "a booking outlasts its handover");
        expect(scene.scenario.said("startSandbox") == starts, "a call waits for a start");
        scene.expectAllRan();
    }
}
