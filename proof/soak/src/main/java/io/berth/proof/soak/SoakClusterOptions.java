package io.berth.proof.soak;

import io.berth.ops.cli.Checks;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.failover.FailoverSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options of {@code berth soak} for the cluster, and for failovers and snapshots. */
final class SoakClusterOptions {
    private static final Duration SHORTEST_BETWEEN = Duration.ofSeconds(10);

    @Option(
            names = "--start",
            description = "Start a supervised local cluster and stop it afterwards; ignores --dir.")
    private boolean start;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description = "With --start: keep logs and data of the cluster in this new directory.")
    private Path keep;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of nodes, with --start (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--workers",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of workers, with --start (default: ${DEFAULT-VALUE}).")
    private int workers;

    @Option(
            names = "--profile",
            paramLabel = "dev|low-latency",
            defaultValue = "dev",
            description = "Node threading profile, with --start (default: ${DEFAULT-VALUE}).")
    private String profile;

    @Option(
            names = "--failover-profile",
            paramLabel = "default|fast",
            defaultValue = "default",
            description = "Failover timeouts, with --start (default: ${DEFAULT-VALUE}).")
    private String failoverProfile;

    @Option(
            names = "--links",
            description =
                    "With --start: require TLS and links, as an installed cluster does (default: UDP).")
    private boolean links;

    @Option(
            names = "--node-property",
            hidden = true,
            paramLabel = "KEY=VALUE",
            description = "Extra configuration property for every node, with --start.")
    private Map<String, String> nodeProperties = new LinkedHashMap<>();

    @Option(
            names = "--failover-every",
            paramLabel = "DURATION",
            description = {
                "With --start: send --signal to the leader every DURATION (at least 10s), bring it"
                        + " back, and check that all nodes have the same state. No failover starts"
                        + " in the last 45 s."
            })
    private Duration failoverEvery = Duration.ZERO;

    @Option(
            names = "--signal",
            paramLabel = "KILL|TERM|STOP",
            defaultValue = "KILL",
            description = {
                "Signal for the leader; STOP pauses it for 5 s (default: ${DEFAULT-VALUE})."
            })
    private String signal;

    @Option(
            names = "--snapshot-every",
            paramLabel = "DURATION",
            description = {
                "On a local cluster, take a snapshot and purge the log every DURATION (at least"
                        + " 10s). The test then also fails if the log keeps growing."
            })
    private Duration snapshotEvery = Duration.ZERO;

    @Option(
            names = "--deploy-every",
            paramLabel = "DURATION",
            description = "With --start: redeploy the next function every DURATION (at least 10s).")
    private Duration deployEvery = Duration.ZERO;

    @Option(
            names = "--stall-every",
            paramLabel = "DURATION",
            description =
                    "With --start: pause the next front end or worker for 0.5 s every DURATION (at least 10s).")
    private Duration stallEvery = Duration.ZERO;

    @Option(
            names = "--no-gc",
            description = "Fail if a local node collects garbage during the measurement.")
    private boolean noCollections;

    @Option(
            names = "--settle",
            paramLabel = "DURATION",
            defaultValue = "1m",
            description = {
                "Ignore resource growth for this long after a process starts, or for a quarter of"
                        + " its run if that is longer (default: ${DEFAULT-VALUE})."
            })
    private Duration settle;

    boolean starts() {
        return start;
    }

    boolean hasLinks() {
        return links;
    }

    /** Rejects invalid combinations of options. */
    void check(final boolean isLocal) {
        Checks.check(failoverEvery.isZero() || start, "--failover-every needs --start");
        Checks.check(keep == null || start, "--keep needs --start");
        Checks.check(!links || start, "--links needs --start");

        Checks.check(
                start || isLocal || snapshotEvery.isZero() && !noCollections,
                "--snapshot-every and --no-gc need a local cluster, not --ingress");
        checkInterval("--failover-every", failoverEvery);
        checkInterval("--snapshot-every", snapshotEvery);
        Checks.check(
                start || deployEvery.isZero() && stallEvery.isZero(),
                "--deploy-every and --stall-every need --start");
        checkInterval("--deploy-every", deployEvery);
        checkInterval("--stall-every", stallEvery);
        Checks.check(!start || workers >= 1, "--workers is at least 1");
        Checks.check(
                failoverEvery.isZero() || nodes >= 3, "--failover-every needs at least 3 nodes");
    }

    private static void checkInterval(final String option, final Duration every) {
        Checks.check(
                every.isZero() || every.compareTo(SHORTEST_BETWEEN) >= 0,
                option + " is 10s to 24h");
    }

    /** Returns the configuration of the cluster that {@code --start} starts. */
    LocalClusterContext context() {
        final LocalClusterContext context =
                new LocalClusterContext()
                        .nodes(nodes)
                        .workers(workers)
                        .directory(keep)
                        .profile(profile)
                        .failoverProfile(failoverProfile);
        nodeProperties.forEach(context::nodeProperty);
        return context;
    }

    /** Returns the schedule of failovers and snapshots during the soak test. */
    SoakSettings.Maintenance maintenance(final SoakLoadOptions load) {
        final int strikes = failoverEvery.isZero() ? 0 : (int) load.length.dividedBy(failoverEvery);
        return new SoakSettings.Maintenance(
                failoverEvery,
                FailoverSettings.of(
                        s -> {
                            s.strikes = strikes;
                            s.signal = Checks.signal(signal);
                            s.seed = load.seed;
                        }),
                snapshotEvery,
                noCollections,
                settle,
                deployEvery,
                stallEvery);
    }
}
