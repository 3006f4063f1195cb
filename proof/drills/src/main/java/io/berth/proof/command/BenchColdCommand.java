package io.berth.proof.command;

import io.berth.bench.latency.LatencyPlan;
import io.berth.bench.latency.PairedRatio;
import io.berth.concurrent.Cleanup;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.MegabytesConverter;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.Choices;
import io.berth.ops.output.Machine;
import io.berth.ops.output.ProgressLine;
import io.berth.ops.output.TextTable;
import io.berth.proof.cold.ColdBench;
import io.berth.proof.cold.ColdBench.Part;
import io.berth.proof.cold.ColdFunction;
import io.berth.proof.cold.ColdRow;
import io.berth.worker.runtime.HostPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth bench cold}. */
@Command(
        name = "cold",
        description = {
            "Measures cold calls over HTTP, optionally in turns with another build of Berth.",
            "Each build runs one node, one worker and one front end with default settings. It needs python3 and node, "
                    + "and exits with 1 when a call fails. Nothing else should run on the machine meanwhile."
        })
final class BenchColdCommand extends ReportingCommand {
    @Option(
            names = "--baseline",
            paramLabel = "BERTH",
            description = "The berth command of the build to compare with.")
    private Path baseline;

    @Option(
            names = "--only",
            paramLabel = "A,B,…",
            description =
                    "Only these parts: python, node, java, burst, new-worker (default: all, or none with --function).")
    private String only;

    @Option(
            names = "--function",
            paramLabel = "ZIP,RUNTIME,HANDLER[,EVENT_FILE]",
            description =
                    "Measure your own function, such as app.zip,python,app.handler,event.json; repeatable.")
    private List<String> functions = new ArrayList<>();

    @Option(
            names = "--memory",
            paramLabel = "MB",
            defaultValue = "128",
            converter = MegabytesConverter.class,
            description = "Memory of each --function, in MB (default: ${DEFAULT-VALUE}).")
    private int memoryMb;

    @Option(
            names = "--starts",
            paramLabel = "N",
            defaultValue = "15",
            description = "Cold calls of each function, 5 to 1000 (default: ${DEFAULT-VALUE}).")
    private int starts;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Bursts, and new workers, 5 to 100 (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--settle",
            paramLabel = "TIME",
            defaultValue = "3s",
            description =
                    "Time for background work, after a function's warm-up and after a new worker has registered (default: ${DEFAULT-VALUE}).")
    private Duration settle;

    @Override
    protected void execute() {
        Checks.range("--starts", starts, LatencyPlan.LEAST_ROUNDS, 1_000);
        Checks.range("--rounds", rounds, LatencyPlan.LEAST_ROUNDS, 100);
        Checks.range("--memory", memoryMb, 128, 4_096);
        checkBaseline(baseline);
        final List<Part> parts = parts();
        final List<ColdFunction> own =
                functions.stream().map(text -> ColdFunction.parse(text, memoryMb)).toList();
        parts.forEach(BenchColdCommand::requireInterpreter);

        final ProgressLine progress = output.progress();
        final ColdBench bench =
                new ColdBench(
                        new ColdBench.Settings(baseline, starts, rounds, settle), progress::update);
        try (Cleanup cleanup = new Cleanup("berth-end-bench", bench::close)) {
            bench.run(parts, own);
        } catch (final IOException ex) {
            throw new Failure(Errors.reason(ex), ex);
        } finally {
            progress.clear();
            if (!bench.rows().isEmpty()) {
                print(bench.rows());
            }
        }
        writeJson(Map.of("machine", Machine.describe(), "rows", bench.rows()));
    }

    private List<Part> parts() {
        if (only == null) {
            return functions.isEmpty() ? Choices.of(Part.class) : List.of();
        }
        return Benchmarks.parts(Part.class, only);
    }

    private static void requireInterpreter(final Part part) {
        final String program = part == Part.NODE ? "node" : "python3";
        Checks.check(
                part == Part.JAVA || !HostPrograms.onPath(program).isEmpty(),
                "the part %s needs %s: install it, or choose other parts with --only"
                        .formatted(Choices.nameOf(part), program));
    }

    private void print(final List<ColdRow> rows) {
        out.println("machine: " + Machine.describe());
        out.println("figures are medians with 90 % intervals; a ratio compares turns of one round");
        TextTable.of(rows)
                .column("case", ColdRow::name)
                .column("ms", row -> milliseconds(row.ms()))
                .column("against", row -> row.against() == null ? "-" : row.against())
                .column("its ms", row -> milliseconds(row.referenceMs()))
                .column("ratio", row -> row.ratio() == null ? "-" : row.ratio().text())
                .print(out);
    }

    private static String milliseconds(final PairedRatio ms) {
        return ms == null
                ? "-"
                : String.format(
                        Locale.ROOT, "%.1f (%.1f to %.1f)", ms.median(), ms.low(), ms.high());
    }

    static void checkBaseline(final Path baseline) {
        Checks.check(
                baseline == null || Files.isRegularFile(baseline) && Files.isExecutable(baseline),
                "--baseline: " + baseline + " is not a program; name the other build's bin/berth");
    }
}
