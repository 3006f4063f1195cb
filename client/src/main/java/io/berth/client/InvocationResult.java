package io.berth.client;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.EndText;
import io.berth.client.protocol.Rejection;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.wire.ResultAttributes;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * The outcome of a call made with {@link BerthClient}. Durations are in nanoseconds.
 *
 * @param end NOT_RUN, RAN or UNKNOWN.
 * @param reason the reason for {@code end}; RAN with NONE means that the function returned.
 * @param payload the result or the function's error text; empty if there is neither.
 * @param placementKind the kind of the last placement, or NONE if there was none.
 * @param workerId the worker of the last placement, or 0.
 * @param invocationId the invocation of the last placement, or 0.
 * @param attempts the number of requests sent.
 * @param retryAfterNs how long to wait before a retry, or 0 if unknown.
 * @param placementLatencyNs the time from the intended start to the first placement, or -1.
 * @param totalNs the time from the intended start to the outcome.
 * @param runNs the run time that the worker reported, or 0 if unknown.
 * @param cause for NOT_RUN(DEADLINE) and NOT_RUN(START_FAILED), what the call last waited for; NONE
 *     if unknown.
 * @param limitOwnerId if a limit rejected the call, the function id or tenant index that owns the
 *     limit; 0 for other limits.
 * @param limitCurrent if a limit rejected the call, how much of it was in use.
 * @param limitAllowed if a limit rejected the call, its maximum.
 * @param message the outcome as one human-readable line.
 * @param attributes the attributes of a function error, or of a result if the call had attributes
 *     or was streamed.
 * @param version the published version that was called, or 0 for $LATEST.
 * @param startProblem why the last start of a sandbox failed, if the call did not run for that
 *     reason; otherwise empty. {@link io.berth.wire.StartProblemText} describes its form.
 */
public record InvocationResult(
        ClientEnd end,
        EndReason reason,
        byte[] payload,
        PlacementKind placementKind,
        long workerId,
        long invocationId,
        int attempts,
        long retryAfterNs,
        long placementLatencyNs,
        long totalNs,
        long runNs,
        EndReason cause,
        long limitOwnerId,
        long limitCurrent,
        long limitAllowed,
        String message,
        ResultAttributes attributes,
        int version,
        String startProblem) {
    /** Creates a result without a failed start. */
    public InvocationResult(
            final ClientEnd end,
            final EndReason reason,
            final byte[] payload,
            final PlacementKind placementKind,
            final long workerId,
            final long invocationId,
            final int attempts,
            final long retryAfterNs,
            final long placementLatencyNs,
            final long totalNs,
            final long runNs,
            final EndReason cause,
            final long limitOwnerId,
            final long limitCurrent,
            final long limitAllowed,
            final String message,
            final ResultAttributes attributes,
            final int version) {
        this(
                end,
                reason,
                payload,
                placementKind,
                workerId,
                invocationId,
                attempts,
                retryAfterNs,
                placementLatencyNs,
                totalNs,
                runNs,
                cause,
                limitOwnerId,
                limitCurrent,
                limitAllowed,
                message,
                attributes,
                version,
                "");
    }

    private static final byte[] EMPTY = new byte[0];

    /** Creates a result of $LATEST without attributes. */
    public InvocationResult(
            final ClientEnd end,
            final EndReason reason,
            final byte[] payload,
            final PlacementKind placementKind,
            final long workerId,
            final long invocationId,
            final int attempts,
            final long retryAfterNs,
            final long placementLatencyNs,
            final long totalNs,
            final long runNs,
            final EndReason cause,
            final long limitOwnerId,
            final long limitCurrent,
            final long limitAllowed,
            final String message) {
        this(
                end,
                reason,
                payload,
                placementKind,
                workerId,
                invocationId,
                attempts,
                retryAfterNs,
                placementLatencyNs,
                totalNs,
                runNs,
                cause,
                limitOwnerId,
                limitCurrent,
                limitAllowed,
                message,
                ResultAttributes.NONE,
                0);
    }

    static InvocationResult of(final CallOutcome outcome, final String function) {
        final Rejection rejection = outcome.rejection();

        return new InvocationResult(
                outcome.end(),
                outcome.reason(),
                outcome.resultBytes(),
                outcome.kind(),
                outcome.workerId(),
                outcome.invocationId(),
                outcome.attempts(),
                outcome.retryAfterNs(),
                outcome.placedNs() == CallOutcome.NEVER
                        ? -1
                        : outcome.placedNs() - outcome.startedNs(),
                outcome.endedNs() - outcome.startedNs(),
                outcome.durationNs(),
                causeOf(outcome.reason(), rejection),
                rejection.limitOwnerId(),
                rejection.limitCurrent(),
                rejection.limitAllowed(),
                outcome.text(function),
                outcome.attributes(),
                outcome.version(),
                startProblemOf(outcome));
    }

    private static String startProblemOf(final CallOutcome outcome) {
        final boolean gaveUp =
                outcome.end() == ClientEnd.NOT_RUN
                        && (outcome.reason() == EndReason.START_FAILED
                                || outcome.reason() == EndReason.DEADLINE);
        return gaveUp && outcome.rejection().reason() == EndReason.START_FAILED
                ? outcome.rejection().problem()
                : "";
    }

    /** If a call timed out between retries, the cause is the reason for its last rejection. */
    private static EndReason causeOf(final EndReason reason, final Rejection rejection) {
        if (reason == rejection.reason()) {
            return rejection.cause();
        }
        return reason == EndReason.DEADLINE ? rejection.reason() : EndReason.NONE;
    }

    /** Creates the outcome of a function that returned this result, for a test. */
    public static InvocationResult returned(final byte[] result) {
        return local(ClientEnd.RAN, EndReason.NONE, result, "", new Rejection(), "");
    }

    /** Creates the outcome of a function that failed with this error text, for a test. */
    public static InvocationResult failed(final String error) {
        return local(
                ClientEnd.RAN,
                EndReason.FUNCTION_ERROR,
                error.getBytes(StandardCharsets.UTF_8),
                "",
                new Rejection(),
                "");
    }

    /** Creates the outcome of a call that certainly did not run, for a test. */
    public static InvocationResult notRun(final EndReason reason) {
        return local(ClientEnd.NOT_RUN, reason, "", new Rejection(), "");
    }

    /** Creates the outcome of a request that has got no slot. This method is internal. */
    public static InvocationResult notRun(
            final EndReason reason, final String function, final Rejection rejection) {
        return local(ClientEnd.NOT_RUN, reason, function, rejection, "");
    }

    /** Creates the outcome of a call that may have run, for a test. */
    public static InvocationResult unknown(final EndReason reason) {
        return local(ClientEnd.UNKNOWN, reason, "", new Rejection(), "");
    }

    /** Creates an outcome that does not come from the protocol. {@code problem} may be empty. */
    static InvocationResult local(
            final ClientEnd end,
            final EndReason reason,
            final String function,
            final Rejection rejection,
            final String problem) {
        return local(end, reason, EMPTY, function, rejection, problem);
    }

    private static InvocationResult local(
            final ClientEnd end,
            final EndReason reason,
            final byte[] payload,
            final String function,
            final Rejection rejection,
            final String problem) {
        return new InvocationResult(
                end,
                reason,
                payload,
                PlacementKind.NONE,
                0,
                0,
                0,
                rejection.retryAfterNs(),
                -1,
                0,
                0,
                causeOf(reason, rejection),
                rejection.limitOwnerId(),
                rejection.limitCurrent(),
                rejection.limitAllowed(),
                EndText.with(EndText.of(end, reason, function, rejection), problem));
    }

    /** Whether the function ran and returned a result. */
    public boolean isOk() {
        return end == ClientEnd.RAN && reason == EndReason.NONE;
    }

    /** Returns the result, or throws an {@link InvocationException} unless {@link #isOk}. */
    public byte[] orThrow() {
        if (!isOk()) {
            throw new InvocationException(this);
        }
        return payload;
    }

    /** Returns the payload as UTF-8 text. */
    public String text() {
        return new String(payload, StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        return message
                + "; payload="
                + payload.length
                + "B placed="
                + placementKind
                + " attempts="
                + attempts
                + " totalMs="
                + TimeUnit.NANOSECONDS.toMillis(totalNs);
    }
}
