package io.berth.proof.output;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.proof.load.LatencySummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PercentilePlotTest {
    @TempDir private Path directory;

    /** Plots the latencies 1 ms, 2 ms and so on. */
    private String plot(final int calls) throws IOException {
        final LatencySummary latencies = new LatencySummary();
        for (long ms = 1; ms <= calls; ms++) {
            latencies.record(ms * 1_000_000);
        }
        final Path file = directory.resolve("plot.svg");
        PercentilePlot.write(file, "title", Map.of("all", latencies));
        return Files.readString(file);
    }

    @Test
    void shouldPutEachPercentileWhereTheAxesSay() throws IOException {
        final String svg = plot(100);
        assertTrue(svg.contains("<text x='378.0' y='390'>p90</text>"), svg);
        assertTrue(svg.contains("<text x='680.0' y='390'>p99</text>"), svg);
        assertTrue(svg.contains("y='174.0' text-anchor='end'>100</text>"), svg);
        // The line runs from 1 ms through 90 ms at p90 to 99 ms at p99.
        assertTrue(svg.matches("(?s).*points='76.0,370.0 .* 378.0,174.6 .* 680.0,170.4'.*"), svg);
    }

    @Test
    void shouldPlotARunWithOneCallOrNone() throws IOException {
        assertTrue(plot(1).contains("points='76.0,370.0'"));
        assertFalse(plot(0).matches("(?s).*(polyline|NaN|Infinity).*"));
    }
}
