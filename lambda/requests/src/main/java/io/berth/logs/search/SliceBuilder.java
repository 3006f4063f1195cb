package io.berth.logs.search;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Collects lines in any order, and keeps the oldest or newest that fit in one response. It narrows
 * its range whenever it drops a line, so the range never has a gap. Not thread-safe.
 */
public final class SliceBuilder {
    private final LogScan.Lines wanted;
    private final NavigableMap<LogPosition, LogEvent> events = new TreeMap<>();
    private final List<LogStream> streams = new ArrayList<>();
    private LogRange range;
    private long chars;

    public SliceBuilder(final LogScan.Lines wanted) {
        this.wanted = wanted;
        range = wanted.range();
    }

    /** Returns the range in which lines are still of interest. */
    public LogRange range() {
        return range;
    }

    public void add(final LogEvent event) {
        if (!range.contains(event.position())
                || events.putIfAbsent(event.position(), event) != null) {
            return;
        }
        chars += event.text().length();
        while (events.size() > wanted.limit() || chars > NewestLines.MOST_CHARS) {
            narrow(
                    wanted.newest()
                            ? range.from(events.firstKey().next())
                            : range.until(events.lastKey()));
        }
    }

    public void add(final LogStream stream) {
        streams.add(stream);
    }

    /** Adds a worker's response. If it is truncated, all lines beyond its end are dropped. */
    public void add(final LogSlice part) {
        if (part.cut()) {
            narrow(
                    wanted.newest()
                            ? range.from(part.covered().from())
                            : range.until(part.covered().until()));
        }
        part.events().forEach(this::add);
        streams.addAll(part.streams());
    }

    private void narrow(final LogRange narrower) {
        range = narrower;
        drop(events.headMap(range.from()));
        drop(events.tailMap(range.until()));
    }

    private void drop(final Map<LogPosition, LogEvent> outside) {
        outside.values().forEach(event -> chars -= event.text().length());
        outside.clear();
    }

    /**
     * Returns the slice.
     *
     * @param horizon the first position at which a line may still be added to the logs.
     */
    public LogSlice build(final LogPosition horizon, final Map<String, String> unanswered) {
        narrow(range.until(horizon));
        final boolean isCut = !range.equals(wanted.range().until(horizon));
        return new LogSlice(
                List.copyOf(events.values()), range, isCut, List.copyOf(streams), unanswered);
    }
}
