package io.berth.proof.output;

import de.erichseifert.vectorgraphics2d.VectorGraphics2D;
import de.erichseifert.vectorgraphics2d.svg.SVGProcessor;
import de.erichseifert.vectorgraphics2d.util.PageSize;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import javax.imageio.ImageIO;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYChartBuilder;
import org.knowm.xchart.XYSeries;
import org.knowm.xchart.style.Styler;
import org.knowm.xchart.style.markers.SeriesMarkers;

/** Draws charts into one PNG or SVG file, depending on its extension. Needs no display. */
public final class PlotFile {
    private PlotFile() {}

    /** Rejects a file name that ends in neither .png nor .svg. Accepts null. */
    public static void checkEnding(final Path file) {
        if (file != null && !isPng(file) && !isSvg(file)) {
            throw new UserError("--plot " + file + " must end in .png or .svg");
        }
    }

    private static boolean isPng(final Path file) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith(".png");
    }

    private static boolean isSvg(final Path file) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith(".svg");
    }

    /** Draws a grid of charts. {@code maker} must return at least one, all of the same size. */
    public static void write(
            final Path file, final int columns, final Supplier<List<XYChart>> maker) {
        // Must be set before any AWT class loads, since there may be no display.
        System.setProperty("java.awt.headless", "true");
        try (OutputStream stream = Files.newOutputStream(file)) {
            final List<XYChart> charts = maker.get();
            if (isSvg(file)) {
                writeSvg(stream, charts, columns);
            } else {
                writePng(stream, charts, columns);
            }
        } catch (final IOException ex) {
            throw new UserError("cannot write " + file + ": " + Errors.reason(ex), ex);
        } catch (final InternalError | NoClassDefFoundError | UnsatisfiedLinkError ex) {
            // A Java runtime without fonts fails only when the first text is drawn.
            throw new UserError("this JVM cannot draw plots: " + Errors.reason(ex), ex);
        }
    }

    /** Returns an empty chart in the common style. */
    public static XYChart chart(
            final int width,
            final int height,
            final String title,
            final String xTitle,
            final String yTitle) {
        final XYChart chart =
                new XYChartBuilder()
                        .width(width)
                        .height(height)
                        .title(title)
                        .xAxisTitle(xTitle)
                        .yAxisTitle(yTitle)
                        .build();
        chart.getStyler().setLegendPosition(Styler.LegendPosition.OutsideE);
        chart.getStyler().setMarkerSize(0);
        chart.getStyler().setChartBackgroundColor(Color.WHITE);
        chart.getStyler().setLocale(Locale.ROOT);
        chart.getStyler().setDecimalPattern("#,##0.###");
        return chart;
    }

    /** Makes the y axis logarithmic, with {@code least} as its minimum. */
    public static void logarithmic(final XYChart chart, final double least) {
        chart.getStyler().setYAxisLogarithmic(true);
        chart.getStyler().setYAxisMin(least);
    }

    /** Puts the legend below, in one line. */
    public static void legendBelow(final XYChart chart) {
        chart.getStyler().setLegendPosition(Styler.LegendPosition.OutsideS);
        chart.getStyler().setLegendLayout(Styler.LegendLayout.Horizontal);
    }

    /** Adds a line, unless it has no points. */
    public static void addLine(
            final XYChart chart, final String name, final double[] x, final double[] y) {
        if (x.length > 0) {
            chart.addSeries(name, x, y).setMarker(SeriesMarkers.NONE);
        }
    }

    /** Marks times with vertical red lines, in a single series so that the legend has one entry. */
    public static void addMarks(
            final XYChart chart,
            final String name,
            final double[] moments,
            final double lowest,
            final double highest) {
        final double[] x = new double[3 * moments.length];
        final double[] y = new double[3 * moments.length];
        for (int i = 0; i < x.length; i++) {
            x[i] = moments[i / 3];
            // NaN breaks the line between two marks.
            y[i] = i % 3 == 0 ? lowest : i % 3 == 1 ? highest : Double.NaN;
        }
        if (moments.length > 0) {
            final XYSeries marks = chart.addSeries(name, x, y);
            marks.setMarker(SeriesMarkers.NONE);
            marks.setLineColor(Color.RED);
            marks.setLineWidth(1);
        }
    }

    private static void writePng(
            final OutputStream stream, final List<XYChart> charts, final int columns)
            throws IOException {
        final BufferedImage image =
                new BufferedImage(
                        width(charts, columns),
                        height(charts, columns),
                        BufferedImage.TYPE_INT_RGB);
        final Graphics2D graphics = image.createGraphics();
        paint(graphics, charts, columns);
        graphics.dispose();
        if (!ImageIO.write(image, "png", stream)) {
            throw new IOException("this JVM cannot write PNG files");
        }
    }

    private static void writeSvg(
            final OutputStream stream, final List<XYChart> charts, final int columns)
            throws IOException {
        final VectorGraphics2D graphics = new VectorGraphics2D();
        paint(graphics, charts, columns);
        new SVGProcessor()
                .getDocument(
                        graphics.getCommands(),
                        new PageSize(width(charts, columns), height(charts, columns)))
                .writeTo(stream);
    }

    private static int width(final List<XYChart> charts, final int columns) {
        return columns * charts.get(0).getWidth();
    }

    private static int height(final List<XYChart> charts, final int columns) {
        return (charts.size() + columns - 1) / columns * charts.get(0).getHeight();
    }

    private static void paint(
            final Graphics2D graphics, final List<XYChart> charts, final int columns) {
        for (int i = 0; i < charts.size(); i++) {
            final XYChart chart = charts.get(i);
            final int width = chart.getWidth();
            final int height = chart.getHeight();
            final Graphics2D part =
                    (Graphics2D)
                            graphics.create(
                                    i % columns * width, i / columns * height, width, height);
            chart.paint(part, width, height);
            part.dispose();
        }
    }
}
