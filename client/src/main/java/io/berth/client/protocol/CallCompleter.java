package io.berth.client.protocol;

import io.berth.schemas.payload.ResultDecoder;

/**
 * Decides whether to retry a call, and otherwise reports its outcome to the caller exactly once,
 * after freeing the call's record.
 */
final class CallCompleter {
    private static final long WORKERS_PAUSE_NS = 250_000_000L;

    private final ClientCore core;
    private final RetryBudget budget;

    /** An outcome object to reuse, or null while a callback is using it. */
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

    /** Finishes the call. {@code retryAfterNs} is 0 and {@code result} is null if not known. */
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
            // Only the last request is known not to have run; an earlier one may have.
            outcome.end = ClientEnd.UNKNOWN;
            outcome.reason = call.earlierUnknown;
        }
        outcome.retryAfterNs = retryAfterNs;
        outcome.takeResult(result);
        // Swap the outcome out: a callback may start a call that reuses this record at once.
        call.outcome = spare == null ? new CallOutcome() : spare;
        spare = null;
        core.calls.release(call);
        tell(outcome);
    }

    /** Rejects a call for which the call table had no free record. */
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
        if (end == ClientEnd.RAN) {
            outcome.problem = "";
        } else if (reason == EndReason.INVALID_ARGUMENT) {
            outcome.problem =
                    call.request.fault(core.functions.find(call.request.functionHandle()) != null);
        } else if (outcome.problem.isEmpty()) {
            outcome.problem = core.output.problemBehind(reason);
        }
    }

    /** Retries a call whose worker is lost if that is safe, and otherwise finishes it. */
    void onLoss(final long nowNs, final Call call, final boolean mayHaveRun) {
        if (mayHaveRun) {
            call.outcome.workersLost++;
        }
        // A call that may have crashed two workers could crash them all.
        final boolean mayRepeat = call.mayRunAgain() && call.outcome.workersLost < 2;
        if ((!mayHaveRun || mayRepeat) && retry(nowNs, call, 0)) {
            call.outcome.repeatedAfterLoss |= mayHaveRun;
            call.earlierUnknown = mayHaveRun ? EndReason.WORKER_LOST : call.earlierUnknown;
            return;
        }
        final boolean cancelled = call.cancelRequested;
        end(
                nowNs,
                call,
                mayHaveRun ? ClientEnd.UNKNOWN : ClientEnd.NOT_RUN,
                cancelled && !mayHaveRun ? EndReason.CANCELLED : EndReason.WORKER_LOST);
    }

    /**
     * Retries a rejected call like {@link #retry}. After a restart of all nodes, a client may
     * return before any worker does. A rejection for that reason costs the call no attempt. Neither
     * does one that a worker's stall may have caused.
     */
    boolean retryRejected(final long nowNs, final Call call) {
        final Rejection rejection = call.outcome.rejection;
        final boolean awaitsWorkers =
                rejection.reason == EndReason.NO_CAPACITY
                        && rejection.limitAllowed == 0
                        && core.session.expectsWorkers(nowNs)
                        && core.settings.maxAttempts() > 1;
        if ((awaitsWorkers || core.mayOutlastStall(nowNs, call)) && !call.cancelRequested) {
            final long readyNs = nowNs + core.jitter.around(WORKERS_PAUSE_NS);
            if (readyNs < call.beginByNs) {
                call.outcome.attempts--;
                backOff(call, readyNs);
                return true;
            }
        }
        return retry(nowNs, call, rejection.retryAfterNs);
    }

    /** Schedules a retry if the attempt limit, retry budget and deadline allow it (rule 13). */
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
        backOff(call, nowNs + delay);
        return true;
    }

    private void backOff(final Call call, final long readyNs) {
        core.counters.retries++;
        call.slot = null;
        call.readyNs = readyNs;
        core.calls.move(call, Call.State.BACKOFF);
        core.alarm.at(readyNs);
    }

    private long backoffNs(final int attempts) {
        return Math.min(
                core.settings.retryBaseNs() << Math.min(attempts, 10), core.settings.resendMaxNs());
    }
}
