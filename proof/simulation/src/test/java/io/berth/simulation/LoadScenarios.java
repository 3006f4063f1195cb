package io.berth.simulation;

import static io.berth.simulation.LoadScene.FUNCTION;
import static io.berth.simulation.LoadScene.OTHER;
import static io.berth.simulation.LoadScene.expect;
import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.model.SimulatedCall;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.workload.RunScript;
import io.berth.worker.protocol.LoadListener;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Directed histories about rules 55 to 59 and 71. The twin judges each decision in them; they
 * themselves ask for what the rules are to achieve.
 */
final class LoadScenarios {
    static final Map<String, Consumer<LoadScenarios>> ALL =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry("more callers than CPUs", LoadScenarios::burst),
                            Map.entry(
                                    "idle sandboxes on a saturated worker",
                                    LoadScenarios::idleSandboxes),
                            Map.entry(
                                    "a held function that blocks unmeasured",
                                    LoadScenarios::blocks),
                            Map.entry("a held function beside idle CPUs", LoadScenarios::idleCpus),
                            Map.entry("a burst after a pause", LoadScenarios::burstAfterPause),
                            Map.entry("a burst on a starved worker", LoadScenarios::starved),
                            Map.entry("long calls on one core", LoadScenarios::longCalls),
                            Map.entry(
                                    "short deadlines and a short queue",
                                    LoadScenarios::littlePatience),
                            Map.entry(
                                    "a client that holds no calls on one core",
                                    LoadScenarios::oldClient),
                            Map.entry("a worker that loses its CPU", one -> one.moves(false)),
                            Map.entry(
                                    "a booking whose worker loses its CPU", one -> one.moves(true)),
                            Map.entry("a move to a full worker", LoadScenarios::movesToFullWorker),
                            Map.entry(
                                    "more callers than the own worker has cores",
                                    LoadScenarios::sheds),
                            Map.entry(
                                    "a busy booking away from the own worker",
                                    LoadScenarios::movesHome),
                            Map.entry("bookings that begin to compute", LoadScenarios::surplus),
                            Map.entry("cold functions together", LoadScenarios::coldFunctions),
                            Map.entry("starts that wait for their code", LoadScenarios::slowCode),
                            Map.entry("a loaded worker in each zone", LoadScenarios::zones),
                            Map.entry("a faulty worker beside a full one", LoadScenarios::faulty),
                            Map.entry("a suspect worker beside a full one", LoadScenarios::suspect),
                            Map.entry(
                                    "two full workers of which one is loaded",
                                    LoadScenarios::fullWorkers),
                            Map.entry("a slow worker beside a fast one", LoadScenarios::slowWorker),
                            Map.entry(
                                    "an idle worker beside other programs",
                                    LoadScenarios::idleWorker),
                            Map.entry("a report that is lost", LoadScenarios::lostReport),
                            Map.entry("a level that is raised", LoadScenarios::raisedLevel),
                            Map.entry("bursts over bookings on two workers", LoadScenarios::spread),
                            Map.entry(
                                    "a burst beyond a limit with bookings", LoadScenarios::limit)));

    private static final int ROOMY = 40;

    /** Another function of the same tenant. Other tenants would keep their sandboxes (rule 60). */
    private static final String SIBLING = "f3";

    private final Tampering tampering;
    private LoadScene scene;

    LoadScenarios(final Tampering tampering) {
        this.tampering = tampering;
    }

    /** Null before a history has begun. */
    Scenario scenario() {
        return scene == null ? null : scene.scenario;
    }

    void run(final String name) {
        ALL.get(name).accept(this);
        scene.stopCalling();
        scene.scenario.finish();
    }

    private void begin(final boolean bookings, final int sandboxesPerWorker, final int... cores) {
        scene =
                new LoadScene(
                        Scenario.quiet(0, 0).withBookings(bookings),
                        sandboxesPerWorker,
                        tampering,
                        cores);
    }

    /** Begins with one core and a client without advice, whose bookings rule 57 governs. */
    private void beginWithoutAdvice() {
        begin(true, ROOMY, 1_000);
        scene.rollBack(scene.world.clients.get(0), 3);
    }

    /** One caller runs until the function is measured, and then so many call. */
    private void saturate(final int callers) {
        scene.keepBusy(0, FUNCTION, 1, 600 * MS);
        scene.keepBusy(0, FUNCTION, callers - 1, SECOND);
        expect(scene.count(LoadEvent.HOLDS) > 0, "no call waits for CPU");
    }

    // ---- waiting for CPU

    private void burst() {
        begin(false, ROOMY, 1_000, 2_000);
        scene.keepBusy(1, OTHER, 1, 0);
        saturate(16);
        scene.keepBusy(1, OTHER, 8, 600 * MS);
        expect(scene.sandboxes() < 12, scene.sandboxes() + " sandboxes for three cores");
        scene.expectAllRan();
    }

    private void idleSandboxes() {
        begin(false, ROOMY, 1_000, 1_000);
        scene.waits(FUNCTION, 100 * MS);
        scene.keepBusy(0, FUNCTION, 12, 500 * MS);
        scene.stopCalling();
        scene.computes(FUNCTION, 40 * MS);
        scene.keepBusy(0, FUNCTION, 1, SECOND);
        saturate(12);
        scene.expectAllRan();
    }

    private void blocks() {
        begin(false, ROOMY, 1_000);
        saturate(8);
        scene.worker(0).meter().mode = SimulatedMeter.Mode.STOPPED;
        scene.waits(FUNCTION, 4 * SECOND);
        // Each stall allows the two starts that one core takes at a time.
        scene.expectWithin(
                3 * SECOND,
                () -> scene.worker(0).runs().size() == 8,
                "calls still wait for a function that blocks");
        expect(scene.count(LoadEvent.STALLS) > 0, "no stall");
    }

    /** The meter charges the function for all the time that its calls take, although they wait. */
    private void idleCpus() {
        begin(false, ROOMY, 1_000);
        saturate(8);
        final SimulatedWorker worker = scene.worker(0);
        worker.meter().mode = SimulatedMeter.Mode.STOPPED;
        scene.waits(FUNCTION, 40 * MS);
        for (int round = 0; round < 6; round++) {
            final LoadListener load = worker.protocol().load();
            worker.runs().forEach(run -> load.onSandboxCpu(run.sandboxId, 250 * MS, 0, false));
            load.onHostCpu(worker.localNowNs(), 1_000, 1_000, 900, 1_000);
            scene.pass(250 * MS);
        }
        expect(scene.count(LoadEvent.WRONG_PREDICTIONS) > 0, "no growth beside idle CPUs");
    }

    /** The worker has reported its bookings as idle when the second burst comes. */
    private void burstAfterPause() {
        beginWithoutAdvice();
        saturate(8);
        scene.stopCalling();
        scene.pass(650 * MS);
        scene.keepBusy(0, FUNCTION, 8, 300 * MS);
        scene.expectAllRan();
    }

    private void starved() {
        begin(false, ROOMY, 1_000);
        scene.waits(FUNCTION, 100 * MS);
        scene.worker(0).cpu().loseToOthers(900);
        scene.pass(1_500 * MS);
        scene.keepBusy(0, FUNCTION, 8, SECOND);
        expect(scene.count(LoadEvent.HOLDS) > 0, "no call waits for CPU");
        scene.expectAllRan();
    }

    private void longCalls() {
        begin(false, ROOMY, 1_000);
        scene.computes(FUNCTION, 600 * MS);
        scene.keepBusy(0, FUNCTION, 1, 1_500 * MS);
        for (int i = 0; i < 10; i++) {
            scene.keepBusy(0, FUNCTION, 1, 150 * MS);
        }
        expect(scene.count(LoadEvent.HOLDS) > 0, "no call waits for CPU");
        scene.expectAllRan();
    }

    private void littlePatience() {
        begin(false, ROOMY, 1_000);
        saturate(4);
        scene.deadlineNs = 200 * MS;
        scene.pass(300 * MS);
        scene.deadlineNs = 30 * SECOND;
        scene.create(FUNCTION, FunctionSettings.NONE_RESERVED, 8);
        scene.keepBusy(0, FUNCTION, 6, 500 * MS);
    }

    private void oldClient() {
        begin(true, ROOMY, 1_000);
        scene.rollBack(scene.world.clients.get(0));
        scene.keepBusy(0, FUNCTION, 1, 600 * MS);
        scene.keepBusy(0, FUNCTION, 7, 600 * MS);
        scene.expectAllRan();
    }

    // ---- moving

    private void moves(final boolean bookings) {
        begin(bookings, ROOMY, 1_000, 1_000, 1_000);
        scene.computes(FUNCTION, 20 * MS);
        scene.keepBusy(0, FUNCTION, 1, 600 * MS);
        scene.busyWorker().cpu().loseToOthers(200);
        scene.pass(1_200 * MS);
        final SimulatedWorker slow = scene.busyWorker();
        slow.cpu().loseToOthers(700);
        scene.pass(2_500 * MS);
        expect(scene.runsOf(slow, 300 * MS) == 0, "the function stays on a worker without CPU");
        scene.expectAllRan();
    }

    private void movesToFullWorker() {
        begin(true, 1, 1_000, 1_000);
        scene.mayWait = true;
        createSibling();
        scene.scenario.awaitEnd(scene.call(0, SIBLING));
        scene.scenario.awaitEnd(scene.call(0, FUNCTION));
        scene.pass(100 * MS);
        scene.keepBusy(0, FUNCTION, 1, 1_500 * MS);
        final SimulatedWorker slow = scene.busyWorker();
        slow.cpu().loseToOthers(700);
        scene.expectWithin(
                4 * SECOND,
                () -> scene.busyWorker() != slow,
                "the function stays on a worker without CPU");
    }

    private void surplus() {
        beginWithoutAdvice();
        scene.waits(FUNCTION, 100 * MS);
        scene.keepBusy(0, FUNCTION, 14, SECOND);
        scene.computes(FUNCTION, 10 * MS);
        scene.expectWithin(
                4 * SECOND,
                () -> scene.world.checker.state().held().size() <= 4,
                "surplus bookings stay");
        scene.expectAllRan();
    }

    // ---- own workers

    private void sheds() {
        begin(false, ROOMY, 1_000, 1_000, 1_000);
        final SimulatedWorker own = scene.worker(1);
        scene.world.clients.get(0).ownWorker = own;
        for (final String function : List.of(FUNCTION, OTHER)) {
            scene.keepBusy(0, function, 1, 600 * MS);
            expect(scene.busyWorker() == own, "a function starts away from the own worker");
            scene.stopCalling();
        }
        scene.keepBusy(0, FUNCTION, 3, 2 * SECOND);
        for (int i = 0; i < 3; i++) {
            expect(scene.runsOf(scene.worker(i), 300 * MS) > 0, "a busy worker sheds no calls");
        }
        scene.stopCalling();
        scene.pass(SECOND);
        scene.keepBusy(0, FUNCTION, 1, 500 * MS);
        expect(scene.busyWorker() == own, "the calls do not return to the own worker");
        scene.expectAllRan();
    }

    private void movesHome() {
        begin(true, ROOMY, 2_000, 2_000);
        scene.computes(FUNCTION, 2 * MS);
        final SimulatedWorker first = scene.worker(0);
        final SimulatedWorker own = scene.worker(1);
        scene.world.clients.get(0).ownWorker = first;
        scene.keepBusy(0, FUNCTION, 1, 600 * MS);
        scene.stopCalling();
        scene.pass(2 * SECOND);
        scene.world.clients.get(0).ownWorker = own;
        scene.scenario.awaitEnd(scene.call(0, OTHER));
        for (int i = 0; i < 40; i++) {
            scene.call(0, FUNCTION);
            scene.pass(70 * MS);
        }
        expect(own.sandboxes().count() == 1, "a seldom called function gets a further sandbox");
        scene.keepBusy(0, FUNCTION, 1, 3 * SECOND);
        expect(scene.runsOf(first, 300 * MS) == 0, "a busy booking stays away from the own worker");
        scene.expectAllRan();
    }

    // ---- starts

    /** They are of one tenant, because the calls of a second would wait by rule 60 anyway. */
    private void coldFunctions() {
        begin(false, ROOMY, 500);
        final List<String> names = List.of("f0", "f3", "f6", "f9", "f30", "f60");
        names.forEach(name -> scene.create(name, FunctionSettings.NONE_RESERVED, 1_000));
        scene.pass(100 * MS);
        for (int i = 0; i < 6; i++) {
            scene.waits(names.get(i), 10 * MS);
            scene.call(0, names.get(i));
        }
        scene.expectAllRan();
        expect(scene.count(LoadEvent.START_SLOT_WAITS) > 0, "no call waits for a start slot");
    }

    /** The starts use no CPU yet, and will all need it when their code has come. */
    private void slowCode() {
        begin(false, ROOMY, 1_000);
        scene.world.script =
                new RunScript() {
                    @Override
                    public Start start(
                            final SimulationRandom random,
                            final String worker,
                            final String function) {
                        return Start.GOOD;
                    }

                    @Override
                    public long startUpNs(final SimulationRandom random, final long expectedNs) {
                        return 1_500 * MS;
                    }

                    @Override
                    public int startComputing(final SimulationRandom random) {
                        return 0;
                    }
                };
        for (int i = 0; i < 6; i++) {
            scene.call(0, FUNCTION);
        }
        scene.pass(SECOND);
        scene.scenario.runsTake(0);
        expect(scene.sandboxes() == 2, scene.sandboxes() + " starts at once on one core");
        scene.expectAllRan();
    }

    /** Workers 0 and 3 are in the first zone, 1 and 4 in the second, 2 and 5 in the third. */
    private void zones() {
        begin(false, ROOMY, 8_000, 8_000, 8_000, 8_000, 8_000, 8_000);
        for (int i = 0; i < 3; i++) {
            scene.worker(i).cpu().loseToOthers(7_500);
        }
        scene.pass(1_500 * MS);
        for (int function = 0; function < 4; function++) {
            callThrice("f" + function);
            for (int i = 3; i < 6; i++) {
                expect(
                        scene.worker(i).sandboxes().count() == function + 1,
                        "a start leaves a zone that has a free core");
            }
        }
        scene.worker(3).cpu().loseToOthers(7_500);
        scene.pass(1_500 * MS);
        callThrice("f4");
    }

    private void callThrice(final String function) {
        scene.waits(function, 200 * MS);
        for (int i = 0; i < 3; i++) {
            scene.call(0, function);
        }
        scene.expectAllRan();
    }

    private void faulty() {
        begin(false, 2, 1_000, 1_000);
        scene.worker(0).cpu().isFaulty = true;
        scene.pass(600 * MS);
        scene.waits(OTHER, 200 * MS);
        scene.mayWait = true;
        scene.keepBusy(0, OTHER, 3, 500 * MS);
        scene.expectAllRan();
        scene.call(0, FUNCTION);
        scene.expectAllRan();
        scene.worker(0).cpu().isFaulty = false;
    }

    /** Starts fail on the first worker, which does not report that. */
    private void suspect() {
        begin(false, 2, 1_000, 1_000);
        scene.worker(0).meter().mode = SimulatedMeter.Mode.STOPPED;
        scene.worker(0).cpu().isFaulty = true;
        createSibling();
        scene.mayWait = true;
        scene.waits(SIBLING, 1_500 * MS);
        scene.scenario.awaitBegin(scene.call(0, SIBLING));
        scene.scenario.awaitBegin(scene.call(0, SIBLING));
        final SimulatedCall call = scene.call(0, FUNCTION);
        scene.expectWithin(
                4 * SECOND, () -> call.begins > 0, "no room is made on the healthy worker");
        scene.worker(0).meter().mode = SimulatedMeter.Mode.TRUTHFUL;
        scene.worker(0).cpu().isFaulty = false;
    }

    private void fullWorkers() {
        begin(false, 1, 1_000, 1_000);
        createSibling();
        scene.mayWait = true;
        scene.waits(SIBLING, 200 * MS);
        scene.keepBusy(0, SIBLING, 2, 0);
        scene.stopCalling();
        scene.worker(0).cpu().loseToOthers(600);
        scene.pass(1_500 * MS);
        // These calls make the sandbox beside the free core the more valuable one.
        scene.keepBusy(0, SIBLING, 1, SECOND);
        scene.stopCalling();
        scene.pass(100 * MS);
        scene.call(0, FUNCTION);
        scene.expectAllRan();
    }

    private void createSibling() {
        scene.create(SIBLING, FunctionSettings.NONE_RESERVED, 1_000);
        scene.pass(100 * MS);
    }

    private void slowWorker() {
        begin(false, ROOMY, 8_000, 8_000);
        scene.worker(0).cpu().speed = 400;
        scene.pass(1_500 * MS);
        scene.keepBusy(0, FUNCTION, 4, 100 * MS);
        scene.expectAllRan();
    }

    // ---- reports

    private void idleWorker() {
        begin(false, ROOMY, 2_000);
        final long first = scene.scenario.logged("workerPulse");
        scene.pass(3 * SECOND);
        final long quiet = scene.scenario.logged("workerPulse") - first;
        for (int round = 0; round < 12; round++) {
            scene.worker(0).cpu().loseToOthers(round % 3 * 600);
            scene.pass(250 * MS);
        }
        expect(
                scene.scenario.logged("workerPulse") - first <= 2 * quiet + 1,
                "an idle worker sends extra pulses");
        for (int i = 0; i < 10; i++) {
            scene.worker(0).protocol().load().onHostFault(i % 2 == 0);
            scene.pass(50 * MS);
        }
    }

    /** The last change of an idle worker goes to a leader that has died. */
    private void lostReport() {
        begin(false, ROOMY, 2_000);
        scene.worker(0).cpu().loseToOthers(1_000);
        scene.world.cluster.killLeader();
        scene.expectWithin(
                2 * SECOND,
                () -> scene.world.counts.of(FaultKind.REPORTS_LOST) > 0,
                "no report is lost");
        scene.world.cluster.elect(0);
    }

    private void raisedLevel() {
        scene =
                new LoadScene(
                        Scenario.quiet(0, 0).withBookings(true).withUpgrade(),
                        ROOMY,
                        tampering,
                        1_000,
                        0);
        scene.rollBack(scene.worker(1));
        scene.keepBusy(0, FUNCTION, 4, 500 * MS);
        scene.world.cluster.raiseLevel();
        scene.scenario.changeLeader(50 * MS, 0);
        scene.keepBusy(0, FUNCTION, 8, 1_500 * MS);
        // Calls that wait get new placements on both workers.
        scene.waits(OTHER, 200 * MS);
        scene.keepBusy(0, OTHER, 12, SECOND);
        expect(scene.count(LoadEvent.REPORTS) > 0, "no report at level 3");
        scene.expectAllRan();
    }

    // ---- clients

    /** The client has two bookings or more on each worker, and then makes two calls at a time. */
    private void spread() {
        begin(true, 2, 1_000, 1_000);
        // Advice would leave the client too few bookings to choose from.
        scene.rollBack(scene.world.clients.get(0), 3);
        scene.mayWait = true;
        scene.computes(FUNCTION, 20 * MS);
        scene.keepBusy(0, FUNCTION, 4, SECOND);
        scene.stopCalling();
        for (int burst = 0; burst < 6; burst++) {
            final SimulatedCall one = scene.call(0, FUNCTION);
            final SimulatedCall other = scene.call(0, FUNCTION);
            scene.scenario.awaitBegin(one);
            scene.scenario.awaitBegin(other);
            expect(
                    scene.worker(0).runs().size() < 2 && scene.worker(1).runs().size() < 2,
                    "two calls share a core while another is free");
            scene.stopCalling();
        }
    }

    private void limit() {
        beginWithoutAdvice();
        scene.create(FUNCTION, 6, 1_000);
        scene.computes(FUNCTION, 15 * MS);
        saturate(5);
        scene.expectAllRan();
        final long requests = scene.scenario.logged("invoke");
        expect(
                requests < scene.calls.size() / 2,
                requests + " requests for " + scene.calls.size() + " calls");
        for (int i = 0; i < 16; i++) {
            scene.call(0, FUNCTION);
        }
        scene.pass(12 * MS);
        final long admitted = 16 - scene.scenario.said("rejected");
        expect(admitted == 6, admitted + " calls of a burst pass a limit of 6");
    }
}
