package io.berth.proof.partition;

import io.berth.client.WorkerInfo;
import io.berth.concurrent.Await;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import io.berth.proof.load.CallLog;
import io.berth.proof.load.LoadCall;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.WorkerState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Partition scenarios that cut one worker's links to the nodes, to the clients, or to both. */
final class WorkerCuts {
    /** Placements must stop within this time: the silence timeout plus messages in transit. */
    private static final Duration NOT_PLACED = Duration.ofSeconds(3);

    /** The limit for placements to stop when an election precedes the silence timeout. */
    private static final Duration NOT_PLACED_AFTER_CHANGE = Duration.ofSeconds(6);

    private static final Duration LOST_TOLD = Duration.ofSeconds(6);
    private static final Duration LONG_RUN = Duration.ofSeconds(8);
    private static final int LONG_RATE = 10;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final PartitionedFleet fleet;
    private final DrillContext ctx;
    private final LinkCuts cuts;
    private final Random random;
    private final LocalProcess worker;
    private final WorkerInfo before;
    private final NodeView leader;
    private long cutNs;
    private long healedNs;

    private WorkerCuts(final PartitionedFleet fleet, final Random random) {
        this.fleet = fleet;
        this.random = random;
        ctx = fleet.ctx();
        cuts = fleet.cuts();
        worker = ctx.cluster().worker(random.nextInt(ctx.cluster().workers().size()));
        before = info();
        leader = ctx.leader();
    }

    private static PartitionScenario scenario(
            final String name, final String what, final Consumer<WorkerCuts> body) {
        return new PartitionScenario(
                name, what, (fleet, random) -> body.accept(new WorkerCuts(fleet, random)));
    }

    static List<PartitionScenario> all() {
        return List.of(
                scenario(
                        "worker-minority",
                        "a worker and the old leader are cut off from the other nodes",
                        WorkerCuts::inTheMinority),
                scenario(
                        "worker-within-grace",
                        "a worker is cut off from every node for 3 to 4 s",
                        WorkerCuts::withinGrace),
                scenario(
                        "worker-past-grace",
                        "a busy worker is cut off from everything for longer than its grace"
                                + " period",
                        WorkerCuts::pastGrace),
                scenario(
                        "worker-no-balancer",
                        "a worker is cut off from every node for longer than its grace"
                                + " period, but clients reach it",
                        it -> {
                            it.cuts.cut(it.worker.name(), it.fleet.nodes());
                            it.givenUp();
                        }),
                scenario(
                        "worker-no-client",
                        "the nodes reach a worker, but no client does",
                        WorkerCuts::nodesOnly),
                scenario(
                        "worker-deaf",
                        "packets from the nodes to a worker are dropped",
                        WorkerCuts::deaf),
                scenario(
                        "worker-mute",
                        "packets from a worker to the nodes are dropped",
                        it -> {
                            it.fleet
                                    .nodes()
                                    .forEach(node -> it.cuts.cutOneWay(it.worker.name(), node));
                            it.givenUp();
                        }));
    }

    private WorkerInfo info() {
        return ctx.worker(worker);
    }

    private void heal() {
        healedNs = System.nanoTime();
        cuts.healAll();
    }

    // ---- the worker returns within its grace period

    private void inTheMinority() {
        final List<String> majority = fleet.nodesBut(leader.node());
        final long leaseOver = worker.counter("berth-worker-lease-over");
        cuts.cut(fleet.nodes().get(leader.node()), majority);
        cuts.cut(worker.name(), majority);
        cutNs = System.nanoTime();
        awaitDisconnected();
        fleet.pause(1_000 + random.nextInt(2_000));
        heal();
        lastPlaced(NOT_PLACED_AFTER_CHANGE);
        fleet.measured("leaseOver", worker.counter("berth-worker-lease-over") - leaseOver);
        cameBack();
    }

    private void withinGrace() {
        cuts.cut(worker.name(), fleet.nodes());
        fleet.pause(3_000 + random.nextInt(1_000));
        heal();
        cameBack();
    }

    /** Checks that the worker is active again as the same incarnation. */
    private void cameBack() {
        awaitActive();
        final WorkerInfo now = info();
        fleet.check(
                now.incarnation() == before.incarnation(),
                "a worker that returns within its grace period keeps its"
                        + " incarnation and its sandboxes",
                "%s, now %s".formatted(before, now));
    }

    // ---- the worker is declared dead

    private boolean hasLongRuns() {
        return worker.counter("berth-worker-running") >= 2
                && ctx.operator().listInvocations().stream()
                                .filter(
                                        call ->
                                                call.function()
                                                        .equals(PartitionedFleet.LONG_FUNCTION))
                                .filter(call -> call.state() == InvocationState.PLACED)
                                .filter(call -> worker.name().equals(call.worker()))
                                .count()
                        >= 2;
    }

    private void pastGrace() {
        final DrillLoad runs =
                ctx.load(
                        ctx.shape(PartitionedFleet.LONG_FUNCTION)
                                .withRunTime(LONG_RUN)
                                .withRate(LONG_RATE)
                                .withDeadline(LONG_RUN.multipliedBy(3)));
        ctx.await("runs on " + before.name(), this::hasLongRuns);
        final List<String> others = new ArrayList<>(fleet.everyone());
        others.remove(worker.name());
        cuts.cut(worker.name(), others);
        if (!isGivenUp()) {
            runs.stop();
            return;
        }
        final int counted = ctx.operator().status().sandboxesLost();
        fleet.measured("slotsCounted", counted);
        fleet.check(
                counted > 0,
                "slots of a lost worker stay counted while it may be running them",
                "no slot is counted");
        fleet.pause(500 + random.nextInt(1_000));
        comeBackAnew();
        ctx.await("lost slots to be free", () -> ctx.operator().status().sandboxesLost() == 0);
        runs.stop();
        lostTold(runs);
    }

    private void givenUp() {
        if (isGivenUp()) {
            fleet.pause(random.nextInt(1_000));
            comeBackAnew();
        }
    }

    /**
     * Waits for the partitioned worker to be declared dead. Returns false after an election too.
     */
    private boolean isGivenUp() {
        cutNs = System.nanoTime();
        awaitDisconnected();
        final boolean gone = Await.until(LIMIT, this::isDead);
        final long ms = Harness.msSince(cutNs);
        // A new leader gives the long grace period to a worker it has not heard from (rule 25).
        if (ctx.leader().term() != leader.term()) {
            ctx.step("the leader changed, so the long grace period applies: not checked");
            cuts.healAll();
            return false;
        }
        fleet.measured("deadMs", ms);
        fleet.check(gone, "the worker is declared dead", before.name());
        fleet.checkTime(
                ms <= LOST_TOLD.toMillis(), "the worker is declared dead within 6 s", ms + " ms");
        return gone;
    }

    private void comeBackAnew() {
        heal();
        lastPlaced(NOT_PLACED);
        awaitBack();
        final WorkerInfo now = info();
        fleet.check(
                before.sandboxes() == 0 || now.incarnation() != before.incarnation(),
                "a dead worker with sandboxes returns as a new incarnation",
                now);
    }

    private void deaf() {
        fleet.nodes().forEach(node -> cuts.cutOneWay(node, worker.name()));
        cutNs = System.nanoTime();
        fleet.pause(4_000 + random.nextInt(4_000));
        fleet.measured("stateWhileCut", info().state().name());
        heal();
        awaitBack();
        // The worker repeats Hello, and counts as alive for a while after each. So the time of the
        // last placement on it is reported but not checked.
        fleet.later(() -> fleet.measured("lastPlacedMs", lastPlacedMs()));
    }

    private void awaitBack() {
        awaitActive();
        fleet.measured(
                "incarnation", info().incarnation() == before.incarnation() ? "kept" : "new");
    }

    // ---- clients do not reach it

    private void nodesOnly() {
        cutNs = System.nanoTime();
        cuts.cut(worker.name(), fleet.clients());
        fleet.pause(5_000 + random.nextInt(3_000));
        final WorkerInfo now = info();
        fleet.check(
                now.state() == WorkerState.ACTIVE && now.incarnation() == before.incarnation(),
                "a worker that only clients cannot reach stays active",
                now);
        heal();
        fleet.later(
                () -> {
                    final List<LoadCall> calls =
                            fleet.load().calls().where(call -> call.startedIn(cutNs, healedNs));
                    fleet.measured("endsWhileCut", CallLog.ends(calls).toString());
                    fleet.measured(
                            "longestCallMs",
                            TimeUnit.NANOSECONDS.toMillis(
                                    calls.stream().mapToLong(LoadCall::lengthNs).max().orElse(0)));
                });
    }

    // ---- checks shared by the scenarios

    private void awaitActive() {
        fleet.within(
                healedNs,
                new PartitionedFleet.Expected(
                        PartitionedFleet.RECOVERY,
                        "workerBackMs",
                        "the worker is ACTIVE again",
                        () -> fleet.isActive(worker)));
    }

    private void awaitDisconnected() {
        ctx.await(before.name() + " to be disconnected", () -> !fleet.isActive(worker));
        fleet.measured("disconnectedMs", Harness.msSince(cutNs));
    }

    /** Returns whether the worker is dead, or was removed after its last slot expired. */
    private boolean isDead() {
        return ctx.operator().listWorkers().stream()
                .noneMatch(
                        info ->
                                info.name().equals(worker.name())
                                        && info.state() != WorkerState.DEAD);
    }

    /** Checks that placements on the worker stopped within {@code promised} after the cut. */
    private void lastPlaced(final Duration promised) {
        fleet.later(
                () -> {
                    final long lastMs = lastPlacedMs();
                    fleet.measured("lastPlacedMs", lastMs);
                    fleet.checkTime(
                            lastMs <= promised.toMillis(),
                            "placements on an unreachable worker stop within "
                                    + promised.toMillis()
                                    + " ms",
                            "the last one after " + lastMs + " ms");
                });
    }

    private long lastPlacedMs() {
        return fleet
                .load()
                .calls()
                .where(
                        call ->
                                call.workerId() == before.workerId()
                                        && call.requests() == 1
                                        && call.placedNs() - cutNs > 0
                                        && call.placedNs() - healedNs < 0)
                .stream()
                .mapToLong(call -> TimeUnit.NANOSECONDS.toMillis(call.placedNs() - cutNs))
                .max()
                .orElse(0);
    }

    private void lostTold(final DrillLoad runs) {
        final List<LoadCall> lost =
                runs.calls()
                        .where(
                                call ->
                                        call.workerId() == before.workerId()
                                                && call.isLost()
                                                && call.endNs() - cutNs > 0);
        final long latestMs =
                TimeUnit.NANOSECONDS.toMillis(
                        lost.stream().mapToLong(call -> call.endNs() - cutNs).max().orElse(0));
        fleet.measured("lost", lost.size());
        fleet.measured("lostToldMs", latestMs);
        fleet.check(
                !lost.isEmpty(),
                "calls that were running on the worker get LOST",
                CallLog.ends(runs.calls().all()));
        fleet.checkTime(
                latestMs <= LOST_TOLD.toMillis(),
                "calls that were running on the worker get LOST within 6 s",
                "%d got it, the last after %d ms".formatted(lost.size(), latestMs));
    }
}
