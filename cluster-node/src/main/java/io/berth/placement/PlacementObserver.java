package io.berth.placement;

import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.StartCause;

/**
 * Receives events about calls and sandboxes, which are identified by table index. An observer may
 * read the state, but must neither change it nor throw.
 */
public interface PlacementObserver {
    PlacementObserver NONE = new PlacementObserver() {};

    /** Called when a sandbox is told to start. */
    default void starts(final int sandbox, final StartCause cause) {}

    default void started(final int sandbox, final long durationNs) {}

    /** Called when a worker has said why a seat of the function did not start. */
    default void serverProblem(final int function, final String text) {}

    /** Called before a sandbox is stopped, lost or removed. */
    default void goes(final int sandbox) {}

    default void evicted(final int sandbox) {}

    /** Called when a worker has died or left. */
    default void workerLost(final int worker) {}

    default void arrived(final int invocation) {}

    default void waits(final int invocation) {}

    /** Called when the function's queue may have a new reason to wait, or has become empty. */
    default void queueChanged(final int function) {}

    default void placed(final int invocation) {}

    /** Called before a rejection is stored in the request slot. */
    default void refused(
            final int client,
            final int slot,
            final RejectReason reason,
            final RejectReason cause,
            final long inUse,
            final long allowed) {}

    /** Called when runs totalling {@code sumNs} have finished. {@code invocation} may be -1. */
    default void ran(final int sandbox, final int invocation, final long runs, final long sumNs) {}

    /** Called before a ticket ends because a slot is lent for it. */
    default void lentFor(final int ticket) {}

    /** Called when requests totalling {@code sumNs} have ended on lent slots of the function. */
    default void ranOnLoans(final int function, final long requests, final long sumNs) {}

    /** Called with a server's part of those requests. */
    default void served(final int server, final long requests) {}

    /** Called with the increase in a worker's totals of booked runs. */
    default void bookedRuns(final long later, final long completed, final long failed) {}

    /** Called before a finished invocation's record is freed. */
    default void ended(final int invocation, final InvocationState end) {}

    /** A client has itself rejected this many calls at a limit (rule 63). */
    default void throttled(final int function, final RejectReason limit, final long calls) {}
}
