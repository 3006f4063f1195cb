package io.berth.client.protocol;

import io.berth.client.protocol.BookingPool.Line;
import io.berth.client.protocol.RequestSlot.Phase;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.wire.PayloadLimits;
import java.util.ArrayDeque;

/**
 * Under a backlog of brief calls, sends a booking's next runs before the result of its current one,
 * so that the slot does not idle between them (rule 65). The slot's call is then the head, and the
 * others are its successors.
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

    /** A worker takes successors once its first response has stated at least this version. */
    private static final int QUEUES_VERSION = 5;

    /** The work that may wait behind a head. It is well below the time after which runs return. */
    private static final long QUEUED_NS = 4_000_000L;

    private static final int MEAN_RUNS = 16;

    private final ClientCore core;

    /**
     * Former successors. They are handled later, since their callbacks must see consistent slots.
     */
    final ArrayDeque<Call> neverBegun = new ArrayDeque<>();

    final ArrayDeque<Call> lost = new ArrayDeque<>();

    Pipelines(final ClientCore core) {
        this.core = core;
    }

    /**
     * Records the duration of the slot's previous run, and sends waiting calls behind its current
     * one.
     */
    void onResult(final long nowNs, final RequestSlot slot, final long runNs) {
        final Line line = slot.line;
        slot.wasBrief = runNs <= BRIEF_NS;
        if (slot.wasBrief) {
            line.meanRunNs += (runNs - line.meanRunNs) / MEAN_RUNS;
            if (slot.listedIn == null) {
                slot.listedIn = line;
                line.briefSlots.add(slot);
            }
            fill(nowNs, slot);
        }
    }

    /** Offers a call that must wait to the next slot in turn, which may otherwise run dry. */
    void onHeld(final long nowNs, final Line line) {
        final RequestSlot slot = line.briefSlots.poll();
        if (slot != null) {
            line.briefSlots.add(slot);
            fill(nowNs, slot);
        }
    }

    /** Forgets a slot whose booking is over. */
    void unlist(final RequestSlot slot) {
        if (slot.listedIn != null) {
            slot.listedIn.briefSlots.remove(slot);
            slot.listedIn = null;
        }
    }

    private void fill(final long nowNs, final RequestSlot slot) {
        final Line line = slot.line;
        if (!slot.wasBrief || !hasBacklog(nowNs, line) || !takesSuccessor(nowNs, slot)) {
            return;
        }

        final long lastRun = slot.placement.sequence + depthOf(slot);
        // A successor cannot begin behind a run number that was given up.
        while (slot.lastAwaitedRun() < lastRun && slot.lastSuccessorRun <= slot.lastAwaitedRun()) {
            final Call call = line.next(nowNs);
            if (call == null || !mayFollow(nowNs, call)) {
                return;
            }
            append(nowNs, slot, call);
        }
    }

    /** Whether a backlog of calls like the slot's would keep that slot busy all the time. */
    boolean mayQueueBehind(final RequestSlot slot) {
        return slot.booked
                && core.settings.pipelining()
                && isSmall(slot.call)
                && core.output.versionOf(slot.placement) >= QUEUES_VERSION;
    }

    private static boolean isSmall(final Call call) {
        return !call.request.wantsStream()
                && call.request.payloadLength() <= PayloadLimits.PIPELINED;
    }

    /** Returns how many runs may follow the head: at most the slot's share of the backlog. */
    private long depthOf(final RequestSlot slot) {
        if (core.output.versionOf(slot.placement) < QUEUES_VERSION) {
            return 0;
        }
        final Line line = slot.line;
        final int share = line.backlog() / Math.max(1, line.window.running());
        return Math.min(
                Math.min(share, PayloadLimits.SUCCESSORS), QUEUED_NS / Math.max(1, line.meanRunNs));
    }

    private void append(final long nowNs, final RequestSlot slot, final Call call) {
        slot.line.remove(call);
        slot.line.coverOf(call).pipelined++;
        core.calls.move(call, Call.State.PIPELINED);
        core.counters.pipelined++;
        slot.lastSuccessorRun = slot.lastAwaitedRun() + 1;
        slot.successors.add(call);
        call.slot = slot;
        call.pipelinedNs = nowNs;
        call.outcome.attempts++;
        call.outcome.onPlaced(nowNs, slot);
        call.outcome.run = slot.lastSuccessorRun;
        call.outcome.kind = PlacementKind.WARM;
        core.named(call, slot.placement.invocationId);
        core.alarm.at(call.deadlineAtNs);
        if (!send(slot, call)) {
            takeBackAfter(slot, call.outcome.run - 1);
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
        return slot.booked
                && slot.phase() == Phase.RUN_SENT
                && slot.payloadLeft
                && slot.load.presence.isFresh(nowNs)
                && slot.loggedEnd == null
                && !slot.call.cancelRequested
                && !slot.call.request.wantsStream()
                && slot.call.deadlineAtNs > nowNs + DEADLINE_MARGIN_NS;
    }

    private static boolean mayFollow(final long nowNs, final Call call) {
        return call.state == Call.State.HELD
                && isSmall(call)
                && call.beginByNs > nowNs + DEADLINE_MARGIN_NS
                && (call.request.mayWait() || call.line.aboveLimit(nowNs) <= 0);
    }

    /** Sends the slot's successors again. */
    void resend(final RequestSlot slot) {
        for (int i = 0; i < slot.successors.size(); i++) {
            send(slot, slot.successors.get(i));
        }
    }

    /** Returns whether the transport accepted the successor. */
    private boolean send(final RequestSlot slot, final Call call) {
        final Placement placement = slot.placement;
        final long head = placement.sequence;
        placement.sequence = call.outcome.run;
        placement.isPipelined = true;
        final boolean isSent =
                call.request.fitsRun()
                        ? core.output.sendRun(placement, call.attachment)
                        : core.output.sendOpenRun(
                                placement, call.attachment, call.request, call.callId);
        placement.isPipelined = false;
        placement.sequence = head;
        return isSent;
    }

    /**
     * Makes the first successor the slot's call. It began when the head's run of this duration
     * ended.
     */
    void promote(final long nowNs, final RequestSlot slot, final long headRunNs) {
        final Call call = detach(slot, 0);
        core.calls.move(call, Call.State.IN_SLOT);
        call.slot = slot;
        slot.call = call;
        slot.placement.sequence = call.outcome.run;
        slot.enter(Phase.RUN_SENT);
        slot.runsSent = 1;
        slot.runSentNs = Math.max(call.pipelinedNs, Math.min(nowNs, slot.runSentNs + headRunNs));
        slot.runDelayNs = core.settings.resendNs();
        slot.runAtNs = nowNs + slot.runDelayNs;
        slot.logAtNs = Alarm.NEVER;
        slot.pending &= ~(RequestSlot.RUN | RequestSlot.CANCEL);
        if (slot.loggedEnd != null) {
            slot.loggedEnd = slot.endOfRun();
            slot.resultLimitNs = Alarm.after(nowNs, core.settings.resultWaitNs());
            slot.runAtNs = nowNs;
        } else if (call.cancelRequested) {
            slot.pending |= RequestSlot.CANCEL;
            slot.logDelayNs = core.settings.resendNs();
        }
        slot.load.runSent(slot.line.cpuShare);
        core.alarm.at(slot.pending == 0 ? Math.min(slot.runAtNs, call.deadlineAtNs) : nowNs);
    }

    /** Takes back the slot's successors after this run, because they will never begin. */
    void takeBackAfter(final RequestSlot slot, final long run) {
        // Each returns to the head of its queue, so the last one goes first.
        while (slot.hasSuccessors() && slot.lastAwaitedRun() > run) {
            neverBegun.add(detach(slot, slot.successors.size() - 1));
        }
    }

    /** Gives up the slot's successors, because their outcomes cannot be learnt any more. */
    void lose(final RequestSlot slot) {
        while (slot.hasSuccessors()) {
            lost.add(detach(slot, 0));
        }
    }

    /** Removes and returns one of the slot's successors, whose run number stays used. */
    Call detach(final RequestSlot slot, final int index) {
        final Call call = slot.successors.remove(index);
        slot.line.coverOf(call).pipelined--;
        call.slot = null;
        return call;
    }
}
