package io.berth.simulation.ends;

/** A request's outcome in the Raft log: a column of the outcome table (rule 15). */
public enum LoggedEnd {
    /** The request never reached the Raft log. */
    ABSENT,
    /** The request has no outcome yet. This cannot occur once the cluster has settled. */
    OPEN,
    REJECTED,
    COMPLETED,
    FAILED,
    TIMED_OUT,
    CANCELLED,
    LOST
}
