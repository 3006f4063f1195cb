package io.berth.proof.load;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.Placement;
import io.berth.worker.history.AnswerReason;
import io.berth.worker.history.CallEnd;
import io.berth.worker.history.History;
import io.berth.worker.history.ResultHash;
import io.berth.worker.history.RunOutcome;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records each call's request, placements and outcome in a history. Use one recorder per history.
 * Thread safe.
 */
public final class CallRecorder {
    /** Records nothing. */
    public static final CallRecorder NONE = new CallRecorder(History.NONE);

    private static final AnswerReason[] REASONS = reasons();

    private final History history;
    private final AtomicLong calls = new AtomicLong();

    public CallRecorder(final History history) {
        this.history = history;
    }

    private static AnswerReason[] reasons() {
        final AnswerReason[] reasons = new AnswerReason[EndReason.values().length];
        for (final EndReason reason : EndReason.values()) {
            reasons[reason.ordinal()] = AnswerReason.named(reason.name());
        }
        return reasons;
    }

    /** Whether anything is recorded. */
    public boolean isOn() {
        return history != History.NONE;
    }

    /** Records that the call is about to be made. */
    public void asked(final SyntheticCall call, final InvokeRequest request, final long clientId) {
        if (isOn()) {
            call.recorded = calls.getAndIncrement();
            history.asked(
                    call.recorded,
                    clientId,
                    request.functionId(),
                    request.safeToRepeat(),
                    request.deadlineNs());
        }
    }

    /** Records the placement under which the call's payload is about to be sent, if it is new. */
    public void leaves(final SyntheticCall call, final Placement placement) {
        final long run = placement.isBooking() ? placement.sequence : 0;
        if (isOn() && (call.recordedToken != placement.token || call.recordedRun != run)) {
            call.recordedToken = placement.token;
            call.recordedRun = run;
            history.placed(
                    call.recorded,
                    placement.invocationId,
                    placement.token,
                    placement.sandboxId,
                    placement.sandboxSlot,
                    placement.workerId,
                    run);
        }
    }

    /** Records the call's outcome. */
    public void ended(final SyntheticCall call, final CallOutcome outcome) {
        if (isOn()) {
            history.answered(
                    call.recorded,
                    endOf(outcome.end()),
                    REASONS[outcome.reason().ordinal()],
                    outcomeOf(outcome),
                    outcome.invocationId(),
                    outcome.token(),
                    outcome.end() != ClientEnd.RAN || outcome.result() == null
                            ? 0
                            : hashOf(call, outcome),
                    outcome.functionId(),
                    outcome.run());
        }
    }

    private static long hashOf(final SyntheticCall call, final CallOutcome outcome) {
        return call.streamed != null && outcome.reason() == EndReason.NONE
                ? call.streamed.value()
                : ResultHash.of(outcome.result(), outcome.resultOffset(), outcome.resultLength());
    }

    private static CallEnd endOf(final ClientEnd end) {
        return switch (end) {
            case NOT_RUN -> CallEnd.NOT_RUN;
            case RAN -> CallEnd.RAN;
            default -> CallEnd.UNKNOWN;
        };
    }

    private static RunOutcome outcomeOf(final CallOutcome outcome) {
        if (outcome.end() != ClientEnd.RAN) {
            return RunOutcome.NONE;
        }
        return switch (outcome.reason()) {
            case NONE -> RunOutcome.COMPLETED;
            case TIMED_OUT -> RunOutcome.TIMED_OUT;
            case CANCELLED -> RunOutcome.CANCELLED;
            default -> RunOutcome.FAILED;
        };
    }
}
