package io.berth.logs.search;

/** A line that a function has printed, with its position. */
public record LogEvent(LogPosition position, String text) {
    /** No line has a positive index. */
    private static final int GAP_INDEX = 1;

    /** Returns the line that stands for those of a worker that has died or left. */
    static LogEvent gap(final long timeMs, final String worker, final int version) {
        return new LogEvent(
                new LogPosition(timeMs, worker, version, GAP_INDEX),
                "berth: lines up to here may be missing, because the worker %s has died or left the cluster with its logs: start it again, or read its log files."
                        .formatted(worker));
    }

    /** Returns whether it stands for missing lines, any of which may match a filter. */
    public boolean marksGap() {
        return position.index() == GAP_INDEX;
    }
}
