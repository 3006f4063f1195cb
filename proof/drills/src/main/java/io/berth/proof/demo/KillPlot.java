package io.berth.proof.demo;

import io.berth.proof.load.LoadCall;
import io.berth.proof.output.PlotFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.knowm.xchart.XYChart;

/**
 * The worst latency of the probes' calls in each 50 ms, from a second before the leader's death on.
 */
public final class KillPlot {
    private static final long STEP_NS = 50_000_000;
    private static final int STEPS_BEFORE = 20;
    private static final int STEPS = 61;
    private static final double LEAST_MS = 0.1;

    /** The rows of the text plot, a decade apart. */
    private static final List<String> ROWS = List.of("0.1 ms", "1 ms", "10 ms", "100 ms", "1 s");

    private final double[] warmMs;
    private final double[] loggedMs;

    private KillPlot(final double[] warmMs, final double[] loggedMs) {
        this.warmMs = warmMs;
        this.loggedMs = loggedMs;
    }

    static KillPlot of(final List<LoadCall> warm, final List<LoadCall> logged, final long killNs) {
        return new KillPlot(worstMs(warm, killNs), worstMs(logged, killNs));
    }

    /** Returns 0 for a step without calls. */
    private static double[] worstMs(final List<LoadCall> calls, final long killNs) {
        final double[] worst = new double[STEPS];
        for (final LoadCall call : calls) {
            final long step = Math.floorDiv(call.startNs() - killNs, STEP_NS) + STEPS_BEFORE;
            if (step >= 0 && step < STEPS) {
                worst[(int) step] =
                        Math.max(worst[(int) step], Math.max(LEAST_MS, call.lengthNs() / 1e6));
            }
        }
        return worst;
    }

    /** Returns the plot as lines of ASCII, at most 72 columns wide. */
    List<String> lines() {
        final List<String> lines = new ArrayList<>();
        for (int row = ROWS.size() - 1; row >= 0; row--) {
            final StringBuilder line = new StringBuilder("%8s |".formatted(ROWS.get(row)));
            for (int step = 0; step < STEPS; step++) {
                final boolean isWarm = rowOf(warmMs[step]) == row;
                final boolean isLogged = rowOf(loggedMs[step]) == row;
                line.append(isWarm && isLogged ? '*' : isLogged ? 'x' : isWarm ? '.' : ' ');
            }
            lines.add(line.toString().stripTrailing());
        }
        lines.add(
                " ".repeat(9)
                        + "+"
                        + "%-20s%-20s%-18s%s"
                                .formatted("-1 s ", " kill ", " +1 s ", "+2 s")
                                .replaceAll("(?<= ) ", "-"));
        return lines;
    }

    private static int rowOf(final double ms) {
        return ms == 0
                ? -1
                : (int) Math.min(ROWS.size() - 1, Math.round(Math.log10(ms / LEAST_MS)));
    }

    /** Draws the plot into a PNG or SVG file. */
    public void write(final Path file) {
        PlotFile.write(file, 1, () -> List.of(chart()));
    }

    private XYChart chart() {
        final XYChart chart =
                PlotFile.chart(
                        1_000,
                        420,
                        "Latency of empty calls around the death of the leader",
                        "start of the call, s after the kill (worst of each 50 ms)",
                        "ms");
        PlotFile.logarithmic(chart, LEAST_MS);
        PlotFile.legendBelow(chart);
        addLine(chart, "logged call", loggedMs);
        addLine(chart, "warm call", warmMs);
        PlotFile.addMarks(
                chart,
                "SIGKILL",
                new double[] {0},
                LEAST_MS,
                Math.max(1_000, Arrays.stream(loggedMs).max().orElse(0)));
        return chart;
    }

    private static void addLine(final XYChart chart, final String name, final double[] ms) {
        final int[] steps = IntStream.range(0, STEPS).filter(step -> ms[step] > 0).toArray();
        PlotFile.addLine(
                chart,
                name,
                Arrays.stream(steps)
                        .mapToDouble(step -> (step - STEPS_BEFORE) * STEP_NS / 1e9)
                        .toArray(),
                Arrays.stream(steps).mapToDouble(step -> ms[step]).toArray());
    }
}
