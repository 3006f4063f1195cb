package io.berth.proof.command;

import static io.berth.proof.balance.CostBench.BASELINE;
import static io.berth.proof.balance.CostBench.BERTH;
import static io.berth.proof.balance.CostBench.NGINX;

import io.berth.bench.latency.PairedRatio;
import io.berth.bench.latency.RoundRunner.Results;
import io.berth.bench.latency.ThreadTimes;
import io.berth.errors.UserError;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.Machine;
import io.berth.ops.output.TextTable;
import io.berth.proof.balance.CostBench;
import io.berth.proof.balance.CostBench.Sample;
import io.berth.proof.balance.CostPlot;
import io.berth.proof.balance.Host;
import io.berth.proof.balance.Part;
import io.berth.proof.output.PlotFile;
import io.berth.text.PlainText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth bench cost}. */
@Command(
        name = "cost",
        description = {
            "Measures the latency, CPU time and context switches of a call, in turns with nginx and another build.",
            "It starts local clusters with default settings, and takes 4 to 9 minutes. It needs Linux, wrk, nginx and node. Exits with 1 when a call fails."
        })
final class BenchCostCommand extends ReportingCommand {
    private final List<Row> rows = new ArrayList<>();

    @Option(
            names = "--baseline",
            paramLabel = "BERTH",
            description = "The berth command of the build to compare with.")
    private Path baseline;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Measured rounds of each case, 5 to 1000 (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--turn",
            paramLabel = "TIME",
            defaultValue = "2s",
            description =
                    "Length of a turn, in whole seconds from 1s to 60s (default: ${DEFAULT-VALUE}).")
    private Duration turn;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            defaultValue = "60s",
            description =
                    "Time at 200 calls/s before the first case; later warm-ups grow with it (default: ${DEFAULT-VALUE}).")
    private Duration warmUp;

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description =
                    "Also measures p50 and p99 at rising rates, and plots them as .png or .svg.")
    private Path plot;

    /** A figure of this build, and its ratios to those servers that have such a figure. */
    private record Row(
            String name, String figure, PairedRatio berth, Map<String, PairedRatio> ratios) {
        String ratioTo(final String server) {
            return ratios.containsKey(server) ? ratios.get(server).text() : "-";
        }
    }

    @Override
    protected void execute() {
        BenchInTurnsCommand.checkTurns(rounds, warmUp);
        BenchBalanceCommand.checkTurn(turn);
        BenchColdCommand.checkBaseline(baseline);
        PlotFile.checkEnding(plot);
        final CostBench.Report report = measure();
        final Map<String, Map<String, ThreadTimes.Cost>> costs = new LinkedHashMap<>();
        report.cases()
                .forEach(
                        (name, results) ->
                                results.turns()
                                        .forEach(
                                                (server, samples) ->
                                                        costs.put(
                                                                name + ", " + server,
                                                                ThreadTimes.medians(
                                                                        samples.stream()
                                                                                .map(Sample::costs)
                                                                                .toList()))));
        report.cases().forEach(this::addRows);
        out.println("machine: " + Machine.describe());
        out.println("intervals: " + PairedRatio.METHOD);
        final CostTable table = new CostTable();
        costs.forEach(table::add);
        table.print(out);
        TextTable.of(rows)
                .column("case", Row::name)
                .column("figure", Row::figure)
                .column(BERTH, row -> PlainText.number(row.berth.median()))
                .column("to nginx", row -> row.ratioTo(NGINX))
                .column("to baseline", row -> row.ratioTo(BASELINE))
                .print(out);
        writeJson(Map.of("machine", Machine.describe(), "figures", rows, "costs", costs));
        if (plot != null) {
            CostPlot.write(plot, report.curve());
        }
    }

    private CostBench.Report measure() {
        final Host host = Host.local();
        host.missingProgram(Part.NGINX)
                .ifPresent(
                        missing -> {
                            throw new UserError("this benchmark " + missing);
                        });
        final CostBench.Settings settings =
                new CostBench.Settings(
                        baseline,
                        rounds,
                        (int) turn.toSeconds(),
                        (int) warmUp.toSeconds(),
                        plot != null);
        return Benchmarks.measure(
                output, steps -> new CostBench(host, settings, steps), CostBench::run);
    }

    private void addRows(final String name, final Results<String, Sample> results) {
        addRow(name, "calls/s", results, sample -> sample.turn().callsPerSecond());
        addRow(name, "p50 ms", results, sample -> sample.turn().p50Ms());
        addRow(name, "p99 ms", results, sample -> sample.turn().p99Ms());
        addRow(
                name,
                "CPU us, worker and front end",
                results,
                sample -> sample.cpuUs("worker", "front-end", NGINX));
        addRow(name, "CPU us, all processes", results, sample -> sample.cpuUs(""));
    }

    private void addRow(
            final String name,
            final String label,
            final Results<String, Sample> results,
            final ToDoubleFunction<Sample> figure) {
        final Map<String, PairedRatio> ratios = new LinkedHashMap<>();
        for (final String server : results.turns().keySet()) {
            if (Arrays.stream(results.figures(server, figure)).allMatch(value -> value > 0)) {
                ratios.put(server, results.ratio(BERTH, server, figure));
            }
        }
        if (ratios.remove(BERTH) != null) {
            rows.add(new Row(name, label, results.median(BERTH, figure), ratios));
        }
    }
}
