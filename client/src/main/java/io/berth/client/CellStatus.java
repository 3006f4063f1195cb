package io.berth.client;

/**
 * Counts of the replicated state at one log entry.
 *
 * @param sessions null: the leader's version does not tell.
 * @param bookings null: the cell is below feature level 2.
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
     * The bookings of the cell. All but {@code held} is what workers tell once a second.
     *
     * @param held slots that bookings hold; they are part of {@code inFlight}.
     * @param running those that were running most of the time when their workers last told.
     * @param laterRuns runs so far after the first of their booking: they are part of {@code
     *     warmPlacements}, and cost no entry of the log.
     * @param completed runs so far that ended COMPLETED; they are part of the cell's {@code
     *     completed}.
     * @param failed runs so far that failed, timed out or were cancelled.
     */
    public record Bookings(int held, int running, long laterRuns, long completed, long failed) {}

    /** One of a leader that does not tell of its sessions. */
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
