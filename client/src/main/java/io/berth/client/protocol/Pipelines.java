package io.berth.client.protocol;

import io.berth.client.protocol.BookingPool.Line;
import io.berth.client.protocol.RequestSlot.Phase;
import io.berth.schemas.payload.RunDecoder;
import io.berth.wire.PayloadLimits;
import java.util.ArrayDeque;

/**
 * Under a backlog of brief calls, sends a booking's next run before the result of its current one,
 * so that the slot does not idle for a round trip (rule 65). The slot's call is then the head, and
 * the next one is its successor.
 */
final class Pipelines {
    /** Beside a longer run, a round trip does not matter. */
    static final long BRIEF_NS = 2_000_000L;

    /** A call this close to its deadline is left out, since the deadline must cancel it at once. */
    static final long DEADLINE_MARGIN_NS = 500_000_000L;

    /**
     * A returned run shows that the function has slow calls, so it gets no successors for this
     * long.
     */
    static final long PAUSE_NS = 250_000_000L;

    private static final int WORKER_VERSION = RunDecoder.isPipelinedSinceVersion();

    private final ClientCore core;

    /**
     * Former successors. They are handled later, since their callbacks must see consistent slots.
     */
    final ArrayDeque<Call> neverBegun = new ArrayDeque<>();

    final ArrayDeque<Call> lost = new ArrayDeque<>();

    Pipelines(final ClientCore core) {
        this.core = core;
    }

    /** Sends the first waiting call behind the slot's run, if the previous run was brief. */
    void fill(final long nowNs, final RequestSlot slot, final long previousRunNs) {
        final Line line = slot.line;
        if (previousRunNs > BRIEF_NS || !hasBacklog(nowNs, line) || !takesSuccessor(nowNs, slot)) {
            return;
        }
        final Call call = line.next(nowNs);
        if (call == null || !mayFollow(nowNs, call)) {
            return;
        }
        line.remove(call);
        line.coverOf(call).pipelined++;
        core.calls.move(call, Call.State.PIPELINED);
        core.counters.pipelined++;
        slot.successor = call;
        slot.successorSentNs = nowNs;
        call.slot = slot;
        call.outcome.attempts++;
        call.outcome.onPlaced(nowNs, slot);
        call.outcome.run++;
        core.named(call, slot.placement.invocationId);
        core.alarm.at(call.deadlineAtNs);
        if (!send(slot)) {
            takeBack(slot);
        }
    }

    /** Whether the waiting calls are enough to keep every slot busy for another run. */
    private boolean hasBacklog(final long nowNs, final Line line) {
        return line.hasHeld()
                && line.backlog() >= line.window.running()
                && nowNs >= line.noSuccessorBeforeNs
                && line.window.hasAdvice(nowNs)
                && core.settings.pipelining();
    }

    private boolean takesSuccessor(final long nowNs, final RequestSlot slot) {
        return slot.phase() == Phase.RUN_SENT
                && slot.payloadLeft
                && slot.loggedEnd == null
                && !slot.call.cancelRequested
                && !slot.call.request.wantsStream()
                && slot.call.deadlineAtNs > nowNs + DEADLINE_MARGIN_NS
                && core.output.versionOf(slot.placement) >= WORKER_VERSION;
    }

    private static boolean mayFollow(final long nowNs, final Call call) {
        return call.state == Call.State.HELD
                && !call.request.wantsStream()
                && call.request.payloadLength() <= PayloadLimits.PIPELINED
                && call.beginByNs > nowNs + DEADLINE_MARGIN_NS
                && (call.request.mayWait() || call.line.aboveLimit(nowNs) <= 0);
    }

    /** Sends or resends a successor, and returns whether the transport accepted it. */
    boolean send(final RequestSlot slot) {
        final Call call = slot.successor;
        final Placement placement = slot.placement;
        placement.sequence++;
        placement.isPipelined = true;
        final boolean isSent =
                call.request.fitsRun()
                        ? core.output.sendRun(placement, call.attachment)
                        : core.output.sendOpenRun(
                                placement, call.attachment, call.request, call.callId);
        placement.isPipelined = false;
        placement.sequence--;
        return isSent;
    }

    /** Makes the successor the slot's call. It began when the head's run of this duration ended. */
    void promote(final long nowNs, final RequestSlot slot, final long headRunNs) {
        final Call call = detach(slot);
        core.calls.move(call, Call.State.IN_SLOT);
        call.slot = slot;
        slot.call = call;
        slot.skipsRun = false;
        slot.placement.sequence++;
        slot.enter(Phase.RUN_SENT);
        slot.runsSent = 1;
        slot.runSentNs =
                Math.max(slot.successorSentNs, Math.min(nowNs, slot.runSentNs + headRunNs));
        slot.runDelayNs = core.settings.resendNs();
        slot.runAtNs = nowNs + slot.runDelayNs;
        slot.logAtNs = Alarm.NEVER;
        slot.pending &= ~(RequestSlot.RUN | RequestSlot.CANCEL);
        if (slot.loggedEnd != null) {
            slot.loggedEnd = slot.bookingEnd;
            slot.resultLimitNs = Alarm.after(nowNs, core.settings.resultWaitNs());
            slot.runAtNs = nowNs;
        } else if (call.cancelRequested) {
            slot.pending |= RequestSlot.CANCEL;
            slot.logDelayNs = core.settings.resendNs();
        }
        slot.load.runSent(slot.line.cpuShare);
        core.alarm.at(slot.pending == 0 ? Math.min(slot.runAtNs, call.deadlineAtNs) : nowNs);
    }

    /** Takes back the slot's successor, if it has one, because that run will never begin. */
    void takeBack(final RequestSlot slot) {
        if (slot.successor != null) {
            neverBegun.add(detach(slot));
        }
    }

    /**
     * Gives up the slot's successor, if it has one, because its outcome cannot be learnt any more.
     */
    void lose(final RequestSlot slot) {
        if (slot.successor != null) {
            lost.add(detach(slot));
        }
    }

    /** Removes and returns the slot's successor, whose run number stays used. */
    Call detach(final RequestSlot slot) {
        final Call call = slot.successor;
        slot.line.coverOf(call).pipelined--;
        slot.successor = null;
        slot.skipsRun = true;
        call.slot = null;
        return call;
    }
}
