package io.berth.proof.disk;

import io.berth.errors.Failure;
import io.berth.node.member.NodeOperations;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.disk.SnapshotProgress.Stage;
import io.berth.proof.front.HttpCaller;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.Harness;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyOrder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;

/** Cuts the power of all nodes together while functions are deployed, keys change and calls run. */
public final class PowerLossDrill {
    public static final String NAME = "power-loss";
    public static final int ROUNDS = 50;

    private static final String CALLED = "called";
    private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(5);

    /** A third of the rounds take no snapshot, whose sync could hide a missing sync of a change. */
    private static final int CYCLE = Stage.values().length + 2;

    private static final int KEYS_A_ROUND = 4;
    private static final int CHANGE_PAUSE_MS = 100;

    private final DrillContext ctx;
    private final LocalCluster cluster;
    private final Random random;
    private final List<VolatileDisk> disks = new ArrayList<>();
    private final Queue<String> functions = new ConcurrentLinkedQueue<>();
    private final Queue<String> withdrawnKeys = new ConcurrentLinkedQueue<>();
    private final AtomicInteger calls = new AtomicInteger();
    private volatile boolean hasPower;
    private int lostPages;
    private final Map<Stage, Integer> kills = new EnumMap<>(Stage.class);
    private final Map<Stage, Integer> powerLosses = new EnumMap<>(Stage.class);

    private PowerLossDrill(final DrillContext ctx) {
        this.ctx = ctx;
        random = new Random(ctx.settings().seed());
        // Record no history: its checker would object that a power loss drops the last calls.
        cluster =
                ctx.start(
                        ctx.newCluster()
                                .records(false)
                                .workers(1)
                                .frontEnds(1)
                                .httpPort(0)
                                .nodeProperty("berth.log.term", "1m")
                                .nodeProperty("berth.archive.segment", "1m"));
    }

    /** Returns the drill with this many power losses. */
    public static Drill of(final int rounds) {
        return new Drill(
                NAME,
                "all nodes lose unsynced writes during deployments, key changes and calls: the cluster starts by itself, and"
                        + " no acknowledged change is missing",
                VolatileDisk::obstacle,
                ctx -> new PowerLossDrill(ctx).run(rounds));
    }

    private void run(final int rounds) {
        ctx.createFunction(
                Harness.synthetic(Deployer.TENANT, CALLED, Duration.ofSeconds(1), 10, 100));
        ctx.operator().setBookings(Deployer.TENANT, CALLED, BookingMode.OFF);
        ctx.own(
                () -> {
                    cluster.stop();
                    CloseHelper.closeAll(disks);
                });
        ctx.killNodes();
        cluster.nodes()
                .forEach(node -> disks.add(new VolatileDisk(node.directory().resolve("data"))));
        startAndCheck();
        for (int round = 1; round <= rounds; round++) {
            final boolean peersSurvive = (round + (round - 1) / CYCLE) % 2 == 0;
            ctx.step(
                    "round %d: %s lose power",
                    round, peersSurvive ? "the nodes" : "nodes, worker and front end");
            final int turn = (round - 1) % CYCLE;
            final Stage stage = turn == 0 || turn == CYCLE - 1 ? null : Stage.values()[turn - 1];
            if (stage != null) {
                killLeaderAt(stage);
            }
            losePowerUnderLoad(round, stage, peersSurvive);
            startAndCheck();
        }
        ctx.check(rounds == 0 || lostPages > 0, "the disks have lost unsynced writes", "none");
        ctx.measured("rounds", rounds);
        ctx.measured("killsByStageOfSnapshot", kills.toString());
        ctx.measured("powerLossesByStageOfSnapshot", powerLosses.toString());
        ctx.measured("functions", functions.size());
        ctx.measured("withdrawnKeys", withdrawnKeys.size());
        ctx.measured("calls", calls.get());
        ctx.measured("lostPages", lostPages);
        ctx.measured("raisedEpochs", ctx.operator().cellEpoch().raises());
    }

    private void killLeaderAt(final Stage stage) {
        final int leader = ctx.leader().node();
        final SnapshotProgress progress = awaitStage(leader, stage);
        ctx.strike(Signal.KILL, cluster.node(leader));
        ctx.await("the leader to exit", () -> !cluster.node(leader).isRunning());
        kills.merge(progress.stage(), 1, Integer::sum);
        ctx.startAgain(leader);
        ctx.awaitHealthy();
        ctx.check(ctx.haveOneState(), "all nodes have the same state", cluster.views());
    }

    private void losePowerUnderLoad(
            final int round, final Stage stage, final boolean peersSurvive) {
        hasPower = true;
        final int functionsBefore = functions.size();
        final int keysBefore = withdrawnKeys.size();
        final List<Thread> users =
                List.of(
                        new Thread(() -> deploy(round)),
                        new Thread(() -> changeKeys(round)),
                        new Thread(this::callSteadily));
        users.forEach(Thread::start);
        try {
            ctx.await(
                    "changes to be acknowledged",
                    () -> functions.size() > functionsBefore && withdrawnKeys.size() > keysBefore);
            final int leader = ctx.leader().node();
            final List<LocalProcess> victims =
                    peersSurvive ? cluster.nodes() : cluster.processes().toList();
            victims.forEach(LocalProcess::keepDown);
            final SnapshotProgress progress = stage == null ? null : awaitStage(leader, stage);
            if (stage == null) {
                ctx.pass(Duration.ofMillis(random.nextInt(400)));
            }
            cluster.node(leader).signal(Signal.KILL);
            victims.forEach(victim -> victim.signal(Signal.KILL));
            ctx.await(
                    "the processes to exit",
                    () -> victims.stream().noneMatch(LocalProcess::isRunning));
            hasPower = false;
            if (progress != null) {
                powerLosses.merge(progress.stage(), 1, Integer::sum);
            }
            for (final VolatileDisk disk : disks) {
                lostPages += disk.losePower(random, random.nextInt(3) * 0.35);
            }
        } catch (final IOException failure) {
            throw new Failure("the disks cannot be replaced: " + failure.getMessage(), failure);
        } finally {
            hasPower = false;
        }
        cluster.startNodes();
        ctx.await("the callers to give up", () -> users.stream().noneMatch(Thread::isAlive));
    }

    /** Begins a snapshot, and returns when the leader has reached this stage of it. */
    private SnapshotProgress awaitStage(final int leader, final Stage stage) {
        // Recordings that a crash has left without a file would otherwise upset the count.
        ctx.takeSnapshot();
        final LocalProcess node = cluster.node(leader);
        final SnapshotProgress progress = new SnapshotProgress(node.directory().resolve("data"));
        ctx.await(
                "a snapshot to begin", () -> NodeOperations.requestSnapshot(node.aeronDirectory()));
        progress.await(stage);
        return progress;
    }

    private void deploy(final int round) {
        for (int i = 0; hasPower; i++) {
            final String name = "f-" + round + "-" + i;
            try {
                Deployer.deploy(cluster.frontEnds().url(0), name);
                functions.add(name);
            } catch (final IOException ignored) {
                // Nothing is promised for a change that was not acknowledged.
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CHANGE_PAUSE_MS));
        }
    }

    private void changeKeys(final int round) {
        try (AdminSession session = AdminSession.connect(cluster.handle(), RESPONSE_LIMIT)) {
            for (int i = 0; i < KEYS_A_ROUND && hasPower; i++) {
                final String name = "key-" + round + "-" + i;
                session.changeKeys(
                        KeyOrder.add(
                                Grant.of(name, Identity.generate().publicKey(), KeyRole.OPERATOR)));
                session.changeKeys(KeyOrder.withdraw(name, false));
                withdrawnKeys.add(name);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CHANGE_PAUSE_MS));
            }
        } catch (final Failure ignored) {
            // The power has failed.
        }
    }

    private void callSteadily() {
        try (HttpCaller caller = newCaller()) {
            while (hasPower) {
                caller.call();
                calls.incrementAndGet();
            }
        } catch (final Failure ignored) {
            // The power has failed.
        }
    }

    private HttpCaller newCaller() {
        return new HttpCaller(HttpCaller.invocations(cluster.frontEnds().url(0), CALLED));
    }

    private void startAndCheck() {
        cluster.startNodes();
        ctx.awaitHealthy();
        // Raising the cluster epoch delays workers and front ends for some seconds.
        cluster.frontEnds().start();
        cluster.startWorkers();
        final AdminSession operator = ctx.newOperator();
        final List<String> lost = new ArrayList<>(functions);
        operator.listFunctions().forEach(function -> lost.remove(function.settings().name()));
        ctx.check(
                lost.isEmpty(), "every acknowledged function still exists", lost + " are missing");
        final List<String> revived = new ArrayList<>(withdrawnKeys);
        operator.listKeys().list().grants().stream()
                .filter(Grant::isWithdrawn)
                .forEach(key -> revived.remove(key.name()));
        ctx.check(
                revived.isEmpty(), "every revoked key stays revoked", revived + " are valid again");
        ctx.await("a call to run", this::runsCall);
        ctx.await(
                "every node to have all code",
                () ->
                        cluster.nodes().stream()
                                .allMatch(node -> node.counter("berth-missing-code") == 0));
        ctx.check(ctx.haveOneState(), "all nodes have the same state", cluster.views());
    }

    private boolean runsCall() {

        try (HttpCaller caller = newCaller()) {
            caller.call();
            return !ctx.operator().cellEpoch().isProvenBack();
        } catch (final Failure notYet) {
            return false;
        }
    }
}
