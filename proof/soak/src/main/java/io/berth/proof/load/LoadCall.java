package io.berth.proof.load;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.schemas.protocol.PlacementKind;
import java.util.Locale;

/**
 * One call of a load and its outcome. Times are {@link System#nanoTime()} values.
 *
 * @param index the call's position in the schedule.
 * @param kind the kind of its last placement.
 * @param startNs its intended start.
 * @param placedNs when its first placement arrived, or {@link #NEVER}.
 * @param workerId the worker of its last placement, or 0 without a placement.
 * @param token the token of its last placement, or 0 without a placement.
 * @param requests the number of attempts, including retries.
 * @param route whether it needed an entry in the Raft log.
 */
public record LoadCall(
        int index,
        ClientEnd end,
        EndReason reason,
        PlacementKind kind,
        long startNs,
        long placedNs,
        long endNs,
        long workerId,
        long token,
        int requests,
        Route route) {
    /** How a call has reached its sandbox. */
    public enum Route {
        /** The call used a slot that its client had booked before, and bypassed the Raft log. */
        BOOKED,

        /** The call waited for a replicated decision. */
        LOGGED,

        /** The call was never placed, or was made over HTTP, which does not tell. */
        UNKNOWN;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Creates a call whose route is unknown. */
    public LoadCall(
            final int index,
            final ClientEnd end,
            final EndReason reason,
            final PlacementKind kind,
            final long startNs,
            final long placedNs,
            final long endNs,
            final long workerId,
            final long token,
            final int requests) {
        this(
                index,
                end,
                reason,
                kind,
                startNs,
                placedNs,
                endNs,
                workerId,
                token,
                requests,
                Route.UNKNOWN);
    }

    /** Value of {@code placedNs} where there was no placement. */
    public static final long NEVER = CallOutcome.NEVER;

    public static LoadCall of(final int index, final CallOutcome outcome) {
        return new LoadCall(
                index,
                outcome.end(),
                outcome.reason(),
                outcome.kind(),
                outcome.startedNs(),
                outcome.placedNs(),
                outcome.endedNs(),
                outcome.workerId(),
                outcome.token(),
                outcome.attempts(),
                // The first run of a booking has waited for that booking's log entry.
                outcome.placedNs() == NEVER
                        ? Route.UNKNOWN
                        : outcome.run() > 1 ? Route.BOOKED : Route.LOGGED);
    }

    /** Whether its function ran and returned, and the result came. */
    public boolean isOk() {
        return end == ClientEnd.RAN && reason == EndReason.NONE;
    }

    /** Returns whether the call failed because its worker was lost. It may or may not have run. */
    public boolean isLost() {
        return end != ClientEnd.RAN && reason == EndReason.WORKER_LOST;
    }

    public boolean isPlaced() {
        return placedNs != NEVER;
    }

    /** Returns whether the call's intended start lies in the window. */
    public boolean startedIn(final long fromNs, final long toNs) {
        return startNs - fromNs >= 0 && startNs - toNs < 0;
    }

    /** Returns the outcome and its reason as text, such as {@code NOT_RUN(QUEUE_FULL)}. */
    public String endText() {
        return end + (reason == EndReason.NONE ? "" : "(" + reason + ")");
    }

    /** Returns the time from the call's intended start to its outcome. */
    public long lengthNs() {
        return endNs - startNs;
    }
}
