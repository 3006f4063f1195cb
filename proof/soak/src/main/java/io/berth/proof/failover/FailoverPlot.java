package io.berth.proof.failover;

import io.berth.proof.output.PlotFile;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.knowm.xchart.XYChart;

/** Plots placement latency over time, and marks the injected faults. */
public final class FailoverPlot {
    private static final int WIDTH = 1_800;
    private static final int HEIGHT = 700;
    private static final double NS_PER_S = 1e9;
    private static final double NS_PER_MS = 1e6;
    private static final double LEAST_MS = 0.1;

    private FailoverPlot() {}

    public static void write(final Path file, final FailoverReport report) {
        PlotFile.write(file, 1, () -> List.of(chart(report)));
    }

    private static XYChart chart(final FailoverReport report) {
        final LatencySeries series = report.series();
        final XYChart chart =
                PlotFile.chart(
                        WIDTH,
                        HEIGHT,
                        report.title(),
                        String.format(
                                Locale.ROOT,
                                "scheduled start of the call, s (worst of each %.0f ms)",
                                series.stepNs() / NS_PER_MS),
                        "time to placement, ms");
        PlotFile.logarithmic(chart, LEAST_MS);
        PlotFile.legendBelow(chart);
        final long[] worstNs = series.worstNs();
        final int[] steps =
                IntStream.range(0, worstNs.length).filter(i -> worstNs[i] > 0).toArray();
        final double[] ms =
                Arrays.stream(steps)
                        .mapToDouble(i -> Math.max(LEAST_MS, worstNs[i] / NS_PER_MS))
                        .toArray();
        PlotFile.addLine(
                chart,
                "placement",
                Arrays.stream(steps).mapToDouble(i -> i * series.stepNs() / NS_PER_S).toArray(),
                ms);
        final List<FailoverRound> rounds = report.rounds();
        PlotFile.addMarks(
                chart,
                report.settings().action(),
                rounds.stream()
                        .mapToDouble(round -> (round.strikeNs() - series.startNs()) / NS_PER_S)
                        .toArray(),
                LEAST_MS,
                Arrays.stream(ms).max().orElse(LEAST_MS));
        return chart;
    }
}
