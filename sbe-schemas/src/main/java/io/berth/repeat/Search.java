package io.berth.repeat;

import io.berth.repeat.AttemptStatus.Kind;

/** Makes one answer of what the workers of a roster say to a look. */
public final class Search {
    private final long roster;
    private Kind kind;
    private long workerId;
    private long memberMs;

    /**
     * @param isWorkerLost within the reach of the look.
     */
    public Search(final long roster, final boolean isWorkerLost) {
        this.roster = roster;
        kind = isWorkerLost ? Kind.UNTRACEABLE : Kind.ABSENT;
    }

    /**
     * @param said {@link AttemptStatus#NONE} for a worker that has not answered.
     */
    public void add(final AttemptStatus said) {
        if (said.kind().compareTo(kind) > 0) {
            kind = said.kind();
            workerId = said.workerId();
        }
        if (said.roster() > roster && kind.compareTo(Kind.SILENT) < 0) {
            kind = Kind.SILENT; // there is a worker that was not asked
        }
        memberMs = Math.max(memberMs, said.memberMs());
    }

    /** Final once it is a run, or all have been added. */
    public AttemptStatus sighting() {
        return new AttemptStatus(kind, workerId, roster, memberMs);
    }
}
