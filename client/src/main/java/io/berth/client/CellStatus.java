package io.berth.client;

/**
 * Counts of the replicated state at one Raft log entry.
 *
 * @param sessions null if the leader's version does not report them.
 * @param bookings the figures of bookings.
 */
public record CellStatus(
        boolean initialised,
        long term,
        long clusterTimeNs,
        long entries,
        long rollingDigest,
        int functions,
        int tenants,
        int clients,
        int workersActive,
        int workersDisconnected,
        int workersDead,
        int sandboxesStarting,
        int sandboxesIdle,
        int sandboxesBusy,
        int sandboxesStopping,
        int sandboxesLost,
        int queued,
        int inFlight,
        long warmPlacements,
        long coldPlacements,
        long queuedPlacements,
        long rejected,
        long completed,
        long lost,
        long repairs,
        long ignored,
        SessionUse sessions,
        Bookings bookings) {
    /**
     * The cluster's bookings. All values except {@code held} are reported by workers once a second.
     *
     * @param held the slots that bookings hold, included in {@code inFlight}.
     * @param running the bookings that were busy most of the time in their last report.
     * @param laterRuns the runs after the first of each booking. They are included in {@code
     *     warmPlacements} and need no Raft log entry.
     * @param completed the booked runs that succeeded, included in the cluster's {@code completed}.
     * @param failed the booked runs that failed, timed out or were cancelled.
     */
    public record Bookings(int held, int running, long laterRuns, long completed, long failed) {}

    /** Creates a status without session and booking figures. */
    public CellStatus(
            final boolean initialised,
            final long term,
            final long clusterTimeNs,
            final long entries,
            final long rollingDigest,
            final int functions,
            final int tenants,
            final int clients,
            final int workersActive,
            final int workersDisconnected,
            final int workersDead,
            final int sandboxesStarting,
            final int sandboxesIdle,
            final int sandboxesBusy,
            final int sandboxesStopping,
            final int sandboxesLost,
            final int queued,
            final int inFlight,
            final long warmPlacements,
            final long coldPlacements,
            final long queuedPlacements,
            final long rejected,
            final long completed,
            final long lost,
            final long repairs,
            final long ignored) {
        this(
                initialised,
                term,
                clusterTimeNs,
                entries,
                rollingDigest,
                functions,
                tenants,
                clients,
                workersActive,
                workersDisconnected,
                workersDead,
                sandboxesStarting,
                sandboxesIdle,
                sandboxesBusy,
                sandboxesStopping,
                sandboxesLost,
                queued,
                inFlight,
                warmPlacements,
                coldPlacements,
                queuedPlacements,
                rejected,
                completed,
                lost,
                repairs,
                ignored,
                null,
                null);
    }
}
