package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.RecordTable.NO_SESSION;

import io.berth.migration.LevelRule;
import io.berth.placement.message.Preface;
import io.berth.placement.message.WorkerMessages.LongLease;
import io.berth.placement.message.WorkerMessages.RegistrationMessage;
import io.berth.placement.message.WorkerMessages.WorkerAck;
import io.berth.placement.message.WorkerMessages.WorkerUnknown;
import io.berth.placement.message.WorkerMessages.WorkerWelcome;
import io.berth.placement.message.WorkerRequests.WorkerHello;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.LabelNames;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SweepKind;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerState;

/** Manages worker registrations: Hello, timeouts, death and reconnection (rules 3, 6, 24 to 26). */
public final class WorkerSessions {
    private static final int ACTIVE = WorkerState.ACTIVE.value();
    private static final int DISCONNECTED = WorkerState.DISCONNECTED.value();
    private static final int DEAD = WorkerState.DEAD.value();
    private static final int DRAINING = WorkerState.DRAINING.value();
    private static final long LONGEST_LEASE_NS = 30_000_000_000L;

    /** Minimum interval between two long leases for one worker. */
    private static final long RENEW_NS = 250_000_000L;

    /** The grace grows by 1/64 of the extension to cover slow clocks; rule 24 assumes 1 %. */
    static final int SLOW_CLOCK = 64;

    private final PlacementCore core;
    private final PlacementState state;
    private final WorkerTable workers;
    private final WorkerWelcome welcome = new WorkerWelcome();
    private final WorkerAck ack = new WorkerAck();
    private final WorkerUnknown unknown = new WorkerUnknown();
    private final LongLease lease = new LongLease();

    WorkerSessions(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.workers = state.workers;
    }

    // ---- Hello

    private boolean isValid(final WorkerHello hello) {
        // A worker without memory gets only the seats that it offers.
        final int leastMb = state.level.has(LevelRule.SERVERS) ? 0 : 1;
        return Limits.isName(hello.name(), Limits.MAX_NAME_BYTES)
                && Limits.isName(hello.endpoint(), Limits.MAX_ENDPOINT_BYTES)
                && Limits.isIn(hello.memoryMb(), leastMb, Limits.MAX_WORKER_MEMORY_MB)
                && Limits.isIn(hello.maxSandboxes(), 1, Limits.MAX_WORKER_SANDBOXES)
                && Limits.isIn(hello.zone(), 0, Limits.MAX_ZONE)
                && hello.lastCommandApplied() >= 0
                && hello.lastEventSent() >= 0
                && LabelNames.isValid(hello.labels())
                && hello.sessionId() != NO_SESSION;
    }

    public void hello(final WorkerHello hello) {
        if (!isValid(hello)) {
            reject(hello, 0, RejectReason.INVALID_ARGUMENT);
            return;
        }
        final int worker = state.workersByName.getValue(hello.name());
        if (worker == NONE) {
            register(hello);
        } else if (workers.get(worker, WorkerTable.INCARNATION) != hello.incarnation()) {
            replace(worker, hello);
        } else if (workers.get(worker, WorkerTable.STATE) == DEAD) {
            reject(hello, 0, RejectReason.INCARNATION_DEAD);
        } else if (workers.get(worker, WorkerTable.GUEST_OVERHEAD_MB) != hello.guestOverheadMb()) {
            reject(hello, 0, RejectReason.INVALID_ARGUMENT); // Its sandboxes cannot have changed.
        } else if (isRepeated(worker, hello)) {
            if (workers.get(worker, WorkerTable.STATE) == DISCONNECTED) {
                // A delayed duplicate: a live worker would use a new nonce.
                state.countIgnored();
                return;
            }
            heard(worker);
            welcome(
                    worker,
                    hello,
                    workers.get(worker, WorkerTable.REGISTRATION_EPOCH)
                            != workers.get(worker, WorkerTable.FIRST_EPOCH));
        } else {
            resume(worker, hello);
        }
    }

    private boolean isRepeated(final int worker, final WorkerHello hello) {
        return workers.get(worker, WorkerTable.SESSION_ID) == hello.sessionId()
                && workers.get(worker, WorkerTable.NONCE_HIGH) == hello.nonceHigh()
                && workers.get(worker, WorkerTable.NONCE_LOW) == hello.nonceLow();
    }

    private void reject(
            final WorkerHello hello, final long retryAfterNs, final RejectReason reason) {
        core.clientSessions.reject(
                hello.sessionId(), hello.nonceHigh(), hello.nonceLow(), retryAfterNs, reason);
    }

    /** Registers an unknown worker. A worker with history must return as a new incarnation. */
    private void register(final WorkerHello hello) {
        if (hello.lastCommandApplied() != 0 || hello.lastEventSent() != 0) {
            reject(hello, 0, RejectReason.INCARNATION_DEAD);
            return;
        }
        if (!state.labels.hasRoomFor(labelsOf(hello))) {
            reject(hello, 0, RejectReason.TOO_MANY_LABELS);
            return;
        }
        final int worker = workers.allocate();
        if (worker == NONE) {
            reject(hello, Limits.RETRY_TABLE_NS, RejectReason.TOO_MANY_WORKERS);
            return;
        }
        workers.set(worker, WorkerTable.NAME, hello.name());
        workers.set(worker, WorkerTable.INCARNATION, hello.incarnation());
        workers.set(worker, WorkerTable.GUEST_OVERHEAD_MB, hello.guestOverheadMb());
        state.workersByName.put(hello.name(), worker);
        describe(worker, hello);
        enroll(worker, hello);
        workers.set(
                worker,
                WorkerTable.FIRST_EPOCH,
                workers.get(worker, WorkerTable.REGISTRATION_EPOCH));
        admit(worker);
        welcome(worker, hello, false);
    }

    /**
     * Handles a new incarnation of a known worker, rejecting it while the old one may be alive.
     * Using the old endpoint proves that the old process is gone, as only one can bind it.
     */
    private void replace(final int worker, final WorkerHello hello) {
        final int current = workers.get(worker, WorkerTable.STATE);
        if (current == ACTIVE || current == DRAINING) {
            reject(hello, Limits.RETRY_HELLO_NS, RejectReason.WORKER_ID_IN_USE);
            return;
        }
        if (hello.lastCommandApplied() != 0 || hello.lastEventSent() != 0) {
            reject(hello, 0, RejectReason.INCARNATION_DEAD);
            return;
        }
        final boolean isProof = hello.endpoint().equals(workers.get(worker, WorkerTable.ENDPOINT));
        if (!isProof && (current != DEAD || workers.get(worker, WorkerTable.SWEEP) != 0)) {
            // The old incarnation's lease may still be valid, or its death sweep is running.
            reject(hello, Limits.RETRY_HELLO_NS, RejectReason.WORKER_ID_IN_USE);
            return;
        }
        if (!state.labels.hasRoomFor(labelsOf(hello))) {
            reject(hello, 0, RejectReason.TOO_MANY_LABELS);
            return;
        }
        final boolean isOldEmpty =
                workers.get(worker, WorkerTable.SANDBOXES) == 0
                        && workers.get(worker, WorkerTable.COMMANDS) == 0;
        if (workers.isFull() && !(isProof && isOldEmpty)) {
            reject(hello, Limits.RETRY_HELLO_NS, RejectReason.TOO_MANY_WORKERS);
            return;
        }
        if (isProof) {
            bury(worker, true);
        } else {
            giveNameAway(worker);
        }
        register(hello);
    }

    /**
     * Frees a dead worker's name for another process. Its slots stay counted (rule 26), because its
     * death sweep has already run and is not repeated.
     */
    private void giveNameAway(final int worker) {
        workers.set(worker, WorkerTable.RELEASE_AT_ONCE, 1);
        state.workersByName.removeKey(workers.get(worker, WorkerTable.NAME));
    }

    private void resume(final int worker, final WorkerHello hello) {
        if (hello.lastCommandApplied() > workers.get(worker, WorkerTable.LAST_COMMAND_ISSUED)
                || hello.lastEventSent() < workers.get(worker, WorkerTable.LAST_EVENT_APPLIED)) {
            if (hello.lastCommandApplied() > workers.get(worker, WorkerTable.LAST_COMMAND_ISSUED)) {
                core.epochs.proved(state.cellEpoch(), 0, true);
            }
            reject(hello, 0, RejectReason.CELL_EPOCH_BEHIND);
            return;
        }
        if (!state.labels.hasRoomFor(labelsOf(hello))) {
            reject(hello, 0, RejectReason.TOO_MANY_LABELS);
            return;
        }
        final boolean wasActive = workers.get(worker, WorkerTable.STATE) == ACTIVE;
        if (!isHeardOf(worker)) {
            core.silence.onResumed();
        }
        core.commands.confirm(worker, hello.lastCommandApplied());
        if (wasActive) {
            deactivate(worker, DISCONNECTED);
        }
        final long labelsBefore = workers.get(worker, WorkerTable.LABELS);
        describe(worker, hello);
        enroll(worker, hello);
        workers.set(worker, WorkerTable.REPORT_NEXT_CHUNK, NONE);
        // Drop the previous registration's unfinished report; the worker sends a new one.
        core.sweeps.abandonReport(worker);
        admit(worker);
        if (workers.get(worker, WorkerTable.LABELS) != labelsBefore) {
            core.sweeps.add(worker, SweepKind.STOP_STALE);
        }
        if (!wasActive) {
            core.sweeps.add(worker, SweepKind.BACK_IN_POOL);
        }
        welcome(worker, hello, true);
        core.commands.resendFromFirst(worker);
    }

    /** Activates a registered worker, unless it is drained or its zone is evacuated. */
    private void admit(final int worker) {
        if (core.workerDrains.isHeld(worker)) {
            setState(worker, DRAINING);
            stopWhatIsLeft(worker);
        } else {
            activate(worker);
            core.scheduler.capacityFreed();
        }
    }

    private void stopWhatIsLeft(final int worker) {
        final boolean isOver = core.workerDrains.isOver(worker);
        core.sweeps.add(worker, isOver ? SweepKind.STOP_ALL : SweepKind.STOP_IDLE);
    }

    private void describe(final int worker, final WorkerHello hello) {
        workers.set(worker, WorkerTable.MEMORY_MB, hello.memoryMb());
        workers.set(worker, WorkerTable.MAX_SANDBOXES, hello.maxSandboxes());
        if (workers.get(worker, WorkerTable.SANDBOXES) == 0) {
            workers.set(worker, WorkerTable.ZONE, hello.zone());
        }
        workers.set(worker, WorkerTable.ENDPOINT, hello.endpoint());
        workers.set(worker, WorkerTable.LABELS, state.labels.bits(labelsOf(hello)));
    }

    private String labelsOf(final WorkerHello hello) {
        final String labels = hello.allLabels();
        return state.level.has(LevelRule.LABEL_RESERVE) ? state.labels.withinShare(labels) : labels;
    }

    private void enroll(final int worker, final WorkerHello hello) {
        final long epoch = state.cell.get(ClusterTable.REGISTRATION_EPOCH) + 1;
        state.cell.set(ClusterTable.REGISTRATION_EPOCH, epoch);
        workers.set(worker, WorkerTable.REGISTRATION_EPOCH, epoch);
        workers.set(worker, WorkerTable.TAKES_BOOKINGS, 0);
        workers.set(worker, WorkerTable.NONCE_HIGH, hello.nonceHigh());
        workers.set(worker, WorkerTable.NONCE_LOW, hello.nonceLow());
        final long before = workers.get(worker, WorkerTable.SESSION_ID);
        if (before != hello.sessionId()) {
            takeSession(hello.sessionId());
            if (before != NO_SESSION) {
                state.peers.remove(before);
                core.output.closeSession(before);
            }
            workers.set(worker, WorkerTable.SESSION_ID, hello.sessionId());
            state.peers.put(hello.sessionId(), ((long) worker << 1) | PlacementState.WORKER);
        }
        heard(worker);
        wakeAt(worker, state.nowNs() + state.settings.workerSilenceNs());
    }

    private void welcome(final int worker, final WorkerHello hello, final boolean isResumed) {
        welcome.sessionId = hello.sessionId();
        welcome.nonceHigh = hello.nonceHigh();
        welcome.nonceLow = hello.nonceLow();
        welcome.workerId = state.workerId(worker);
        welcome.registrationEpoch = workers.get(worker, WorkerTable.REGISTRATION_EPOCH);
        welcome.lastEventApplied = workers.get(worker, WorkerTable.LAST_EVENT_APPLIED);
        welcome.lastCommandIssued = workers.get(worker, WorkerTable.LAST_COMMAND_ISSUED);
        welcome.leaseNs = state.settings.leaseNs();
        welcome.cellEpoch = state.cellEpoch();
        welcome.resumed = isResumed;
        core.output.send(welcome);
    }

    // ---- messages of a registered worker

    /**
     * Returns the worker if the message is from its current registration and session, else -1.
     * Sends WorkerUnknown if the worker must register again.
     */
    public int current(
            final long sessionId,
            final long workerId,
            final long registrationEpoch,
            final long lastApplied) {
        if (core.epochs.isClosed()) {
            state.countIgnored();
            return NONE;
        }
        final int worker = state.findWorker(workerId);
        if (worker == NONE) {
            tellUnknown(sessionId, workerId, registrationEpoch, RejectReason.UNKNOWN_WORKER);
            return NONE;
        }
        if (workers.get(worker, WorkerTable.STATE) == DEAD) {
            tellUnknown(sessionId, workerId, registrationEpoch, RejectReason.INCARNATION_DEAD);
            return NONE;
        }
        final boolean isOfSession = workers.get(worker, WorkerTable.SESSION_ID) == sessionId;
        if (workers.get(worker, WorkerTable.STATE) == DISCONNECTED
                || (isOfSession && isOtherEpoch(worker, registrationEpoch))) {
            tellUnknown(sessionId, workerId, registrationEpoch, RejectReason.UNKNOWN_WORKER);
            return NONE;
        }
        if (!isOfSession
                || lastApplied > workers.get(worker, WorkerTable.LAST_COMMAND_ISSUED)
                || lastApplied < 0) {
            state.countIgnored();
            return NONE;
        }
        heard(worker);
        core.commands.confirm(worker, lastApplied);
        return worker;
    }

    private void tellUnknown(
            final long sessionId,
            final long workerId,
            final long registrationEpoch,
            final RejectReason reason) {
        unknown.sessionId = sessionId;
        unknown.workerId = workerId;
        unknown.registrationEpoch = registrationEpoch;
        unknown.reason = reason;
        core.output.send(unknown);
    }

    private boolean isOtherEpoch(final int worker, final long registrationEpoch) {
        return workers.get(worker, WorkerTable.REGISTRATION_EPOCH) != registrationEpoch;
    }

    private void heard(final int worker) {
        workers.set(worker, WorkerTable.LAST_HEARD_NS, state.nowNs());
        workers.set(
                worker,
                WorkerTable.LAST_HEARD_TERM,
                state.cell.get(ClusterTable.LEADERSHIP_TERM_ID));
    }

    public void acknowledge(final int worker, final long pulseNumber) {
        ack.lastEventApplied = workers.get(worker, WorkerTable.LAST_EVENT_APPLIED);
        ack.pulseNumber = pulseNumber;
        ack.outageNs = core.outages.outageNs();
        send(ack, worker);
        renewLease(worker, pulseNumber);
    }

    void send(final RegistrationMessage message, final int worker) {
        message.sessionId = workers.get(worker, WorkerTable.SESSION_ID);
        message.workerId = state.workerId(worker);
        message.registrationEpoch = workers.get(worker, WorkerTable.REGISTRATION_EPOCH);
        core.output.send(message);
    }

    /** Drains a worker at its own request. */
    void drain(final int worker) {
        workers.set(
                worker,
                WorkerTable.DRAINING,
                workers.get(worker, WorkerTable.DRAINING) | WorkerTable.BY_ITSELF);
        if (workers.get(worker, WorkerTable.STATE) == DRAINING) {
            // Also stop the sandboxes that an operator's drain kept until their replacement.
            stopWhatIsLeft(worker);
        }
        stopPlacing(worker);
    }

    /** Stops placing calls on the worker and stops its unused sandboxes. */
    void stopPlacing(final int worker) {
        if (workers.get(worker, WorkerTable.STATE) == ACTIVE) {
            deactivate(worker, DRAINING);
            stopWhatIsLeft(worker);
        }
    }

    /** Makes a draining worker ACTIVE again if no drain applies any longer. */
    void placeAgain(final int worker) {
        if (workers.get(worker, WorkerTable.STATE) == DRAINING
                && workers.get(worker, WorkerTable.DRAINING) == 0) {
            activate(worker);
            core.sweeps.add(worker, SweepKind.BACK_IN_POOL);
            core.scheduler.capacityFreed();
        }
    }

    boolean isHeardOf(final int worker) {
        return workers.get(worker, WorkerTable.STATE) == ACTIVE
                || workers.get(worker, WorkerTable.STATE) == DRAINING;
    }

    /** Declares the worker dead and frees its slots immediately, as nothing runs there any more. */
    public void goodbye(final int worker) {
        bury(worker, true);
    }

    // ---- sessions

    /** Detaches the session from its client or worker, as if closed. Returns false if unused. */
    boolean takeSession(final long sessionId) {
        final long peer = state.peers.remove(sessionId);
        if (peer == NONE) {
            return false;
        }
        final int index = (int) (peer >> 1);
        if ((peer & 1) == PlacementState.WORKER) {
            workers.set(index, WorkerTable.SESSION_ID, NO_SESSION);
            disconnect(index, false);
        } else {
            core.clientSessions.sessionLost(index);
        }
        return true;
    }

    /** Disconnects the worker and starts its grace period, the short one if heard in this term. */
    void disconnect(final int worker, final boolean isSessionToClose) {
        final int current = workers.get(worker, WorkerTable.STATE);
        if (isSessionToClose && workers.get(worker, WorkerTable.SESSION_ID) != NO_SESSION) {
            state.peers.remove(workers.get(worker, WorkerTable.SESSION_ID));
            core.output.closeSession(workers.get(worker, WorkerTable.SESSION_ID));
            workers.set(worker, WorkerTable.SESSION_ID, NO_SESSION);
        }
        if (current != ACTIVE && current != DRAINING) {
            return;
        }
        if (current == ACTIVE) {
            deactivate(worker, DISCONNECTED);
            if (workers.get(worker, WorkerTable.BUSY) > 0
                    || workers.get(worker, WorkerTable.EVICTIONS) > 0) {
                core.sweeps.add(worker, SweepKind.RETRY);
            }
        } else {
            setState(worker, DISCONNECTED);
        }
        final boolean isHeardInTerm =
                workers.get(worker, WorkerTable.LAST_HEARD_TERM)
                        == state.cell.get(ClusterTable.LEADERSHIP_TERM_ID);
        final long graceNs =
                isHeardInTerm
                        ? state.settings.workerShortGraceNs()
                        : state.settings.workerLongGraceNs();
        wakeAt(worker, state.nowNs() + graceNs);
        core.silence.onDisconnected();
    }

    /**
     * Disconnects a worker that registered in a previous cluster epoch (rule 2). Its lease may
     * still be valid, so it is declared dead only after the short grace, unless a new incarnation
     * replaces it first.
     */
    void letGo(final int worker) {
        if (workers.get(worker, WorkerTable.STATE) == DEAD) {
            return;
        }
        if (workers.get(worker, WorkerTable.SESSION_ID) != NO_SESSION) {
            state.peers.remove(workers.get(worker, WorkerTable.SESSION_ID));
            workers.set(worker, WorkerTable.SESSION_ID, NO_SESSION);
        }
        disconnect(worker, false);
        core.silence.end();
        wakeAt(worker, state.nowNs() + shortGraceNs());
    }

    void onTimer(final int worker) {
        final int current = workers.get(worker, WorkerTable.STATE);
        if (current == ACTIVE || current == DRAINING) {
            final long silentAtNs =
                    workers.get(worker, WorkerTable.LAST_HEARD_NS)
                            + state.settings.workerSilenceNs();
            if (silentAtNs <= state.nowNs()) {
                disconnect(worker, false);
            } else {
                wakeAt(worker, silentAtNs);
            }
        } else if (current == DISCONNECTED) {
            final long leasedUntilNs = workers.get(worker, WorkerTable.LEASED_UNTIL_NS);
            if (leasedUntilNs > state.nowNs()) {
                wakeAt(worker, leasedUntilNs);
            } else if (core.silence.untilNs() > state.nowNs()) {
                wakeAt(worker, core.silence.untilNs());
            } else {
                bury(worker, false);
            }
        }
    }

    // ---- death

    /**
     * Declares the worker dead. {@code isReleasedAtOnce} means that nothing can still run there.
     */
    private void bury(final int worker, final boolean isReleasedAtOnce) {
        if (workers.get(worker, WorkerTable.STATE) != DEAD) {
            core.observer.workerLost(worker);
        }
        if (workers.get(worker, WorkerTable.STATE) == ACTIVE) {
            deactivate(worker, DEAD);
        } else {
            setState(worker, DEAD);
        }
        if (isReleasedAtOnce) {
            workers.set(worker, WorkerTable.RELEASE_AT_ONCE, 1);
            state.workersByName.removeKey(workers.get(worker, WorkerTable.NAME));
        }
        if (workers.get(worker, WorkerTable.SESSION_ID) != NO_SESSION) {
            state.peers.remove(workers.get(worker, WorkerTable.SESSION_ID));
            workers.set(worker, WorkerTable.SESSION_ID, NO_SESSION);
        }
        cancelTimers(worker);
        core.sweeps.add(worker, SweepKind.DEATH);
        if (workers.get(worker, WorkerTable.SANDBOXES) == 0
                && workers.get(worker, WorkerTable.COMMANDS) == 0) {
            core.sweeps.end(worker);
            forgetIfEmpty(worker);
        }
    }

    /** Frees a dead worker's record once it has no sandboxes and no sweep. */
    void forgetIfEmpty(final int worker) {
        if (workers.isLive(worker)
                && workers.get(worker, WorkerTable.STATE) == DEAD
                && workers.get(worker, WorkerTable.SWEEP) == 0
                && workers.get(worker, WorkerTable.SANDBOXES) == 0) {
            if (workers.get(worker, WorkerTable.RELEASE_AT_ONCE) == 0) {
                state.workersByName.removeKey(workers.get(worker, WorkerTable.NAME));
            }
            cancelTimers(worker);
            setState(worker, WorkerState.NONE.value());
            workers.free(worker);
        }
    }

    private void cancelTimers(final int worker) {
        core.startFailures.cancelTimer(worker);
        state.deadlines.cancel(DeadlineQueue.WORKER, worker);
        if (state.deadlines.isSet(DeadlineQueue.RESEND, worker)) {
            state.deadlines.cancel(DeadlineQueue.RESEND, worker);
            state.fleet.unconfirmedChanged(-1);
        }
        core.workerDrains.cancelTimer(worker);
    }

    // ---- states

    private void activate(final int worker) {
        setState(worker, ACTIVE);
        state.candidates.add(worker);
        state.cell.add(ClusterTable.TOTAL_MB, workers.get(worker, WorkerTable.MEMORY_MB));
        state.cell.add(ClusterTable.USED_MB, workers.get(worker, WorkerTable.USED_MB));
    }

    private void deactivate(final int worker, final int newState) {
        assert state.isActive(worker) : "only an active worker's memory is in the totals";
        state.candidates.remove(worker);
        if (state.level.has(LevelRule.HEALTHY_WORKERS_FIRST)
                && (state.fleet.hasSuspects() || state.cpu.faulty() > 0)) {
            // Calls may have waited for this worker rather than try a suspect one (rule 59).
            core.scheduler.capacityFreed();
        }
        state.cell.add(ClusterTable.TOTAL_MB, -workers.get(worker, WorkerTable.MEMORY_MB));
        state.cell.add(ClusterTable.USED_MB, -workers.get(worker, WorkerTable.USED_MB));
        setState(worker, newState);
    }

    private void setState(final int worker, final int newState) {
        assert workers.get(worker, WorkerTable.STATE) != DEAD
                        || newState == DEAD
                        || newState == WorkerState.NONE.value()
                : "a dead worker never comes back";
        state.fleet.workerChanged(workers.get(worker, WorkerTable.STATE), newState);
        workers.set(worker, WorkerTable.STATE, newState);
        indexLabels(worker);
    }

    /**
     * Lets calls that waited for the worker's preferred labels go elsewhere if it withdrew them.
     */
    void indexLabels(final int worker) {
        if (state.indexLabels(worker)) {
            core.scheduler.capacityFreed();
        }
    }

    /** Retries waiting calls and recounts all sandboxes, along with a {@link SweepKind} or 0. */
    void requiredLabelsChanged(final int sweep) {
        core.scheduler.capacityFreed();
        for (int worker = 0; worker < workers.highWater(); worker++) {
            if (workers.isLive(worker) && workers.get(worker, WorkerTable.STATE) != DEAD) {
                core.sweeps.add(worker, SweepKind.BACK_IN_POOL | sweep);
            }
        }
    }

    private void wakeAt(final int worker, final long atNs) {
        state.deadlines.set(DeadlineQueue.WORKER, worker, atNs);
    }

    // ---- long leases (rule 51)
    // Each is granted for one message of one worker, which is not declared dead before it expires.
    // Shortening the lease therefore needs no confirmation. Workers without bookings keep the
    // configured lease and graces.

    public RejectReason setLease(final long leaseNs) {
        if (!state.isInitialised()) {
            return RejectReason.NOT_INITIALISED;
        }
        if (!state.level.has(LevelRule.LEASES)) {
            return RejectReason.UNSUPPORTED_VERSION;
        }
        final long shortestNs = state.settings.leaseNs();
        if (!Limits.isIn(leaseNs, shortestNs, Math.max(shortestNs, LONGEST_LEASE_NS))) {
            return RejectReason.INVALID_ARGUMENT;
        }
        state.cell.set(ClusterTable.LEASE_EXTRA_NS, leaseNs - shortestNs);
        return RejectReason.NONE;
    }

    /**
     * Returns the lease and payload settings for operators, or null before {@link
     * LevelRule#LEASES}.
     */
    Preface.OfPolicy describeLease() {
        return state.level.has(LevelRule.LEASES)
                ? new Preface.OfPolicy(
                        leaseNs(),
                        state.settings.leaseNs(),
                        state.settings.maxPayloadLength(),
                        core.outages.outageNs())
                : null;
    }

    /** Grants a long lease, if one is due, for the acknowledged message with this number. */
    void renewLease(final int worker, final long pulseNumber) {
        if (leaseExtraNs() == 0 || workers.get(worker, WorkerTable.TAKES_BOOKINGS) == 0) {
            return;
        }
        final long untilNs = state.nowNs() + shortGraceNs();
        if (untilNs - workers.get(worker, WorkerTable.LEASED_UNTIL_NS) >= RENEW_NS) {
            workers.set(worker, WorkerTable.LEASED_UNTIL_NS, untilNs);
            lease.pulseNumber = pulseNumber;
            lease.leaseNs = leaseNs();
            send(lease, worker);
        }
    }

    /** Returns the time after which a lease granted now has certainly expired. */
    long shortGraceNs() {
        return state.settings.workerShortGraceNs() + leaseExtraNs() + leaseExtraNs() / SLOW_CLOCK;
    }

    public long leaseNs() {
        return state.settings.leaseNs() + leaseExtraNs();
    }

    private long leaseExtraNs() {
        return state.cell.get(ClusterTable.LEASE_EXTRA_NS);
    }
}
