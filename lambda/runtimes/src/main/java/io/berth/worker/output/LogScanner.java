package io.berth.worker.output;

import io.berth.logs.LogLine;
import io.berth.logs.search.LogEvent;
import io.berth.logs.search.LogPosition;
import io.berth.logs.search.LogScan;
import io.berth.logs.search.LogStream;
import io.berth.logs.search.SliceBuilder;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.logs.LineFormat;
import io.berth.worker.logs.LinesBackwards;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.agrona.CloseHelper;

/** Answers one {@link LogScan}. It reads files from their end, and no further than it must. */
public final class LogScanner {
    private final String worker;
    private final LogScan.Lines wanted;
    private final SliceBuilder slice;
    private final long sealedMs;
    private final LineFormat format = new LineFormat();

    private LogScanner(final String worker, final LogScan.Lines wanted, final long sealedMs) {
        this.worker = worker;
        this.wanted = wanted;
        this.sealedMs = sealedMs;
        slice = new SliceBuilder(wanted);
    }

    /** Blocks while it reads. */
    public static LogScan.OfWorker answer(
            final FunctionLogs logs, final String worker, final LogScan.ToWorker scan)
            throws IOException {
        logs.requireDirectory();
        scan.versions().forEach((version, id) -> logs.tellLeftOut(nameOf(scan, version), id));

        final LogScanner scanner = new LogScanner(worker, scan.lines(), logs.seal());
        for (final Map.Entry<Integer, Long> version : scan.versions().entrySet()) {
            final List<LinesBackwards> files =
                    logs.read(nameOf(scan, version.getKey()), version.getValue());
            try {
                scanner.read(version.getKey(), files);
            } finally {
                CloseHelper.quietCloseAll(files);
            }
        }
        return new LogScan.OfWorker(
                scanner.slice.build(LogPosition.startOf(scanner.sealedMs + 1), Map.of()),
                scanner.sealedMs);
    }

    private static String nameOf(final LogScan.ToWorker scan, final int version) {
        return scan.function() + (version == 0 ? "" : ":" + version);
    }

    private void read(final int version, final List<LinesBackwards> files) throws IOException {
        LogPosition position = null;
        for (final LinesBackwards file : files) {
            for (String text = file.next(); text != null; text = file.next()) {
                final LogLine line = format.parse(worker, "", text);
                if (line == null) {
                    continue;
                }
                if (position == null) {
                    slice.add(
                            new LogStream(
                                    LogStream.nameOf(version, worker),
                                    firstMs(files, line.timeMs()),
                                    line.timeMs()));
                }
                final int index =
                        position != null && position.timeMs() == line.timeMs()
                                ? position.index() - 1
                                : 0;
                position = new LogPosition(line.timeMs(), worker, version, index);
                if (position.isBefore(slice.range().from()) || wanted.limit() == 0) {
                    return;
                }
                if (line.timeMs() <= sealedMs
                        && wanted.terms().stream().allMatch(line.text()::contains)) {
                    slice.add(new LogEvent(position, line.text()));
                }
            }
        }
    }

    private long firstMs(final List<LinesBackwards> files, final long lastMs) throws IOException {
        final LogLine first = format.parse(worker, "", files.get(files.size() - 1).beginning());
        return first == null ? lastMs : Math.min(first.timeMs(), lastMs);
    }
}
