package io.berth.bench;

import io.berth.schemas.protocol.WorkerEventKind;

/** An event that hits much of a fleet simultaneously, yet must not make any log entry slow. */
abstract class Storm {
    private static final long ANSWER_STEP_NS = 20_000;

    /** Sets up the fleet for the storm. This is not timed. */
    void prepare(final Fleet fleet) {}

    /** Runs the storm and all the work that it causes. */
    abstract void run(Fleet fleet);

    /** Advances time in steps of 1 ms, while connected workers send heartbeats. */
    static void pass(final Fleet fleet, final long durationNs) {
        final long endNs = fleet.nowNs() + durationNs;
        while (fleet.nowNs() < endNs) {
            fleet.advance(Math.min(Fleet.MS, endNs - fleet.nowNs()));
        }
    }

    /** Lets the workers respond to commands until no work remains. */
    static void settle(final Fleet fleet) {
        final FleetOutput out = fleet.out;
        while (fleet.heart.hasWork() || !out.isAllAnswered()) {
            fleet.advance(ANSWER_STEP_NS);
            if (!out.stops.isEmpty()) {
                fleet.answerSome(out.stops, WorkerEventKind.STOPPED);
            } else if (!out.revokes.isEmpty()) {
                fleet.answerSome(out.revokes, WorkerEventKind.REVOKED);
            } else if (!out.starts.isEmpty()) {
                fleet.answerSome(out.starts, WorkerEventKind.STARTED);
            } else if (!out.placements.isEmpty()) {
                fleet.answerSome(out.placements, WorkerEventKind.COMPLETED);
            }
        }
    }
}
