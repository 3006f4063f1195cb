package io.berth.proof.events;

import io.berth.errors.Failure;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeFiles;
import io.berth.proof.disk.VolatileDisk;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

/** Faults while events are accepted and run. */
public final class EventDrills {
    public static final String POWER_LOSS = "events-power-loss";
    public static final int ROUNDS = 10;

    private static final String GUARANTEE =
            ": every event that got a 202 ends in one state, within its retries, and each run is metered once";

    private final DrillContext ctx;
    private final LocalCluster cluster;
    private final StoreMembers store;
    private final UsageCheck usage;

    private EventDrills(final DrillContext ctx, final int workersAndFrontEnds) {
        this.ctx = ctx;
        // The history's checker knows nothing of the calls that the store makes.
        final LocalClusterContext context =
                ctx.newCluster()
                        .records(false)
                        .workers(workersAndFrontEnds)
                        .frontEnds(workersAndFrontEnds)
                        .httpPort(0)
                        .eventMembers(3);
        usage = ctx.own(new UsageCheck(ctx, context));
        cluster = ctx.start(context);
        store = new StoreMembers(ctx);
    }

    /** Returns the drill that kills one process after another. */
    public static Drill kills() {
        return new Drill(
                "events",
                "both leaders, a worker and a front end are killed, and a member loses its disk"
                        + GUARANTEE,
                ctx -> new EventDrills(ctx, 2).killEach());
    }

    /** Returns the drill with this many power losses. */
    public static Drill powerLoss(final int rounds) {
        return new Drill(
                POWER_LOSS,
                "all processes lose power together" + GUARANTEE,
                VolatileDisk::obstacle,
                ctx -> new EventDrills(ctx, 1).losePower(rounds));
    }

    private void killEach() {
        final EventLoad load = ctx.own(new EventLoad(ctx, store));
        load.awaitProgress();
        store.snapshot();
        final LocalProcess leader = store.leader();
        kill(leader, load);
        ctx.step("%s starts again without its data", leader.name());
        IoUtil.delete(NodeFiles.data(leader).toFile(), false);
        store.startAll();
        final int node = ctx.leader().node();
        kill(cluster.node(node), load);
        ctx.startAgain(node);
        kill(cluster.worker(0), load);
        kill(cluster.frontEnds().processes().get(0), load);
        cluster.startWorkers();
        // Another member is needed for a majority, so the one that lost its data now counts.
        kill(
                store.all().stream()
                        .filter(member -> member != leader)
                        .max(Comparator.comparing(member -> member == store.leader()))
                        .orElseThrow(),
                load);
        store.startAll();
        load.check();
        usage.check(store.client().usage());
    }

    private void kill(final LocalProcess victim, final EventLoad load) {
        ctx.step("SIGKILL to %s", victim.name());
        usage.beforeKill(List.of(victim));
        store.kill(List.of(victim));
        load.awaitProgress();
    }

    private void losePower(final int rounds) {
        final List<VolatileDisk> disks = new ArrayList<>();
        ctx.own(
                () -> {
                    cluster.stop();
                    CloseHelper.closeAll(disks);
                });
        store.kill(cluster.processes().toList());
        Stream.concat(cluster.nodes().stream(), store.all().stream())
                .forEach(process -> disks.add(new VolatileDisk(NodeFiles.data(process))));
        startAll();
        final EventLoad load = ctx.own(new EventLoad(ctx, store));
        final Random random = new Random(ctx.settings().seed());
        for (int round = 1; round <= rounds; round++) {
            load.awaitProgress();
            if (round % 2 == 1) {
                store.snapshot();
            }
            ctx.pass(Duration.ofMillis(200 + random.nextInt(500)));
            ctx.step("round %d: all lose power", round);
            usage.beforeKill(cluster.workers());
            store.kill(cluster.processes().toList());
            try {
                for (final VolatileDisk disk : disks) {
                    disk.losePower(random, random.nextInt(3) * 0.35);
                }
            } catch (final IOException failure) {
                throw new Failure("the disks cannot be replaced: " + failure.getMessage(), failure);
            }
            startAll();
        }
        load.awaitProgress();
        load.check();
        usage.check(store.client().usage());
        ctx.measured("rounds", rounds);
    }

    private void startAll() {
        cluster.startNodes();
        store.startAll();
        ctx.awaitHealthy();
        cluster.frontEnds().start();
        cluster.startWorkers();
        ctx.newOperator();
    }
}
