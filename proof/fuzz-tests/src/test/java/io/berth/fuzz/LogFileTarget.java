package io.berth.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.logs.LogLine;
import io.berth.worker.logs.LineFormat;
import io.berth.worker.logs.LinesBackwards;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** The log file of a function, of any bytes. */
public final class LogFileTarget {
    private static final Path FILE = ScratchFile.write("");
    private static final int WHOLE_BYTES = 64 << 10;

    private LogFileTarget() {}

    static List<byte[]> seeds() {
        final String lines =
                "2026-03-01T09:05:07.042Z grüß\r\n2026-03-01T09:05:07.043Z\t1\tid\ttext\n";
        return List.of(lines.getBytes(UTF_8), lines.repeat(200).getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(final byte[] input) {
        ScratchFile.rewrite(FILE, input);
        final String[] forwards = new String(input, UTF_8).split("\n", -1);
        final LineFormat format = new LineFormat();
        int left = forwards.length;
        try (LinesBackwards file = new LinesBackwards(FILE)) {
            for (String text = file.next(); text != null; text = file.next()) {
                Findings.check(
                        text.equals(forwards[--left]) || input.length > WHOLE_BYTES,
                        "a line differs");
                final LogLine line = format.parse("w", "f", text);
                Findings.check(line == null || text.contains(line.text()), "a text is made up");
            }
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
        Findings.check(left == (forwards[0].isEmpty() ? 1 : 0), "lines are missing");
    }
}
