package io.berth.history;

/**
 * The assumptions that the checker may make about a history.
 *
 * @param allClients whether all clients record, so that a run without a placement is a violation.
 * @param allWorkers whether all workers record, so that every RAN outcome needs a recorded run. If
 *     false, this is checked only if some worker records.
 * @param lateNs how long after a call's deadline its outcome may arrive; negative for no limit.
 * @param overdueNs how long past its timeout a run that is not stuck counts towards limits. After
 *     that, its process is assumed to be paused (rule 26).
 * @param maxViolations the number of violations whose text is kept; all are counted.
 */
public record CheckerSettings(
        boolean allClients, boolean allWorkers, long lateNs, long overdueNs, int maxViolations) {
    private static final long OVERDUE_NS = 2_000_000_000L;

    /** Returns settings for when all clients and workers record. Late outcomes are allowed. */
    public static CheckerSettings strict() {
        return new CheckerSettings(true, true, -1, OVERDUE_NS, 100);
    }

    /** Returns settings for when some clients or workers may not record. */
    public static CheckerSettings lenient() {
        return new CheckerSettings(false, false, -1, OVERDUE_NS, 100);
    }

    /** Returns a copy that limits how long after its deadline a call's outcome may arrive. */
    public CheckerSettings withLateNs(final long newLateNs) {
        return new CheckerSettings(allClients, allWorkers, newLateNs, overdueNs, maxViolations);
    }
}
