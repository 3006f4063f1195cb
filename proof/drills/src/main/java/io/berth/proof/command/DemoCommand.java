package io.berth.proof.command;

import io.berth.concurrent.Cleanup;
import io.berth.errors.Failure;
import io.berth.ops.ProofCommand;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.local.ClassArchive;
import io.berth.ops.output.JsonReport;
import io.berth.proof.demo.Demo;
import io.berth.proof.demo.DemoReport;
import io.berth.proof.harness.BookingOptions;
import io.berth.proof.output.PlotFile;
import io.berth.proof.trace.AzureTraceReader;
import io.berth.proof.trace.ReplayPlan;
import io.berth.proof.trace.ReplaySettings;
import io.berth.proof.trace.Trace;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth demo}. */
@Command(
        name = "demo",
        description = {
            "Replays a real cloud's load on a local cluster and kills the leader, then all nodes.",
            "Starts nodes and workers on this machine and replays part of a public trace. Kills"
                    + " the leader halfway, restarts it, and accounts for every invocation."
                    + " Beside it, measures a warm call, a replicated decision and a bare round trip."
                    + " Then kills all nodes for 10 s under a steady load, and reports what was"
                    + " served. Takes about 90 s, and removes the cluster afterwards.",
            "Exits with 1 if an invocation is lost, a slot is granted twice, the nodes' digests"
                    + " differ, the recorded history violates a guarantee, or fewer than 99.5 %%"
                    + " of the invocations, or of the warm calls without nodes, complete."
        })
public final class DemoCommand extends ReportingCommand implements ProofCommand {
    private static final long MINUTE_MS = 60_000;

    @Option(
            names = "--factor",
            paramLabel = "N",
            defaultValue = "30",
            description =
                    "Speed-up of arrivals, run times and keep-alive (default: ${DEFAULT-VALUE}).")
    private int factor;

    @Option(
            names = "--from",
            paramLabel = "MINUTE",
            defaultValue = "300",
            description =
                    "First minute of the trace to replay, from 0 (default: ${DEFAULT-VALUE}).")
    private int fromMinute;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            defaultValue = "20",
            description = "Minutes of the trace to replay (default: ${DEFAULT-VALUE}).")
    private int minutes;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description = "Random seed for arrivals and run times (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--trace",
            paramLabel = "DIR",
            description =
                    "Directory of a trace in the Azure Functions 2019 format (default: the bundled"
                            + " sample).")
    private Path trace;

    @Option(
            names = "--failover-profile",
            paramLabel = "NAME",
            defaultValue = "default",
            description = "Failover timeouts: default or fast (default: ${DEFAULT-VALUE}).")
    private String failoverProfile;

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description = "Also plot the latency around the kill to FILE, .png or .svg.")
    private Path plot;

    @Option(names = "--no-kill", hidden = true, description = "Do not kill any node.")
    private boolean noKill;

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
        Checks.check(plot == null || !noKill, "--plot needs the kill: omit --no-kill");
        final ReplayPlan plan = plan();
        ClassArchive.neverMake();
        final Demo demo = new Demo(plan, failoverProfile, !noKill, keep, out, output.progress());
        final DemoReport report;
        try (Cleanup cleanup = new Cleanup("berth-end-demo", demo::close)) {
            report = demo.run();
        }
        report.print(out);
        writeJson(report.toMap());
        if (plot != null) {
            report.probes().kill().plot().write(plot);
        }
        if (!report.holds()) {
            throw new Failure("the demo failed: " + report.complaint());
        }
    }

    private ReplayPlan plan() {
        final Trace source =
                trace == null
                        ? AzureTraceReader.readBundled()
                        : AzureTraceReader.readDirectory(trace);
        return Checks.valid(
                () ->
                        ReplayPlan.of(
                                source,
                                ReplaySettings.of(
                                        s -> {
                                            s.fromMinute = fromMinute;
                                            s.minutes = minutes;
                                            s.factor = factor;
                                            s.seed = seed;
                                            s.runCapMs = 4 * MINUTE_MS;
                                            s.keepAliveMs = 10 * MINUTE_MS;
                                            s.startUpMs = 1_000;
                                        })));
    }
}
