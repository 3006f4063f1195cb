package io.berth.placement.state;

/**
 * Cluster time (rule 7), which never goes back and advances by at most one second per log entry.
 * The first entry of a term does not advance it.
 */
public final class ClusterTime {
    /** The most that one entry advances cluster time. */
    static final long MAX_STEP_NS = 1_000_000_000L;

    private final ClusterTable cell;

    ClusterTime(final ClusterTable cell) {
        this.cell = cell;
    }

    long nowNs() {
        return cell.get(ClusterTable.CLUSTER_TIME_NS);
    }

    public void advance(final long timestampNs) {
        final long last = cell.get(ClusterTable.LAST_TIMESTAMP_NS);
        if (timestampNs > last) {
            final long step = timestampNs - last;
            // A negative step has overflowed, so it certainly exceeds the maximum.
            cell.set(
                    ClusterTable.CLUSTER_TIME_NS,
                    nowNs() + (step < 0 || step > MAX_STEP_NS ? MAX_STEP_NS : step));
        }
        cell.set(ClusterTable.LAST_TIMESTAMP_NS, timestampNs);
    }

    public void firstOfTerm(final long timestampNs) {
        cell.set(ClusterTable.LAST_TIMESTAMP_NS, timestampNs);
    }

    /** Returns the current entry's wall-clock time since 1970. For display, never for decisions. */
    public long timestampNs() {
        return cell.get(ClusterTable.LAST_TIMESTAMP_NS);
    }
}
