package io.berth.client;

import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.InvocationPageDecoder;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;

/**
 * An open invocation, or a slot that is still counted though its invocation was told LOST.
 * Durations in nanoseconds of cluster time.
 *
 * @param invocationId 0: told LOST.
 * @param clientId 0: no answer is owed any more.
 * @param token fencing token of its placement, 0: none.
 * @param sandboxId 0: not placed.
 * @param workerId 0: not placed.
 * @param worker its name, empty: not placed.
 * @param ageNs since its first arrival.
 * @param remainingNs until its deadline, 0 once passed; of a LOST one until its slot is free, 0:
 *     when its worker ends.
 * @param placedNs since its placement, 0: not placed.
 * @param position how many wait before it in the queue of its function.
 * @param state QUEUED, PLACED or LOST.
 * @param cause what it waits for, NONE: it does not wait.
 * @param priority class 0 (first) to 2.
 * @param cancelling its end is wanted and waits for the worker's word.
 * @param kind how it was placed.
 * @param booking null: it is none.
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
     * A placement that lasts for many runs. Its worker tells of it once a second.
     *
     * @param lastRun number of the last run that had begun when its worker last told; 0: it has not
     *     told yet.
     * @param running whether it was running most of the time then.
     * @param ending whether its worker was told to end it.
     */
    public record Booking(long lastRun, boolean running, boolean ending) {}

    /** One that is no booking. */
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
            final InvocationPageDecoder.InvocationsDecoder item, final Booking booking) {
        // The texts stand in this order in the message.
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
