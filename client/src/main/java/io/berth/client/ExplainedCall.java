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
 * @param load null if the leader is of release 0.2.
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
        String workerName,
        Load load) {
    /** A call of which the leader knows nothing about load. */
    public ExplainedCall(
            final CallId id,
            final InvocationState state,
            final PlacementKind kind,
            final long arrivedAgoNs,
            final long placedAgoNs,
            final long endedAgoNs,
            final int placements,
            final long runNs,
            final boolean booking,
            final long lastRun,
            final int askedZone,
            final int zone,
            final Obstacle obstacle,
            final Arrival arrival,
            final Start start,
            final String tenant,
            final String functionName,
            final String workerName) {
        this(
                id,
                state,
                kind,
                arrivedAgoNs,
                placedAgoNs,
                endedAgoNs,
                placements,
                runNs,
                booking,
                lastRun,
                askedZone,
                zone,
                obstacle,
                arrival,
                start,
                tenant,
                functionName,
                workerName,
                null);
    }

    /**
     * What was in its way.
     *
     * @param reason why it was refused.
     * @param cause what it waits for now, what it waited for when it was refused, or else what held
     *     it longest.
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

    /**
     * How the load of the workers affected the call. Amounts of CPU are in millicores.
     *
     * @param bookedCpuWaitNs of a booking: how long the function's queue waited for CPU while the
     *     booking was held. Calls then waited in their clients.
     * @param availableCpu on its worker when it was placed; 0 if that is not known.
     * @param cpuDemand on its worker then, this call included.
     * @param amongBookings whether the request asked for a booking, and waited while its function
     *     had others. Its client may have run the call under one of those.
     * @param joined whether its sandbox was serving other calls.
     * @param sandboxByLoad whether the preferred sandbox was passed over because its worker had no
     *     free core.
     * @param workerByLoad whether load overrode the policy when its sandbox was started.
     * @param avoidedSuspects whether suspect or faulty workers were avoided for that start.
     */
    public record Load(
            long cpuWaitNs,
            long startSlotWaitNs,
            long bookedCpuWaitNs,
            int availableCpu,
            int cpuDemand,
            boolean amongBookings,
            boolean joined,
            boolean sandboxByLoad,
            boolean workerByLoad,
            boolean avoidedSuspects) {}
}
