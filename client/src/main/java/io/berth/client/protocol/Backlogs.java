package io.berth.client.protocol;

import io.berth.client.protocol.BookingPool.Line;
import io.berth.schemas.protocol.SlotAdviceDecoder;
import java.util.ArrayDeque;

/**
 * Keeps the calls that exceed a function's advised slots in the client, and rejects those that
 * exceed its limit or that nobody awaits any more (rule 63).
 */
final class Backlogs {
    /** A call that has waited this long for CPU is dropped if its caller has left. */
    private static final long ABANDONED_AFTER_NS = 1_000_000_000L;

    private static final long CHECK_INTERVAL_NS = 100_000_000L;

    /**
     * Behind this many calls, a caller that has left counts at once. It may have waited for its
     * connection.
     */
    static final int LONG_BACKLOG = 256;

    private final ClientCore core;
    private final CallCompleter completer;
    private final BookedRuns booked;
    private final ArrayDeque<Line> aboveLimit = new ArrayDeque<>();

    Backlogs(final ClientCore core, final CallCompleter completer, final BookedRuns booked) {
        this.core = core;
        this.completer = completer;
        this.booked = booked;
    }

    /** Holds the call if it must not have a request of its own now. Returns whether it is held. */
    boolean hold(final long nowNs, final Call call) {
        final Line line = call.line;
        if (line == null || !core.session.knowsAdvice() || nowNs >= call.beginByNs) {
            return false;
        }
        final boolean isAboveLimit = !call.request.mayWait() && line.aboveLimit(nowNs) > 0;
        if (!isAboveLimit && !staysHeld(nowNs, call)) {
            return false;
        }
        core.calls.move(call, Call.State.HELD);
        core.alarm.at(nowNs + ABANDONED_AFTER_NS);
        core.reports.soon(nowNs, line);
        if (isAboveLimit) {
            trimSoon(line);
        } else {
            core.pipelines.onHeld(nowNs, line);
        }
        return true;
    }

    /** Whether the window is full, and one of its slots will serve the call. */
    boolean staysHeld(final long nowNs, final Call call) {
        final Line line = call.line;
        return core.session.knowsAdvice()
                && line.window.isFull(nowNs)
                && !needsOwnRequest(line, call)
                && (line.isForBooking(call) || !line.window.hasAdvice(nowNs));
    }

    /** Whether the open requests would hide the call's priority, or that it may not wait. */
    private static boolean needsOwnRequest(final Line line, final Call call) {
        final RequestCover cover = line.coverOf(call);
        return cover.outranksAll(call.request.priority())
                || !cover.mayWait
                        && !cover.isAsking()
                        && line.window.running() == 0
                        && line.patient.hasWaiting();
    }

    void onAdvice(final long nowNs, final SlotAdviceDecoder advice) {
        final Line line = core.bookings.find(advice.functionId());
        if (line == null || advice.term() < core.session.highestTerm || !core.session.isReady()) {
            core.counters.ignored++;
            return;
        }
        if (!line.window.hasAdvice(nowNs) || advice.slots() == 0) {
            core.alarm.at(nowNs); // Every held call must be checked again.
        }
        if (line.window.take(nowNs, advice)) {
            line.reportIntervalNs = DemandReports.SHORTEST_INTERVAL_NS;
        }
        line.longestPayload = (int) Math.min(Integer.MAX_VALUE, advice.maxPayloadLength());
        booked.useIdle(nowNs, line);
        trim(nowNs, line);
        core.requestNext(line);
    }

    /** Defers the rejection to the next poll, or a callback that calls again would recurse. */
    private void trimSoon(final Line line) {
        if (!line.awaitsTrim) {
            line.awaitsTrim = true;
            aboveLimit.add(line);
        }
    }

    boolean hasWork() {
        return !aboveLimit.isEmpty();
    }

    int poll(final long nowNs) {
        final int lines = aboveLimit.size();
        for (int i = 0; i < lines; i++) {
            final Line line = aboveLimit.remove();
            line.awaitsTrim = false;
            trim(nowNs, line);
            core.requestNext(line);
        }
        return lines;
    }

    /** Rejects the newest calls above the limit, as the cluster would. */
    private void trim(final long nowNs, final Line line) {
        final Rejection rejection = line.window.atLimit;
        for (long left = line.aboveLimit(nowNs);
                left > 0 && line.aboveLimit(nowNs) > 0 && line.impatient.hasHeld();
                left--) {
            final Call call = line.lastHeld(line.impatient);
            line.meter.throttled++;
            core.reports.soon(nowNs, line);
            call.outcome.attempts++;
            call.outcome.rejection.copyFrom(rejection);
            if (!completer.retryRejected(nowNs, call)) {
                completer.end(
                        nowNs,
                        call,
                        ClientEnd.NOT_RUN,
                        rejection.reason,
                        rejection.retryAfterNs,
                        null);
            }
        }
    }

    /** Whether a held call has waited long for CPU, and its caller has left. */
    boolean isAbandoned(final long nowNs, final Call call) {
        if (!call.line.window.waitsForCpu(nowNs)) {
            return false;
        }
        core.alarm.at(nowNs + CHECK_INTERVAL_NS);
        return (nowNs - call.outcome.startedNs >= ABANDONED_AFTER_NS
                        || call.line.backlog() >= LONG_BACKLOG)
                && core.output.isAbandoned(call.attachment);
    }

    /**
     * Records why a held call has waited in vain. If the backlog is so long that each call would
     * start only just before its caller leaves, the newest go first.
     */
    void onLate(final long nowNs, final Call call) {
        final Line line = call.line;
        if (line.window.hasAdvice(nowNs)) {
            call.outcome.rejection.copyFrom(line.window.tooLate);
        }
        final long waitedNs = nowNs - call.outcome.startedNs;

        if (line.window.waitsForCpu(nowNs)
                && (line.overload.isShedding(nowNs)
                        || inOrderNs(line) > Math.max(waitedNs, ABANDONED_AFTER_NS) / 2)) {
            line.overload.onLate(nowNs);
        }
    }

    /**
     * Records that a placed call has reached its deadline. If it lost most of its time in the
     * backlog, the calls behind it would also start too late to finish.
     */
    void onTimeout(final long nowNs, final RequestSlot slot) {
        final Line line = slot.countedIn;
        final CallOutcome outcome = slot.call.outcome;
        if (line == null || outcome.placedNs == CallOutcome.NEVER || slot.call.cancelRequested) {
            return;
        }
        final long halfNs = (nowNs - outcome.startedNs) / 2;
        if (line.window.waitsForCpu(nowNs)
                && nowNs - outcome.placedNs < halfNs
                && inOrderNs(line) > halfNs) {
            line.overload.onLate(nowNs);
        }
    }

    /** Returns how long the running slots would need for the backlog. */
    private static long inOrderNs(final Line line) {
        return line.meter.slotNs() * line.backlog() / Math.max(1, line.window.running());
    }

    /** Rejects a held call that would not be served, and returns whether it did. */
    boolean shed(final long nowNs, final Call call) {
        final Line line = call.line;
        if (!line.window.waitsForCpu(nowNs)
                || !line.overload.sheds(nowNs, call, line.meter.slotNs())) {
            return false;
        }
        call.outcome.rejection.copyFrom(line.window.tooLate);
        line.overload.onShed();
        completer.end(nowNs, call, ClientEnd.NOT_RUN, EndReason.DEADLINE);
        return true;
    }
}
