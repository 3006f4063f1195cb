package io.berth.worker.protocol;

import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.CancelRunDecoder;
import io.berth.schemas.protocol.HelloRejectedDecoder;
import io.berth.schemas.protocol.KeepBookingDecoder;
import io.berth.schemas.protocol.LongLeaseDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.RecallBookingDecoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ReportRequestDecoder;
import io.berth.schemas.protocol.RevokeTokenDecoder;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.schemas.protocol.StopSandboxDecoder;
import io.berth.schemas.protocol.WorkerAckDecoder;
import io.berth.schemas.protocol.WorkerUnknownDecoder;
import io.berth.schemas.protocol.WorkerWelcomeDecoder;
import java.util.List;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;

/**
 * The worker's side of the protocol (rules 3, 5, 6, 10, 18 to 29, 39 to 49). It is single threaded,
 * so the calling thread alone decides whether a run starts. It has no I/O and no clock: {@code
 * nowNs} is the worker's monotonic time and never decreases between calls.
 *
 * <p>Pass in each incoming message, and call {@link #poll} in every duty cycle to send and resend
 * messages. Invalid arguments are counted and ignored; no message from a peer causes an exception.
 */
public final class WorkerProtocol implements ForwardingListener {
    private static final long RETRY_REJECTED_NS = 1_000_000_000L;

    /** The minimum time between two incarnations. */
    private static final long NEW_INCARNATION_PAUSE_NS = 100_000_000L;

    private final Registration registration;
    private final EventSender events;
    private final ResultStore results;

    /** The poll interval while messages are waiting to be sent. */
    private static final long BUSY_POLL_NS = 1_000_000L;

    /** The poll interval while only timers are pending, such as a pulse or the lease's expiry. */
    private static final long QUIET_POLL_NS = 100_000_000L;

    private final HeldSandboxes table = new HeldSandboxes();
    private final LoadTracker load = new LoadTracker(table);
    private final PulseSender pulses;
    private final UseSender use;
    private final OfferSender offers;
    private final BookingEnds bookings;
    private final SandboxSupervisor supervisor;
    private final RunAdmission admission;
    private final CallerMessages callers;
    private final ResultIntake intake;
    private final ReportSender reports;
    private final Registrar registrar;
    private final DrainPlan drain;
    private final LongSupplier random;

    private final Resync resync;
    private final CommandFilter filter;
    private final CommandReader commands;
    private boolean connected;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WorkerWelcomeDecoder welcome = new WorkerWelcomeDecoder();
    private final HelloRejectedDecoder helloRejected = new HelloRejectedDecoder();
    private final WorkerAckDecoder ack = new WorkerAckDecoder();
    private final WorkerUnknownDecoder unknown = new WorkerUnknownDecoder();
    private final LongLeaseDecoder longLease = new LongLeaseDecoder();

    /**
     * @param random the source of incarnations, nonces and transfer ids; must be unpredictable.
     */
    public WorkerProtocol(
            final WorkerSettings settings,
            final WorkerOutput output,
            final SandboxRuntime runtime,
            final PlacementVerifier verifier,
            final LongSupplier random) {
        this(settings, output, runtime, verifier, random, WorkerObserver.NONE);
    }

    /**
     * @param random the source of incarnations, nonces and transfer ids; must be unpredictable.
     * @param observer notified of every incarnation, sandbox and run.
     */
    public WorkerProtocol(
            final WorkerSettings settings,
            final WorkerOutput output,
            final SandboxRuntime runtime,
            final PlacementVerifier verifier,
            final LongSupplier random,
            final WorkerObserver observer) {
        this.random = random;
        registration = new Registration(settings, output, observer);
        events = new EventSender(registration);
        results = new ResultStore(registration, runtime, random, load);
        use = new UseSender(registration);
        offers = new OfferSender(registration);
        pulses = new PulseSender(registration, load, use);
        bookings = new BookingEnds(registration, events, table, use, load);
        supervisor =
                new SandboxSupervisor(
                        registration, runtime, events, results, table, bookings, load);
        admission =
                new RunAdmission(
                        registration,
                        verifier,
                        events,
                        results,
                        table,
                        supervisor,
                        bookings,
                        random);
        callers = new CallerMessages(registration, admission, results);
        intake =
                new ResultIntake(
                        registration, table, supervisor, results.deliveries, admission.successors);
        reports = new ReportSender(registration, events, table);
        resync = new Resync(registration, events, bookings);
        filter = new CommandFilter(registration, resync);
        commands = new CommandReader(supervisor, admission.arrivals, bookings);
        registrar = new Registrar(registration, events, random);
        drain = new DrainPlan(registration, events, results, table, supervisor);
        newIncarnation();
    }

    // ---- the cluster session

    /** Handles a new cluster session. */
    public void onConnected(final long nowNs) {
        connected = true;
        resync.onConnected();
        registration.watch.onNewSession();
        if (registration.state != RegistrationState.CLEARING
                && registration.state != RegistrationState.ENDED) {
            registrar.begin(nowNs);
        }
    }

    /** Replaces {@link WorkerSettings#labelsWithRuntimes}. Sandboxes and their runs continue. */
    public void relabel(final long nowNs, final List<String> labelsWithRuntimes) {
        registrar.relabel(nowNs, labelsWithRuntimes);
    }

    /** Handles the loss of the cluster session. The lease stays valid until it expires. */
    public void onDisconnected(final long nowNs) {
        connected = false;
        if (registration.state == RegistrationState.REGISTERED
                || registration.state == RegistrationState.GREETING) {
            registration.state = RegistrationState.DISCONNECTED;
        }
        reports.abandon();
    }

    /** Handles a change of leader within the session. */
    public void onNewLeader(final long nowNs, final long term) {
        if (resync.admit(nowNs, term, 0)) {
            registration.watch.onNewLeader(nowNs);
        }
    }

    // ---- from the balancer

    /** Handles a message of the current session. Its structure must already have been checked. */
    public void onBalancerMessage(final long nowNs, final DirectBuffer buffer, final int offset) {
        switch (header.wrap(buffer, offset).templateId()) {
            case LongLeaseDecoder.TEMPLATE_ID -> onLongLease(nowNs, buffer, offset);
            case WorkerAckDecoder.TEMPLATE_ID -> {
                if (filter.ofRegistration(nowNs, buffer, offset)) {
                    onAck(nowNs, ack.wrapAndApplyHeader(buffer, offset, header));
                }
            }
            case StartSandboxDecoder.TEMPLATE_ID,
                    StopSandboxDecoder.TEMPLATE_ID,
                    RevokeTokenDecoder.TEMPLATE_ID,
                    CancelRunDecoder.TEMPLATE_ID,
                    RecallBookingDecoder.TEMPLATE_ID,
                    KeepBookingDecoder.TEMPLATE_ID -> {
                if (filter.isNextCommand(nowNs, buffer, offset)) {
                    commands.apply(nowNs, buffer, offset);
                }
            }
            case ReportRequestDecoder.TEMPLATE_ID -> {
                if (filter.ofRegistration(nowNs, buffer, offset)) {
                    reports.request();
                }
            }
            case WorkerUnknownDecoder.TEMPLATE_ID -> {
                if (filter.ofRegistration(nowNs, buffer, offset)) {
                    onUnknown(nowNs, unknown.wrapAndApplyHeader(buffer, offset, header).reason());
                }
            }
            case WorkerWelcomeDecoder.TEMPLATE_ID ->
                    onWelcome(nowNs, welcome.wrapAndApplyHeader(buffer, offset, header));
            case HelloRejectedDecoder.TEMPLATE_ID ->
                    onHelloRejected(
                            nowNs, helloRejected.wrapAndApplyHeader(buffer, offset, header));
            default -> onMalformed(); // not for a worker
        }
    }

    private void onWelcome(final long nowNs, final WorkerWelcomeDecoder message) {
        if (!resync.admit(nowNs, message.term(), message.egressNumber())) {
            return;
        }
        if (!registrar.isAnswer(message.nonceHigh(), message.nonceLow())
                || message.leaseNs() <= 0) {
            registration.counts.ignored++;
            return;
        }
        final long lastCommandIssued = message.lastCommandIssued();
        if (lastCommandIssued < registration.lastCommandApplied
                || !events.resume(nowNs, message.lastEventApplied())) {
            clear(nowNs); // the cluster has lost state of this incarnation (rule 2)
            return;
        }
        registration.state = RegistrationState.REGISTERED;
        registration.welcomed(message);
        registration.watch.onResponse(nowNs, registrar.firstSentNs());
        registration.lease.granted(registrar.firstSentNs(), message.leaseNs());
        registration.counts.registrations++;
        reports.registered(nowNs, message.resumed() == BooleanType.TRUE);
        resync.registered(nowNs, lastCommandIssued > registration.lastCommandApplied);
        bookings.tellAll();
        pulses.registered();
    }

    private void onHelloRejected(final long nowNs, final HelloRejectedDecoder message) {
        if (!resync.admit(nowNs, message.term(), message.egressNumber())) {
            return;
        }
        if (!registrar.isAnswer(message.nonceHigh(), message.nonceLow())) {
            registration.counts.ignored++;
            return;
        }
        final RejectReason reason = message.reason();
        final long retryAfterNs = message.retryAfterNs();
        registration.output.helloRejected(reason);
        registrar.rejected(reason);
        registration.watch.onResponse(nowNs, registrar.firstSentNs());
        final boolean forGood =
                reason == RejectReason.MALFORMED
                        || reason == RejectReason.UNSUPPORTED_VERSION
                        || reason == RejectReason.INVALID_ARGUMENT
                        || reason == RejectReason.NOT_ALLOWED;
        if (reason == RejectReason.INCARNATION_DEAD || reason == RejectReason.CELL_EPOCH_BEHIND) {
            clear(nowNs);
        } else if (forGood && retryAfterNs == 0) {
            drain.halt(HaltReason.REJECTED);
        } else {
            registrar.begin(nowNs + (retryAfterNs > 0 ? retryAfterNs : RETRY_REJECTED_NS));
        }
    }

    private void onAck(final long nowNs, final WorkerAckDecoder message) {
        final long pulseNumber = message.pulseNumber();
        if (!registration.lease.answered(pulseNumber)) {
            registration.counts.ignored++;
            return;
        }
        events.acknowledge(
                nowNs,
                message.lastEventApplied(),
                pulseNumber,
                registration.lease.lastEventIn(pulseNumber));
        resync.answered(pulseNumber);
        registration.watch.onResponse(nowNs, registration.lease.answeredSendNs());
        pulses.acknowledged(message);
    }

    private void onLongLease(final long nowNs, final DirectBuffer buffer, final int offset) {
        if (filter.ofRegistration(nowNs, buffer, offset)) {
            longLease.wrapAndApplyHeader(buffer, offset, header);
            registration.lease.grantedLong(longLease.pulseNumber(), longLease.leaseNs());
        }
    }

    private void onUnknown(final long nowNs, final RejectReason reason) {
        if (reason == RejectReason.INCARNATION_DEAD || reason == RejectReason.CELL_EPOCH_BEHIND) {
            clear(nowNs);
        } else {
            reports.abandon();
            registrar.begin(nowNs);
        }
    }

    // ---- from callers

    /**
     * Handles a complete message from a caller. A Run is started, refused, or treated as a
     * duplicate (rule 40). Malformed messages are counted and never cause an exception.
     *
     * @param replyTo identifies the caller for {@link WorkerOutput#sendToCaller}.
     */
    public void onCallerMessage(
            final long nowNs,
            final long replyTo,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
        onCallerMessage(nowNs, replyTo, buffer, offset, length, null);
    }

    /**
     * Handles a message from a caller in this process. {@code lent} is its large payload, or null.
     */
    public void onCallerMessage(
            final long nowNs,
            final long replyTo,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final byte[] lent) {
        if (!callers.read(nowNs, replyTo, buffer, offset, length, lent)) {
            onMalformed();
        }
    }

    /** Counts a message that could not be decoded. */
    public void onMalformed() {
        registration.counts.malformed++;
    }

    // ---- from the sandboxes

    @Override
    public SandboxListener listener() {
        return intake;
    }

    // ---- from the process

    /** Returns the listener for this worker's CPU measurements. */
    public LoadListener load() {
        return load;
    }

    /** Sets the gate that deduplicates retries. Must be called before the first message. */
    public void admitBy(final AttemptGate gate) {
        registration.gate = gate;
    }

    /** Sets what counts the calls. Must be called before the first message. */
    public void meterBy(final CallMeter meter) {
        registration.meter = meter;
    }

    /** Sets what this worker offers as a server. Must be called before the first message. */
    public void offer(final List<ServerOffer> servers) {
        offers.offer(servers);
    }

    /** Starts a graceful stop, which ends with a call of {@link WorkerOutput#halt}. Idempotent. */
    public void drain(final long nowNs) {
        drain.stop(nowNs);
    }

    /**
     * Runs due timers and sends pending messages.
     *
     * @return the amount of work done, or 0 if idle.
     */
    public int poll(final long nowNs) {
        if (registration.state == RegistrationState.ENDED) {
            return 0;
        }
        int work =
                supervisor.poll(nowNs)
                        + bookings.poll(nowNs)
                        + results.poll(nowNs)
                        + admission.poll(nowNs);
        if (supervisor.stuckSandboxes() > 0 && registration.lease.isLongOver(nowNs)) {
            drain.haltStuck();
            return work + 1;
        }
        final int maxStuck = registration.settings.maxStuck();
        if (supervisor.stuckSandboxes() > maxStuck
                && supervisor.hopelessSandboxes(nowNs) > maxStuck) {
            drain.begin(nowNs, HaltReason.TOO_MANY_STUCK);
        }
        work +=
                switch (registration.state) {
                    case GREETING -> pollGreeting(nowNs);
                    case REGISTERED -> pollRegistered(nowNs);
                    case CLEARING -> pollClearing(nowNs);
                    default -> 0;
                };
        drain.poll(nowNs);
        return work;
    }

    /**
     * @return how long the caller may sleep before the next poll if no message arrives, at most
     *     {@code mostNs}.
     */
    public long untilDueNs(final long nowNs, final long mostNs) {
        final boolean quiet =
                registration.state == RegistrationState.REGISTERED
                        && events.pending() == 0
                        && results.allSent()
                        && !admission.isAnswering()
                        && !reports.isSending();
        final long restNs = admission.isTransferring() ? 0 : registration.untilPulseNs(nowNs);
        final long pollNs = quiet ? Math.max(QUIET_POLL_NS, restNs) : BUSY_POLL_NS;
        final long waitNs = admission.successors.untilDueNs(nowNs, Math.min(mostNs, pollNs));
        return supervisor.untilDueNs(nowNs, bookings.untilDueNs(nowNs, waitNs));
    }

    // ---- accessors, for the same thread only

    public RegistrationState state() {
        return registration.shownState();
    }

    public WorkerCounts counts() {
        return registration.counts;
    }

    public long workerId() {
        return registration.workerId;
    }

    public long incarnation() {
        return registration.incarnation;
    }

    public long registrationEpoch() {
        return registration.registrationEpoch;
    }

    public long lastCommandApplied() {
        return registration.lastCommandApplied;
    }

    /**
     * @return number of the newest event of this incarnation.
     */
    public long lastEventNumber() {
        return events.lastAdded();
    }

    /**
     * @return events that the balancer has not acknowledged.
     */
    public int pendingEvents() {
        return events.pending();
    }

    public boolean isDraining() {
        return registration.draining;
    }

    public boolean holdsLease(final long nowNs) {
        return registration.lease.isValid(nowNs);
    }

    /**
     * @return the number of sandboxes, including starting, stopping and stuck ones.
     */
    public int sandboxes() {
        return table.size();
    }

    /**
     * @return the number of active runs, including stuck ones.
     */
    public int running() {
        return supervisor.running();
    }

    public int stuckSandboxes() {
        return supervisor.stuckSandboxes();
    }

    /**
     * @return the token of the slot's active run, or 0 if there is none.
     */
    public long runningToken(final long sandboxId, final int sandboxSlot) {
        final RunSlot slot = table.slot(sandboxId, sandboxSlot);
        return slot == null ? 0 : slot.runningToken;
    }

    public int keptResults() {
        return results.size();
    }

    public long keptResultBytes() {
        return results.bytes();
    }

    /** Returns the memory held by current and recent payload transfers. */
    public long arrivingBytes() {
        return admission.arrivals.bytes();
    }

    // ---- duty cycle

    private int pollGreeting(final long nowNs) {
        if (connected && registrar.isUnanswered(nowNs)) {
            registration.watch.onSilence(nowNs);
        }
        return registrar.poll(nowNs);
    }

    private int pollRegistered(final long nowNs) {
        registration.watchSession(nowNs);
        int work = resync.poll(nowNs);
        if (!reports.isSending()) {
            work += events.poll(nowNs) + use.poll(nowNs) + offers.poll(nowNs);
        }
        return work + reports.poll(nowNs) + pulses.poll(nowNs, events.lastAdded());
    }

    // ---- incarnations

    /**
     * Stops all sandboxes after the worker was declared dead. Only then may a new incarnation
     * register (rules 3 and 25).
     */
    private void clear(final long nowNs) {
        registration.state = RegistrationState.CLEARING;
        registration.lease.end();
        registration.workerId = 0;
        reports.abandon();
        supervisor.stopAll(nowNs, RunSlot.Cause.STOP);
    }

    private int pollClearing(final long nowNs) {
        if (supervisor.stuckSandboxes() > 0) {
            drain.halt(HaltReason.STUCK_AFTER_DEATH);
            return 1;
        }
        if (table.size() > 0) {
            return 0;
        }
        newIncarnation();
        registration.state = RegistrationState.DISCONNECTED;
        drain.repeatEvent();
        if (connected) {
            registrar.begin(nowNs + NEW_INCARNATION_PAUSE_NS);
        }
        return 1;
    }

    private void newIncarnation() {
        long incarnation = random.getAsLong();
        while (incarnation == 0 || incarnation == registration.incarnation) {
            incarnation = random.getAsLong();
        }
        registration.incarnation = incarnation;
        registration.lastCommandApplied = 0;
        registration.highestTokenSeen =
                0; // tokens seen earlier prove nothing about this incarnation
        registration.cellEpoch = 0;
        registration.confirmDue = false;
        registration.counts.incarnations++;
        events.reset();
        use.reset();
        registration.observer.onIncarnation(incarnation);
    }
}
