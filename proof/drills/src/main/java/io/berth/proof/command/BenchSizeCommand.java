package io.berth.proof.command;

import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.Machine;
import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import io.berth.proof.size.SizeBench;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth bench size}. */
@Command(
        name = "size",
        description = {
            "Measures the start and memory of the smallest set-up, and the CPU time of an idle local cluster.",
            "It needs Linux, and takes about 4 minutes. Nothing else should run on the machine meanwhile."
        })
final class BenchSizeCommand extends ReportingCommand {
    @Option(
            names = "--baseline",
            paramLabel = "BERTH",
            description = "The berth command of the build to compare with.")
    private Path baseline;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Measured starts, 1 to 100 (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--rest",
            paramLabel = "TIME",
            defaultValue = "60s",
            description =
                    "How long a cluster is idle before it is measured for half that time (default: ${DEFAULT-VALUE}).")
    private Duration rest;

    @Override
    protected void execute() {
        Checks.range("--rounds", rounds, 1, 100);
        BenchColdCommand.checkBaseline(baseline);
        // The launcher's options and class archives are part of what is measured.
        final Path lib =
                Path.of(System.getProperty("java.class.path").split(File.pathSeparator)[0])
                        .toAbsolutePath()
                        .getParent();
        final Path own = lib.resolveSibling("bin").resolve("berth");
        Checks.check(
                Files.isExecutable(own),
                "this benchmark needs the berth command of a distribution");
        final List<Path> builds = baseline == null ? List.of(own) : List.of(own, baseline);
        final List<SizeBench.Row> rows =
                Benchmarks.measure(
                        output,
                        steps -> new SizeBench(builds, rounds, rest, steps),
                        SizeBench::run);
        out.println("machine: " + Machine.describe());
        TextTable.of(rows)
                .column("build", SizeBench.Row::build)
                .column("ms until it serves", row -> Math.round(row.startMs()))
                .column("memory MB", row -> Math.round(row.memoryMb()))
                .column("idle cluster, % of a core", row -> ReportText.tenths(row.idlePercent()))
                .print(out);
        writeJson(Map.of("machine", Machine.describe(), "builds", rows));
    }
}
