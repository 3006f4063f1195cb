package io.berth.proof.command;

import io.berth.errors.Failure;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.Machine;
import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import io.berth.proof.snapshot.SnapshotBench;
import io.berth.proof.snapshot.SnapshotPause;
import io.berth.proof.snapshot.SnapshotResult;
import io.berth.proof.snapshot.SnapshotSettings;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth bench snapshot}. */
@Command(
        name = "snapshot",
        description = {
            "Measures how long a client waits while a cluster of real processes takes a snapshot.",
            "Fills a cluster with sandboxes and takes snapshots while a client calls at a constant"
                    + " rate. Reports how long calls wait for placement. Exits with 1 if an"
                    + " election is held or an invocation is lost."
        })
public final class BenchSnapshotCommand extends ReportingCommand {
    private static final double NS_PER_MS = 1e6;

    @Option(
            names = "--sandboxes",
            paramLabel = "N",
            defaultValue = "100000",
            description = "Number of sandboxes, 1 to 450000 (default: ${DEFAULT-VALUE}).")
    public int sandboxes;

    @Option(
            names = "--functions",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Number of functions, 1 to 10000 (default: ${DEFAULT-VALUE}).")
    public int functions;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            defaultValue = "dev",
            description = "Node threading profile: dev or low-latency (default: ${DEFAULT-VALUE}).")
    public String profile;

    @Option(
            names = "--failover-profile",
            paramLabel = "NAME",
            defaultValue = "default",
            description = "Failover timeouts: default or fast (default: ${DEFAULT-VALUE}).")
    public String failoverProfile;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "200",
            description = "Invocations per second, 1 to 10000 (default: ${DEFAULT-VALUE}).")
    public int ratePerSecond;

    @Option(
            names = "--snapshots",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of snapshots, 1 to 20 (default: ${DEFAULT-VALUE}).")
    public int snapshots;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Keep logs and data in DIR (default: a temporary directory).")
    public Path directory;

    @Override
    protected void execute() {
        final SnapshotSettings settings = Checks.settings(SnapshotSettings.class, this);
        out.println("machine: " + Machine.describe());
        final SnapshotResult result =
                Benchmarks.measure(
                        output, steps -> new SnapshotBench(settings, steps), SnapshotBench::run);
        print(result);
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("machine", Machine.describe());
        report.put("profile", profile);
        report.put("failoverProfile", failoverProfile);
        report.put("functions", functions);
        report.put("ratePerSecond", ratePerSecond);
        report.putAll(result.toMap());
        writeJson(report);
        if (!result.isSound()) {
            throw new Failure(
                    result.completed()
                            + " of "
                            + result.invocations()
                            + " invocations completed; see the table for elections");
        }
    }

    private void print(final SnapshotResult result) {
        out.printf(
                "%d sandboxes (created in %d ms), profile %s, failover profile %s,"
                        + " %d invocations/s%n",
                result.sandboxes(), result.fillMs(), profile, failoverProfile, ratePerSecond);
        final AtomicInteger number = new AtomicInteger();
        TextTable.of(result.pauses())
                .column("snapshot", pause -> number.incrementAndGet())
                .column("duration ms", pause -> ms(pause.tookNs()))
                .column("median ms before", pause -> ms(pause.medianBeforeNs()))
                .column("longest ms before", pause -> ms(pause.longestBeforeNs()))
                .column("longest ms", pause -> ms(pause.longestNs()))
                .column("elections", SnapshotPause::elections)
                .print(out);
        out.printf(
                "longest snapshot time: %d ms in the state machine, %d ms in a"
                        + " whole node; %d of %d invocations completed%n",
                result.serviceMs(), result.totalMs(), result.completed(), result.invocations());
    }

    private static String ms(final long ns) {
        return ReportText.tenths(ns / NS_PER_MS);
    }
}
