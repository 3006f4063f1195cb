package io.berth.proof.command;

import io.berth.client.ClusterHandle;
import io.berth.ops.CheckFailed;
import io.berth.ops.ProofCommand;
import io.berth.ops.command.Cleanup;
import io.berth.ops.command.ConnectOptions;
import io.berth.ops.command.ReportingCommand;
import io.berth.ops.output.JsonReport;
import io.berth.proof.output.PlotFile;
import io.berth.proof.soak.SoakPlot;
import io.berth.proof.soak.SoakResult;
import io.berth.proof.soak.SoakSettings;
import io.berth.proof.soak.SoakTool;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth soak}. */
@Command(
        name = "soak",
        description = {
            "Invokes synthetic functions through the real client, for as long as you like, and reports latencies.",
            "Open loop: every invocation has its intended start beforehand and latency counts from there, so an answer "
                    + "that comes late delays nothing and hides nothing (no coordinated omission). Warm and cold apart; placement "
                    + "(intended start to placement) and total (to the result, run time included). A line every minute.",
            "Of a local cluster it watches every process: memory, file handles, shared memory, threads, files, counters "
                    + "and garbage collections.",
            "Exits with 1 unless every invocation has an end, none is lost, enough of them completed, and no process "
                    + "keeps growing."
        })
public final class SoakCommand extends ReportingCommand implements ProofCommand {
    @Mixin private SoakLoadOptions load;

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
                    "An idle sandbox is stopped after this; short ones give cold starts (default: ${DEFAULT-VALUE}).")
    private Duration keepAlive;

    @Option(
            names = "--deadline",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "Every call has an end by then (default: ${DEFAULT-VALUE}).")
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
                "Write total latencies as a percentile distribution of HdrHistogram, in microseconds; beside FILE also "
                        + "the parts, with -warm, -cold, -queued and -placement before the ending."
            })
    private Path hgrm;

    @Option(
            names = "--hlog",
            paramLabel = "FILE",
            description = {
                "Write the latencies of every second (of every 10 s beyond an hour) as an interval log of HdrHistogram, in "
                        + "nanoseconds, tagged total and placement."
            })
    private Path hlog;

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description =
                    "Draw latencies, rate and what the processes hold over time, as .png or .svg.")
    private Path plot;

    @Option(
            names = "--history",
            paramLabel = "DIR",
            description = {
                "Record every call in DIR, and check all that is there at the end. Workers record into it with --start, and "
                        + "where 'berth cluster start --history' made it (its DIR/history); else only calls are checked. Takes about "
                        + "320 bytes a call on disk."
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
        load.check();
        connection.typedOnly();
        cluster.check(connection.isLocal());
        final SoakSettings settings =
                SoakSettings.of(
                        s -> {
                            s.schedule = load.schedule();
                            s.ratePerSecond = load.rate;
                            s.warmUp = load.warmUp;
                            s.length = load.length;
                            s.tenants = load.tenants;
                            s.startUp = startUp;
                            s.keepAlive = keepAlive;
                            s.deadline = deadline;
                            s.payloadBytes = load.payloadBytes;
                            s.seed = load.seed;
                            s.history = history;
                            s.intervalLog = hlog;
                            s.maintenance = cluster.maintenance(load);
                        });
        final SoakResult result = cluster.starts() ? onOwn(settings) : onRunning(settings);
        result.print(out);
        writeJson(result.toMap());
        if (hgrm != null) {
            result.writeHistograms(hgrm);
        }
        if (plot != null) {
            SoakPlot.write(plot, result);
        }
        if (!result.holds(minCompletedPercent)) {
            throw new CheckFailed(result.complaint(minCompletedPercent));
        }
    }

    private SoakResult onRunning(final SoakSettings settings) {
        final ClusterHandle handle = connection.handle();
        nameCell(connection.name());
        final SoakTool tool = new SoakTool(settings, connection.localCluster(), output.progress());
        try (Cleanup cleanup = new Cleanup("berth-end-soak", tool::close)) {
            return tool.run(handle, connection.timeout());
        }
    }

    private SoakResult onOwn(final SoakSettings settings) {
        final SoakTool tool = new SoakTool(settings, null, output.progress());
        try (Cleanup cleanup = new Cleanup("berth-end-soak", tool::close)) {
            return tool.runOnOwn(cluster.context(), connection.timeout());
        }
    }
}
