package io.berth.logs.search;

import io.berth.logs.LogLine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Merges log lines by time, and keeps the newest that fit in one response. Not thread-safe. */
public final class NewestLines {
    public static final int MOST_LINES = 10_000;

    /** The maximum total length of the lines' text in one response. */
    public static final int MOST_CHARS = 1 << 20;

    private final List<LogLine> lines = new ArrayList<>();
    private final int most;
    private boolean isCut;

    public NewestLines(final int most) {
        if (most < 0 || most > MOST_LINES) {
            throw new IllegalArgumentException("ask for 0 to " + MOST_LINES + " lines");
        }
        this.most = most;
    }

    /**
     * Merges in more lines. Lines with equal timestamps keep their order.
     *
     * @param wereCut whether their source has already omitted older lines.
     */
    public void add(final List<LogLine> more, final boolean wereCut) {
        lines.addAll(more);
        lines.sort(Comparator.comparingLong(LogLine::timeMs));
        int first = lines.size();
        long chars = 0;
        while (first > 0 && lines.size() - first < most) {
            chars += lines.get(first - 1).text().length();
            if (chars > MOST_CHARS) {
                break;
            }
            first--;
        }
        isCut |= wereCut || first > 0;
        lines.subList(0, first).clear();
    }

    /** Returns the retained lines, oldest first. */
    public List<LogLine> lines() {
        return List.copyOf(lines);
    }

    /** Returns whether any older lines were omitted. */
    public boolean isCut() {
        return isCut;
    }
}
