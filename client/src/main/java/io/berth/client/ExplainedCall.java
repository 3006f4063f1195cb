package io.berth.client;

import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.StartCause;
import io.berth.schemas.protocol.StopCause;

/**
 * What the leader remembers of a call, or of a booking with all its calls. Durations in nanoseconds
 * of cluster time; -1: never, or not known.
 *
 * @param placements how often it was placed.
 * @param runNs under a booking the mean of the runs last told.
 * @param lastRun under a booking the number of the last run that was told.
 * @param askedZone above 63: any.
 * @param zone of its worker.
 */
public record ExplainedCall(
        CallId id,
        InvocationState state,
        PlacementKind kind,
        long arrivedAgoNs,
        long placedAgoNs,
        long endedAgoNs,
        int placements,
        long runNs,
        boolean booking,
        long lastRun,
        int askedZone,
        int zone,
        Obstacle obstacle,
        Arrival arrival,
        Start start,
        String tenant,
        String functionName,
        String workerName) {
    /**
     * What was in its way.
     *
     * @param reason why it was refused.
     * @param cause what it waits or waited for.
     */
    public record Obstacle(
            RejectReason reason, RejectReason cause, long limitCurrent, long limitAllowed) {}

    /**
     * The sandboxes of its function when it came.
     *
     * @param ahead calls that waited; -1: nothing is known of its arrival.
     * @param stopCause of the last sandbox that went before.
     */
    public record Arrival(
            int idle,
            int busy,
            int booked,
            int starting,
            int ahead,
            StopCause stopCause,
            long stoppedAgoNs) {}

    /**
     * The start of its sandbox, and the worker before that.
     *
     * @param startCause NONE: nothing is known of it.
     * @param workers that took sandboxes.
     * @param onWorker sandboxes of the function there.
     * @param inZone the same in the zone of the worker.
     * @param highLoad whether the fleet was at the policy's high load.
     */
    public record Start(
            StartCause startCause,
            PlacementPolicy policy,
            long startNs,
            int workers,
            int freeMb,
            int onWorker,
            int inZone,
            boolean highLoad) {}
}
