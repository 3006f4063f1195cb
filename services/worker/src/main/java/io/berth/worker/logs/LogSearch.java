package io.berth.worker.logs;

import io.berth.logs.LogLine;
import io.berth.logs.NewestLines;
import io.berth.logs.WorkerLogQuery;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.CloseHelper;

/** Answers one query. It reads files from their end, and no further than it must. */
public final class LogSearch {
    private static final int MAX_TRACE_LINES = 100;

    /** The first group of a request id. Anything shorter would match unrelated text. */
    private static final int MIN_MENTION_LENGTH = 8;

    private final FunctionLogs logs;
    private final String worker;
    private final WorkerLogQuery query;
    private final LineFormat format = new LineFormat();
    private final long untilMs;

    private LogSearch(final FunctionLogs logs, final String worker, final WorkerLogQuery query) {
        this.logs = logs;
        this.worker = worker;
        this.query = query;
        untilMs = logs.clock().seal();
    }

    /** Blocks while it reads. */
    public static WorkerLogQuery.Answer answer(
            final FunctionLogs logs, final String worker, final WorkerLogQuery query)
            throws IOException {
        logs.requireDirectory();
        final Map<String, Long> functions = new TreeMap<>();
        query.versions()
                .forEach(
                        (number, id) ->
                                functions.put(
                                        query.function() + (number == 0 ? "" : ":" + number), id));
        functions.forEach(logs::tellLeftOut);
        final LogSearch search = new LogSearch(logs, worker, query);
        final NewestLines newest = new NewestLines(query.lines());
        for (final Map.Entry<String, Long> function : functions.entrySet()) {
            final List<LinesBackwards> files = logs.read(function.getKey(), function.getValue());
            try {
                newest.add(List.copyOf(search.find(function.getKey(), files)), false);
            } finally {
                CloseHelper.quietCloseAll(files);
            }
        }
        return new WorkerLogQuery.Answer(newest.lines(), newest.isCut(), search.untilMs);
    }

    /** One line more than an answer takes, which shows that it is cut. */
    private Deque<LogLine> find(final String function, final List<LinesBackwards> files)
            throws IOException {
        final Deque<LogLine> found = new ArrayDeque<>();
        long chars = 0;
        final Deque<LogLine> indented = new ArrayDeque<>();
        for (final LinesBackwards file : files) {
            for (String text = file.next(); text != null; text = file.next()) {
                final LogLine line = format.parse(worker, function, text);
                if (line == null) {
                    continue;
                }
                if (line.timeMs() <= query.afterMs()
                        || found.size() > query.lines()
                        || chars > NewestLines.MOST_CHARS) {
                    return found;
                }
                if (!isDue(line)) {
                    continue;
                }
                if (isOfCall(line)) {
                    indented.clear();
                    found.addFirst(line);
                    chars += line.text().length();
                } else if (line.requestId().isEmpty() && isIndented(line.text())) {
                    // The file is read backwards, so a stack trace comes before its first line.
                    indented.addFirst(line);
                    if (indented.size() > MAX_TRACE_LINES) {
                        indented.removeLast();
                    }
                } else {
                    if (line.requestId().isEmpty() && mentionsCall(line.text())) {
                        indented.addFirst(line);
                        while (!indented.isEmpty()) {
                            found.addFirst(indented.removeLast());
                            chars += found.getFirst().text().length();
                        }
                    }
                    indented.clear();
                }
            }
        }
        return found;
    }

    /** Lines of a clock that was set back since are told to who asks for all. */
    private boolean isDue(final LogLine line) {
        return line.timeMs() <= untilMs
                || query.afterMs() == 0 && line.timeMs() > logs.clock().nowMs();
    }

    /** The page shows a request id up to its first dash, so that will do. */
    private boolean isOfCall(final LogLine line) {
        final String call = query.call();
        return call.isEmpty()
                || call.equals(line.invocationId())
                || (line.requestId() + '-')
                        .regionMatches(true, 0, call + '-', 0, call.length() + 1);
    }

    /** Frameworks such as Express log an error only after they have sent the response. */
    private boolean mentionsCall(final String text) {
        return query.call().length() >= MIN_MENTION_LENGTH && text.contains(query.call());
    }

    private static boolean isIndented(final String text) {
        return !text.isEmpty() && Character.isWhitespace(text.charAt(0));
    }
}
