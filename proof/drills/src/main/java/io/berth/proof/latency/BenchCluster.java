package io.berth.proof.latency;

import io.aeron.AeronCounters;
import io.berth.bench.latency.Subject;
import io.berth.bench.latency.SubjectContext;
import io.berth.client.CellStatus;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A local cluster with timeouts long enough that its processes can be paused for minutes. */
abstract class BenchCluster implements Subject {
    private static final int NODES = 3;

    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofHours(1);
    private static final String OPTIMISED = "-XX:TieredStopAtLevel=4";

    private final LocalCluster cluster;
    private final SubjectContext context;
    private long electionsBefore;

    /**
     * Creates the cluster, with keys for {@code workers} workers even if none is started.
     *
     * @param measuresNodes whether operations pass through the nodes. If so, all JVMs compile as in
     *     production. Otherwise they compile as in any local cluster, which limits them on few
     *     CPUs.
     */
    BenchCluster(
            final SubjectContext context,
            final String nodeMain,
            final int workers,
            final boolean measuresNodes) {
        this.context = context;
        final LocalClusterContext of =
                new LocalClusterContext()
                        .nodes(NODES)
                        .workers(workers)
                        .directory(context.directory().resolve("cluster"))
                        .profile(context.profile())
                        .nodeMain(nodeMain)
                        .nodeProperty("berth.bench.pauses", seconds(PAUSE))
                        .nodeProperty(
                                "berth.file.sync.level", Integer.toString(context.fileSyncLevel()))
                        .nodeProperty("berth.cell.lease", "10m")
                        .nodeProperty("berth.cell.worker.silence", "15m")
                        .nodeProperty("berth.cell.worker.short.grace", "20m")
                        .nodeProperty("berth.cell.worker.long.grace", "20m")
                        .nodeProperty("berth.cell.client.grace", "10m")
                        .workerProperty("berth.bench.pauses", seconds(PAUSE));
        if (measuresNodes) {
            of.nodeJvmOption(OPTIMISED).workerJvmOption(OPTIMISED);
        }
        pauseOptions().forEach(of::nodeJvmOption);
        pauseOptions().forEach(of::workerJvmOption);
        cluster = LocalCluster.create(of);
    }

    /** Returns JVM options that make Aeron's timeouts long enough for a paused process. */
    static List<String> pauseOptions() {
        final long ns = PAUSE.toNanos();
        return List.of(
                "-Daeron.driver.timeout=" + TimeUnit.NANOSECONDS.toMillis(ns),
                "-Daeron.client.liveness.timeout=" + ns,
                "-Daeron.publication.unblock.timeout=" + 2 * ns,
                "-Daeron.publication.connection.timeout=" + ns,
                "-Daeron.image.liveness.timeout=" + ns);
    }

    private static String seconds(final Duration duration) {
        return duration.toSeconds() + "s";
    }

    final LocalCluster local() {
        return cluster;
    }

    final String ingress() {
        return cluster.ingress();
    }

    /** Starts the nodes and waits for a leader. */
    @Override
    public void start() {
        cluster.startNodes();
        cluster.awaitLeader(START_LIMIT);
        electionsBefore = elections();
    }

    @Override
    public final List<ProcessHandle> servers() {
        return Stream.concat(cluster.nodes().stream(), cluster.workers().stream())
                .flatMap(process -> process.handle().stream())
                .toList();
    }

    @Override
    public final String durability() {
        return switch (context.fileSyncLevel()) {
            case 0 -> "kernels of a majority";
            case 1 -> "disks of a majority";
            default -> "disks of a majority, with metadata";
        };
    }

    @Override
    public Map<String, String> settings() {
        final Map<String, String> settings = new LinkedHashMap<>();
        settings.put("nodes", Integer.toString(NODES));
        settings.put("profile", context.profile());
        settings.put("file sync level", Integer.toString(context.fileSyncLevel()));
        settings.put(
                "time-outs",
                PAUSE.toMinutes() + " min, because processes are paused between their turns");
        return settings;
    }

    /** Throws {@link IllegalStateException} if an election was held or a node counted an error. */
    @Override
    public void check() {
        final long elections = elections() - electionsBefore;
        if (elections != 0) {
            throw new IllegalStateException(
                    "the nodes held " + elections + " elections during the measurement");
        }
        for (final LocalProcess node : cluster.nodes()) {
            final long errors = node.counter("berth-internal-errors");
            if (errors != 0) {
                throw new IllegalStateException(
                        node.name() + " counted " + errors + " internal errors");
            }
        }
    }

    /**
     * Throws {@link IllegalStateException} if the cluster counted rejections, losses or repairs.
     */
    final void checkCell() {
        try (AdminSession cell = AdminSession.connect(cluster.handle())) {
            final CellStatus status = cell.status();
            if (status.rejected() != 0 || status.lost() != 0 || status.repairs() != 0) {
                throw new IllegalStateException(
                        "the cluster reports %s rejections, %s losses, %s repairs"
                                .formatted(status.rejected(), status.lost(), status.repairs()));
            }
        }
    }

    private long elections() {
        return cluster.nodes().stream()
                .mapToLong(node -> node.counter(AeronCounters.CLUSTER_ELECTION_COUNT_TYPE_ID))
                .sum();
    }

    @Override
    public final void close() {
        cluster.close();
    }
}
