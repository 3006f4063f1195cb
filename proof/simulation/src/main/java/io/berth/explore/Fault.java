package io.berth.explore;

/** The faults that can be injected. A scenario limits how often each occurs. */
enum Fault {
    /** A peer's session breaks: messages in flight are lost, and the close is logged later. */
    CUT,
    /** A worker's link to the Raft log stalls for a while, and neither side is notified. */
    HOLD,
    /** A worker process crashes and restarts as a new incarnation. */
    CRASH,
    /** The leader changes: messages in flight to and from the previous leader are lost. */
    LEADER,
    /** Like {@link #LEADER}, but the old leader commits one message whose responses are lost. */
    SILENT,
    /** Like {@link #LEADER}, but the old leader's responses arrive late. */
    LATE,
    /** The cluster has no leader for longer than a lease, and then elects a new one. */
    OUTAGE,
    /** All nodes restart from a snapshot; the new leader closes every session. */
    RESTART,
    /** The leader's outbox drops one response (rule 30). */
    DROP,
    /** The payload connection between a client and a worker breaks. */
    UNPLUG,
    /** The start of a sandbox fails. */
    START_FAILS
}
