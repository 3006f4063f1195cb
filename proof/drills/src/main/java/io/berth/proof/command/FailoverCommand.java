package io.berth.proof.command;

import io.berth.ops.CheckFailed;
import io.berth.ops.ProofCommand;
import io.berth.ops.UserError;
import io.berth.ops.command.Checks;
import io.berth.ops.command.Cleanup;
import io.berth.ops.command.ReportingCommand;
import io.berth.ops.local.Signal;
import io.berth.ops.output.JsonReport;
import io.berth.proof.failover.FailoverBench;
import io.berth.proof.failover.FailoverPlot;
import io.berth.proof.failover.FailoverReport;
import io.berth.proof.failover.FailoverSettings;
import io.berth.proof.output.PlotFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth failover}. */
@Command(
        name = "failover",
        description = {
            "Kills or pauses nodes of a new local cluster under load, and measures the effect on clients.",
            "Every round waits for a healthy cluster, strikes a node, measures, starts the node again (STOP: lets it go "
                    + "on after --stall) and waits until it has caught up and all nodes have one state. The gap is the longest time "
                    + "without a placement while placements were asked for; the load is open loop, latency counts from the intended "
                    + "start. With --soak the cluster is left alone for a while, and terms that no strike explains are counted.",
            "Exits with 1 when an invocation is lost or does not run, a slot was granted twice, a warm sandbox was lost, the states "
                    + "differ, or a calm run (--kills 0) had an election."
        })
public final class FailoverCommand extends ReportingCommand implements ProofCommand {
    private static final int MAX_ROUNDS = 10_000;
    private static final int MAX_PER_SECOND = 50_000;
    private static final Duration SHORTEST_STALL = Duration.ofMillis(100);
    private static final Duration LONGEST_STALL = Duration.ofMinutes(5);

    @Option(
            names = "--kills",
            paramLabel = "N",
            description = "Rounds, 0 to 10000 (default: 5; 0 with --soak).")
    private Integer kills;

    @Option(
            names = "--signal",
            paramLabel = "KILL|TERM|STOP",
            defaultValue = "KILL",
            description = "What strikes a node (default: ${DEFAULT-VALUE}).")
    private String signal;

    @Option(
            names = "--target",
            paramLabel = "leader|follower|any",
            defaultValue = "leader",
            description = "Which node is struck (default: ${DEFAULT-VALUE}).")
    private String target;

    @Option(
            names = "--stall",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description =
                    "How long a node stands still with --signal STOP (default: ${DEFAULT-VALUE}).")
    private Duration stall;

    @Option(
            names = "--snapshot-every",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Take a snapshot after every N rounds, so that a node has less to replay; 0: never (default:"
                            + " ${DEFAULT-VALUE}).")
    private int snapshotEvery;

    @Option(
            names = "--soak",
            paramLabel = "DURATION",
            description = "Watch for elections for so long without strikes, after the rounds.")
    private Duration soak = Duration.ZERO;

    @Option(
            names = "--rate",
            paramLabel = "R",
            defaultValue = "1000",
            description = "Invocations a second (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = {"--profile", "--failover-profile"},
            paramLabel = "default|fast",
            defaultValue = "default",
            description =
                    "How soon a dead leader is replaced: default or fast (default: ${DEFAULT-VALUE}).")
    private String failoverProfile;

    @Option(
            names = "--threads",
            paramLabel = "dev|low-latency",
            defaultValue = "dev",
            description = "Threads of a node (default: ${DEFAULT-VALUE}).")
    private String threads;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Seed of which node is struck, and when in a round (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description = "Draw latency over time with the strikes marked, as .png or .svg.")
    private Path plot;

    @Option(
            names = "--node-property",
            hidden = true,
            paramLabel = "KEY=VALUE",
            description = "A further property of every node.")
    private Map<String, String> nodeProperties = new LinkedHashMap<>();

    @Option(
            names = "--keep",
            hidden = true,
            paramLabel = "DIR",
            description = "Keep logs and data in this directory.")
    private Path keep;

    @Mixin private BookingOptions bookings;

    @Override
    protected void execute() {
        PlotFile.checkEnding(plot);
        JsonReport.checkWritable(plot);
        final FailoverSettings settings = settings();
        final FailoverBench bench = new FailoverBench(settings, output.progress());
        final FailoverReport report;
        try (Cleanup cleanup = new Cleanup("berth-end-failover", bench::close)) {
            report = bench.run();
        }
        report.print(out);
        writeJson(report.toMap());
        if (plot != null) {
            FailoverPlot.write(plot, report);
        }
        if (!report.holds()) {
            throw new CheckFailed("the fail-over failed: " + report.complaint());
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

    private FailoverSettings.Target target() {
        return Stream.of(FailoverSettings.Target.values())
                .filter(known -> known.name().equalsIgnoreCase(target))
                .findFirst()
                .orElseThrow(
                        () -> new UserError("--target is leader, follower or any, not " + target));
    }
}
