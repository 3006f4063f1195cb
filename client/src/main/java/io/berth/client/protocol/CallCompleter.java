package io.berth.client.protocol;

import io.berth.schemas.payload.ResultDecoder;

/**
 * Tells the caller how a call ended, exactly once, after its record is free; and decides whether it
 * is retried first.
 */
final class CallCompleter {
    private final ClientCore core;
    private final RetryBudget budget;

    /** That of the last call that ended; null: its caller is being told. */
    private CallOutcome spare = new CallOutcome();

    CallCompleter(final ClientCore core) {
        this.core = core;
        budget = new RetryBudget(core.settings.retryPercent(), core.settings.retryBurst());
    }

    void onCall() {
        budget.onCall();
    }

    void end(final long nowNs, final Call call, final ClientEnd end, final EndReason reason) {
        end(nowNs, call, end, reason, 0, null);
    }

    /**
     * @param retryAfterNs earliest sensible retry by the caller, 0: none known.
     * @param result of its run, null: none is known.
     */
    void end(
            final long nowNs,
            final Call call,
            final ClientEnd end,
            final EndReason reason,
            final long retryAfterNs,
            final ResultDecoder result) {
        final CallOutcome outcome = call.outcome;
        fill(nowNs, call, end, reason);
        if (end == ClientEnd.NOT_RUN && call.earlierUnknown != null) {
            // Certain of the last request only: an earlier one may have run.
            outcome.end = ClientEnd.UNKNOWN;
            outcome.reason = call.earlierUnknown;
        }
        outcome.retryAfterNs = retryAfterNs;
        outcome.takeResult(result);
        // A callback may start another call, which takes the record, and may end at once.
        call.outcome = spare == null ? new CallOutcome() : spare;
        spare = null;
        core.calls.release(call);
        tell(outcome);
    }

    /** The end of a call for which there was no record. */
    void endUntracked(
            final long nowNs,
            final InvokeRequest request,
            final Object attachment,
            final EndReason reason) {
        final Call call = new Call(0);
        call.take(request, attachment, nowNs);
        fill(nowNs, call, ClientEnd.NOT_RUN, reason);
        tell(call.outcome);
    }

    private void tell(final CallOutcome outcome) {
        core.counters.ended++;
        try {
            core.output.callEnded(outcome);
        } finally {
            outcome.attachment = null;
            outcome.result = null;
            outcome.whole = null;
            spare = outcome;
        }
    }

    private void fill(
            final long nowNs, final Call call, final ClientEnd end, final EndReason reason) {
        final CallOutcome outcome = call.outcome;
        outcome.callId = call.callId;
        outcome.attachment = call.attachment;
        outcome.end = end;
        outcome.reason = reason;
        outcome.functionId = call.functionId;
        outcome.endedNs = nowNs;
        if (reason == EndReason.NOT_ALLOWED) {
            outcome.rejection.problem = core.session.notAllowed();
        }
    }

    /**
     * Puts the call aside for another request, where attempts, budget and deadline allow it (rule
     * 13).
     */
    boolean retry(final long nowNs, final Call call, final long retryAfterNs) {
        final long base = backoffNs(call.outcome.attempts);
        final long delay = retryAfterNs + core.jitter.upTo(Math.max(base, retryAfterNs / 2));
        if (call.cancelRequested
                || call.outcome.attempts >= core.settings.maxAttempts()
                || !budget.hasRoom()
                || Alarm.after(nowNs, delay) >= call.beginByNs) {
            return false;
        }
        budget.onRetry();
        core.counters.retries++;
        call.slot = null;
        call.readyNs = nowNs + delay;
        core.calls.move(call, Call.State.BACKOFF);
        core.alarm.at(call.readyNs);
        return true;
    }

    private long backoffNs(final int attempts) {
        return Math.min(
                core.settings.retryBaseNs() << Math.min(attempts, 10), core.settings.resendMaxNs());
    }
}
