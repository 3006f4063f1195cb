package io.berth.client.protocol;

import io.berth.schemas.protocol.BookingOverDecoder;
import io.berth.schemas.protocol.ClientGoodbyeEncoder;
import io.berth.schemas.protocol.ClientUnknownDecoder;
import io.berth.schemas.protocol.ClientWelcomeDecoder;
import io.berth.schemas.protocol.EndedDecoder;
import io.berth.schemas.protocol.FunctionProblemDecoder;
import io.berth.schemas.protocol.FunctionResolvedDecoder;
import io.berth.schemas.protocol.FunctionRouteDecoder;
import io.berth.schemas.protocol.HelloRejectedDecoder;
import io.berth.schemas.protocol.HoldCallsDecoder;
import io.berth.schemas.protocol.HomesDecoder;
import io.berth.schemas.protocol.LeaderPulseDecoder;
import io.berth.schemas.protocol.LoanDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.NotKnownDecoder;
import io.berth.schemas.protocol.PlacedDecoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.RejectedDecoder;
import io.berth.schemas.protocol.RoutesChangedDecoder;
import io.berth.schemas.protocol.SlotAdviceDecoder;
import io.berth.schemas.protocol.WaitingDecoder;
import io.berth.schemas.protocol.WorkerSilentDecoder;
import io.berth.wire.Endpoints;
import io.berth.wire.PayloadLimits;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;

/**
 * The client's side of the protocol (rules 4 to 6, 10 to 17, 22, 23). It turns each call into
 * requests, a payload and exactly one outcome. It has no I/O, clock or thread: input arrives
 * through the {@code on…} methods, output goes to a {@link ClientOutput}, and the caller passes a
 * monotonic time as {@code nowNs}. It is single-threaded, allocates nothing per call once warm, and
 * never throws because of a message.
 */
public final class ClientProtocol {
    /** The maximum payload length of a call, in bytes. */
    public static final int MAX_PAYLOAD_LENGTH = PayloadLimits.WHOLE;

    private static final long HELLO_RETRY_NS = 1_000_000_000L;

    private final ClientCore core;
    private final PendingAcks acks = new PendingAcks();
    private final CallHold hold = new CallHold();
    private final RequestSender sender;
    private final BookedRuns booked;
    private final CallCompleter completer;
    private final ResponseHandler responses;
    private final WorkerInbox workers;
    private final CallQueue queue;
    private final Backlogs backlogs;
    private final NameResolver names;
    private final HeldCallsReport heldCalls;
    private final ClientGoodbyeEncoder goodbye = new ClientGoodbyeEncoder();
    private boolean goodbyePending;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final PlacedDecoder placed = new PlacedDecoder();
    private final WaitingDecoder waiting = new WaitingDecoder();
    private final RejectedDecoder rejected = new RejectedDecoder();
    private final EndedDecoder ended = new EndedDecoder();
    private final BookingOverDecoder bookingOver = new BookingOverDecoder();
    private final NotKnownDecoder notKnown = new NotKnownDecoder();
    private final FunctionProblemDecoder problem = new FunctionProblemDecoder();
    private final HoldCallsDecoder holdCalls = new HoldCallsDecoder();
    private final ClientWelcomeDecoder welcome = new ClientWelcomeDecoder();
    private final HelloRejectedDecoder helloRejected = new HelloRejectedDecoder();
    private final ClientUnknownDecoder unknown = new ClientUnknownDecoder();
    private final SlotAdviceDecoder advice = new SlotAdviceDecoder();
    private final HomesDecoder homes = new HomesDecoder();
    private final Endpoints endpoints = new Endpoints();

    private final LoanDecoder loan = new LoanDecoder();
    private final LoanProtocol.Session sessionOfLoans = new SessionOfLoans();

    /** Null unless the client borrows slots. */
    private LoanProtocol loans;

    private long malformed;

    /** {@code entropy} supplies the nonces and the jitter's seed, so a simulation can fix both. */
    public ClientProtocol(
            final ClientSettings settings, final ClientOutput output, final LongSupplier entropy) {
        core = new ClientCore(settings, output, entropy);
        sender = new RequestSender(core);
        completer = new CallCompleter(core);
        booked = new BookedRuns(core, sender);
        names = new NameResolver(core, completer, booked);
        responses = new ResponseHandler(core, sender, completer, acks, booked, names);
        workers = new WorkerInbox(core, responses);
        heldCalls = new HeldCallsReport(core);

        backlogs = new Backlogs(core, completer, booked);
        queue = new CallQueue(core, sender, completer, responses, booked, hold, backlogs);
    }

    /** Lets the protocol of loans use this client's session. */
    public void attach(final LoanProtocol borrowing) {
        loans = borrowing;
    }

    // ---- calls

    /** Returns a reusable handle for a function name, or -1 if the name table is full. */
    public int function(final String tenant, final String name) {
        return core.functions.handle(tenant, name);
    }

    /** Like {@link #function} for a full table: reuses the handle of a name with no open call. */
    public int replaceFunction(final String tenant, final String name) {
        return core.functions.replace(tenant, name, core.calls);
    }

    /**
     * Starts a call. Its outcome is reported exactly once through {@link ClientOutput#callEnded},
     * possibly before this method returns.
     *
     * @param attachment identifies the payload; it is passed to {@link ClientOutput#sendRun} and
     *     returned with the outcome.
     * @return the call's id, for {@link #cancel}.
     */
    public long invoke(final long nowNs, final InvokeRequest request, final Object attachment) {
        core.counters.calls++;
        completer.onCall();
        final Call call = core.calls.acquire();
        if (call == null) {
            completer.endUntracked(nowNs, request, attachment, EndReason.CLIENT_QUEUE_FULL);
            return 0;
        }
        call.take(request, attachment, nowNs);
        final long callId = call.callId;
        final EndReason refusal = refusal(request);
        if (refusal == EndReason.PAYLOAD_TOO_LARGE) {
            call.outcome.rejection.tooLarge(request.payloadLength(), MAX_PAYLOAD_LENGTH);
        }
        if (refusal != EndReason.NONE) {
            completer.end(nowNs, call, ClientEnd.NOT_RUN, refusal);
            return callId;
        }
        final FunctionNames.Entry entry = core.functions.find(request.functionHandle());
        final boolean isKnown =
                entry == null
                        || entry.resolved
                        || core.session.isAway && core.functions.routeByOtherName(entry, call);
        if (isKnown) {
            if (entry != null && entry.resolved) {
                names.route(nowNs, entry, call);
            }
            if (booked.begin(nowNs, call)) {
                return callId;
            }
        }
        if (core.session.isAway && !(isKnown && core.bookings.canServe(nowNs, call))) {
            completer.end(nowNs, call, ClientEnd.NOT_RUN, EndReason.UNAVAILABLE);
            return callId;
        }
        if (hold.fromNs() >= call.beginByNs) {
            queue.endHeld(nowNs, call);
            return callId;
        }
        if (isKnown) {
            booked.queue(nowNs, call);
        } else {
            core.calls.move(call, Call.State.RESOLVING);
            names.ask(nowNs, entry);
        }
        core.alarm.at(call.beginByNs);
        queue.startQueued(nowNs);
        if (call.callId == callId && call.state != Call.State.IN_SLOT && core.isQueueOverfull()) {
            completer.end(nowNs, call, ClientEnd.NOT_RUN, EndReason.CLIENT_QUEUE_FULL);
        }
        return callId;
    }

    /**
     * Cancels a call. If its payload has not been sent, it finishes immediately as NOT_RUN.
     * Otherwise the client waits for the worker until the deadline, because the run may have
     * finished or be unstoppable. The id of a finished call is ignored.
     */
    public void cancel(final long nowNs, final long callId) {
        final Call call = core.calls.find(callId);
        if (call == null || call.cancelRequested) {
            return;
        }
        final RequestSlot slot = call.slot;
        if (call.state == Call.State.PIPELINED) {
            call.cancelRequested = true; // It takes effect when the run begins or is returned.
        } else if (call.state == Call.State.IN_SLOT && slot.call != call) {
            core.counters.ignored++; // The call has its result, which its caller gets next.
        } else if (call.state == Call.State.IN_SLOT && slot.payloadLeft) {
            call.cancelRequested = true;
            if (slot.loggedEnd == null) {
                slot.logDelayNs = core.settings.resendNs();
                sender.want(nowNs, slot, RequestSlot.CANCEL);
            }
        } else {
            queue.endHere(nowNs, call, EndReason.CANCELLED);
            queue.startQueued(nowNs);
        }
    }

    /**
     * Performs due resends, resyncs, retries and deadlines, and sends what the transport refused
     * earlier. Returns the amount of work done, or 0 if nothing was due.
     */
    public int poll(final long nowNs) {
        if (core.session.state == ClientSession.State.CLOSED) {
            return pollClosed(nowNs);
        }
        int work = acks.poll(nowNs, core.output);
        if (sender.isStuck() || core.alarm.isDue(nowNs)) {
            sender.clearStuck();
            core.alarm.clear();
            if (core.session.poll(nowNs) < 0) {
                sender.setStuck();
            }
            core.session.arm(core.alarm);
            if (core.session.isReady() && nowNs >= core.session.resyncAtNs) {
                core.session.resyncAtNs = Alarm.NEVER;
                sender.resyncAll(nowNs);
                resyncLoans(nowNs);
                names.doubtAliases(nowNs, 0);
            }
            names.poll(nowNs);
            queue.pollSlots(nowNs);
            queue.pollCalls(nowNs);
            sender.sendResyncs(nowNs);
            heldCalls.poll(nowNs);
            // Counting a refused message as work would make the thread spin.
            work += sender.isStuck() ? 0 : 1;
        }
        work += core.downloads.poll(nowNs, queue) + core.uploads.poll(nowNs, queue);
        work += core.leader.poll(nowNs) + core.standing.poll(nowNs, sender);
        work += loans == null ? 0 : loans.poll(nowNs, sessionOfLoans);
        return work + backlogs.poll(nowNs) + queue.startQueued(nowNs) + core.reports.poll(nowNs);
    }

    /** Returns when {@link #poll} must next be called, or {@link Long#MAX_VALUE} if idle. */
    public long nextWakeNs() {
        return sender.isStuck() || !acks.isEmpty() || goodbyePending || backlogs.hasWork()
                ? Long.MIN_VALUE
                : Math.min(core.nextWakeNs(), loans == null ? Alarm.NEVER : loans.nextWakeNs());
    }

    private void onLoan(final long nowNs, final DirectBuffer buffer, final int offset) {
        loan.wrapAndApplyHeader(buffer, offset, header);
        if (accept(nowNs, loan.term(), loan.egressNumber()) && loans != null) {
            loans.onLoan(nowNs, loan);
        }
    }

    private void resyncLoans(final long nowNs) {
        if (loans != null) {
            loans.resync(nowNs);
        }
    }

    /**
     * Finishes every open call as NOT_RUN or UNKNOWN and sends a goodbye to the cluster. If the
     * transport refuses the goodbye, {@link #poll} retries it.
     */
    public void close(final long nowNs) {
        if (core.session.state == ClientSession.State.CLOSED) {
            return;
        }
        if (loans != null) {
            loans.close(nowNs, sessionOfLoans);
        }
        final boolean wasReady = core.session.isReady();
        core.session.state = ClientSession.State.CLOSED;
        queue.endAll(nowNs);
        goodbyePending = wasReady;
        pollClosed(nowNs);
    }

    /** Whether {@link #close} was called and the goodbye has been sent or abandoned. */
    public boolean isClosed() {
        return core.session.state == ClientSession.State.CLOSED && !goodbyePending;
    }

    /** Whether the cluster has accepted this client's Hello on the current session. */
    public boolean isReady() {
        return core.session.isReady();
    }

    /** Returns the id that the cluster assigned to this client, or 0 if it has none. */
    public long clientId() {
        return core.session.clientId;
    }

    /** Returns the highest leadership term seen, or {@link Long#MIN_VALUE} if none. */
    public long highestTerm() {
        return core.session.highestTerm;
    }

    /** Returns the number of calls that have not finished. */
    public long openCalls() {
        return core.counters.calls - core.counters.ended;
    }

    /** Returns why the leader has asked to hold back new calls, or NONE if it accepts them. */
    EndReason heldFor() {
        return hold.word().reason;
    }

    /** Returns the last contact with a leader. Any thread may call this. */
    public LeaderContact leaderContact() {
        return core.leader.contact;
    }

    /** Whether a leader that this client cannot reach has ended its bookings. Thread-safe. */
    public boolean isCutOff() {
        return core.leader.isCutOff;
    }

    public ClientCounters counters() {
        return core.counters;
    }

    /** Returns a request slot for inspection only, or null if it was not granted. */
    RequestSlot requestSlot(final int index) {
        return core.slots.find(index);
    }

    // ---- the session

    /** Starts the Hello handshake on a newly opened cluster session. */
    public void onSessionConnected(final long nowNs, final long sessionId) {
        if (core.session.state != ClientSession.State.CLOSED) {
            core.session.onConnected(nowNs, sessionId);
            if (core.session.poll(nowNs) < 0) {
                core.alarm.at(nowNs);
            }
            core.session.arm(core.alarm);
        }
    }

    /**
     * Handles a cluster that is at its session limit. A client without an id rejects waiting and
     * new calls until it has a session. A client with an id lets calls wait until their deadlines,
     * because its own previous session may be the one that fills the limit.
     */
    public void onSessionLimit(final long nowNs) {
        if (core.session.state == ClientSession.State.DISCONNECTED) {
            core.session.unconnected = EndReason.TOO_MANY_CLIENTS;
            if (core.session.clientId == 0) {
                queue.endWaiting(nowNs, core.session.unconnected);
            }
        }
    }

    /** The cluster refused this key, so calls fail with NOT_ALLOWED until a session opens. */
    public void onRefused(final long nowNs, final String advice) {
        core.session.unconnected = EndReason.NOT_ALLOWED;
        core.session.advice = advice;
        core.leader.forget();
        queue.endWaiting(nowNs, EndReason.NOT_ALLOWED);
    }

    /** Returns why this client may not invoke anything, or an empty string if it may. */
    public String notAllowed() {
        return core.session.notAllowed();
    }

    /**
     * Handles the loss of the session. Open requests stay valid and payloads continue to flow; a
     * new session that opens in time takes them over (rule 16).
     */
    public void onSessionLost(final long nowNs) {
        if (core.session.state == ClientSession.State.CLOSED) {
            goodbyePending = false;
        } else {
            core.session.onLost();
        }
    }

    /** Handles the transport's report that a new leader was elected. */
    public void onNewLeader(final long nowNs, final long term) {
        core.session.onNewLeader(nowNs, term);
        hold.end();
        core.session.arm(core.alarm);
    }

    // ---- from the cluster

    /** Handles a message of the current session. Its structure must already have been checked. */
    public void onBalancerMessage(final long nowNs, final DirectBuffer buffer, final int offset) {
        switch (header.wrap(buffer, offset).templateId()) {
            case PlacedDecoder.TEMPLATE_ID ->
                    onPlaced(nowNs, placed.wrapAndApplyHeader(buffer, offset, header));
            case WaitingDecoder.TEMPLATE_ID -> {
                waiting.wrapAndApplyHeader(buffer, offset, header);
                if (acceptAnswer(nowNs, waiting.term(), waiting.egressNumber())) {
                    responses.onWaiting(nowNs, waiting);
                    queue.startQueued(nowNs);
                }
            }
            case RejectedDecoder.TEMPLATE_ID -> {
                rejected.wrapAndApplyHeader(buffer, offset, header);
                if (acceptAnswer(nowNs, rejected.term(), rejected.egressNumber())) {
                    responses.onRejected(nowNs, rejected);
                    queue.startQueued(nowNs);
                }
            }
            case EndedDecoder.TEMPLATE_ID -> {
                ended.wrapAndApplyHeader(buffer, offset, header);
                if (accept(nowNs, ended.term(), ended.egressNumber())) {
                    responses.onEnded(nowNs, ended);
                    queue.startQueued(nowNs);
                }
            }
            case BookingOverDecoder.TEMPLATE_ID -> {
                bookingOver.wrapAndApplyHeader(buffer, offset, header);
                if (accept(nowNs, bookingOver.term(), bookingOver.egressNumber())) {
                    responses.onBookingOver(nowNs, bookingOver);
                    queue.startQueued(nowNs);
                }
            }
            case NotKnownDecoder.TEMPLATE_ID -> {
                notKnown.wrapAndApplyHeader(buffer, offset, header);
                if (accept(nowNs, notKnown.term(), notKnown.egressNumber())) {
                    responses.onNotKnown(nowNs, notKnown);
                    queue.startQueued(nowNs);
                }
            }
            case FunctionResolvedDecoder.TEMPLATE_ID,
                    FunctionRouteDecoder.TEMPLATE_ID,
                    RoutesChangedDecoder.TEMPLATE_ID -> {
                names.onMessage(nowNs, header);
                queue.startQueued(nowNs);
            }
            case FunctionProblemDecoder.TEMPLATE_ID ->
                    responses.onFunctionProblem(problem.wrapAndApplyHeader(buffer, offset, header));
            case SlotAdviceDecoder.TEMPLATE_ID -> {
                backlogs.onAdvice(nowNs, advice.wrapAndApplyHeader(buffer, offset, header));
                queue.startQueued(nowNs);
            }
            case HomesDecoder.TEMPLATE_ID -> {
                booked.keys.onHomes(nowNs, homes.wrapAndApplyHeader(buffer, offset, header));
                queue.startQueued(nowNs);
            }
            case LoanDecoder.TEMPLATE_ID -> onLoan(nowNs, buffer, offset);
            case WorkerSilentDecoder.TEMPLATE_ID -> queue.silent.onConfirmed(nowNs, header);
            case LeaderPulseDecoder.TEMPLATE_ID -> core.leader.onPulse(nowNs, header);
            case HoldCallsDecoder.TEMPLATE_ID ->
                    onHoldCalls(nowNs, holdCalls.wrapAndApplyHeader(buffer, offset, header));
            case ClientWelcomeDecoder.TEMPLATE_ID ->
                    onWelcome(nowNs, welcome.wrapAndApplyHeader(buffer, offset, header));
            case HelloRejectedDecoder.TEMPLATE_ID ->
                    onHelloRejected(
                            nowNs, helloRejected.wrapAndApplyHeader(buffer, offset, header));
            case ClientUnknownDecoder.TEMPLATE_ID ->
                    onClientUnknown(nowNs, unknown.wrapAndApplyHeader(buffer, offset, header));
            default -> malformed++;
        }
    }

    private void onPlaced(final long nowNs, final PlacedDecoder message) {
        final String endpoint = endpoints.of(message);
        if (endpoint == null || message.token() <= 0) {
            malformed++; // count its egress number all the same, so that no gap appears
            accept(nowNs, message.term(), message.egressNumber());
        } else if (acceptAnswer(nowNs, message.term(), message.egressNumber())) {
            responses.onPlaced(nowNs, message, endpoint, endpoints.nameOf(message));
            queue.startQueued(nowNs);
        }
    }

    /** Handles the leader's request to hold back new calls. The message has no egress number. */
    private void onHoldCalls(final long nowNs, final HoldCallsDecoder message) {
        final boolean isHeard =
                core.session.isReady() || core.session.state == ClientSession.State.HELLO;
        if (isHeard && message.term() >= core.session.highestTerm) {
            hold.begin(nowNs, message);
        } else {
            core.counters.ignored++;
        }
    }

    private void onWelcome(final long nowNs, final ClientWelcomeDecoder message) {
        if (!accept(nowNs, message.term(), message.egressNumber())) {
            return;
        }
        final long clientId = message.clientId();
        if (core.session.state != ClientSession.State.HELLO
                || !core.session.isOwnNonce(message.nonceHigh(), message.nonceLow())
                || clientId == 0) { // 0 means "no id", so slots cannot be granted under it
            core.counters.ignored++;
            return;
        }
        final boolean sameClient = clientId == core.session.clientId;
        if (!sameClient && core.session.clientId != 0) {
            queue.dropClientId(nowNs);
        }
        core.session.onWelcome(nowNs, message);
        core.leader.onWelcome();
        resyncLoans(nowNs);
        names.doubtAliases(nowNs, 0);
        core.session.resyncAtNs = Alarm.NEVER;
        if (!sameClient) {
            core.slots.reset();
        }
        core.slots.grant(message.slotsGranted());
        if (sameClient) {
            sender.resyncAll(nowNs);
        }
        core.alarm.at(nowNs);
        queue.startQueued(nowNs);
    }

    private void onHelloRejected(final long nowNs, final HelloRejectedDecoder message) {
        if (!accept(nowNs, message.term(), message.egressNumber())) {
            return;
        }
        final RejectReason reason = message.reason();
        if (core.session.state != ClientSession.State.HELLO
                || !core.session.isOwnNonce(message.nonceHigh(), message.nonceLow())) {
            core.counters.ignored++;
        } else if (reason == RejectReason.BAD_SECRET || reason == RejectReason.UNKNOWN_CLIENT) {
            queue.dropClientId(nowNs);
        } else if (message.retryAfterNs() > 0) {
            core.session.retryHello(nowNs, message.retryAfterNs());
            core.session.arm(core.alarm);
        } else if (reason == RejectReason.NOT_INITIALISED || reason == RejectReason.INTERNAL) {
            core.session.retryHello(nowNs, HELLO_RETRY_NS);
            core.session.arm(core.alarm);
        } else {
            core.session.refuse(EndReason.of(reason));
            queue.endWaiting(nowNs, core.session.refusal);
        }
    }

    /** The cluster forgot this client: open calls fail, or retry if that is safe (rule 17). */
    private void onClientUnknown(final long nowNs, final ClientUnknownDecoder message) {
        if (!accept(nowNs, message.term(), message.egressNumber())) {
            return;
        }
        final long clientId = message.clientId();
        if (clientId == 0
                || clientId != core.session.clientId
                || core.session.state == ClientSession.State.REFUSED) {
            core.counters.ignored++;
            return;
        }
        queue.dropClientId(nowNs);
    }

    // ---- from workers

    /**
     * Handles a complete message from a worker. Malformed messages are counted and dropped.
     *
     * @param lent the large result of a worker in this process, or null.
     */
    public void onWorkerMessage(
            final long nowNs,
            final WorkerOrigin origin,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final byte[] lent) {
        if (workers.read(nowNs, origin, buffer, offset, length, lent)) {
            queue.startQueued(nowNs);
        } else {
            malformed++;
        }
    }

    /** Returns the number of malformed messages from the cluster and workers that were dropped. */
    public long malformed() {
        return malformed;
    }

    // ---- details

    private boolean accept(final long nowNs, final long term, final long egressNumber) {
        final boolean accepted = core.session.accept(nowNs, term, egressNumber);
        core.session.arm(core.alarm);
        return accepted;
    }

    /** Like {@link #accept} for a response to an Invoke, which may also end a {@link CallHold}. */
    private boolean acceptAnswer(final long nowNs, final long term, final long egressNumber) {
        final boolean accepted = accept(nowNs, term, egressNumber);
        if (accepted) {
            hold.onAnswer();
        }
        return accepted;
    }

    private EndReason sessionRefusal() {
        if (core.session.state == ClientSession.State.CLOSED) {
            return EndReason.CLIENT_CLOSED;
        }
        if (core.session.state == ClientSession.State.REFUSED) {
            return core.session.refusal;
        }
        if (core.session.unconnected == EndReason.NOT_ALLOWED
                || core.session.clientId == 0 && core.session.unconnected != EndReason.NONE) {
            return core.session.unconnected;
        }
        return EndReason.NONE;
    }

    private EndReason refusal(final InvokeRequest request) {
        if (sessionRefusal() != EndReason.NONE) {
            return sessionRefusal();
        }
        if (request.payloadLength() > MAX_PAYLOAD_LENGTH) {
            return EndReason.PAYLOAD_TOO_LARGE;
        }
        final boolean named = core.functions.find(request.functionHandle()) != null;
        return request.fault(named).isEmpty() ? EndReason.NONE : EndReason.INVALID_ARGUMENT;
    }

    private int pollClosed(final long nowNs) {
        int work = acks.poll(nowNs, core.output) + backlogs.poll(nowNs);
        if (goodbyePending && (core.session.clientId == 0 || sayGoodbye())) {
            goodbyePending = false;
            work++;
        }
        return work;
    }

    private boolean sayGoodbye() {
        goodbye.wrapAndApplyHeader(core.buffer, 0, core.header).clientId(core.session.clientId);
        return core.tell(goodbye.encodedLength());
    }

    private final class SessionOfLoans implements LoanProtocol.Session {
        @Override
        public long clientId() {
            return core.session.isReady() ? core.session.clientId : 0;
        }

        @Override
        public int featureLevel() {
            return core.session.featureLevel;
        }

        @Override
        public EndReason obstacle() {
            final EndReason refusal = sessionRefusal();
            return refusal == EndReason.NONE && core.session.isAway
                    ? EndReason.UNAVAILABLE
                    : refusal;
        }

        @Override
        public boolean send(
                final DirectBuffer message, final int length, final boolean isQuestion) {
            return core.output.sendToBalancer(message, length, isQuestion);
        }
    }
}
