package io.berth.proof.balance;

import io.berth.bench.latency.RoundRunner.Results;
import io.berth.proof.balance.CostBench.Sample;
import io.berth.proof.output.PlotFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.knowm.xchart.XYChart;

/** Plots p50 and p99 against the offered rate, with a line for each server. */
public final class CostPlot {
    private static final int WIDTH = 520;
    private static final int HEIGHT = 380;

    private CostPlot() {}

    public static void write(final Path file, final Map<Integer, Results<String, Sample>> curve) {
        PlotFile.write(
                file,
                2,
                () ->
                        List.of(
                                chart("p50", curve, sample -> sample.turn().p50Ms()),
                                chart("p99", curve, sample -> sample.turn().p99Ms())));
    }

    private static XYChart chart(
            final String title,
            final Map<Integer, Results<String, Sample>> curve,
            final ToDoubleFunction<Sample> ms) {
        final XYChart chart =
                PlotFile.chart(WIDTH, HEIGHT, title, "offered calls/s", "latency, ms");
        PlotFile.logarithmic(chart, 0.1);
        // The medians lie within one power of ten, which would leave the axis with one label.
        chart.getStyler().setYAxisLogarithmicDecadeOnly(false);
        PlotFile.legendBelow(chart);
        final double[] rates = curve.keySet().stream().mapToDouble(rate -> rate).toArray();
        for (final String server : curve.values().iterator().next().turns().keySet()) {
            PlotFile.addLine(
                    chart,
                    server,
                    rates,
                    curve.values().stream()
                            .mapToDouble(turns -> turns.median(server, ms).median())
                            .toArray());
        }
        return chart;
    }
}
