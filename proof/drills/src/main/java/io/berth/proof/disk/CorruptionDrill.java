package io.berth.proof.disk;

import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.code.FileTrees;
import io.berth.errors.Failure;
import io.berth.node.disk.Scrub;
import io.berth.node.repair.NodeRepair;
import io.berth.node.storage.EpochFiles;
import io.berth.ops.cluster.ClusterBackup;
import io.berth.ops.cluster.ClusterRestore;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Corrupts one file of one node at a time under load, and checks that the node repairs itself. */
public final class CorruptionDrill {
    public static final String NAME = "corruption";
    public static final int CASES = 200;

    private static final String WITH_CODE = "with-code";
    private static final int CASES_BETWEEN_SNAPSHOTS = 4;

    private final DrillContext ctx;
    private final LocalCluster cluster;
    private final Random random;
    private int repairs;
    private int leaders;

    private CorruptionDrill(final DrillContext ctx) {
        this.ctx = ctx;
        random = new Random(ctx.settings().seed());
        cluster =
                ctx.start(
                        ctx.newCluster()
                                .workers(1)
                                .frontEnds(1)
                                .httpPort(0)
                                .nodeProperty("berth.log.term", "1m")
                                .nodeProperty("berth.archive.segment", "1m")
                                .nodeProperty("berth.scrub.interval", "1s"));
    }

    /** Returns the drill with this many cases. */
    public static Drill of(final int cases) {
        return new Drill(
                NAME,
                "flipped bits, zeroed pages and truncation in the files of one node: no call fails, and the node repairs"
                        + " itself; with a majority damaged, the cluster stops and says what to do",
                ctx -> {
                    try {
                        new CorruptionDrill(ctx).run(cases);
                    } catch (final IOException failure) {
                        throw new Failure("the drill cannot continue: " + failure, failure);
                    }
                });
    }

    private void run(final int cases) throws IOException {
        final DrillLoad booked = ctx.steadyLoad(1);
        final DrillLoad logged = ctx.loggedLoad(ctx.shape());
        Deployer.deploy(cluster.frontEnds().url(0), WITH_CODE);
        for (int i = 0; i < cases; i++) {
            if (i % CASES_BETWEEN_SNAPSHOTS == 0) {
                ctx.takeSnapshot();
            }
            runCase(i + 1);
        }
        ctx.checkAllRan(booked);
        ctx.checkAllRan(logged);
        ctx.measured("cases", cases);
        ctx.measured("onLeader", leaders);
        ctx.measured("fetchedAgain", repairs);
        damageMajority();
    }

    private void runCase(final int number) throws IOException {
        final int node = random.nextInt(cluster.nodes().size());
        final LocalProcess process = cluster.node(node);
        final FileFault fault = FileFault.values()[random.nextInt(FileFault.values().length)];
        final boolean isLeader = cluster.view(node).isLeader();
        final long lastRepair = lastRepair(node);
        // A configuration change makes every node sync its log, so most of the log is durable.
        ctx.setTenant("case", number);
        final Path file = pickFile(data(node));
        // A process that has mapped a file would crash when that file is truncated.
        final boolean keepsRunning =
                random.nextInt(3) == 0
                        && file.toString().endsWith(".rec")
                        && fault != FileFault.TRUNCATION;
        if (!keepsRunning) {
            ctx.strike(random.nextBoolean() ? Signal.KILL : Signal.TERM, process);
            ctx.await(process.name() + " to exit", () -> !process.isRunning());
        }
        final long at = Files.exists(file) ? fault.applyTo(file, random) : -1;
        ctx.step(
                "case %d: %s at %d of %s on %s %s",
                number,
                fault,
                at,
                data(node).relativize(file),
                keepsRunning ? "the running" : "the stopped",
                isLeader ? "leader" : "follower");
        if (!keepsRunning) {
            cluster.start(process);
        }
        ctx.await(process.name() + " to be repaired", () -> isWhole(node));
        ctx.awaitHealthy();
        ctx.check(
                ctx.haveOneState(),
                "all nodes have the same state after case " + number,
                cluster.views());
        leaders += isLeader ? 1 : 0;
        repairs += lastRepair(node) != lastRepair ? 1 : 0;
    }

    /** Picks a directory first, so that the many recordings do not crowd out the small files. */
    private Path pickFile(final Path data) throws IOException {
        while (true) {
            final String part =
                    List.of("", "cluster", "archive", "archive", "archive", CodeStore.DIRECTORY)
                            .get(random.nextInt(6));
            final List<Path> files =
                    FileTrees.list(data.resolve(part)).stream()
                            .filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
                            .sorted()
                            .toList();
            if (!files.isEmpty()) {
                return files.get(random.nextInt(files.size()));
            }
        }
    }

    private boolean isWhole(final int node) {
        try {
            if (!cluster.view(node).isSettled() || NodeRepair.reason(data(node)) != null) {
                return false;
            }
            new Scrub(data(node), () -> {}).run();
            final List<Path> code = CodeStore.filesOf(data(node));
            for (final Path file : code) {
                if (!CodeKey.isIntact(file)) {
                    return false;
                }
            }
            // The deployed function has two files in the code store: a manifest and an archive.
            return code.size() == 2
                    && EpochFiles.used(data(node)) > 0
                    && cluster.view(node).isSettled();
        } catch (final IOException damaged) {
            ctx.pass(Duration.ofMillis(200));
            return false;
        }
    }

    private void damageMajority() throws IOException {
        final int majority = cluster.nodes().size() / 2 + 1;
        final List<LocalProcess> damaged = cluster.nodes().subList(0, majority);
        ctx.awaitQuiet(Harness.LIMIT);
        ctx.killNodes();

        for (int node = 0; node < majority; node++) {
            Files.write(data(node).resolve("archive").resolve("archive.catalog"), new byte[0]);
        }
        cluster.startNodes();
        ctx.await(
                "the damaged nodes to print recovery instructions",
                () ->
                        damaged.stream()
                                .allMatch(
                                        node ->
                                                node.lastLogLine()
                                                        .contains("berth cluster restore")));
        ctx.check(
                cluster.leader().isEmpty(),
                "no leader is elected while a majority is damaged",
                cluster.views());
        ctx.killNodes();
        followRemedy();
    }

    /** Backs up the undamaged node and restores that backup, as the nodes advise. */
    private void followRemedy() {
        final Path backup = cluster.directory().resolve("sound-node");
        ctx.own(() -> FileTrees.delete(backup));
        new ClusterBackup(cluster, ctx::step).take(backup);
        final ClusterRestore restore = new ClusterRestore(cluster, ctx::step);
        restore.raise(restore.replace(backup), Duration.ZERO);
        ctx.check(
                ctx.newOperator().findFunction(Deployer.TENANT, WITH_CODE) != null,
                "the restore keeps all functions",
                "one is missing");
        final DrillLoad load = ctx.steadyLoad(1);
        load.stop();
        ctx.checkRan(load, load.sent(), "calls run after the restore");
    }

    private long lastRepair(final int node) {
        return data(node).resolve(NodeRepair.SET_ASIDE).toFile().lastModified();
    }

    private Path data(final int node) {
        return cluster.node(node).directory().resolve("data");
    }
}
