package io.berth.proof.replay;

import io.berth.proof.output.PlotFile;
import io.berth.proof.replay.ReplayMinutes.Minute;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.knowm.xchart.XYChart;

/** Plots a replay's calls, cold starts, placement latency and send delay per trace minute. */
final class ReplayPlot {
    private static final int WIDTH = 1_000;
    private static final int HEIGHT = 420;
    private static final double NS_PER_MS = 1e6;
    private static final double LEAST_MS = 0.01;

    private final int fromMinute;
    private final List<Minute> minutes;

    private ReplayPlot(final int fromMinute, final List<Minute> minutes) {
        this.fromMinute = fromMinute;
        this.minutes = minutes;
    }

    static void write(
            final Path file, final int fromMinute, final List<Minute> minutes, final String title) {
        PlotFile.write(file, 2, () -> new ReplayPlot(fromMinute, minutes).charts(title));
    }

    private List<XYChart> charts(final String title) {
        final XYChart counts = chart(title, "invocations per minute");
        add(counts, "sent", Minute::sent);
        add(counts, "completed", Minute::completed);
        add(counts, "not completed", Minute::rejected);
        final XYChart cold = chart("cold starts", "placements per minute");
        add(cold, "cold", Minute::cold);
        final XYChart placements = chart("scheduled start to placement", "ms");
        PlotFile.logarithmic(placements, LEAST_MS);
        add(placements, "p50", minute -> ms(minute.placementP50Ns()));
        add(placements, "p99", minute -> ms(minute.placementP99Ns()));
        final XYChart lateness = chart("load generator delay", "maximum per minute, ms");
        PlotFile.logarithmic(lateness, LEAST_MS);
        add(lateness, "late", minute -> ms(minute.mostLateNs()));
        return List.of(counts, cold, placements, lateness);
    }

    private static double ms(final long ns) {
        return Math.max(LEAST_MS, ns / NS_PER_MS);
    }

    private static XYChart chart(final String title, final String yTitle) {
        final XYChart chart = PlotFile.chart(WIDTH, HEIGHT, title, "minute of the trace", yTitle);
        PlotFile.legendBelow(chart);
        return chart;
    }

    private void add(final XYChart chart, final String name, final ToDoubleFunction<Minute> value) {
        PlotFile.addLine(
                chart,
                name,
                IntStream.range(0, minutes.size()).mapToDouble(i -> fromMinute + i).toArray(),
                minutes.stream().mapToDouble(value).toArray());
    }
}
