package io.berth.proof.soak;

import io.berth.proof.load.EchoScript;
import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadInterval;
import io.berth.proof.output.PercentilePlot;
import io.berth.proof.output.PlotFile;
import io.berth.proof.watch.WatchedResource;
import io.berth.schemas.protocol.PlacementKind;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.knowm.xchart.XYChart;

/** Plots a soak test's latency, call rate and resource use over time, and marks the failovers. */
public final class SoakPlot {
    private static final int WIDTH = 1_000;
    private static final int HEIGHT = 480;
    private static final double LEAST_MS = 0.1;
    private static final double US_PER_MS = 1e3;
    private static final double S_PER_MINUTE = 60;

    private SoakPlot() {}

    public static void write(final Path file, final SoakResult result) {
        PlotFile.write(file, 2, () -> charts(result));
    }

    /** Plots the latency of the completed calls by percentile. */
    public static void writePercentiles(final Path file, final SoakResult result) {
        final Map<String, LatencySummary> latencies = new LinkedHashMap<>();
        final long all = result.tally().total().count();
        latencies.put(String.format(Locale.ROOT, "%,d calls", all), result.tally().total());
        for (final PlacementKind kind :
                List.of(PlacementKind.WARM, PlacementKind.COLD, PlacementKind.QUEUED)) {
            final LatencySummary part = result.tally().total(kind);
            // A single call makes no line, and the line of all calls is there already.
            if (part.count() > 1 && part.count() < all) {
                latencies.put(
                        String.format(
                                Locale.ROOT,
                                "%,d %s",
                                part.count(),
                                kind.name().toLowerCase(Locale.ROOT)),
                        part);
            }
        }
        final EchoScript script = result.settings().script();
        final String title =
                String.format(
                        Locale.ROOT,
                        "%s calls/s for %,d s%s",
                        result.settings().rate(),
                        result.settings().length().toSeconds(),
                        script == null
                                ? ""
                                : " over HTTP, runtime " + script.name().toLowerCase(Locale.ROOT));
        PercentilePlot.write(file, title, latencies);
    }

    private static List<XYChart> charts(final SoakResult result) {
        return List.of(
                latency(result),
                rate(result.intervals()),
                held("Process memory, MB", result.watch().memoryMb()),
                held("Raft log on disk, MB", result.watch().held(WatchedResource.LOG)),
                held("File handles", result.watch().held(WatchedResource.FILE_HANDLES)),
                held("Off-heap memory, MB", result.watch().held(WatchedResource.OFF_HEAP)));
    }

    private static XYChart latency(final SoakResult result) {
        final XYChart chart =
                chart(
                        String.format(
                                Locale.ROOT,
                                "Latency from scheduled start to result, %s calls/s for %d s",
                                result.settings().rate(),
                                result.settings().length().toSeconds()),
                        "ms");
        PlotFile.logarithmic(chart, LEAST_MS);
        final List<LoadInterval> intervals = result.intervals();
        add(chart, "max", intervals, interval -> ms(interval.maxUs()));
        add(chart, "p99", intervals, interval -> ms(interval.p99Us()));
        add(chart, "p50", intervals, interval -> ms(interval.p50Us()));
        PlotFile.addMarks(
                chart,
                "strike",
                result.strikesS().stream().mapToDouble(at -> at / S_PER_MINUTE).toArray(),
                LEAST_MS,
                intervals.stream().mapToDouble(interval -> ms(interval.maxUs())).max().orElse(1));
        return chart;
    }

    /** Converts to milliseconds, with a lower limit because a logarithmic axis cannot show zero. */
    private static double ms(final long us) {
        return Math.max(LEAST_MS, us / US_PER_MS);
    }

    private static XYChart rate(final List<LoadInterval> intervals) {
        final XYChart chart = chart("Calls per second", "calls/s");
        add(chart, "made", intervals, LoadInterval::sentPerS);
        add(chart, "completed", intervals, LoadInterval::completedPerS);
        add(
                chart,
                "rejected",
                intervals,
                interval -> interval.lengthS() <= 0 ? 0 : interval.rejected() / interval.lengthS());
        return chart;
    }

    private static XYChart held(final String title, final Map<String, List<double[]>> points) {
        final XYChart chart = chart(title, "");
        points.forEach(
                (name, own) ->
                        PlotFile.addLine(
                                chart,
                                name,
                                own.stream()
                                        .mapToDouble(point -> point[0] / S_PER_MINUTE)
                                        .toArray(),
                                own.stream().mapToDouble(point -> point[1]).toArray()));
        return chart;
    }

    private static XYChart chart(final String title, final String y) {
        return PlotFile.chart(WIDTH, HEIGHT, title, "minutes", y);
    }

    private static void add(
            final XYChart chart,
            final String name,
            final List<LoadInterval> intervals,
            final ToDoubleFunction<LoadInterval> value) {
        PlotFile.addLine(
                chart,
                name,
                intervals.stream()
                        .mapToDouble(interval -> interval.fromS() / S_PER_MINUTE)
                        .toArray(),
                intervals.stream().mapToDouble(value).toArray());
    }
}
