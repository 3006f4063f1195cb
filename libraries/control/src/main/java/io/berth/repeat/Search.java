package io.berth.repeat;

import io.berth.repeat.AttemptStatus.Kind;

/**
 * Merges the responses of all workers to an {@link AttemptQuery} into one {@link AttemptStatus}.
 */
public final class Search {
    private final long roster;
    private Kind kind;
    private long workerId;
    private long memberMs;

    /**
     * @param isWorkerLost whether a worker was lost in the period that the query covers.
     */
    public Search(final long roster, final boolean isWorkerLost) {
        this.roster = roster;
        kind = isWorkerLost ? Kind.UNTRACEABLE : Kind.ABSENT;
    }

    /**
     * @param said a worker's response, or {@link AttemptStatus#NONE} if it did not respond.
     */
    public void add(final AttemptStatus said) {
        if (said.kind().compareTo(kind) > 0) {
            kind = said.kind();
            workerId = said.workerId();
        }
        if (said.roster() > roster && kind.compareTo(Kind.SILENT) < 0) {
            kind = Kind.SILENT; // a newer worker exists that was not queried
        }
        memberMs = Math.max(memberMs, said.memberMs());
    }

    /** Returns the merged status, which is final once a run is found or all have responded. */
    public AttemptStatus sighting() {
        return new AttemptStatus(kind, workerId, roster, memberMs);
    }
}
