package io.berth.worker.output;

import io.berth.logs.LogLine;
import io.berth.logs.search.LogSelection;
import io.berth.logs.search.NewestLines;
import io.berth.logs.search.WorkerLogQuery;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.logs.LineFormat;
import io.berth.worker.logs.LinesBackwards;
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

    /** A selection may read every file, and the node waits only 5 s for what it has found. */
    private static final long SELECTION_LIMIT_NS = 3_000_000_000L;

    private final FunctionLogs logs;
    private final String worker;
    private final WorkerLogQuery query;
    private final LineFormat format = new LineFormat();
    private final long untilMs;
    private final LogSelection selection;
    private final boolean isSelective;
    private final long deadlineNs = System.nanoTime() + SELECTION_LIMIT_NS;
    private boolean isOverdue;

    private LogSearch(final FunctionLogs logs, final String worker, final WorkerLogQuery query) {
        this.logs = logs;
        this.worker = worker;
        this.query = query;
        selection = query.selection();
        isSelective = !selection.equals(LogSelection.ALL);
        untilMs = logs.seal();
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
                newest.add(search.find(function.getKey(), files).lines(), false);
            } finally {
                CloseHelper.quietCloseAll(files);
            }
        }
        return new WorkerLogQuery.Answer(
                newest.lines(), newest.isCut() || search.isOverdue, search.untilMs, true);
    }

    private FoundLines find(final String function, final List<LinesBackwards> files)
            throws IOException {
        final FoundLines found = new FoundLines(selection, query.lines());
        final Deque<LogLine> indented = new ArrayDeque<>();
        for (final LinesBackwards file : files) {
            for (String text = file.next(); text != null; text = file.next()) {
                final LogLine line = format.parse(worker, function, text);
                if (line == null) {
                    continue;
                }
                isOverdue = isSelective && System.nanoTime() - deadlineNs > 0;
                if (line.timeMs() <= query.afterMs() || found.isFull() || isOverdue) {
                    return found;
                }
                if (!isDue(line)) {
                    continue;
                }
                if (isOfCall(line)) {
                    indented.clear();
                    found.add(line);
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
                            found.add(indented.removeLast());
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
        return line.timeMs() <= untilMs || query.afterMs() == 0 && line.timeMs() > logs.nowMs();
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

    /**
     * Collects the selected lines of a search that reads backwards. A selection needs whole
     * messages in order, so lines wait in a bounded batch that ends where a message begins.
     */
    private static final class FoundLines {
        private static final int BATCH_LINES = 500;
        private static final int MOST_BATCH_LINES = 2_000;

        private final LogSelection selection;
        private final int mostLines;
        private final Deque<LogLine> batch = new ArrayDeque<>();
        private final Deque<LogLine> found = new ArrayDeque<>();
        private long batchChars;
        private long chars;

        FoundLines(final LogSelection selection, final int mostLines) {
            this.selection = selection;
            this.mostLines = mostLines;
        }

        /** Takes a line that is older than all before it. */
        void add(final LogLine line) {
            batch.addFirst(line);
            batchChars += line.text().length();
            if (selection.equals(LogSelection.ALL)
                    || batch.size()
                            >= (LogSelection.mayContinue(line) ? MOST_BATCH_LINES : BATCH_LINES)
                    || batchChars > NewestLines.MOST_CHARS) {
                select();
            }
        }

        /** Returns whether there is more than an answer takes, which shows that it is cut. */
        boolean isFull() {
            return found.size() > mostLines || chars > NewestLines.MOST_CHARS;
        }

        /** Returns the selected lines, the oldest first. */
        List<LogLine> lines() {
            select();
            return List.copyOf(found);
        }

        private void select() {
            final List<LogLine> selected = selection.filter(List.copyOf(batch));
            for (int at = selected.size() - 1; at >= 0; at--) {
                found.addFirst(selected.get(at));
                chars += selected.get(at).text().length();
            }
            batch.clear();
            batchChars = 0;
        }
    }
}
