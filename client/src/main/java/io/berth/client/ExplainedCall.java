package io.berth.client;

import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.StartCause;
import io.berth.schemas.protocol.StopCause;

/**
 * The leader's record of a call, or of a booking with all its calls. Durations are nanoseconds of
 * cluster time; -1 means never or unknown.
 *
 * @param placements how often the call was placed.
 * @param runNs the run time; for a booking, the mean of the last reported runs.
 * @param lastRun for a booking, the number of the last reported run.
 * @param askedZone the preferred zone; a value above 63 means any.
 * @param zone the zone of the call's worker.
 * @param load the CPU load at its placement, or null if the leader reports none.
 * @param server the server that got the call, or empty. Only an operator sees its URL.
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
        Load load,
        String server) {
    /** Creates a record of a call that ran on no server. */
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
            final String workerName,
            final Load load) {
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
                load,
                "");
    }

    /** Creates a record without load figures. */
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
     * What blocked the call.
     *
     * @param reason why it was rejected.
     * @param cause what it waits for now, what it waited for when it was rejected, or else what
     *     delayed it longest.
     */
    public record Obstacle(
            RejectReason reason, RejectReason cause, long limitCurrent, long limitAllowed) {}

    /**
     * The state of the function's sandboxes when the call arrived.
     *
     * @param ahead the calls queued ahead of it, or -1 if its arrival was not recorded.
     * @param stopCause why the function's last sandbox had been stopped.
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
     * How the call's sandbox was started, and the state of its worker just before.
     *
     * @param startCause why it was started, or NONE if the start was not recorded.
     * @param workers the number of workers that accepted sandboxes.
     * @param onWorker the function's sandboxes on the chosen worker.
     * @param inZone the function's sandboxes in that worker's zone.
     * @param highLoad whether the workers' load had reached the policy's high-load threshold.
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
     * @param bookedCpuWaitNs for a booking, how long the function's queue waited for CPU while the
     *     booking was held. Calls then waited in their clients.
     * @param availableCpu the CPU available on the call's worker at placement, or 0 if unknown.
     * @param cpuDemand the CPU demand on that worker at placement, including this call.
     * @param amongBookings whether the request asked for a booking and waited while its function
     *     had other bookings. The client may have run the call under one of them.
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
