package io.berth.proof.soak;

import io.berth.client.ClusterHandle;
import io.berth.concurrent.Cleanup;
import io.berth.errors.Failure;
import io.berth.ops.ProofCommand;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.JsonReport;
import io.berth.proof.harness.BookingOptions;
import io.berth.proof.load.EchoScript;
import io.berth.proof.output.PlotFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code berth soak}. */
@Command(
        name = "soak",
        description = {
            "Invokes functions at a fixed rate, for as long as you like, and reports latencies.",
            "With --function or --url, calls a function of yours over Aeron or HTTP. Otherwise it creates synthetic functions, or with --runtime Node or Python functions.",
            "The load is open loop: latency counts from each call's scheduled start, which avoids"
                    + " coordinated omission. Reports the time to placement and to the result,"
                    + " separately for warm, cold, booked and logged calls, and prints a line every minute.",
            "On a local cluster, also watches each process's memory, file handles, shared memory,"
                    + " threads, files, counters and garbage collections.",
            "Exits with 1 if a call has no known outcome, too few calls complete, a --threshold is exceeded, or a process's"
                    + " resource use keeps growing."
        })
public final class SoakCommand extends ReportingCommand implements ProofCommand {
    private static final List<String> ONLY_FOR_TEMPORARY =
            List.of(
                    "--start",
                    "--runtime",
                    "--functions",
                    "--zipf",
                    "--tenants",
                    "--cold-ratio",
                    "--payload-bytes",
                    "--run-time",
                    "--start-up",
                    "--keep-alive",
                    "--history");

    @Spec private CommandSpec soak;

    @Mixin private SoakLoadOptions load;

    @Mixin private SoakFunctionOptions function;

    @Option(
            names = "--threshold",
            paramLabel = "[CALLS:]PERCENTILE=DURATION",
            description = {
                "Fail if a percentile of the total latency is higher, such as p99=5ms or max=1s; repeatable.",
                "CALLS is warm, cold, queued, booked or logged, or decision for the time to placement of warm logged calls."
            })
    private List<String> thresholds = new ArrayList<>();

    @Option(
            names = "--slow",
            paramLabel = "DURATION",
            description = "Name the causes of the calls that take longer (default: the p99).")
    private Duration slow;

    @Option(
            names = "--runtime",
            paramLabel = "node|python",
            description = {
                "With --start: run the functions in processes of this runtime, and call them through"
                        + " a front end over 512 connections. Every result is verified, and the"
                        + " processes of the sandboxes are watched too."
            })
    private String runtime;

    @Option(
            names = "--start-up",
            paramLabel = "DURATION",
            defaultValue = "50ms",
            description = "How long a sandbox takes to start (default: ${DEFAULT-VALUE}).")
    private Duration startUp;

    @Option(
            names = "--keep-alive",
            paramLabel = "DURATION",
            defaultValue = "1m",
            description =
                    "How long idle sandboxes are kept; a short time causes cold starts (default:"
                            + " ${DEFAULT-VALUE}).")
    private Duration keepAlive;

    @Option(
            names = "--deadline",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "Deadline of each call (default: ${DEFAULT-VALUE}).")
    private Duration deadline;

    @Option(
            names = "--min-completed",
            paramLabel = "PERCENT",
            defaultValue = "99.5",
            description =
                    "Fail below this share of completed invocations (default: ${DEFAULT-VALUE}).")
    private double minCompletedPercent;

    @Option(
            names = "--hgrm",
            paramLabel = "FILE",
            description = {
                "Write total latencies in microseconds as an HdrHistogram percentile distribution."
                        + " Also writes files with the suffixes -warm, -cold, -queued, -booked, -logged and -placement."
            })
    private Path hgrm;

    @Option(
            names = "--hlog",
            paramLabel = "FILE",
            description = {
                "Write an HdrHistogram interval log in nanoseconds, tagged total, placement, booked and logged."
                        + " Intervals are exactly 1 s, or 10 s in runs longer than an hour."
            })
    private Path hlog;

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description = "Plot latency, rate and resource use over time to FILE, .png or .svg.")
    private Path plot;

    @Option(
            names = "--percentiles",
            paramLabel = "FILE",
            description = "Plot latency by percentile to FILE, which ends in .svg.")
    private Path percentiles;

    @Option(
            names = "--history",
            paramLabel = "DIR",
            description = {
                "Record every call in DIR, about 320 bytes each, and check the history at the end."
                        + " Workers are checked too with --start, or if DIR is the history"
                        + " directory of 'berth cluster start --history'."
            })
    private Path history;

    @Mixin private SoakClusterOptions cluster;

    @Mixin private ConnectOptions connection;

    @Mixin private BookingOptions bookings;

    @Override
    protected void execute() {
        JsonReport.checkWritable(hgrm);
        JsonReport.checkWritable(hlog);
        PlotFile.checkEnding(plot);
        JsonReport.checkWritable(plot);
        Checks.check(
                percentiles == null
                        || percentiles.toString().toLowerCase(Locale.ROOT).endsWith(".svg"),
                "--percentiles " + percentiles + " must end in .svg");
        JsonReport.checkWritable(percentiles);
        load.check();
        connection.typedOnly();
        final OwnFunction own = function.own();
        for (final String option : ONLY_FOR_TEMPORARY) {
            Checks.check(
                    own == null || !soak.commandLine().getParseResult().hasMatchedOption(option),
                    option
                            + " is for the test's temporary functions, and cannot be combined with --function or --url");
        }
        final boolean hasOnlyUrl = own != null && own.url() != null && !connection.isGiven();
        cluster.check(connection.isLocal() && !hasOnlyUrl);
        final SoakSettings settings =
                SoakSettings.of(
                        s -> {
                            s.own = own;
                            s.thresholds = thresholds.stream().map(Threshold::parse).toList();
                            s.schedule = load.schedule(own != null);
                            s.ratePerSecond = load.rate;
                            s.warmUp = load.warmUp;
                            s.length = load.length;
                            s.tenants = load.tenants;
                            s.startUp = startUp;
                            s.keepAlive = keepAlive;
                            s.deadline = deadline;
                            s.slow = slow;
                            s.payloadBytes = load.payloadBytes;
                            s.seed = load.seed;
                            s.history = history;
                            s.intervalLog = hlog;
                            s.script = script();
                            s.maintenance = cluster.maintenance(load);
                        });
        Checks.check(
                !settings.isOverHttp()
                        || settings.thresholds().stream()
                                .allMatch(
                                        one ->
                                                own == null
                                                        ? !one.needsRoutes()
                                                        : "all".equals(one.calls())),
                "HTTP does not show how a call was placed: give --threshold without CALLS");
        final SoakResult result =
                cluster.starts() ? onOwn(settings) : onRunning(settings, hasOnlyUrl);
        result.print(out);
        writeJson(result.toMap());
        if (hgrm != null) {
            result.writeHistograms(hgrm);
        }
        if (plot != null) {
            SoakPlot.write(plot, result);
        }
        if (percentiles != null) {
            SoakPlot.writePercentiles(percentiles, result);
        }
        if (!result.holds(minCompletedPercent)) {
            throw new Failure(result.complaint(minCompletedPercent));
        }
    }

    /** Returns the function for {@code --runtime}, or null without that option. */
    private EchoScript script() {
        if (runtime == null) {
            return null;
        }
        final String name = runtime.strip().toUpperCase(Locale.ROOT);
        Checks.check(
                name.equals("NODE") || name.equals("PYTHON"),
                "--runtime is node or python, not " + runtime);
        Checks.check(cluster.starts(), "--runtime needs --start");
        Checks.check(load.tenants == 1, "--runtime uses one tenant: omit --tenants");
        Checks.check(
                history == null, "a front end records no history: omit --history or --runtime");
        // This refuses before a cluster is started.
        ScriptStore.find();
        return EchoScript.valueOf(name);
    }

    private SoakResult onRunning(final SoakSettings settings, final boolean hasOnlyUrl) {
        final ClusterHandle handle = hasOnlyUrl ? null : connection.handle();
        nameCell(hasOnlyUrl ? settings.own().url().getAuthority() : connection.name());
        final SoakTool tool =
                new SoakTool(
                        settings, hasOnlyUrl ? null : connection.localCluster(), output.progress());
        try (Cleanup cleanup = new Cleanup("berth-end-soak", tool::close)) {
            return tool.run(handle, connection.timeout());
        }
    }

    private SoakResult onOwn(final SoakSettings settings) {
        final SoakTool tool = new SoakTool(settings, null, output.progress());
        tool.links(cluster.hasLinks());
        try (Cleanup cleanup = new Cleanup("berth-end-soak", tool::close)) {
            return tool.runOnOwn(cluster.context(), connection.timeout());
        }
    }
}
