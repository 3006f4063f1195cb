package io.berth.client.protocol;

/** Starts waiting calls, enforces their deadlines, and handles the loss of the client id. */
final class CallQueue {

    /**
     * The least time between two scans of a long backlog. Every retry sets a timer, so an overload
     * would otherwise cost the product of retries and backlog.
     */
    private static final long LONG_SCAN_INTERVAL_NS = 25_000_000L;

    /** A worker that has not confirmed a run within this time is out of reach. */
    private static final long SILENT_WORKER_NS = 5_000_000_000L;

    final SilentWorkers silent;

    private final ClientCore core;
    private final RequestSender sender;
    private final CallCompleter completer;
    private final ResponseHandler responses;
    private final BookedRuns booked;
    private final CallHold hold;
    private final Backlogs backlogs;
    private long nextScanNs = Long.MIN_VALUE;

    CallQueue(
            final ClientCore core,
            final RequestSender sender,
            final CallCompleter completer,
            final ResponseHandler responses,
            final BookedRuns booked,
            final CallHold hold,
            final Backlogs backlogs) {
        this.core = core;
        this.sender = sender;
        this.completer = completer;
        this.responses = responses;
        this.booked = booked;
        this.hold = hold;
        this.backlogs = backlogs;
        silent = new SilentWorkers(core, sender, completer, responses, booked);
    }

    /** Opens requests for waiting calls while there are free slots. */
    int startQueued(final long nowNs) {
        settleSuccessors(nowNs);
        int started = 0;
        while (core.session.isReady()) {
            final Call call = core.calls.first();
            if (call == null) {
                break;
            }
            if (backlogs.hold(nowNs, call) || booked.hold(nowNs, call)) {
                continue;
            }
            if (!core.slots.hasFree() && !booked.giveBack()) {
                break;
            }
            if (nowNs >= call.beginByNs) {
                endLate(nowNs, call);
            } else if (call.request.hasTenantId() && !core.session.knowsHomes()) {
                completer.end(nowNs, call, ClientEnd.NOT_RUN, EndReason.UNSUPPORTED_VERSION);
            } else if (nowNs < hold.fromNs()) {
                core.alarm.at(hold.fromNs());
                break;
            } else {
                hold.onBegun(nowNs);
                core.calls.move(call, Call.State.IN_SLOT);
                sender.open(nowNs, core.slots.takeFree(), call);
                if (call.line != null) {
                    core.requestNext(call.line);
                }
            }
            started++;
        }
        return started;
    }

    /** Queues or finishes the calls that have ceased to follow a run. */
    private void settleSuccessors(final long nowNs) {
        while (!core.pipelines.neverBegun.isEmpty()) {
            final Call call = core.pipelines.neverBegun.remove();
            if (call.cancelRequested) {
                completer.end(nowNs, call, ClientEnd.NOT_RUN, EndReason.CANCELLED);
            } else {
                booked.putBack(nowNs, core.bookings.lineOf(nowNs, call), call);
            }
        }
        while (!core.pipelines.lost.isEmpty()) {
            completer.onLoss(nowNs, core.pipelines.lost.remove(), true);
        }
    }

    /** Finishes every open call, because the client is closing. */
    void endAll(final long nowNs) {
        for (int i = 0; i < core.slots.granted(); i++) {
            core.pipelines.lose(core.slots.at(i));
        }
        core.pipelines.neverBegun.clear();
        core.pipelines.lost.clear();
        for (int i = 0; i < core.calls.used(); i++) {
            final Call call = core.calls.at(i);
            if (call.state != Call.State.FREE) {
                final boolean mayRun =
                        call.state == Call.State.PIPELINED
                                || call.state == Call.State.IN_SLOT && call.slot.payloadLeft;
                if (call.slot != null) {
                    sender.forget(call.slot);
                }
                completer.end(
                        nowNs,
                        call,
                        mayRun ? ClientEnd.UNKNOWN : ClientEnd.NOT_RUN,
                        EndReason.CLIENT_CLOSED);
            }
        }
    }

    /** Rejects a call whose deadline is earlier than the end of the leader's hold. */
    void endHeld(final long nowNs, final Call call) {
        final Rejection word = hold.word();
        call.outcome.rejection.copyFrom(word);
        completer.end(nowNs, call, ClientEnd.NOT_RUN, word.reason, word.retryAfterNs, null);
    }

    private void endLate(final long nowNs, final Call call) {
        if (call.line != null) {
            backlogs.onLate(nowNs, call);
        }
        if (hold.word().reason != EndReason.NONE && core.session.isReady()) {
            endHeld(nowNs, call);
        } else {
            completer.end(nowNs, call, ClientEnd.NOT_RUN, lateReason(nowNs));
        }
    }

    /** Finishes a call locally: as NOT_RUN if no payload was sent, otherwise as UNKNOWN. */
    void endHere(final long nowNs, final Call call, final EndReason reason) {
        final RequestSlot slot = call.state == Call.State.IN_SLOT ? call.slot : null;
        final boolean mayRun = slot != null && slot.payloadLeft;
        if (slot != null) {
            if (slot.hasSuccessors()) {
                core.pipelines.promote(nowNs, slot, 0);
            } else if (slot.loggedEnd != null) {
                sender.free(slot, true);
            } else {
                sender.cancelOpen(nowNs, slot);
            }
        }
        completer.end(nowNs, call, mayRun ? ClientEnd.UNKNOWN : ClientEnd.NOT_RUN, reason);
    }

    /** The reason for a missed deadline. Once the payload is sent, the leader is not to blame. */
    private EndReason lateReason(final long nowNs, final Call call) {
        if (call.cancelRequested) {
            return EndReason.CANCELLED;
        }
        return call.slot.payloadLeft ? EndReason.DEADLINE : lateReason(nowNs);
    }

    private EndReason lateReason(final long nowNs) {
        if (core.session.unconnected != EndReason.NONE) {
            return core.session.unconnected;
        }
        return core.session.isUnanswered(nowNs) ? EndReason.UNAVAILABLE : EndReason.DEADLINE;
    }

    void endWaiting(final long nowNs, final EndReason reason) {
        for (int i = 0; i < core.calls.used(); i++) {
            final Call call = core.calls.at(i);
            if (CallTable.isWaiting(call.state)) {
                completer.end(nowNs, call, ClientEnd.NOT_RUN, reason);
            }
        }
    }

    void dropClientId(final long nowNs) {
        if (core.session.clientId != 0) {
            core.counters.clientIdsLost++;
        }
        core.session.forgetClientId(nowNs);
        core.session.arm(core.alarm);
        // Free the old id's idle bookings first, so that calls started from the callbacks below
        // cannot use them. No request is sent before the next welcome.
        for (int i = 0; i < core.slots.granted(); i++) {
            if (core.slots.at(i).phase() == RequestSlot.Phase.BOOKED) {
                sender.free(core.slots.at(i), false);
            }
        }
        for (int i = 0; i < core.slots.granted(); i++) {
            final RequestSlot slot = core.slots.at(i);
            final Call call = slot.isSpare() ? null : slot.call;
            final boolean left = slot.booked ? slot.payloadLeft : slot.invokeLeft;
            final boolean mayRun = slot.payloadLeft;
            final long[] successors = new long[slot.successors.size()];
            for (int k = 0; k < successors.length; k++) {
                successors[k] = core.pipelines.detach(slot, 0).callId;
            }

            sender.forget(slot);
            slot.reset();
            if (call != null) {
                onClientIdLost(nowNs, call, left, mayRun);
            }
            for (final long callId : successors) {
                // The callback of an earlier call may have closed the client.
                if (core.calls.find(callId) != null) {
                    onClientIdLost(nowNs, core.calls.find(callId), true, true);
                }
            }
        }
        core.slots.reset();
    }

    private void onClientIdLost(
            final long nowNs, final Call call, final boolean left, final boolean mayRun) {
        call.slot = null;
        if (!left || (call.mayRunAgain() && !call.cancelRequested && nowNs < call.beginByNs)) {
            call.earlierUnknown = mayRun ? EndReason.UNKNOWN_CLIENT : call.earlierUnknown;
            booked.queue(nowNs, call);
            core.alarm.at(call.beginByNs);
        } else {
            completer.end(
                    nowNs,
                    call,
                    mayRun ? ClientEnd.UNKNOWN : ClientEnd.NOT_RUN,
                    EndReason.UNKNOWN_CLIENT);
        }
    }

    void pollSlots(final long nowNs) {
        for (RequestSlot slot = core.slots.nextWatched(0);
                slot != null;
                slot = core.slots.nextWatched(slot.index + 1)) {
            pollSuccessors(nowNs, slot);
            final Call call = slot.call;
            if (slot.loggedEnd != null
                    && nowNs >= Math.min(slot.resultLimitNs, call.deadlineAtNs)) {
                responses.giveUpResult(nowNs, slot);
            } else if (call != null && nowNs >= call.deadlineAtNs) {
                if (slot.isSpare()) {
                    booked.onUnused(nowNs, slot);
                } else {
                    backlogs.onTimeout(nowNs, slot);
                    endHere(nowNs, call, lateReason(nowNs, call));
                }
            } else if (call != null) {
                core.alarm.at(Math.min(call.deadlineAtNs, slot.resultLimitNs));
                if (!silent.poll(nowNs, slot)) {
                    pollBegin(nowNs, slot);
                }
            }
            sender.poll(nowNs, slot);
        }
    }

    /** Ends a call that has missed its begin timeout while no leader can say so. */
    private void pollBegin(final long nowNs, final RequestSlot slot) {
        final Call call = slot.call;
        if (slot.isSpare() || slot.loggedEnd != null || slot.phase() == RequestSlot.Phase.RUNNING) {
            return;
        }
        final boolean isSent = slot.phase() == RequestSlot.Phase.RUN_SENT;
        if (slot.hasNoExpiry() && core.session.isReady() && booked.expire(nowNs, slot)) {
            return;
        }
        final boolean isHopeless = core.session.isAway && slot.phase() == RequestSlot.Phase.REFUSED;
        if (nowNs < call.beginByNs && !isHopeless) {
            core.alarm.at(call.beginByNs);
        } else if (isSent
                ? core.session.isAway && nowNs - slot.runSentNs >= SILENT_WORKER_NS
                : core.session.isUnanswered(nowNs)) {
            endHere(nowNs, call, EndReason.UNAVAILABLE);
        } else {
            core.alarm.at(nowNs + core.settings.resendNs());
        }
    }

    private void pollSuccessors(final long nowNs, final RequestSlot slot) {
        int next = 0;
        while (next < slot.successors.size()) {
            final Call call = slot.successors.get(next);
            if (nowNs < call.deadlineAtNs) {
                core.alarm.at(call.deadlineAtNs);
                next++;
            } else {
                final EndReason reason = lateReason(nowNs, call);
                completer.end(nowNs, core.pipelines.detach(slot, next), ClientEnd.UNKNOWN, reason);
            }
        }
    }

    /** Checks the timers of all waiting calls. */
    void pollCalls(final long nowNs) {
        if (nowNs < nextScanNs) {
            core.alarm.at(nextScanNs);
            return;
        }
        int held = 0;
        for (int i = 0; i < core.calls.used(); i++) {
            final Call call = core.calls.at(i);
            switch (call.state) {
                case FREE:
                case PIPELINED:
                case IN_SLOT:
                    break;
                default:
                    if (nowNs >= call.beginByNs
                            || core.leader.isPolicyOver(nowNs)
                            || call.state == Call.State.HELD && backlogs.isAbandoned(nowNs, call)) {
                        endLate(nowNs, call);
                    } else if (call.state != Call.State.HELD || !backlogs.shed(nowNs, call)) {
                        if (call.state == Call.State.BACKOFF && nowNs >= call.readyNs) {
                            booked.queue(nowNs, call);
                        } else if (call.state == Call.State.HELD) {
                            held++;
                            pollHeld(nowNs, call);
                        }
                        // Except during a backoff, the only timer left is the deadline.
                        core.alarm.at(
                                call.state == Call.State.BACKOFF ? call.readyNs : call.beginByNs);
                    }
                    break;
            }
        }
        nextScanNs = held < Backlogs.LONG_BACKLOG ? nowNs : nowNs + LONG_SCAN_INTERVAL_NS;
    }

    private void pollHeld(final long nowNs, final Call call) {
        if (backlogs.staysHeld(nowNs, call)) {
            core.alarm.at(nowNs + BookedRuns.UNUSED_NS);
        } else {
            booked.pollHeld(nowNs, call);
        }
    }
}
