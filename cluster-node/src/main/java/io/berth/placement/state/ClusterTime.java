package io.berth.placement.state;

/**
 * Cluster time (rule 7): each entry moves it by at most one second and never back; the first entry
 * of a term not at all.
 */
public final class ClusterTime {
    /** The most that one entry advances cluster time. */
    static final long MAX_STEP_NS = 1_000_000_000L;

    private final CellTable cell;

    ClusterTime(final CellTable cell) {
        this.cell = cell;
    }

    long nowNs() {
        return cell.get(CellTable.CLUSTER_TIME_NS);
    }

    public void advance(final long timestampNs) {
        final long last = cell.get(CellTable.LAST_TIMESTAMP_NS);
        if (timestampNs > last) {
            final long step = timestampNs - last;
            // A difference that does not fit in 63 bits is negative here and surely above the
            // largest step.
            cell.set(
                    CellTable.CLUSTER_TIME_NS,
                    nowNs() + (step < 0 || step > MAX_STEP_NS ? MAX_STEP_NS : step));
        }
        cell.set(CellTable.LAST_TIMESTAMP_NS, timestampNs);
    }

    public void firstOfTerm(final long timestampNs) {
        cell.set(CellTable.LAST_TIMESTAMP_NS, timestampNs);
    }

    /** The leader's clock at the current entry, since 1970: to be shown, never to decide by. */
    public long timestampNs() {
        return cell.get(CellTable.LAST_TIMESTAMP_NS);
    }
}
