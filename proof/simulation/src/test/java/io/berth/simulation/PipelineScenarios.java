package io.berth.simulation;

import static io.berth.simulation.LoadScene.FUNCTION;
import static io.berth.simulation.LoadScene.expect;
import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.model.SandboxRun;
import io.berth.simulation.model.SimulatedCall;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.model.Transfer;
import io.berth.simulation.workload.Workload;
import io.berth.wire.PayloadLimits;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Scripted histories for rule 65. Each begins with a backlog of brief calls for two slots. */
final class PipelineScenarios {
    /** Ends the name of a history in which successors wait in the sandboxes, not at the worker. */
    static final String AHEAD = " with runs ahead";

    static final Map<String, Consumer<PipelineScenarios>> ALL = new TreeMap<>();

    static {
        add(
                "a pipeline beside a worker that takes no successors",
                PipelineScenarios::workerWithoutVersion);
        add("a slow run in a pipeline", PipelineScenarios::slowRun);
        add("a timeout in a pipeline", PipelineScenarios::timeout);
        add("cancellations in a pipeline", PipelineScenarios::cancellations);
        add("a pipeline on broken connections", PipelineScenarios::brokenConnections);
        add("a pipeline that is recalled", PipelineScenarios::recalls);
        add("a pipeline whose worker dies", PipelineScenarios::workerDies);
        add("a pipeline whose client closes", PipelineScenarios::clientCloses);
        add("a pipeline whose client outlasts its grace period", PipelineScenarios::clientExpires);
        add("a pipeline with random faults", PipelineScenarios::randomFaults);
        add(
                "a pipeline that is recalled while its results are late",
                PipelineScenarios::lateResults);
        add("deployments in a pipeline", PipelineScenarios::deployments);
        add("a deep pipeline that is recalled", PipelineScenarios::deepAndRecalled);
        add("a pipeline whose only booking is recalled", PipelineScenarios::onlyBookingRecalled);
        add("a deep pipeline", PipelineScenarios::deepQueues);
        add("a deep pipeline on broken connections", PipelineScenarios::deepAndBroken);
        add("a pipeline whose sandboxes are stopped", PipelineScenarios::stops);
        add("a pipeline whose sandboxes crash", PipelineScenarios::sandboxesCrash);
        add("a pipeline whose lease expires", PipelineScenarios::leaseExpires);
        add("a pipeline whose worker drains", PipelineScenarios::drains);
    }

    private static final int SLOTS = 2;
    private static final int CALLERS = 16;
    private static final long BRIEF_NS = MS / 2;

    private final Tampering tampering;
    private final long seed;
    private boolean isAhead;
    private LoadScene scene;
    private SimulatedClient client;

    PipelineScenarios(final Tampering tampering, final long seed) {
        this.tampering = tampering;
        this.seed = seed;
    }

    private static void add(final String name, final Consumer<PipelineScenarios> history) {
        ALL.put(name, history);
        ALL.put(name + AHEAD, history);
    }

    Scenario scenario() {
        return scene == null ? null : scene.scenario;
    }

    void run(final String name) {
        scene =
                new LoadScene(
                        Scenario.quiet(seed, 0, 0).withBookings(true).withTransfers(true),
                        40,
                        tampering,
                        2_000);
        client = scene.world.clients.get(0);
        scene.mayWait = true;
        scene.worker(0).pollsAfterRuns = true;
        isAhead = name.endsWith(AHEAD);
        scene.worker(0).takesAheadPerMille = isAhead ? 1_000 : 0;
        scene.create(FUNCTION, SLOTS, 1_000);
        scene.computes(FUNCTION, BRIEF_NS);
        scene.keepBusy(0, FUNCTION, CALLERS, 200 * MS);
        awaitSuccessors();
        ALL.get(name).accept(this);
        scene.stopCalling();
        scene.scenario.finish();
    }

    private void awaitSuccessors() {
        final long wanted = scene.count(LoadEvent.PIPELINED_RUNS) + 8;
        scene.expectWithin(
                30 * SECOND,
                () -> scene.count(LoadEvent.PIPELINED_RUNS) >= wanted,
                "no run is pipelined");
    }

    private List<SimulatedCall> openCalls() {
        return scene.calls.stream().filter(SimulatedCall::isOpen).toList();
    }

    private void redeploy(final long timeoutNs) {
        scene.world.operator.createFunction(
                Workload.as(SandboxKind.PROCESS, Scenario.settings(SLOTS, timeoutNs)));
    }

    private void workerWithoutVersion() {
        final long pipelined = scene.runsOf(scene.worker(0), 300 * MS);
        scene.expectAllRan();
        scene.pass(6 * SECOND);
        scene.worker(0).statesVersion = false;
        scene.keepBusy(0, FUNCTION, CALLERS, 200 * MS);
        final long plain = scene.runsOf(scene.worker(0), 300 * MS);
        expect(
                plain > 0 && pipelined > 1.4 * plain,
                pipelined + " runs with a pipeline and " + plain + " without");
        scene.expectAllRan();
    }

    /** The bookings must continue, because no leader could replace them. */
    private void slowRun() {
        scene.world.cluster.killLeader();
        scene.scenario.nextRunTakes(400 * MS);
        scene.pass(10 * MS);
        final List<SimulatedCall> waiting = openCalls();
        scene.pass(150 * MS);
        expect(
                waiting.stream().allMatch(call -> call.begins > 0),
                "a call waits behind a slow run");
        scene.pass(300 * MS);
        expect(
                scene.worker(0).protocol().counts().bookingsHeld == SLOTS,
                "a returned run ends its booking");
        scene.world.cluster.elect(0);
        scene.expectAllRan();
    }

    private void timeout() {
        redeploy(10 * MS);
        scene.pass(200 * MS);
        awaitSuccessors();
        scene.scenario.nextRunTakes(SECOND);
        scene.pass(200 * MS);
        scene.expectAllRan();
        final List<EndReason> failures =
                scene.calls.stream()
                        .map(call -> call.reason)
                        .filter(reason -> reason != EndReason.NONE)
                        .toList();
        expect(failures.equals(List.of(EndReason.TIMED_OUT)), "one timeout causes " + failures);
    }

    private void cancellations() {
        for (int i = 0; i < 12; i++) {
            awaitSuccessors();
            // A cancellation that is sent for a brief run then meets its longer successor.
            scene.waits(FUNCTION, 40 * MS);
            client.cancel(openCalls().get(i % (2 * SLOTS)));
            scene.pass(50 * MS);
            scene.computes(FUNCTION, BRIEF_NS);
        }
        awaitSuccessors();
        scene.scenario.nextRunTakes(4 * SECOND);
        scene.pass(10 * MS);
        final SimulatedCall slow =
                openCalls().stream().filter(call -> call.begins > 0).findFirst().orElseThrow();
        client.cancel(slow);
        scene.expectWithin(
                150 * MS, () -> slow.reason == EndReason.CANCELLED, "a cancelled run continues");
        scene.stopCalling();
        scene.calls.forEach(
                call ->
                        expect(
                                call.cancelled || call.reason == EndReason.NONE,
                                "a cancellation hits another call: " + call));
    }

    private void breakConnection(final long durationNs) {
        scene.world.payloads.breakConnection(client.name(), scene.worker(0).name(), durationNs);
    }

    private void brokenConnections() {
        for (int i = 0; i < 20; i++) {
            scene.pass(i * MS / 7);
            breakConnection(i % 4 * MS);
            scene.pass(20 * MS);
            awaitSuccessors();
        }
        scene.expectAllRan();
    }

    private void recalls() {
        for (int i = 0; i < 10; i++) {
            final SimulatedCall other = scene.call(1, FUNCTION);
            scene.expectWithin(200 * MS, () -> !other.isOpen(), "a pipeline ignores a recall");
            awaitSuccessors();
        }
        scene.expectAllRan();
    }

    /** Adds callers of briefer calls, so that each booking gets as many successors as it may. */
    private void deepen() {
        scene.computes(FUNCTION, MS / 5);
        scene.keepBusy(0, FUNCTION, 4 * CALLERS, 100 * MS);
    }

    private void awaitQueueOf(final int length) {
        scene.expectWithin(
                SECOND,
                () -> !isAhead || scene.worker(0).sandboxes().longestQueue() >= length,
                "fewer than " + length + " runs wait in a sandbox");
    }

    private void deepQueues() {
        deepen();
        awaitQueueOf(PayloadLimits.SUCCESSORS / 2);
        slowRun();
    }

    private void deepAndRecalled() {
        deepen();
        awaitQueueOf(4);
        scene.computes(FUNCTION, 2 * BRIEF_NS); // so that the queues never run dry
        recalls();
    }

    /** The runs that already wait in the sandbox may begin, but none may join them. */
    private void onlyBookingRecalled() {
        scene.create(FUNCTION, 1, 1_000);
        deepen();
        scene.computes(FUNCTION, 2 * BRIEF_NS);
        for (int i = 0; i < 8; i++) {
            scene.pass(300 * MS);
            awaitQueueOf(3);
            final long recalls = scene.scenario.said("recallBooking");
            final SimulatedCall other = scene.call(1, FUNCTION);
            scene.scenario.until(() -> scene.scenario.said("recallBooking") > recalls, "a recall");
            scene.pass(4 * MS); // until the worker has it
            final long ahead = scene.worker(0).sandboxes().runsAhead();
            scene.expectWithin(50 * MS, () -> other.begins > 0, "a pipeline ignores a recall");
            expect(
                    scene.worker(0).sandboxes().runsAhead() == ahead,
                    "a recalled booking sends more runs ahead");
        }
        scene.expectAllRan();
    }

    private void deepAndBroken() {
        deepen();
        brokenConnections();
    }

    /**
     * A stop must find runs, so they become slower, but not so slow that their successors return.
     */
    private void stops() {
        for (int i = 0; i < 8; i++) {
            awaitQueueOf(4);
            scene.waits(FUNCTION, 4 * MS);
            scene.world.operator.stopSandboxes(scene.worker(0).registeredName());
            scene.pass(100 * MS);
            scene.computes(FUNCTION, BRIEF_NS);
            scene.pass(400 * MS);
            awaitSuccessors();
        }
        scene.stopCalling();
        expect(
                scene.calls.stream().anyMatch(call -> call.reason != EndReason.NONE),
                "no stop finds a run");
        expect(unknown() == 0, "stops leave " + unknown() + " outcomes unknown");
    }

    private void deployments() {
        for (int i = 0; i < 6; i++) {
            awaitQueueOf(2);
            redeploy(SECOND + i);
            scene.pass(100 * MS);
            awaitSuccessors();
        }
        scene.expectAllRan();
    }

    private void lateResults() {
        for (int i = 0; i < 4; i++) {
            awaitQueueOf(4);
            scene.world.payloads.delayTo(client.name(), 200 * MS);
            scene.call(1, FUNCTION);
            scene.pass(100 * MS);
            scene.world.payloads.delayTo(client.name(), 0);
            scene.pass(400 * MS);
            awaitSuccessors();
        }
        scene.expectAllRan();
    }

    private void drains() {
        awaitQueueOf(2);
        scene.deadlineNs = 5 * SECOND;
        scene.worker(0).drain();
        scene.pass(20 * MS);
        scene.stopCalling();
        expect(unknown() == 0, "a drain leaves " + unknown() + " outcomes unknown");
    }

    private void sandboxesCrash() {
        final int crashes = 6;
        for (int i = 0; i < crashes; i++) {
            awaitQueueOf(4);
            final SandboxRun run = scene.busyWorker().runs().get(0);
            scene.worker(0).sandboxes().crash(run, i % 3);
            scene.pass(100 * MS);
            awaitSuccessors();
        }
        scene.expectAllRan();
        final long failed =
                scene.calls.stream().filter(call -> call.reason != EndReason.NONE).count();
        expect(failed > 0 && failed <= crashes, crashes + " crashes fail " + failed + " calls");
    }

    private void leaseExpires() {
        scene.computes(FUNCTION, 3 * BRIEF_NS);
        scene.world.cluster.killLeader();
        scene.pass(3 * SECOND);
        expect(scene.runsOf(scene.worker(0), 100 * MS) == 0, "runs begin without a lease");
        scene.world.cluster.elect(0);
        scene.expectAllRan();
    }

    private long unknown() {
        return scene.calls.stream().filter(call -> call.end == ClientEnd.UNKNOWN).count();
    }

    private void workerDies() {
        scene.computes(FUNCTION, MS / 10);
        scene.pass(50 * MS);
        scene.keepBusy(0, FUNCTION, 6 * CALLERS, MS);
        scene.worker(0).crash();
        scene.worker(0).startAgain();
        scene.stopCalling();
        expect(
                unknown() > 2 * SLOTS && unknown() <= (1 + PayloadLimits.SUCCESSORS) * SLOTS,
                unknown() + " outcomes are unknown");
    }

    private void clientExpires() {
        final List<SimulatedCall> waiting = openCalls();
        breakConnection(25 * SECOND);
        client.stall(20 * SECOND);
        scene.world.cluster.closeAllSessionsSoon();
        scene.world.cluster.logAllCloses();
        scene.stopCalling();
        final long unknown = waiting.stream().filter(call -> call.end == ClientEnd.UNKNOWN).count();
        expect(
                unknown > SLOTS,
                "too few outcomes are unknown: "
                        + waiting.stream().map(call -> call.end + " " + call.reason).toList());
    }

    private void clientCloses() {
        client.close();
        expect(openCalls().isEmpty(), "a closed client has open calls");
    }

    /** The simulation's checkers judge every outcome. */
    private void randomFaults() {
        final SimulationRandom random = scene.world.random("pipeline faults");
        scene.worker(0).pollsAfterRuns = random.perMille(500);
        for (int i = 0; i < 10; i++) {
            scene.deadlineNs =
                    random.perMille(300) ? random.between(700 * MS, 2 * SECOND) : 30 * SECOND;
            for (int faults = random.below(3); faults >= 0; faults--) {
                injectOne(random);
                scene.pass(random.between(0, 4 * MS));
            }
            scene.computes(FUNCTION, BRIEF_NS);
            scene.world.payloads.delayTo(client.name(), 0);
            scene.pass(30 * MS);
            awaitSuccessors();
        }
    }

    private void crashASandbox(final int unnoticedEnds) {
        final SimulatedWorker worker = scene.worker(0);
        if (worker.isResponsive() && !worker.runs().isEmpty()) {
            worker.sandboxes().crash(worker.runs().get(0), unnoticedEnds);
        }
    }

    private void injectOne(final SimulationRandom random) {
        final long durationNs = random.between(0, random.perMille(700) ? 40 * MS : 8 * SECOND);
        switch (random.below(12)) {
            case 0, 1 -> breakConnection(durationNs);
            case 2 -> scene.waits(FUNCTION, MS + durationNs);
            case 3 ->
                    openCalls().stream()
                            .skip(random.below(2 * SLOTS))
                            .limit(1 + random.below(3))
                            .forEach(client::cancel);
            case 4 -> scene.worker(0).stall(durationNs);
            case 5 -> scene.call(1, FUNCTION);
            case 6 -> client.carryNext(Transfer.any(random));
            case 7 -> scene.scenario.changeLeader(random.between(0, 50 * MS), 0);
            case 8 -> scene.world.payloads.delayTo(client.name(), durationNs);
            case 9 -> scene.keepBusy(0, FUNCTION, CALLERS, 0);
            case 10 -> crashASandbox(random.below(3));
            default -> redeploy(random.between(10 * MS, SECOND));
        }
    }
}
