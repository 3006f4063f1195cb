package io.berth.placement;

import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.StartCause;

/**
 * Is told what becomes of calls and sandboxes, by their indices. It may read the state and changes
 * nothing of it, so a cell decides the same with and without one. Must not throw. Durations in
 * nanoseconds.
 */
public interface PlacementObserver {
    PlacementObserver NONE = new PlacementObserver() {};

    /** Why a sandbox is started. */
    default void starts(final int sandbox, final StartCause cause) {}

    default void started(final int sandbox, final long durationNs) {}

    /** Before it is stopped, lost or removed. */
    default void goes(final int sandbox) {}

    default void evicted(final int sandbox) {}

    /** A worker has died or left. */
    default void workerLost() {}

    default void arrived(final int invocation) {}

    default void waits(final int invocation) {}

    /** The queue of the function may wait for something else now, or be empty. */
    default void queueChanged(final int function) {}

    default void placed(final int invocation) {}

    /** Before the request slot has the answer. */
    default void refused(
            final int client,
            final int slot,
            final RejectReason reason,
            final RejectReason cause,
            final long inUse,
            final long allowed) {}

    /**
     * So many runs have ended in the sandbox, which took so long together; their invocation may be
     * -1.
     */
    default void ran(final int sandbox, final int invocation, final long runs, final long sumNs) {}

    /** What a worker has newly told of all its bookings. */
    default void bookedRuns(final long later, final long completed, final long failed) {}

    /** Before its record is freed. */
    default void ended(final int invocation, final InvocationState end) {}
}
