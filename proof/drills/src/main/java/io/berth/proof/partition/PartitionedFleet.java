package io.berth.proof.partition;

import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.proof.harness.DrillClientFile.Counter;
import io.berth.proof.harness.DrillClientProcess;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import io.berth.proof.load.CallLog;
import io.berth.schemas.protocol.WorkerState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A cluster under load whose links scenarios can cut. Used only by the drill's thread. */
final class PartitionedFleet {
    /** The name of the client process that has its own network namespace. */
    static final String CLIENT = "client-0";

    /** The deadline of each call of {@link #CLIENT}. */
    static final Duration CLIENT_DEADLINE = Duration.ofSeconds(4);

    /** The name of the function for long-running calls. */
    static final String LONG_FUNCTION = "partition-long";

    /** The time within which everything must recover after the last link is healed. */
    static final Duration RECOVERY = Duration.ofSeconds(10);

    private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(60);

    /** Waits last this many times the guaranteed time, to distinguish late from never. */
    private static final int PATIENCE = 4;

    private final DrillContext ctx;
    private final LocalCluster cluster;
    private final LinkCuts cuts;
    private final DrillLoad load;
    private final DrillClientProcess client;
    private final List<Runnable> afterwards = new ArrayList<>();
    private String scenario = "";

    PartitionedFleet(
            final DrillContext ctx,
            final LinkCuts cuts,
            final DrillLoad load,
            final DrillClientProcess client) {
        this.ctx = ctx;
        cluster = ctx.cluster();
        this.cuts = cuts;
        this.load = load;
        this.client = client;
    }

    /** Runs one scenario, heals all links, and checks that the cluster recovers. */
    void run(final int number, final PartitionScenario.Step step) {
        scenario = number + "-" + step.scenario().name();
        ctx.step(scenario + ": " + step.scenario().what());
        final long startNs = System.nanoTime();
        try {
            step.scenario().body().accept(this, new Random(step.seed()));
        } finally {
            cuts.healAll();
        }
        awaitRecovered();
        final long endNs = System.nanoTime();
        later(
                () -> {
                    measured("gapMs", load.longestGapMs(startNs, endNs));
                    measured(
                            "ends",
                            CallLog.ends(load.calls().where(call -> call.startedIn(startNs, endNs)))
                                    .toString());
                });
    }

    // ---- processes

    DrillContext ctx() {
        return ctx;
    }

    LinkCuts cuts() {
        return cuts;
    }

    DrillLoad load() {
        return load;
    }

    DrillClientProcess client() {
        return client;
    }

    private static List<String> names(final List<LocalProcess> processes) {
        return processes.stream().map(LocalProcess::name).toList();
    }

    List<String> nodes() {
        return names(cluster.nodes());
    }

    List<String> nodesBut(final int id) {
        return nodes().stream().filter(place -> !place.equals(cluster.node(id).name())).toList();
    }

    List<String> workers() {
        return names(cluster.workers());
    }

    List<String> clients() {
        return List.of(NetworkNamespaces.OUTSIDE, CLIENT);
    }

    /** Returns the names of all simulated hosts, the nodes first. */
    List<String> everyone() {
        return Stream.of(nodes(), workers(), clients()).flatMap(List::stream).toList();
    }

    boolean isActive(final LocalProcess worker) {
        return ctx.operator().listWorkers().stream()
                .anyMatch(
                        info ->
                                info.name().equals(worker.name())
                                        && info.state() == WorkerState.ACTIVE);
    }

    void pause(final long ms) {
        ctx.pass(Duration.ofMillis(ms));
    }

    // ---- checks and measurements

    void measured(final String what, final Object value) {
        ctx.measured(scenario + "." + what, value);
    }

    void check(final boolean holds, final String promise, final Object seen) {
        ctx.check(holds, scenario + ": " + promise, seen);
    }

    /** Checks a timing-dependent guarantee, unless times are only measured. */
    void checkTime(final boolean holds, final String promise, final Object seen) {
        ctx.checkTime(holds, scenario + ": " + promise, seen);
    }

    /** Defers a check until {@link #finish}, when all calls have their outcomes. */
    void later(final Runnable what) {
        final String during = scenario;
        afterwards.add(
                () -> {
                    scenario = during;
                    what.run();
                });
    }

    /** Runs the checks that {@link #later} deferred. */
    void finish() {
        afterwards.forEach(Runnable::run);
    }

    /**
     * A condition that must hold within {@code promised}. Its time is reported under {@code key}.
     */
    record Expected(Duration promised, String key, String promise, BooleanSupplier condition) {}

    /** Checks that each condition becomes true in time, and records how long each took. */
    void within(final long sinceNs, final Expected... all) {
        final long[] ms = new long[all.length];
        Arrays.fill(ms, -1);
        final Duration longest =
                Arrays.stream(all).map(Expected::promised).max(Duration::compareTo).orElseThrow();
        Await.until(
                longest.multipliedBy(PATIENCE),
                () -> {
                    for (int i = 0; i < all.length; i++) {
                        if (ms[i] < 0 && all[i].condition.getAsBoolean()) {
                            ms[i] = Harness.msSince(sinceNs);
                        }
                    }
                    return Arrays.stream(ms).allMatch(time -> time >= 0);
                });
        for (int i = 0; i < all.length; i++) {
            measured(all[i].key, ms[i]);
            check(ms[i] >= 0, all[i].promise, "never happened; " + cluster.views());
            checkTime(
                    ms[i] <= all[i].promised.toMillis(),
                    all[i].promise + " within " + all[i].promised.toMillis() + " ms",
                    "%d ms; %s".formatted(ms[i], cluster.views()));
        }
    }

    // ---- after the heal

    private void awaitRecovered() {
        final long healedNs = System.nanoTime();
        final boolean isBack =
                isBack(healedNs, "nodesBackMs", "all nodes form one cluster", this::isOneCluster)
                        && isBack(
                                healedNs,
                                "workersBackMs",
                                "all workers are ACTIVE",
                                () -> cluster.workers().stream().allMatch(this::isActive));
        clientGoesOn(healedNs);
        if (!isBack) {
            throw new Failure(scenario + ": the cluster did not recover, so the drill stops");
        }
    }

    private boolean isBack(
            final long healedNs,
            final String key,
            final String what,
            final BooleanSupplier condition) {
        final boolean isBack = Await.until(RECOVERY_LIMIT, condition);
        final long ms = Harness.msSince(healedNs);
        measured(key, ms);
        checkTime(
                ms <= RECOVERY.toMillis(),
                "after the partition heals, " + what + " within " + RECOVERY.toSeconds() + " s",
                "%d ms, %s".formatted(ms, cluster.views()));
        return isBack;
    }

    /** Checks that the calls of {@link #CLIENT} complete again soon after the links are healed. */
    void clientGoesOn(final long healedNs) {
        final long before = client.calls().get(Counter.COMPLETED);
        within(
                healedNs,
                new Expected(
                        RECOVERY,
                        "callsBackMs",
                        "the client's calls run after the partition heals",
                        () -> client.calls().get(Counter.COMPLETED) > before + 5));
    }

    private boolean isOneCluster() {
        final List<NodeView> views = cluster.views();
        return views.stream().allMatch(NodeView::isSettled)
                && views.stream().filter(NodeView::isLeader).count() == 1
                && views.stream().mapToLong(NodeView::term).distinct().count() == 1;
    }
}
