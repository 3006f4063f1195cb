package io.berth.proof.command;

import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.Machine;
import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import io.berth.proof.process.PerSandboxBench;
import io.berth.proof.process.PerSandboxBench.Row;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth bench per-sandbox}. */
@Command(
        name = "per-sandbox",
        description = {
            "Measures bursts of calls that each wait 100 ms, in sandboxes that take 64 at once.",
            "The baseline, named floor, uses a synthetic sandbox per call. Starts one node and one"
                    + " worker."
        })
public final class BenchPerSandboxCommand extends ReportingCommand {
    private static final double MAX_RATIO = 1.2;

    @Option(
            names = "--calls",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Calls per burst, 64 to 1024 (default: ${DEFAULT-VALUE}).")
    private int calls;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "15",
            description = "Measured bursts per function, 5 to 1000 (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Override
    protected void execute() {
        Checks.range("--calls", calls, 64, 1_024);
        Checks.range("--rounds", rounds, 5, 1_000);
        out.println("machine: " + Machine.describe());
        final List<Row> rows =
                Benchmarks.measure(
                        output,
                        steps -> new PerSandboxBench(calls, steps),
                        bench -> bench.run(rounds));
        TextTable.of(rows)
                .column("function", Row::function)
                .column("slots", row -> row.sandboxes() + "x" + row.perSandbox())
                .column("p50 ms", row -> ReportText.tenths(row.ms()))
                .column("ratio", row -> row.ratio().text())
                .column("target", BenchPerSandboxCommand::verdict)
                .column("counted MB", Row::countedMb)
                .column("private MB", Row::privateMb)
                .print(out);
        writeJson(Map.of("machine", Machine.describe(), "calls", calls, "rows", rows));
    }

    private static String verdict(final Row row) {
        if (row.perSandbox() == 1) {
            return "-";
        }
        return MAX_RATIO + (row.ratio().median() <= MAX_RATIO ? " met" : " MISSED");
    }
}
