package io.berth.simulation;

import io.berth.simulation.model.VirtualTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/** The last trace lines of a run, for debugging a failing seed. Lines are formatted lazily. */
public final class RecentLines {
    private record Line(long timeNs, String who, Supplier<String> text) {}

    private final Deque<Line> lines = new ArrayDeque<>();
    private final VirtualTime time;
    private final int capacity;

    /** Creates a trace that keeps {@code capacity} lines; 0 disables tracing. */
    public RecentLines(final VirtualTime time, final int capacity) {
        this.time = time;
        this.capacity = capacity;
    }

    /** Adds a line. {@code text} is evaluated later, so it must not read mutable state. */
    public void add(final String who, final Supplier<String> text) {
        if (capacity == 0) {
            return;
        }
        if (lines.size() == capacity) {
            lines.removeFirst();
        }
        lines.addLast(new Line(time.nowNs(), who, text));
    }

    /** Returns the kept lines, oldest first. */
    public List<String> tail() {
        return lines.stream().map(RecentLines::format).toList();
    }

    private static String format(final Line line) {
        final long micros = line.timeNs / 1_000;
        return String.format(
                "%6d.%06d %-10s %s",
                micros / 1_000_000, micros % 1_000_000, line.who, line.text.get());
    }
}
