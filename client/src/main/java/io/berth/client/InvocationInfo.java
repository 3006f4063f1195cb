package io.berth.client;

import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PageOfInvocationsDecoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;

/**
 * An open invocation, or a slot that still counts although its invocation was reported LOST.
 * Durations are nanoseconds of cluster time.
 *
 * @param invocationId 0 once it was reported LOST.
 * @param clientId 0 if no client is waiting for a response any more.
 * @param token the fencing token of its placement, or 0.
 * @param sandboxId 0 if it is not placed.
 * @param workerId 0 if it is not placed.
 * @param worker the worker's name, or empty if it is not placed.
 * @param ageNs the time since it first arrived.
 * @param remainingNs the time until its deadline, or 0 once that has passed. For a LOST one, the
 *     time until its slot is freed, or 0 if that happens when its worker exits.
 * @param placedNs the time since its placement, or 0 if it is not placed.
 * @param position the number of calls ahead of it in its function's queue.
 * @param state QUEUED, PLACED or LOST.
 * @param cause what it waits for, or NONE.
 * @param priority from 0 (highest) to 2.
 * @param cancelling whether a cancellation is waiting for the worker's confirmation.
 * @param kind how it was placed.
 * @param booking null if it is not a booking.
 */
public record InvocationInfo(
        long invocationId,
        long functionId,
        String tenant,
        String function,
        long clientId,
        long token,
        long sandboxId,
        long workerId,
        String worker,
        long ageNs,
        long remainingNs,
        long placedNs,
        int position,
        InvocationState state,
        RejectReason cause,
        int priority,
        boolean cancelling,
        PlacementKind kind,
        Booking booking) {
    /**
     * A placement that is valid for many runs. Its worker reports on it once a second.
     *
     * @param lastRun the number of the last run started, as last reported; 0 before any report.
     * @param running whether it was busy most of the time in that report.
     * @param ending whether its worker was ordered to end it.
     */
    public record Booking(long lastRun, boolean running, boolean ending) {}

    /** Creates an invocation that is not a booking. */
    public InvocationInfo(
            final long invocationId,
            final long functionId,
            final String tenant,
            final String function,
            final long clientId,
            final long token,
            final long sandboxId,
            final long workerId,
            final String worker,
            final long ageNs,
            final long remainingNs,
            final long placedNs,
            final int position,
            final InvocationState state,
            final RejectReason cause,
            final int priority,
            final boolean cancelling,
            final PlacementKind kind) {
        this(
                invocationId,
                functionId,
                tenant,
                function,
                clientId,
                token,
                sandboxId,
                workerId,
                worker,
                ageNs,
                remainingNs,
                placedNs,
                position,
                state,
                cause,
                priority,
                cancelling,
                kind,
                null);
    }

    static InvocationInfo of(
            final PageOfInvocationsDecoder.InvocationsDecoder item, final Booking booking) {
        // Variable-length fields must be read in the order of the message.
        final String tenant = item.tenant();
        final String function = item.functionName();
        final String worker = item.workerName();
        return new InvocationInfo(
                item.invocationId(),
                item.functionId(),
                tenant,
                function,
                item.clientId(),
                item.token(),
                item.sandboxId(),
                item.workerId(),
                worker,
                item.ageNs(),
                item.remainingNs(),
                item.placedNs(),
                (int) item.position(),
                item.state(),
                item.cause(),
                item.priority(),
                item.cancelling() == BooleanType.TRUE,
                item.kind(),
                booking);
    }
}
