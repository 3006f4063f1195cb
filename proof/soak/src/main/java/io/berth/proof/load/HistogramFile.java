package io.berth.proof.load;

import io.berth.errors.Errors;
import io.berth.errors.UserError;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Files of percentile distributions. */
public final class HistogramFile {
    private HistogramFile() {}

    /** Returns the path with "-part" inserted before the file extension. */
    public static Path beside(final Path file, final String part) {
        final String name = file.getFileName().toString();
        final int dot = name.lastIndexOf('.');
        return file.resolveSibling(
                dot <= 0
                        ? name + "-" + part
                        : name.substring(0, dot) + "-" + part + name.substring(dot));
    }

    /** Writes the distribution, replacing any existing file. */
    public static void write(final Path file, final LatencySummary latencies) {
        try (PrintStream out =
                new PrintStream(Files.newOutputStream(file), false, StandardCharsets.UTF_8)) {
            latencies.writeTo(out);
            if (out.checkError()) {
                throw new UserError("cannot write " + file + ": the disk is full or has failed");
            }
        } catch (final IOException ex) {
            throw new UserError("cannot write " + file + ": " + Errors.reason(ex), ex);
        }
    }
}
