package io.berth.ops.logs;

import io.berth.control.ControlException;
import io.berth.logs.search.LogPage;
import io.berth.logs.search.LogQuery;
import io.berth.logs.search.NewestLines;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the logs of one function or of several, and remembers how far it has got in each. */
public final class LogFeed {
    private final Source source;
    private final LogQuery pattern;
    private final Map<String, LogQuery> following = new HashMap<>();

    /** Asks a node. */
    public interface Source {
        LogPage ask(LogQuery query) throws IOException;
    }

    /** {@code pattern} is the first query, whatever function it names. */
    public LogFeed(final Source source, final LogQuery pattern) {
        this.source = source;
        this.pattern = pattern;
    }

    /**
     * Returns the lines that no earlier page had, merged by time. After a failure, the next page
     * has the lines of this one.
     *
     * @param skipsMissing whether a function may be absent, as an application's are while it
     *     changes.
     */
    public LogPage next(final List<String> functions, final boolean skipsMissing)
            throws IOException {
        final NewestLines lines =
                new NewestLines(following.isEmpty() ? pattern.lines() : NewestLines.MOST_LINES);
        final Map<String, String> unanswered = new TreeMap<>();
        final Map<String, Long> gone = new TreeMap<>();
        final Map<String, LogQuery> advanced = new HashMap<>();
        final LogQuery first = following.isEmpty() ? pattern : pattern.after(Map.of());
        for (final String function : functions) {
            final LogQuery query = following.getOrDefault(function, first.of(function));
            try {
                final LogPage page = source.ask(query);
                lines.add(page.lines(), page.cut());
                unanswered.putAll(page.unanswered());
                gone.putAll(page.gone());
                advanced.put(function, query.after(page.cursor()));
            } catch (final ControlException refused) {
                if (!skipsMissing || refused.status() != ControlException.NOT_FOUND) {
                    throw refused;
                }
            }
        }
        following.putAll(advanced);
        return new LogPage(lines.lines(), lines.isCut(), Map.of(), unanswered, true, gone);
    }
}
