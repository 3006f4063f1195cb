package io.berth.proof.output;

import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.proof.load.LatencySummary;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Plots latency by percentile on logarithmic axes, as an SVG file of a few kilobytes. The lines
 * differ in dashes as well as colour. XChart cannot label a logarithmic axis with percentiles.
 */
public final class PercentilePlot {
    private static final int LEFT = 76;
    private static final int RIGHT = 680;
    private static final int TOP = 70;
    private static final int BOTTOM = 370;
    private static final int LEGEND_STEP = 155;
    private static final int POINTS_PER_DECADE = 16;
    private static final List<String> STROKES =
            List.of(
                    "stroke='#000'",
                    "stroke='#0072b2' stroke-dasharray='9 5'",
                    "stroke='#d55e00' stroke-dasharray='2 3'",
                    "stroke='#009e73' stroke-dasharray='10 3 2 3'");

    private final StringBuilder svg = new StringBuilder();
    private final Map<String, LatencySummary> lines = new LinkedHashMap<>();

    /** The number of nines of the highest percentile on the axis: 3 for p99.9. */
    private int nines = 1;

    /** The ends of the latency axis, as powers of ten of microseconds. */
    private int lowest = 3;

    private int highest = 1;

    private PercentilePlot(final Map<String, LatencySummary> latencies) {
        latencies.forEach(
                (name, line) -> {
                    if (line.count() > 0) {
                        lines.put(name, line);
                        nines = Math.max(nines, (int) Math.ceil(Math.log10(line.count())));
                        lowest = Math.min(lowest, (int) log(line.percentileUs(0)));
                        highest = Math.max(highest, (int) log(line.maxUs()) + 1);
                    }
                });
        highest = Math.max(highest, lowest + 1);
    }

    /** Writes a line for each of up to four distributions. No text may contain XML's markup. */
    public static void write(
            final Path file, final String title, final Map<String, LatencySummary> latencies) {
        try {
            Files.writeString(file, new PercentilePlot(latencies).draw(title));
        } catch (final IOException ex) {
            throw new UserError("cannot write " + file + ": " + Errors.reason(ex), ex);
        }
    }

    private String draw(final String title) {
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' width='720' height='430' viewBox='0 0 720 430'");
        add("  font-family='sans-serif' font-size='13' text-anchor='middle'>");
        add("<rect width='720' height='430' fill='#fff'/>");
        add("<text x='378' y='24' font-size='15' font-weight='bold'>%s</text>", title);
        drawAxes();
        int index = 0;
        for (final Map.Entry<String, LatencySummary> line : lines.entrySet()) {
            drawLine(index++, line.getKey(), line.getValue());
        }
        add("</svg>");
        return svg.toString();
    }

    private void drawAxes() {
        final BigDecimal hundred = BigDecimal.valueOf(100);
        for (int nine = 0; nine <= nines; nine++) {
            final String label =
                    nine == 0 ? "min" : "p" + plain(hundred.subtract(hundred.movePointLeft(nine)));
            add("<path d='M%.1f %d V%d' stroke='#bbb'/>", x(nine), TOP, BOTTOM);
            add("<text x='%.1f' y='%d'>%s</text>", x(nine), BOTTOM + 20, label);
        }
        add("<path d='M%.1f %d V%d' stroke='#e4e4e4'/>", x(log(2)), TOP, BOTTOM);
        add("<text x='%.1f' y='%d'>p50</text>", x(log(2)), TOP - 4);
        for (int power = lowest; power <= highest; power++) {
            for (final int factor : power < highest ? List.of(1, 2, 5) : List.of(1)) {
                final double y = y(power + log(factor));
                final String ms = plain(BigDecimal.valueOf(factor).scaleByPowerOfTen(power - 3));
                add(
                        "<path d='M%d %.1f H%d' stroke='%s'/>",
                        LEFT, y, RIGHT, factor == 1 ? "#bbb" : "#e4e4e4");
                add("<text x='%d' y='%.1f' text-anchor='end'>%s</text>", LEFT - 8, y + 4, ms);
            }
        }
        add("<text x='378' y='416'>percentile</text>");
        add("<text transform='translate(20 220) rotate(-90)'>latency, ms</text>");
    }

    /** The line ends at the percentile above which only one call lies. */
    private void drawLine(final int index, final String name, final LatencySummary line) {
        final double last = log(line.count());
        final StringBuilder points = new StringBuilder();
        for (int i = 0; i <= Math.ceil(last * POINTS_PER_DECADE); i++) {
            final double nine = Math.min(last, (double) i / POINTS_PER_DECADE);
            final long us = line.percentileUs(100 - 100 / Math.pow(10, nine));
            points.append(String.format(Locale.ROOT, " %.1f,%.1f", x(nine), y(log(us))));
        }
        final String stroke = "fill='none' stroke-width='2' " + STROKES.get(index);
        final int left = LEFT + index * LEGEND_STEP;
        add("<polyline points='%s' %s/>", points.substring(1), stroke);
        add("<path d='M%d 42 h32' %s/>", left, stroke);
        add("<text x='%d' y='46' text-anchor='start'>%s</text>", left + 38, name);
    }

    private double x(final double nine) {
        return LEFT + (RIGHT - LEFT) * nine / nines;
    }

    private double y(final double power) {
        return BOTTOM - (BOTTOM - TOP) * (power - lowest) / (highest - lowest);
    }

    private static double log(final long value) {
        return Math.log10(Math.max(1, value));
    }

    private static String plain(final BigDecimal number) {
        return number.stripTrailingZeros().toPlainString();
    }

    private void add(final String format, final Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
