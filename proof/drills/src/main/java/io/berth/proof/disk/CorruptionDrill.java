package io.berth.proof.disk;

import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.code.FileTrees;
import io.berth.node.EpochFiles;
import io.berth.node.NodeRepair;
import io.berth.node.disk.Scrub;
import io.berth.ops.CheckFailed;
import io.berth.ops.cluster.ClusterStarter;
import io.berth.ops.cluster.LocalCluster;
import io.berth.ops.cluster.LocalProcess;
import io.berth.ops.cluster.Signal;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** One file of one node is damaged at a time, under a steady load, and nobody helps the node. */
public final class CorruptionDrill {
    public static final String NAME = "corruption";
    public static final int CASES = 200;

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
                        throw new CheckFailed("the drill cannot go on: " + failure, failure);
                    }
                });
    }

    private void run(final int cases) throws IOException {
        final DrillLoad booked = ctx.steadyLoad(1);
        final DrillLoad logged = ctx.loggedLoad(ctx.shape());
        Deployer.deploy(cluster.frontEnds().url(0), "with-code");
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
        // A change has every node sync its log, so that most of the log is below the mark.
        ctx.setTenant("case", number);
        final Path file = pickFile(data(node));
        // A process that has mapped a file would crash when that file is truncated.
        final boolean keepsRunning =
                random.nextInt(3) == 0
                        && file.toString().endsWith(".rec")
                        && fault != FileFault.TRUNCATION;
        if (!keepsRunning) {
            ctx.strike(random.nextBoolean() ? Signal.KILL : Signal.TERM, process);
            ctx.await(process.name() + " to end", () -> !process.isRunning());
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
        ctx.await(process.name() + " to be whole", () -> isWhole(node));
        ctx.awaitHealthy();
        ctx.check(
                ctx.haveOneState(),
                "all nodes have one state after case " + number,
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
            // The function has a manifest and an archive.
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
        final Map<Path, byte[]> catalogs = new HashMap<>();
        for (int node = 0; node < majority; node++) {
            final Path catalog = data(node).resolve("archive").resolve("archive.catalog");
            catalogs.put(data(node), Files.readAllBytes(catalog));
            Files.write(catalog, new byte[0]);
        }
        cluster.startNodes();
        ctx.await(
                "the damaged nodes to name the remedy",
                () ->
                        damaged.stream()
                                .allMatch(
                                        node ->
                                                node.lastLogLine()
                                                        .contains("berth cluster restore")));
        ctx.check(
                cluster.leader().isEmpty(),
                "with a majority damaged no node leads",
                cluster.views());
        ctx.killNodes();
        // The drill ends with the usual checks, which also show that the data was kept.
        for (final Map.Entry<Path, byte[]> node : catalogs.entrySet()) {
            final Path data = node.getKey();
            for (final String part : List.of("cluster", "archive")) {
                FileTrees.delete(data.resolve(part));
                Files.move(data.resolve(NodeRepair.SET_ASIDE).resolve(part), data.resolve(part));
            }
            Files.write(data.resolve("archive").resolve("archive.catalog"), node.getValue());
            Files.delete(data.resolve(NodeRepair.MARKER));
        }
        new ClusterStarter(cluster, line -> {}).start();
        ctx.newOperator();
    }

    private long lastRepair(final int node) {
        return data(node).resolve(NodeRepair.SET_ASIDE).toFile().lastModified();
    }

    private Path data(final int node) {
        return cluster.node(node).directory().resolve("data");
    }
}
