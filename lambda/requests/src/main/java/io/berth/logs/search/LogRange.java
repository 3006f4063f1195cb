package io.berth.logs.search;

/** The positions from {@code from}, which is included, to {@code until}, which is not. */
public record LogRange(LogPosition from, LogPosition until) {
    public static final LogRange ALL =
            new LogRange(LogPosition.startOf(0), LogPosition.startOf(Long.MAX_VALUE));

    public boolean contains(final LogPosition position) {
        return !position.isBefore(from) && position.isBefore(until);
    }

    /** Returns the part of this range that is not before the position. */
    public LogRange from(final LogPosition position) {
        return from.isBefore(position) ? new LogRange(position, until) : this;
    }

    /** Returns the part of this range that is before the position. */
    public LogRange until(final LogPosition position) {
        return position.isBefore(until) ? new LogRange(from, position) : this;
    }
}
