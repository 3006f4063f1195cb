package io.berth.proof.failover;

import io.berth.concurrent.Cleanup;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.ProofCommand;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.local.Signal;
import io.berth.ops.output.Choices;
import io.berth.ops.output.JsonReport;
import io.berth.proof.harness.BookingOptions;
import io.berth.proof.output.PlotFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code berth failover}. */
@Command(
        name = "failover",
        description = {
            "Takes nodes away under load, and measures the effect on clients.",
            "By default, it kills or pauses the nodes of a new local cluster. With --dir or --ingress, it measures a running cluster with step-downs or restarts, using temporary synthetic functions.",
            "Each round waits for a healthy cluster, sends a signal to a node, and restarts the"
                    + " node (or resumes it after --stall). It then waits until all nodes have the"
                    + " same state. The reported gap is the longest time in which calls waited but"
                    + " none was placed. The load is open loop, so latency counts from each call's"
                    + " intended start. With --soak, the cluster then runs without faults, and"
                    + " unexpected elections are counted.",
            "Exits with 1 if an invocation is lost or does not run, a slot is granted twice, a"
                    + " warm sandbox is lost, the nodes' states differ, or a run with --kills 0"
                    + " has an election."
        })
public final class FailoverCommand extends ReportingCommand implements ProofCommand {
    private static final int MAX_ROUNDS = 10_000;
    private static final int MAX_PER_SECOND = 50_000;
    private static final Duration SHORTEST_STALL = Duration.ofMillis(100);
    private static final Duration LONGEST_STALL = Duration.ofMinutes(5);

    @Option(
            names = {"--kills", "--rounds"},
            paramLabel = "N",
            description = "Number of rounds, 0 to 10000 (default: 5; 0 with --soak).")
    private Integer kills;

    @Option(
            names = "--signal",
            paramLabel = "KILL|TERM|STOP",
            defaultValue = "KILL",
            description = "Signal to send to the node (default: ${DEFAULT-VALUE}).")
    private String signal;

    @Option(
            names = "--target",
            paramLabel = "leader|follower|any",
            defaultValue = "leader",
            description = "Node that gets the signal (default: ${DEFAULT-VALUE}).")
    private String target;

    @Option(
            names = "--stall",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "How long --signal STOP pauses the node (default: ${DEFAULT-VALUE}).")
    private Duration stall;

    @Option(
            names = "--snapshot-every",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Take a snapshot every N rounds to shorten log replay; 0 disables this"
                            + " (default: ${DEFAULT-VALUE}).")
    private int snapshotEvery;

    @Option(
            names = "--soak",
            paramLabel = "DURATION",
            description = "After the rounds, run this long without faults and count elections.")
    private Duration soak = Duration.ZERO;

    @Option(
            names = "--rate",
            paramLabel = "R",
            defaultValue = "1000",
            description = "Invocations per second (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = {"--profile", "--failover-profile"},
            paramLabel = "default|fast",
            defaultValue = "default",
            description = "Failover timeouts: default or fast (default: ${DEFAULT-VALUE}).")
    private String failoverProfile;

    @Option(
            names = "--threads",
            paramLabel = "dev|low-latency",
            defaultValue = "dev",
            description = "Node threading profile (default: ${DEFAULT-VALUE}).")
    private String threads;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description = "Random seed for which node fails, and when (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description = "Plot latency over time to FILE, .png or .svg, with faults marked.")
    private Path plot;

    @Option(
            names = "--node-property",
            hidden = true,
            paramLabel = "KEY=VALUE",
            description = "Extra configuration property for every node.")
    private Map<String, String> nodeProperties = new LinkedHashMap<>();

    @Option(
            names = "--keep",
            hidden = true,
            paramLabel = "DIR",
            description = "Keep logs and data in this directory.")
    private Path keep;

    @Option(
            names = "--by",
            paramLabel = "signal|step-down|restart",
            description =
                    "What a round does: send --signal, or act like 'berth cluster step-down' or 'berth cluster restart' (default: signal; step-down for a running cluster).")
    private String by;

    @Option(
            names = "--links",
            description = "Require TLS and links, as an installed cluster does (default: UDP).")
    private boolean links;

    @Spec private CommandSpec failover;

    @Mixin private ConnectOptions connection;

    @Mixin private BookingOptions bookings;

    @Override
    protected void execute() {
        PlotFile.checkEnding(plot);
        JsonReport.checkWritable(plot);
        final FailoverSettings settings = settings();
        final FailoverBench bench = new FailoverBench(settings, output.progress());
        bench.links(links);
        final FailoverReport report;
        try (Cleanup cleanup = new Cleanup("berth-end-failover", bench::close)) {
            if (connection.isGiven()) {
                nameCell(connection.name());
                report = bench.runOn(connection.nodes(), connection.timeout());
            } else {
                report = bench.run();
            }
        }
        report.print(out);
        writeJson(report.toMap());
        if (plot != null) {
            FailoverPlot.write(plot, report);
        }
        if (!report.holds()) {
            throw new Failure("the failover test failed: " + report.complaint());
        }
    }

    private FailoverSettings settings() {
        final int rounds = kills == null ? (soak.isZero() ? 5 : 0) : kills;
        Checks.range("--kills", rounds, 0, MAX_ROUNDS);
        Checks.range("--snapshot-every", snapshotEvery, 0, MAX_ROUNDS);
        Checks.range("--rate", rate, 1, MAX_PER_SECOND);
        Checks.check(rounds > 0 || !soak.isZero(), "--kills 0 without --soak leaves nothing to do");
        Checks.check(
                stall.compareTo(SHORTEST_STALL) >= 0 && stall.compareTo(LONGEST_STALL) <= 0,
                "--stall is 100ms to 5m");
        final Signal strike = Checks.signal(signal);
        Checks.check(
                failoverProfile.equals("default") || failoverProfile.equals("fast"),
                "--profile is default or fast, not " + failoverProfile);
        Checks.check(
                threads.equals("dev") || threads.equals("low-latency"),
                "--threads is dev or low-latency, not " + threads);
        return FailoverSettings.of(
                s -> {
                    s.strikes = rounds;
                    s.means = means();
                    s.signal = strike;
                    s.target = target();
                    s.stall = stall;
                    s.snapshotEvery = snapshotEvery;
                    s.calm = soak;
                    s.ratePerSecond = rate;
                    s.failoverProfile = failoverProfile;
                    s.profile = threads;
                    s.seed = seed;
                    s.nodeProperties = nodeProperties;
                    s.directory = keep;
                });
    }

    private FailoverSettings.Means means() {
        connection.typedOnly();
        final FailoverSettings.Means means =
                by == null
                        ? connection.isGiven()
                                ? FailoverSettings.Means.STEP_DOWN
                                : FailoverSettings.Means.SIGNAL
                        : Choices.find(FailoverSettings.Means.class, by)
                                .orElseThrow(
                                        () ->
                                                new UserError(
                                                        "--by is signal, step-down or restart, not "
                                                                + by));
        if (connection.isGiven()) {
            Checks.check(
                    means != FailoverSettings.Means.SIGNAL,
                    "the nodes of a running cluster get no signals: use --by step-down or --by restart");
            refuse(
                    List.of(
                            "--profile",
                            "--threads",
                            "--snapshot-every",
                            "--node-property",
                            "--keep",
                            "--links"),
                    " applies only to a new cluster: omit --dir and --ingress");
        }
        if (means != FailoverSettings.Means.SIGNAL) {
            refuse(
                    List.of("--signal", "--stall"),
                    " applies only to --by signal, on a new cluster");
        }
        Checks.check(
                means != FailoverSettings.Means.STEP_DOWN
                        || target() == FailoverSettings.Target.LEADER,
                "only the leader can step down: omit --target, or use --by restart");
        return means;
    }

    private void refuse(final List<String> options, final String why) {
        options.forEach(
                option ->
                        Checks.check(
                                !failover.commandLine().getParseResult().hasMatchedOption(option),
                                option + why));
    }

    private FailoverSettings.Target target() {
        return Stream.of(FailoverSettings.Target.values())
                .filter(known -> known.name().equalsIgnoreCase(target))
                .findFirst()
                .orElseThrow(
                        () -> new UserError("--target is leader, follower or any, not " + target));
    }
}
