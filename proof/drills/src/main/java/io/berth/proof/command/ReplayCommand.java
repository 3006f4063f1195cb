package io.berth.proof.command;

import io.berth.client.ClusterHandle;
import io.berth.concurrent.Cleanup;
import io.berth.errors.Failure;
import io.berth.ops.ProofCommand;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.JsonReport;
import io.berth.proof.harness.BookingOptions;
import io.berth.proof.output.PlotFile;
import io.berth.proof.replay.ReplayOptions;
import io.berth.proof.replay.ReplayReport;
import io.berth.proof.replay.TraceReplay;
import io.berth.proof.trace.AzureTraceReader;
import io.berth.proof.trace.AzureTraceReader.MissingMemory;
import io.berth.proof.trace.ReplayPlan;
import io.berth.proof.trace.ReplaySettings;
import io.berth.proof.trace.Trace;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth replay}. */
@Command(
        name = "replay",
        description = {
            "Replays a trace of a real cloud on a running cluster, through the real client.",
            "Creates the trace's tenants and synthetic functions, calls them open loop with the"
                    + " trace's arrival and run times, and deletes the functions. The tenants and"
                    + " their limits remain. --speed divides both arrival times and durations.",
            "TRACE_DIR holds the invocations, durations and memory files of a trace in the Azure"
                    + " Functions 2019 format, as .csv or .csv.gz. Use '-' for the bundled sample:"
                    + " one day of 200 functions.",
            "Synthetic sandboxes use no memory, but their size in the trace counts against the"
                    + " workers' capacity. For the sample, use 'berth cluster start"
                    + " --worker-memory 8388608'.",
            "Exits with 1 if the load generator falls behind, a call has no known outcome, or too"
                    + " few calls complete."
        })
public final class ReplayCommand extends ReportingCommand implements ProofCommand {
    private static final long MAX_INVOCATIONS = 50_000_000;

    @Parameters(
            paramLabel = "TRACE_DIR",
            description = "Trace directory, or '-' for the bundled sample.")
    private String directory;

    @Option(
            names = "--speed",
            paramLabel = "X",
            defaultValue = "1",
            description =
                    "Speed-up, 1 to 10000; 24 replays a day in an hour (default:"
                            + " ${DEFAULT-VALUE}).")
    private int speed;

    @Option(
            names = "--from",
            paramLabel = "MINUTE",
            defaultValue = "0",
            description = "First minute to replay, from 0 (default: ${DEFAULT-VALUE}).")
    private int fromMinute;

    @Option(
            names = "--to",
            paramLabel = "MINUTE",
            description = "Stop before this minute (default: the end of the trace).")
    private Integer toMinute;

    @Option(
            names = "--day",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Day to read, 1 to 14, from files with .dNN. in their names; 0 if TRACE_DIR"
                            + " holds only one day.")
    private int day;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description = "Random seed for arrivals and run times (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--start-up",
            paramLabel = "DURATION",
            defaultValue = "1s",
            description = "Sandbox start-up time, before the speed-up (default: ${DEFAULT-VALUE}).")
    private Duration startUp;

    @Option(
            names = "--keep-alive",
            paramLabel = "DURATION",
            defaultValue = "10m",
            description =
                    "How long idle sandboxes are kept, before the speed-up (default:"
                            + " ${DEFAULT-VALUE}).")
    private Duration keepAlive;

    @Option(
            names = "--longest-run",
            paramLabel = "DURATION",
            defaultValue = "15m",
            description = "Cap on run times, before the speed-up (default: ${DEFAULT-VALUE}).")
    private Duration longestRun;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description =
                    "How long a call may take beyond the longest run, in real time (default: ${DEFAULT-VALUE}).")
    public Duration patience;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "2",
            description =
                    "Number of clients, 1 to 64, each with up to 4096 open calls (default:"
                            + " ${DEFAULT-VALUE}).")
    public int clients;

    @Option(
            names = "--tenant-concurrency",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Concurrency limit of each tenant (default: ${DEFAULT-VALUE}).")
    public int tenantConcurrency;

    @Option(
            names = "--most-late",
            paramLabel = "DURATION",
            defaultValue = "100ms",
            description =
                    "Fail when more than one call in a thousand is sent later than this (default: ${DEFAULT-VALUE}).")
    public Duration mostLate;

    @Option(
            names = "--min-completed",
            paramLabel = "PERCENT",
            defaultValue = "99.5",
            description =
                    "Fail below this share of completed invocations (default: ${DEFAULT-VALUE}).")
    public double minCompletedPercent;

    @Option(
            names = "--hgrm",
            paramLabel = "FILE",
            description = {
                "Write total latencies in microseconds as an HdrHistogram percentile distribution."
                        + " Also writes files with the suffixes -placement, -overhead, -lateness,"
                        + " -warm, -cold and -queued."
            })
    private Path hgrm;

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description = "Plot the results per trace minute to FILE, .png or .svg.")
    private Path plot;

    @Mixin private ConnectOptions connection;

    @Mixin private BookingOptions bookings;

    @Override
    protected void execute() {
        JsonReport.checkWritable(hgrm);
        JsonReport.checkWritable(plot);
        PlotFile.checkEnding(plot);
        Checks.range("--speed", speed, 1, 10_000);
        Checks.range("--clients", clients, 1, 64);
        Checks.range("--tenant-concurrency", tenantConcurrency, 1, Integer.MAX_VALUE);
        Checks.range("--day", day, 0, 14);
        Checks.check(longestRun.toMillis() >= 1, "--longest-run is at least 1ms");
        Checks.check(keepAlive.toMillis() >= 1, "--keep-alive is at least 1ms");
        connection.typedOnly();
        final ReplayPlan plan = plan();
        final ClusterHandle handle = connection.handle();
        nameCell(connection.name());
        ReplayReport.describe(plan, out);
        final TraceReplay replay =
                new TraceReplay(
                        plan, Checks.settings(ReplayOptions.class, this), output.progress());
        final ReplayReport report;
        try (Cleanup cleanup = new Cleanup("berth-end-replay", replay::close)) {
            report = replay.run(handle, connection.timeout());
        }
        report.print(out);
        writeJson(report.toMap());
        if (hgrm != null) {
            report.writeHistograms(hgrm);
        }
        if (plot != null) {
            report.plot(plot);
        }
        if (!report.holds()) {
            throw new Failure("the replay failed: " + report.complaint());
        }
    }

    private ReplayPlan plan() {
        final Trace trace = AzureTraceReader.read(directory, day, MissingMemory.MEDIAN);
        if (trace.leftOut() > 0) {
            out.println(trace.leftOut() + " functions without run times are skipped");
        }
        final int end = toMinute == null ? trace.minutes() : toMinute;
        Checks.check(
                fromMinute >= 0 && fromMinute < end && end <= trace.minutes(),
                "--from must be less than --to, and both must be 0 to " + trace.minutes());
        final int minutes = end - fromMinute;
        final long count =
                trace.functions().stream()
                        .mapToLong(function -> function.invocations(fromMinute, minutes))
                        .sum();
        Checks.check(
                count <= MAX_INVOCATIONS,
                String.format(
                        "the selected minutes have %s invocations, but the limit is %s;"
                                + " narrow --from and --to",
                        count, MAX_INVOCATIONS));
        return Checks.valid(
                () ->
                        ReplayPlan.of(
                                trace,
                                ReplaySettings.of(
                                        s -> {
                                            s.fromMinute = fromMinute;
                                            s.minutes = minutes;
                                            s.factor = speed;
                                            s.seed = seed;
                                            s.runCapMs = longestRun.toMillis();
                                            s.keepAliveMs = keepAlive.toMillis();
                                            s.startUpMs = startUp.toMillis();
                                        })));
    }
}
