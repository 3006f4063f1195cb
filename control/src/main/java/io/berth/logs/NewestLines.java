package io.berth.logs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Merges lines by their time, and keeps the newest that fit into one answer. One thread. */
public final class NewestLines {
    public static final int MOST_LINES = 10_000;

    /** Of the texts of one answer. */
    public static final int MOST_CHARS = 1 << 20;

    private final List<LogLine> lines = new ArrayList<>();
    private final int most;
    private boolean isCut;

    /**
     * @throws IllegalArgumentException where no answer has so many.
     */
    public NewestLines(final int most) {
        if (most < 0 || most > MOST_LINES) {
            throw new IllegalArgumentException("ask for 0 to " + MOST_LINES + " lines");
        }
        this.most = most;
    }

    /**
     * @param more lines of the same time keep their order.
     * @param wereCut whether their source had older ones.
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

    /** The oldest first. */
    public List<LogLine> lines() {
        return List.copyOf(lines);
    }

    /** Whether any were left out. */
    public boolean isCut() {
        return isCut;
    }
}
