package io.berth.simulation.reference;

import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.simulation.model.Call;
import io.berth.simulation.reference.NaiveRecords.Booking;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Cancelling;
import io.berth.simulation.reference.NaiveRecords.Client;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Invocation;
import io.berth.simulation.reference.NaiveRecords.Request;
import io.berth.simulation.reference.NaiveRecords.RequestState;
import io.berth.simulation.reference.NaiveRecords.Slot;
import io.berth.simulation.reference.NaiveRecords.Sweep;
import io.berth.simulation.reference.NaiveRecords.Worker;
import io.berth.simulation.reference.NaiveRecords.WorkerLink;
import java.util.Comparator;
import java.util.List;

/**
 * The reference model of the state machine, written with plain collections and linear searches. It
 * does not choose sandboxes or workers: it checks that the state machine's choice is legal and
 * adopts it. The outputs that it predicts are collected in {@link NaiveState#expected}.
 */
final class NaiveCluster extends NaiveSweeps {
    private static final long MAX_STEP_NS = 1_000_000_000L;
    private static final long LOOK_AGAIN_NS = 60_000_000_000L;

    /** The use count above which a sandbox's keep-alive value no longer grows. */
    private static final long MAX_USES = 2_047;

    private long lastTimestampNs;
    private final NaiveSilence silence = new NaiveSilence(this);
    private long firstNs;
    private Runnable first;

    // ---- time

    void firstOfTerm(final long timestampNs) {
        lastTimestampNs = timestampNs;
        term++;
    }

    void advance(final long timestampNs) {
        final long step = Math.max(0, timestampNs - lastTimestampNs);
        nowNs += Math.min(step, MAX_STEP_NS);
        lastTimestampNs = timestampNs;
        if (settings != null) {
            runDue();
        }
    }

    /** Processes due deadlines in time order, and then cleans up after dead clients and workers. */
    private void runDue() {
        while (isAnythingDue()) {
            first.run();
        }
        for (final Client client : List.copyOf(clients.values())) {
            if (client.isToBeSwept) {
                client.isToBeSwept = false;
                dropAllOf(client);
            }
        }
        List.copyOf(functions.values()).forEach(this::clear);
        sweep();
    }

    private boolean isAnythingDue() {
        firstNs = nowNs + 1;
        open.values().forEach(one -> look(dueNs(one), () -> due(one)));
        boxes.values().stream()
                .filter(
                        box ->
                                dueNs(box) < firstNs
                                        && (after.isAtRest() || !box.is(realState(box))))
                .min(Comparator.<Box>comparingLong(this::dueNs).thenComparingInt(Box::index))
                .ifPresent(box -> look(dueNs(box), () -> due(box)));
        for (final Worker worker : workers.values()) {
            if (worker.isConnected()) {
                look(worker.lastHeardNs + settings.workerSilenceNs(), () -> disconnect(worker));
            } else if (!worker.isDead()) {
                look(
                        Math.max(worker.graceEndsNs, worker.leasedUntilNs),
                        () -> silence.onGraceOver(worker));
            }
        }
        for (final Client client : clients.values()) {
            if (!client.hasSession() && !client.graceOver) {
                look(client.graceEndsNs, () -> silence.onGraceOver(client));
            }
        }
        for (final Worker worker : workers.values()) {
            if (worker.isConnected() && !worker.isDrainOver) {
                look(drainDeadlineNs(worker), () -> drainIsOver(worker));
            }
        }
        return firstNs <= nowNs;
    }

    private void look(final long dueNs, final Runnable what) {
        if (dueNs < firstNs) {
            firstNs = dueNs;
            first = what;
        }
    }

    private long dueNs(final Invocation invocation) {
        if (!invocation.placed) {
            return Math.min(invocation.deadlineAtNs, invocation.brieflyUntilNs);
        }
        final long expiryNs = invocation.grantedAtNs + settings.placementExpiryNs();
        if (invocation.isChosen) {
            return Long.MAX_VALUE;
        }
        if (invocation.isBooking() && !invocation.isToEnd()) {
            return invocation.booking == Booking.HEARD ? Long.MAX_VALUE : expiryNs;
        }
        if (!invocation.revoking && !invocation.isBooking()) {
            return Math.min(invocation.deadlineAtNs, expiryNs);
        }
        final boolean isStopped =
                invocation.isOverdue
                        || invocation.box.slots == 1 && invocation.box.is(SandboxState.STOPPING)
                        || invocation.box.worker.isDead();
        if (isStopped) {
            return Long.MAX_VALUE;
        }
        return invocation.isBooking()
                ? invocation.endsByNs
                : expiryNs
                        + invocation.box.timeoutNs
                        + transferNs(invocation.payloadLength)
                        + settings.timeoutMarginNs();
    }

    private void due(final Invocation invocation) {
        if (!invocation.placed && nowNs < invocation.deadlineAtNs) {
            hasWaitedBriefly(invocation);
        } else if (!invocation.placed) {
            rejectLate(invocation);
        } else if (!invocation.revoking && !(invocation.isBooking() && invocation.isToEnd())) {
            revoke(invocation);
        } else {
            invocation.isOverdue = invocation.box.slots > 1;
            retire(invocation.box);
        }
    }

    private long dueNs(final Box box) {
        return switch (box.state) {
            case STARTING -> box.sinceNs + settings.startTimeoutNs();
            case IDLE -> isChosen(box) ? Long.MAX_VALUE : box.lookAtNs;
            case LOST -> box.lostUntilNs;
            case BUSY -> box.isRetiring && !box.worker.isDead() ? box.retiredByNs : Long.MAX_VALUE;
            default -> Long.MAX_VALUE;
        };
    }

    /** Returns whether the model adopts the state machine's keep-alive decision for the sandbox. */
    private static boolean isChosen(final Box box) {
        return box.isChosen || box.function.wasProvisioned;
    }

    private void due(final Box box) {
        switch (box.state) {
            case STARTING -> {
                if (!box.worker.isDead()) {
                    startFailed(box);
                }
                stop(box);
            }
            case LOST -> {
                box.heldSlots().forEach(this::free);
                remove(box);
            }
            case BUSY -> stop(box);
            default -> lookAtKeepAlive(box);
        }
    }

    /** Stops an expired idle sandbox or schedules its next check. New settings apply only here. */
    private void lookAtKeepAlive(final Box box) {
        final long keepAliveNs = box.function.settings.keepAliveNs();
        final boolean isKept = policy.keepAlive() == KeepAlivePolicy.GREEDY_DUAL && !box.isStale();
        if (policy.keepAlive() == KeepAlivePolicy.HISTOGRAM) {
            box.isChosen = true;
        } else if (!isKept && box.sinceNs + keepAliveNs <= nowNs) {
            stop(box);
        } else {
            final long againNs = nowNs + Math.max(keepAliveNs, LOOK_AGAIN_NS);
            box.lookAtNs = isKept ? againNs : Math.min(againNs, box.sinceNs + keepAliveNs);
        }
    }

    // ---- clients

    void sessionClosed(final long sessionId) {
        for (final Client client : clients.values()) {
            if (client.sessionId == sessionId) {
                client.sessionId = 0;
                client.graceEndsNs = nowNs + settings.clientGraceNs();
            }
        }
        for (final Worker worker : workers.values()) {
            if (worker.sessionId == sessionId) {
                worker.sessionId = 0;
                if (worker.isConnected()) {
                    disconnect(worker);
                }
            }
        }
    }

    /** Drops the client's session and cancels its calls. Placed calls stay open for now. */
    void goodbye(final Client client) {
        client.sessionId = 0;
        client.left = true;
        client.graceOver = true;
        dropAllOf(client);
    }

    private void dropAllOf(final Client client) {
        for (final Request request : client.requests) {
            if (request.state == RequestState.OPEN) {
                cancel(request.invocation);
            }
        }
        forgetIfDone(client);
    }

    /** Registers a new invocation and queues it, even if this entry will place it. */
    void enqueue(final Invocation invocation, final Request request) {
        invocation.arrivedNs = nowNs;
        request.state = RequestState.OPEN;
        request.invocation = invocation;
        enqueue(invocation, false);
        open.put(invocation.id, invocation);
    }

    void cancel(final Client client, final int slot, final long sequence) {
        final Request request = client.requests[slot];
        if (sequence < request.sequence) {
            return;
        }
        if (sequence > request.sequence) {
            acknowledge(request, false);
            request.sequence = sequence;
            request.state = RequestState.TOMBSTONE;
            request.end = "ended CANCELLED 0";
            sayCurrent(client, slot);
        } else if (request.state == RequestState.OPEN) {
            cancel(request.invocation);
        } else {
            sayCurrent(client, slot);
        }
    }

    void release(final Client client, final int slot, final long sequence, final long token) {
        final Request request = client.requests[slot];
        final Invocation invocation = request.invocation;
        if (request.sequence == sequence
                && request.state == RequestState.OPEN
                && invocation.placed
                && invocation.token == token) {
            release(invocation);
        }
    }

    private void release(final Invocation invocation) {
        if (invocation.cancelling == Cancelling.NO) {
            invocation.cancelling = Cancelling.WANTED;
        }
        if (!invocation.revoking) {
            revoke(invocation);
        }
    }

    void resync(final Client client, final int slot, final long sequence) {
        final Request request = client.requests[slot];
        if (sequence > request.sequence) {
            say(client, slot, sequence, "notKnown");
        } else if (sequence < request.sequence || sequence == 0) {
            say(client, slot, sequence, "rejected STALE_SEQUENCE");
        } else {
            sayCurrent(client, slot);
        }
    }

    void acknowledge(final Request request, final boolean hasEnded) {
        final Invocation before = request.invocation;
        if (request.state == RequestState.OPEN) {
            before.client = null;
            request.state = RequestState.EMPTY;
            if (!before.placed || !hasEnded) {
                cancel(before);
            } else if (before.isBooking()) {
                release(before);
            }
        }
        request.state = RequestState.EMPTY;
        request.invocation = null;
    }

    void cancel(final Invocation invocation) {
        if (!invocation.placed) {
            finish(invocation, "CANCELLED", 0);
        } else if (invocation.cancelling != Cancelling.SENT) {
            if (!invocation.isToEnd()) {
                invocation.endsByNs = endsByNs(invocation);
            }
            invocation.cancelling = Cancelling.SENT;
            command(invocation.box.worker, "cancel " + invocation.token);
        }
    }

    /** Returns the latest end of a booking, whose current run may still use its full timeout. */
    private long endsByNs(final Invocation invocation) {
        return nowNs
                + invocation.box.timeoutNs
                + transferNs(settings.maxPayloadLength())
                + settings.timeoutMarginNs();
    }

    void revoke(final Invocation invocation) {
        invocation.revoking = true;
        invocation.isOverdue = false;
        invocation.endsByNs = endsByNs(invocation);
        if (invocation.isChosen) {
            perhaps.add("worker " + invocation.box.worker.id + " revoke " + invocation.token);
        }
        command(invocation.box.worker, "revoke " + invocation.token);
    }

    // ---- workers

    /** Returns the worker that currently has the name, or null. */
    Worker workerNamed(final String name) {
        return workers.values().stream()
                .filter(one -> one.name.equals(name) && !one.isNameless)
                .findFirst()
                .orElse(null);
    }

    void heard(final Worker worker) {
        worker.lastHeardNs = nowNs;
        worker.heardInTerm = term;
    }

    private void disconnect(final Worker worker) {
        worker.link = WorkerLink.DISCONNECTED;
        worker.graceEndsNs =
                nowNs
                        + (worker.heardInTerm == term
                                ? settings.workerShortGraceNs()
                                : settings.workerLongGraceNs());
        silence.onDisconnected();
    }

    /** Marks the worker as connected, and stops its sandboxes if its drain deadline has passed. */
    void connected(final Worker worker) {
        silence.onHello(worker);
        worker.link = WorkerLink.CONNECTED;
        heard(worker);
        lookAtZone(worker);
        if (isOver(worker)) {
            drainIsOver(worker);
        }
    }

    /** Ends an incarnation on which nothing runs any more, as after a replacement or a Goodbye. */
    void end(final Worker worker) {
        worker.link = WorkerLink.DEAD;
        worker.sessionId = 0;
        worker.isNameless = true;
        worker.sweeps.clear();
        worker.sweeps.add(Sweep.END);
    }

    // ---- worker events

    /**
     * Applies a report of booked runs, after which the worker is responsible for ending the
     * booking. Returns the booking, or null if it has ended.
     */
    Invocation used(final Worker worker, final Call use) {
        final Box box = worker.boxes.get(use.number("sandboxId"));
        if (box == null) {
            return null;
        }
        final long runs = use.number("runs");
        box.uses = Math.min(MAX_USES, box.uses + runs);
        ran(box.function, runs, use.number("busyNs") / Math.max(1, runs));
        for (final Slot slot : box.held.values()) {
            if (slot.token == use.number("token")
                    && slot.holder != null
                    && slot.holder.isBooking()) {
                slot.holder.booking = Booking.HEARD;
                slot.isRunning = use.argument("running");
                slot.hasRun |= use.number("lastRun") > 0;
                return slot.holder;
            }
        }
        return null;
    }

    void event(
            final Worker worker,
            final long sandboxId,
            final int number,
            final long token,
            final long durationNs,
            final WorkerEventKind kind,
            final boolean unknownSandbox) {
        if (kind == WorkerEventKind.DRAINING) {
            saidDraining(worker);
            return;
        }
        final Box box = worker.boxes.get(sandboxId);
        if (box == null) {
            return;
        }
        if (kind == WorkerEventKind.STARTED) {
            started(box, durationNs);
        } else if (kind == WorkerEventKind.START_FAILED) {
            final boolean isStoppedStart = box.is(SandboxState.STOPPING) && box.token == 0;
            if (box.is(SandboxState.STARTING) || isStoppedStart) {
                if (box.is(SandboxState.STARTING)) {
                    startFailed(box);
                }
                remove(box);
            }
        } else if (kind == WorkerEventKind.LEAVING) {
            leaving.add(box);
        } else if (kind == WorkerEventKind.STOPPED) {
            box.heldSlots().forEach(this::returnHolder);
            toServe.clear(); // no call has priority when the sandbox is gone

            remove(box);
        } else if (box.held.containsKey(number) && box.held.get(number).token == token) {
            wordOfHolder(box.held.get(number), kind, durationNs, unknownSandbox);
        }
    }

    private void started(final Box box, final long durationNs) {
        if (!box.is(SandboxState.STARTING)) {
            return;
        }
        if (!box.isStale()) {
            final Function function = box.function;
            startTook(function, durationNs);
            forgive(function);
        }
        box.worker.failures.clear();
        box.worker.suspectUntilNs = 0;
        if (box.reportedIn != box.worker.report) {
            box.reportedIn = box.worker.report;
            box.isReportedRunning = false;
        }
        becomeIdle(box);
    }

    private void wordOfHolder(
            final Slot slot,
            final WorkerEventKind kind,
            final long durationNs,
            final boolean unknownSandbox) {
        final Box box = slot.box;
        final Invocation holder = slot.holder;
        switch (kind) {
            case COMPLETED, FAILED, TIMED_OUT, CANCELLED -> {
                if (kind == WorkerEventKind.COMPLETED || kind == WorkerEventKind.FAILED) {
                    ran(box.function, 1, durationNs);
                }
                free(slot);
                if (holder != null) {
                    finish(holder, kind.name(), slot.token);
                }
                afterRun(box, kind == WorkerEventKind.TIMED_OUT);
            }
            case BOOKING_ENDED, BOOKING_TIMED_OUT -> lastWord(slot, kind, durationNs);
            case BOOKING_RUNS -> {
                if (holder != null && holder.isBooking()) {
                    holder.booking = Booking.HEARD;
                    holder.isToldToRun = true;
                }
            }
            case REFUSED, REVOKED -> {
                noteRecalled(slot);
                free(slot);
                if (unknownSandbox) {
                    toServe.add(null); // no call has priority when the sandbox is gone

                    retire(box); // first, since a late holder's rejection depends on it
                    giveBack(holder);
                } else {
                    giveBack(holder);
                    afterRun(box, false);
                }
            }
            case RETIRING -> {
                if (box.slots > 1) {
                    retire(box);
                }
            }
            case STUCK -> {
                if (!box.is(SandboxState.STUCK) || holder != null) {
                    mayHaveStopped(box);
                    box.state = SandboxState.STUCK;
                    lose(slot);
                }
            }
            default -> throw new IllegalArgumentException(kind.toString());
        }
    }

    /** Applies a booking's final event. Also frees the slot of a stuck booking reported as LOST. */
    private void lastWord(final Slot slot, final WorkerEventKind kind, final long lastRun) {
        final Box box = slot.box;
        final Invocation holder = slot.holder;
        if (holder != null && !holder.isBooking()) {
            return;
        }
        final boolean isTimedOut = kind == WorkerEventKind.BOOKING_TIMED_OUT;
        noteRecalled(slot);
        free(slot);
        if (holder != null) {
            final String end = holder.cancelling == Cancelling.SENT ? "CANCELLED" : "COMPLETED";
            finishBooking(holder, isTimedOut ? "TIMED_OUT" : end, lastRun);
        }
        afterRun(box, isTimedOut);
    }

    private void afterRun(final Box box, final boolean isToStop) {
        if (isToStop || box.isRetiring || !box.is(SandboxState.BUSY)) {
            retire(box);
        } else if (box.held.isEmpty()) {
            becomeIdle(box);
        }
    }

    private void becomeIdle(final Box box) {
        if (box.isStale() || box.worker.isDraining() && !isToBeReplaced(box)) {
            stop(box);
        } else {
            load.mayEndStart(box);
            box.state = SandboxState.IDLE;
            box.sinceNs = nowNs;
            box.worth = box.worker.clock + value(box);
            box.isChosen = false;
            lookAtKeepAlive(box);
        }
    }

    private void returnHolder(final Slot slot) {
        noteRecalled(slot);
        final Invocation holder = slot.holder;
        free(slot);
        giveBack(holder);
    }

    private void giveBack(final Invocation holder) {
        if (holder == null) {
            return;
        }
        if (holder.cancelling != Cancelling.NO || holder.client == null) {
            finish(holder, "CANCELLED", 0);
        } else if (holder.function.deleted) {
            reject(holder, "UNKNOWN_FUNCTION");
        } else if (holder.function.isOff()) {
            reject(holder, "FUNCTION_DISABLED");
        } else if (nowNs >= holder.deadlineAtNs) {
            rejectLate(holder);
        } else {
            holder.placed = false;
            holder.box = null;
            holder.token = 0;
            holder.revoking = false;
            holder.booking = Booking.NO;
            holder.isRecalled = false;
            holder.isChosen = false;
            enqueue(holder, true);
        }
    }
}
