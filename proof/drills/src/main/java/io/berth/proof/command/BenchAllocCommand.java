package io.berth.proof.command;

import io.berth.errors.Failure;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.Machine;
import io.berth.proof.allocation.AllocationBench;
import io.berth.proof.allocation.AllocationResult;
import io.berth.proof.allocation.AllocationSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth bench alloc}. */
@Command(
        name = "alloc",
        description = {
            "Measures what nodes, workers and the low-level client allocate for a call.",
            "Starts three nodes and three workers and calls one function at a steady rate. For"
                    + " each process, reports bytes per second when idle and under load, bytes per"
                    + " call, and garbage collections.",
            "Exits with 1 when a call does not complete, or with --no-gc when a node collected"
                    + " garbage."
        })
public final class BenchAllocCommand extends ReportingCommand {
    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Calls per second, 1 to 100000 (default: ${DEFAULT-VALUE}).")
    public int ratePerSecond;

    @Option(
            names = "--duration",
            paramLabel = "S",
            defaultValue = "30",
            description = "Seconds to measure (default: ${DEFAULT-VALUE}).")
    public int seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            defaultValue = "20",
            description = "Seconds of warm-up at the same rate (default: ${DEFAULT-VALUE}).")
    public int warmUpS;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            defaultValue = "dev",
            description = "Node threading profile: dev or low-latency (default: ${DEFAULT-VALUE}).")
    public String profile;

    @Option(
            names = "--jvm-option",
            paramLabel = "OPTION",
            description = "Extra JVM option for nodes and workers; may be repeated.")
    public List<String> jvmOptions = new ArrayList<>();

    @Option(
            names = "--no-gc",
            description = "Fail if a node collects garbage during the measurement.")
    private boolean noCollection;

    @Override
    protected void execute() {
        final AllocationSettings settings = Checks.settings(AllocationSettings.class, this);
        out.println("machine: " + Machine.describe());
        final AllocationResult result =
                Benchmarks.measure(
                        output,
                        steps -> new AllocationBench(settings, steps),
                        AllocationBench::run);
        result.print(out);
        writeJson(report(settings, result));
        if (result.ended() > 0) {
            throw new Failure(result.ended() + " calls did not complete");
        }
        if (noCollection && result.collectionsOfNodes() > 0) {
            throw new Failure("nodes collected garbage " + result.collectionsOfNodes() + " times");
        }
    }

    private Map<String, Object> report(
            final AllocationSettings settings, final AllocationResult result) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("machine", Machine.describe());
        report.put("profile", profile);
        report.put("jvmOptions", settings.jvmOptions());
        report.put("ratePerS", ratePerSecond);
        report.put("seconds", seconds);
        report.putAll(result.toMap());
        return report;
    }
}
