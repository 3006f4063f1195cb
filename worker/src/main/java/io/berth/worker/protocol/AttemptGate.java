package io.berth.worker.protocol;

import io.berth.schemas.payload.RunEnd;
import io.berth.wire.ResultAttributes;

/** Stands between a run that has an identity and its function. On the worker's thread. */
public interface AttemptGate {
    /** Lets everything pass. */
    AttemptGate OPEN = new AttemptGate() {};

    /** The cell has welcomed this worker, perhaps again. */
    default void onWelcome(
            final long workerId, final long cellEpoch, final long registrationEpoch) {}

    /**
     * @param roster that the caller knew when the attempt reached it.
     * @return null: the function is called. Else the run ends at once with this error.
     */
    default byte[] admit(
            final long token,
            final long request,
            final int attempt,
            final long roster,
            final int version) {
        return null;
    }

    /** A run writes to a caller that reads a stream. */
    default void onStreamed(final long token, final byte[] part) {}

    /** The caller of a run is told its end. */
    default void onAnswered(
            final long token,
            final long invocationId,
            final long durationNs,
            final RunEnd end,
            final ResultAttributes attributes,
            final byte[] body) {}
}
