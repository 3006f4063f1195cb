package io.berth.client.protocol;

import io.berth.client.protocol.RequestSlot.Phase;
import io.berth.schemas.protocol.CancelEncoder;
import io.berth.schemas.protocol.ClientResyncEncoder;
import io.berth.schemas.protocol.InvokeEncoder;
import io.berth.schemas.protocol.InvokeWithEncoder;
import io.berth.schemas.protocol.OwnWorkerEncoder;
import io.berth.schemas.protocol.ReleaseEncoder;
import io.berth.wire.TenantIds;

/**
 * Sends the messages of request slots and times their resends, resyncs and cancellations (rules 12
 * to 14).
 */
final class RequestSender {
    private static final long MIN_WIRE_DEADLINE_NS = 1_000_000L;
    private static final long MAX_WIRE_DEADLINE_NS = 86_400_000_000_000L;
    private static final long MAX_HEAD_START_NS = 100_000_000L;
    private static final int HEAD_START_DIVISOR = 8;
    private static final int RESYNC_CHUNK = 64;
    private static final int MAX_CANCELS = 4;
    private static final int RUNNING_RESYNC_FACTOR = 5;

    /** OwnWorker has no response, so it is repeated in case a change of leader has lost it. */
    private static final long OWN_WORKER_REPEAT_NS = 10_000_000_000L;

    private final ClientCore core;
    private final RepeatWindow repeats;
    private final RoundTrip roundTrip;
    private final CancelEncoder cancel = new CancelEncoder();
    private final ReleaseEncoder release = new ReleaseEncoder();
    private final ClientResyncEncoder resync = new ClientResyncEncoder();
    private final RequestSlot[] asked = new RequestSlot[RESYNC_CHUNK];

    /** The transport refused a message, so every poll retries until it is accepted. */
    private boolean stuck;

    private boolean resyncsWanted;
    private final InvokeEncoder invoke = new InvokeEncoder();
    private final InvokeWithEncoder extended = new InvokeWithEncoder();
    private final OwnWorkerEncoder ownWorker = new OwnWorkerEncoder();
    private long toldClientId;
    private long toldWorkerId;
    private long tellAgainNs;

    RequestSender(final ClientCore core) {
        this.core = core;
        repeats = new RepeatWindow(core.alarm);
        roundTrip = new RoundTrip(core.settings.resendNs(), core.settings.resendMaxNs());
    }

    boolean isStuck() {
        return stuck;
    }

    void setStuck() {
        stuck = true;
    }

    void clearStuck() {
        stuck = false;
    }

    /** Opens a request for the call. Its content is fixed here, so every resend is identical. */
    void open(final long nowNs, final RequestSlot slot, final Call call) {
        forget(slot);
        if (call.line != null && call.line.wantsBooking() && core.session.knowsBookings()) {
            call.line.startAsking(slot, call);
        }
        if (call.line != null
                && core.leader.hasPolicy()
                && call.line.isForBooking(call)
                && !call.line.isOfTenantId) {
            allowStanding(slot, call.line, call);
        }
        if (call.home != null) {
            askForHome(nowNs, slot, call);
        }
        slot.countIn(call.home == null ? call.line : slot.line);
        slot.sequence++;
        slot.enter(Phase.SENT);
        slot.call = call;
        call.slot = slot;
        call.outcome.attempts++;
        call.outcome.clientId = core.session.clientId;
        call.outcome.requestSlot = slot.index;
        call.outcome.sequence = slot.sequence;
        call.outcome.run = 0;
        call.outcome.invocationId = 0;
        call.outcome.token = 0;
        invoke(nowNs, slot, call.beginByNs - nowNs - headStart(nowNs, call));
    }

    /** The call stays out of the booking queue, so that no other sandbox's booking takes it. */
    private void askForHome(final long nowNs, final RequestSlot slot, final Call call) {
        slot.home = call.home;
        slot.home.askedNs = Math.min(slot.home.askedNs, nowNs);
        slot.line = core.bookings.lineOf(nowNs, call);
        slot.cover = slot.line == null ? null : slot.line.coverOf(call);
    }

    private static void allowStanding(
            final RequestSlot slot, final BookingPool.Line line, final Call call) {
        slot.mayStand = true;
        slot.line = line;
        slot.cover = line.coverOf(call);
    }

    /** Opens a request that no call waits for, to replace the function's standing booking. */
    void openInBackground(final long nowNs, final RequestSlot slot, final BookingPool.Line line) {
        forget(slot);
        slot.leaveToAny(nowNs + BookedRuns.UNUSED_NS);
        slot.call.request.reset().zone(line.zone);
        slot.call.functionId = line.functionId;
        allowStanding(slot, line, slot.call);
        slot.isInBackground = true;
        slot.countIn(line);
        slot.sequence++;
        slot.enter(Phase.SENT);
        invoke(nowNs, slot, nowNs - line.calledNs);
    }

    private void invoke(final long nowNs, final RequestSlot slot, final long deadlineNs) {
        slot.deadlineNs =
                Math.max(MIN_WIRE_DEADLINE_NS, Math.min(MAX_WIRE_DEADLINE_NS, deadlineNs));
        slot.logDelayNs = roundTrip.pauseNs();
        slot.pending = RequestSlot.INVOKE;
        core.alarm.at(slot.call.deadlineAtNs);
        flush(nowNs, slot);
    }

    /**
     * Returns how much to shorten the deadline sent to the cluster, so that its rejection, which
     * names the cause, arrives before the call times out locally.
     */
    private static long headStart(final long nowNs, final Call call) {
        return call.beginByNs < call.deadlineAtNs
                ? 0
                : Math.min(MAX_HEAD_START_NS, (call.deadlineAtNs - nowNs) / HEAD_START_DIVISOR);
    }

    /**
     * Cancels a request that the caller no longer needs but that may still be open in the cluster.
     */
    void cancelOpen(final long nowNs, final RequestSlot slot) {
        leaveLine(slot);
        final Call call = slot.call;
        final int release = slot.pending & RequestSlot.RELEASE;
        slot.call = null;
        slot.loggedEnd = null;
        slot.resultLimitNs = Alarm.NEVER;
        slot.runAtNs = Alarm.NEVER;
        slot.resyncWanted = false;
        if (!slot.invokeLeft) {
            call.outcome.clientId = 0;
            call.outcome.requestSlot = -1;
            call.outcome.sequence = 0;
            call.outcome.attempts--;
            // The request was never sent, so the next request reuses its sequence number and the
            // previous request's state still applies.
            slot.sequence--;
            forget(slot);
            slot.enter(Phase.FREE);
            core.slots.addFree(slot);
            return;
        }
        slot.enter(Phase.CANCELLING);
        slot.cancelsSent = 0;
        slot.logDelayNs = roundTrip.pauseNs();
        slot.pending = RequestSlot.CANCEL | release;
        flush(nowNs, slot);
    }

    /** Stops counting a placed or finished request, and queues a held call that relied on it. */
    void stopAsking(final RequestSlot slot) {
        final Call uncovered = slot.line == null ? null : slot.line.stopAsking(slot);
        if (uncovered != null) {
            core.calls.move(uncovered, Call.State.QUEUED);
        }
    }

    /** After an immediate placement, capacity is free again: all held calls get own requests. */
    void onRoom(final RequestSlot slot) {
        if (slot.line != null && slot.cover.hasRoom()) {
            for (Call call = slot.line.nextHeld(slot.cover);
                    call != null;
                    call = slot.line.nextHeld(slot.cover)) {
                core.calls.move(call, Call.State.QUEUED);
            }
        }
    }

    /** Withdraws the slot's request or booking from the calls that wait for a booking. */
    private void leaveLine(final RequestSlot slot) {
        core.pipelines.lose(slot);
        core.pipelines.unlist(slot);
        if (slot.call != null && slot.call.line != null) {
            slot.call.line.remove(slot.call);
        }
        if (slot.line != null) {
            if (slot.phase() == Phase.BOOKED) {
                slot.line.removeIdle(slot);
            }
            stopAsking(slot);
            slot.line = null;
        }
        uncount(slot);
    }

    /** Takes the slot out of its function's window, which makes room for another request. */
    void uncount(final RequestSlot slot) {
        final BookingPool.Line counted = slot.countedIn;
        if (counted != null) {
            slot.countIn(null);
            core.requestNext(counted);
            core.standing.onEnd(counted);
        }
    }

    /** Clears the slot's request and removes it from the booking queue and the resend window. */
    void forget(final RequestSlot slot) {
        leaveLine(slot);
        repeats.leave(slot);
        slot.clearRequest();
    }

    /** Records a response to the slot's request, and samples the round-trip time. */
    void heard(final long nowNs, final RequestSlot slot) {
        if (slot.invokedAtNs != Alarm.NEVER) {
            roundTrip.sample(nowNs - slot.invokedAtNs);
            slot.invokedAtNs = Alarm.NEVER;
        }
        repeats.leave(slot);
    }

    /** Counts a request as placed, which may make room for the next one. */
    void onPlaced(final RequestSlot slot) {
        slot.placed = true;
        slot.countAsUnplaced(false);
        if (slot.countedIn != null) {
            core.requestNext(slot.countedIn);
        }
    }

    /** Frees the slot. {@code endKnown} is whether the cluster or worker reported the outcome. */
    void free(final RequestSlot slot, final boolean endKnown) {
        leaveLine(slot);
        repeats.leave(slot);
        slot.call = null;
        slot.enter(Phase.FREE);
        slot.previousEnded = endKnown;
        slot.pending &= RequestSlot.RELEASE;
        slot.resyncWanted = false;
        slot.loggedEnd = null;
        slot.resultLimitNs = Alarm.NEVER;
        slot.logAtNs = Alarm.NEVER;
        slot.runAtNs = Alarm.NEVER;
        core.slots.addFree(slot);
    }

    void releasePlacement(final long nowNs, final RequestSlot slot, final long token) {
        slot.releaseToken = token;
        want(nowNs, slot, RequestSlot.RELEASE);
    }

    void want(final long nowNs, final RequestSlot slot, final int what) {
        slot.pending |= what;
        core.slots.watch(slot); // even a free slot retries the release of a late placement
        flush(nowNs, slot);
    }

    void sendRun(final long nowNs, final RequestSlot slot) {
        slot.runSentNs = nowNs;
        if (slot.countedIn != null) {
            slot.countedIn.meter.onRunSent(nowNs);
        }
        slot.runDelayNs = core.settings.resendNs();
        want(nowNs, slot, RequestSlot.RUN);
    }

    /** Schedules a resync of an unfinished request, in case the next response is lost. */
    void armResync(final long nowNs, final RequestSlot slot) {
        if (slot.isResting()) {
            slot.logAtNs = Alarm.NEVER;
            return;
        }
        final long interval;
        switch (slot.phase()) {
            case RUNNING:
                interval = core.settings.resyncIntervalNs() * RUNNING_RESYNC_FACTOR;
                break;
            case SENT:
            case REFUSED:
                interval = slot.logDelayNs;
                slot.logDelayNs = Math.min(2 * slot.logDelayNs, core.settings.resendMaxNs());
                break;
            default:
                interval = core.settings.resyncIntervalNs();
                break;
        }
        armLog(nowNs, slot, interval);
    }

    void armProbe(final long nowNs, final RequestSlot slot) {
        slot.runDelayNs = core.settings.probeIntervalNs();
        slot.runAtNs = nowNs + core.jitter.around(slot.runDelayNs);
        core.alarm.at(slot.runAtNs);
    }

    /** Asks the leader for the state of every open request, and resends pending cancellations. */
    void resyncAll(final long nowNs) {
        for (int i = 0; i < core.slots.granted(); i++) {
            final RequestSlot slot = core.slots.at(i);
            if (slot.call != null && slot.invokeLeft && slot.loggedEnd == null) {
                slot.resyncWanted = true;
                resyncsWanted = true;
                if (slot.call.cancelRequested) {
                    slot.pending |= RequestSlot.CANCEL;
                }
            } else if (slot.phase() == Phase.CANCELLING) {
                slot.pending |= RequestSlot.CANCEL;
            }
            if (slot.pending != 0) {
                flush(nowNs, slot);
            }
        }
        core.counters.resyncs++;
        sendResyncs(nowNs);
    }

    /** Sends whatever is due for the slot and sets the alarm for its next timer. */
    void poll(final long nowNs, final RequestSlot slot) {
        if (nowNs >= slot.logAtNs && core.session.isReady()) {
            onLogTimer(nowNs, slot);
        }
        if (nowNs >= slot.runAtNs
                && (slot.phase() == Phase.RUN_SENT || slot.phase() == Phase.RUNNING)) {
            slot.pending |= RequestSlot.RUN;
        }
        if (slot.pending != 0) {
            flush(nowNs, slot);
        }
        if (core.session.isReady()) {
            core.alarm.at(slot.logAtNs);
        }
        core.alarm.at(slot.runAtNs);
    }

    void sendResyncs(final long nowNs) {
        if (!resyncsWanted || !core.session.isReady()) {
            return;
        }
        boolean left = false;
        int from = 0;
        do {
            int count = 0;
            int next = from;
            while (next < core.slots.granted() && count < RESYNC_CHUNK) {
                final RequestSlot slot = core.slots.at(next++);
                if (slot.resyncWanted && !repeats.enter(nowNs, slot)) {
                    left = true;
                } else if (slot.resyncWanted) {
                    asked[count++] = slot;
                }
            }
            if (count > 0 && !sendResync(count)) {
                stuck = true;
                return;
            }
            if (count > 0) {
                core.session.asked(nowNs);
            }
            for (int i = 0; i < count; i++) {
                final RequestSlot slot = asked[i];
                slot.resyncWanted = false;
                slot.invokedAtNs = Alarm.NEVER;
                armResync(nowNs, slot);
            }
            from = next;
        } while (from < core.slots.granted());
        resyncsWanted = left;
    }

    private boolean sendResync(final int count) {
        final ClientResyncEncoder.RequestsEncoder requests =
                resync.wrapAndApplyHeader(core.buffer, 0, core.header)
                        .clientId(core.session.clientId)
                        .requestsCount(count);
        for (int i = 0; i < count; i++) {
            requests.next().sequence(asked[i].sequence).requestSlot(asked[i].index);
        }
        return core.ask(resync.encodedLength());
    }

    private void onLogTimer(final long nowNs, final RequestSlot slot) {
        slot.logAtNs = Alarm.NEVER;
        if (slot.phase() == Phase.CANCELLING) {
            if (slot.cancelsSent >= MAX_CANCELS) {
                // Give up: the slot's next request implicitly cancels this one.
                free(slot, false);
            } else {
                slot.pending |= RequestSlot.CANCEL;
            }
        } else if (slot.call != null) {
            if (slot.call.cancelRequested) {
                slot.pending |= RequestSlot.CANCEL;
            }
            if (slot.phase() == Phase.SENT) {
                slot.pending |= RequestSlot.INVOKE;
            } else if (slot.loggedEnd == null) {
                slot.resyncWanted = true;
                resyncsWanted = true;
            }
        }
    }

    private void flush(final long nowNs, final RequestSlot slot) {
        if (core.session.isReady()) {
            if ((slot.pending & RequestSlot.INVOKE) != 0) {
                flushInvoke(nowNs, slot);
            }
            // A Cancel names only the booking, so it could end the run of a successor.
            if ((slot.pending & RequestSlot.CANCEL) != 0 && !slot.hasSuccessors()) {
                flushCancel(nowNs, slot);
            }
            if ((slot.pending & RequestSlot.RELEASE) != 0) {
                flushRelease(slot);
            }
        }
        if ((slot.pending & RequestSlot.RUN) != 0) {
            flushRun(nowNs, slot);
        }
    }

    private void flushInvoke(final long nowNs, final RequestSlot slot) {
        if (slot.invokeLeft && !repeats.enter(nowNs, slot)) {
            return;
        }
        tellOwnWorker(nowNs);

        if (!slot.invokeLeft) { // a resend keeps these flags even if the feature level changes
            slot.outlivesClient =
                    core.settings.runsOutlive()
                            && core.session.knowsBookings()
                            && !slot.call.request.wantsStream();
            slot.holdsCalls = core.session.countsHeldCalls();
            slot.mayBook = slot.isAsking || slot.home != null && slot.line != null;
            slot.followsAdvice =
                    core.session.knowsAdvice() && slot.isAsking && !slot.line.window.isOff(nowNs);
        }

        // Record this even if the send fails: a deposed leader accepts nothing.
        core.session.asked(nowNs);
        if (!core.ask(encodeInvoke(slot))) {
            stuck = true;
            return;
        }
        slot.pending &= ~RequestSlot.INVOKE;
        slot.invokedAtNs = slot.invokeLeft ? Alarm.NEVER : nowNs;
        if (slot.invokeLeft) {
            core.counters.invokesResent++;
        }
        slot.invokeLeft = true;
        armLog(nowNs, slot, slot.logDelayNs);
        slot.logDelayNs = Math.min(2 * slot.logDelayNs, core.settings.resendMaxNs());
    }

    private void flushCancel(final long nowNs, final RequestSlot slot) {
        if (!repeats.enter(nowNs, slot)) {
            return;
        }
        cancel.wrapAndApplyHeader(core.buffer, 0, core.header)
                .clientId(core.session.clientId)
                .sequence(slot.sequence)
                .requestSlot(slot.index);
        if (!core.tell(cancel.encodedLength())) {
            stuck = true;
            return;
        }
        slot.pending &= ~RequestSlot.CANCEL;
        slot.cancelsSent++;
        armLog(nowNs, slot, slot.logDelayNs);
        slot.logDelayNs = Math.min(2 * slot.logDelayNs, core.settings.resendMaxNs());
    }

    private void flushRelease(final RequestSlot slot) {
        release.wrapAndApplyHeader(core.buffer, 0, core.header)
                .clientId(core.session.clientId)
                .sequence(slot.sequence)
                .token(slot.releaseToken)
                .requestSlot(slot.index);
        if (!core.tell(release.encodedLength())) {
            stuck = true;
            return;
        }
        slot.pending &= ~RequestSlot.RELEASE;
        core.counters.releases++;
    }

    private void flushRun(final long nowNs, final RequestSlot slot) {
        final CallOutcome outcome = slot.call.outcome;
        final WorkerPresence presence = slot.load.presence;
        // A run that was never sent can still go to another worker (rule 75).
        final boolean isWithheld =
                slot.runsSent == 0 && !presence.isNew() && !presence.check(nowNs, slot.placement);
        if (isWithheld || !core.uploads.sendRun(slot)) {
            outcome.problem = core.output.problemWith(slot.placement);
            stuck |= !isWithheld || !presence.isPinged();
            return;
        }
        presence.onRunSent(nowNs, slot.placement);
        outcome.problem = "";
        slot.pending &= ~RequestSlot.RUN;

        if (++slot.runsSent > 1) {
            core.counters.runsResent++;
            core.pipelines.resend(slot);
            if (slot.logAtNs == Alarm.NEVER && slot.booked && slot.loggedEnd == null) {
                armResync(nowNs, slot); // the worker may be lost, which only the leader can confirm
            }
        }
        if (slot.phase() == Phase.PLACED) {
            slot.enter(Phase.RUN_SENT);
        }
        slot.runAtNs = nowNs + core.jitter.around(slot.runDelayNs);
        slot.runDelayNs =
                slot.phase() == Phase.RUNNING
                        ? core.settings.probeIntervalNs()
                        : Math.min(2 * slot.runDelayNs, core.settings.resendMaxNs());
        core.alarm.at(slot.runAtNs);
    }

    private void armLog(final long nowNs, final RequestSlot slot, final long delayNs) {
        slot.logAtNs = nowNs + core.jitter.around(delayNs);
        core.alarm.at(slot.logAtNs);
    }

    // ---- messages

    /**
     * Writes an Invoke into the shared buffer, or an InvokeWith for a home or a tenant ID, and
     * returns its length without the header.
     */
    int encodeInvoke(final RequestSlot slot) {
        final InvokeRequest request = slot.call.request;
        invoke.wrapAndApplyHeader(core.buffer, 0, core.header)
                .clientId(core.session.clientId)
                .sequence(slot.sequence)
                .functionId(slot.call.functionId)
                .deadlineNs(slot.deadlineNs)
                .requestSlot(slot.index);
        request.writeTo(invoke);
        invoke.flags()
                .previousEnded(slot.previousEnded && slot.sequence > 1)
                .outlivesClient(slot.outlivesClient)
                .holdsCalls(slot.holdsCalls)
                .followsAdvice(slot.followsAdvice)
                .mayStand(slot.mayStand)
                .inBackground(slot.isInBackground)
                .mayBook(slot.mayBook);
        if (slot.home == null && !request.hasTenantId()) {
            return invoke.encodedLength();
        }
        // InvokeWith begins with the fields that are in the buffer already.
        extended.wrapAndApplyHeader(core.buffer, 0, core.header)
                .homeId(slot.home == null ? 0 : slot.home.sandboxId)
                .tenantIdHigh(0)
                .tenantIdLow(0);
        if (request.hasTenantId()) {
            TenantIds.write(request.attributes().tenantId(), extended);
        }
        return extended.encodedLength();
    }

    /**
     * Tells which worker shares this process (rule 71), if that is due. It must precede the request
     * that it should affect.
     */
    void tellOwnWorker(final long nowNs) {
        final long workerId = core.output.ownWorkerId();
        final long clientId = core.session.clientId;
        if (workerId == 0
                || !core.session.knowsOwnWorkers()
                || workerId == toldWorkerId && clientId == toldClientId && nowNs < tellAgainNs) {
            return;
        }
        ownWorker
                .wrapAndApplyHeader(core.buffer, 0, core.header)
                .clientId(clientId)
                .workerId(workerId);
        if (core.tell(ownWorker.encodedLength())) {
            toldClientId = clientId;
            toldWorkerId = workerId;
            tellAgainNs = nowNs + OWN_WORKER_REPEAT_NS;
        }
    }
}
