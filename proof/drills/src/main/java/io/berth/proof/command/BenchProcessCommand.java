package io.berth.proof.command;

import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.Machine;
import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import io.berth.proof.process.ProcessBench;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth bench process}. */
@Command(
        name = "process",
        description = {
            "Measures cold starts and warm calls of functions in processes, each compared with a baseline.",
            "Starts one node and one worker, and calls one at a time. Needs python3."
        })
public final class BenchProcessCommand extends ReportingCommand {
    @Option(
            names = "--starts",
            paramLabel = "N",
            defaultValue = "30",
            description =
                    "Cold starts to measure, 1 to 1000; an equal number runs first as warm-up"
                            + " (default: ${DEFAULT-VALUE}).")
    private int starts;

    @Option(
            names = "--calls",
            paramLabel = "N",
            defaultValue = "10000",
            description =
                    "Warm calls to measure per function, 1 to 1000000; an equal number runs first"
                            + " as warm-up (default: ${DEFAULT-VALUE}).")
    private int calls;

    @Override
    protected void execute() {
        Checks.range("--starts", starts, 1, 1_000);
        Checks.range("--calls", calls, 1, 1_000_000);
        out.println("machine: " + Machine.describe());
        final List<ProcessBench.Row> rows =
                Benchmarks.measure(output, ProcessBench::new, bench -> bench.run(starts, calls));
        TextTable.of(rows)
                .column("what", ProcessBench.Row::what)
                .column("p50 ms", row -> ReportText.decimal(3, row.ms()))
                .column("floor", ProcessBench.Row::floor)
                .column("floor ms", row -> ReportText.decimal(3, row.floorMs()))
                .column("ratio", row -> ReportText.decimal(3, row.ms() / row.floorMs()))
                .column("above ms", row -> ReportText.decimal(3, row.aboveMs()))
                .column(
                        "target",
                        row ->
                                row.allowedMs()
                                        + (row.aboveMs() <= row.allowedMs() ? " met" : " MISSED"))
                .print(out);
        writeJson(Map.of("machine", Machine.describe(), "rows", rows));
    }
}
