package io.berth.cluster;

import io.berth.migration.LevelValues;
import io.berth.placement.message.Borrow;
import io.berth.placement.message.ClientRequests.Cancel;
import io.berth.placement.message.ClientRequests.ClientGoodbye;
import io.berth.placement.message.ClientRequests.ClientHello;
import io.berth.placement.message.ClientRequests.ClientResync;
import io.berth.placement.message.ClientRequests.ClientResyncRequest;
import io.berth.placement.message.ClientRequests.HeldCalls;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.ClientRequests.OwnWorker;
import io.berth.placement.message.ClientRequests.Release;
import io.berth.placement.message.ClientRequests.ResolveFunction;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.ServerRequests.OfferServer;
import io.berth.placement.message.VersionMessages.ResolveRoute;
import io.berth.placement.message.WorkerRequests.BookingUse;
import io.berth.placement.message.WorkerRequests.StartProblem;
import io.berth.placement.message.WorkerRequests.WorkerEvent;
import io.berth.placement.message.WorkerRequests.WorkerEvents;
import io.berth.placement.message.WorkerRequests.WorkerGoodbye;
import io.berth.placement.message.WorkerRequests.WorkerHello;
import io.berth.placement.message.WorkerRequests.WorkerPulse;
import io.berth.placement.message.WorkerRequests.WorkerReport;
import io.berth.placement.message.WorkerRequests.WorkerReportSlot;
import io.berth.placement.message.WorkerRequests.WorkerResync;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.BookingUseDecoder;
import io.berth.schemas.protocol.BorrowDecoder;
import io.berth.schemas.protocol.CancelDecoder;
import io.berth.schemas.protocol.ClientGoodbyeDecoder;
import io.berth.schemas.protocol.ClientHelloDecoder;
import io.berth.schemas.protocol.ClientResyncDecoder;
import io.berth.schemas.protocol.HeldCallsDecoder;
import io.berth.schemas.protocol.InvokeDecoder;
import io.berth.schemas.protocol.InvokeWithDecoder;
import io.berth.schemas.protocol.OfferServerDecoder;
import io.berth.schemas.protocol.OwnWorkerDecoder;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.ReleaseDecoder;
import io.berth.schemas.protocol.ResolveFunctionDecoder;
import io.berth.schemas.protocol.ResolveRouteDecoder;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.ServerReport;
import io.berth.schemas.protocol.StartProblemDecoder;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.schemas.protocol.WorkerEventsDecoder;
import io.berth.schemas.protocol.WorkerGoodbyeDecoder;
import io.berth.schemas.protocol.WorkerHelloDecoder;
import io.berth.schemas.protocol.WorkerPulseDecoder;
import io.berth.schemas.protocol.WorkerReportDecoder;
import io.berth.schemas.protocol.WorkerResyncDecoder;
import java.util.ArrayList;
import java.util.List;

/** Decodes the messages of clients and workers. The hot path does not allocate. */
final class RequestDecoder extends IngressDecoder {
    private static final int MAX_RESYNC_REQUESTS = 64;
    private static final int MAX_EVENTS = 64;

    /** The maximum number of slots in one chunk of a worker's report. */
    private static final int MAX_REPORT_SLOTS = 24;

    private final InvokeDecoder invokeDecoder = new InvokeDecoder();
    private final InvokeWithDecoder invokeWithDecoder = new InvokeWithDecoder();
    private final Invoke invoke = new Invoke();
    private final WorkerPulseDecoder pulseDecoder = new WorkerPulseDecoder();
    private final WorkerPulse pulse = new WorkerPulse();
    private final WorkerEventsDecoder eventsDecoder = new WorkerEventsDecoder();
    private final WorkerEvents events = new WorkerEvents();
    private final BookingUseDecoder useDecoder = new BookingUseDecoder();
    private final BookingUse use = new BookingUse();

    private final BorrowDecoder borrowDecoder = new BorrowDecoder();
    private final Borrow borrow = new Borrow();
    private int knownFlags;
    private WorkerEventKind newestKind;

    RequestDecoder() {
        featureLevel(FeatureLevel.NEWEST);
    }

    /** Restricts the accepted values to those of this feature level, as older nodes do. */
    void featureLevel(final int featureLevel) {
        knownFlags = LevelValues.invokeFlags(featureLevel);
        newestKind = LevelValues.newestEventKind(featureLevel);
    }

    @Override
    IngressMessage read(final int templateId) {
        return switch (templateId) {
            case InvokeDecoder.TEMPLATE_ID -> read(of(invokeDecoder));
            case InvokeWithDecoder.TEMPLATE_ID -> read(of(invokeWithDecoder));
            case WorkerPulseDecoder.TEMPLATE_ID -> read(of(pulseDecoder));
            case WorkerEventsDecoder.TEMPLATE_ID -> read(of(eventsDecoder));
            case BorrowDecoder.TEMPLATE_ID -> read(of(borrowDecoder));
            case CancelDecoder.TEMPLATE_ID -> read(of(new CancelDecoder()));
            case ReleaseDecoder.TEMPLATE_ID -> read(of(new ReleaseDecoder()));
            case ClientHelloDecoder.TEMPLATE_ID -> read(of(new ClientHelloDecoder()));
            case ClientGoodbyeDecoder.TEMPLATE_ID -> read(of(new ClientGoodbyeDecoder()));
            case ClientResyncDecoder.TEMPLATE_ID -> read(of(new ClientResyncDecoder()));
            case ResolveFunctionDecoder.TEMPLATE_ID -> read(of(new ResolveFunctionDecoder()));
            case WorkerHelloDecoder.TEMPLATE_ID -> read(of(new WorkerHelloDecoder()));
            case WorkerResyncDecoder.TEMPLATE_ID -> read(of(new WorkerResyncDecoder()));
            case WorkerReportDecoder.TEMPLATE_ID -> read(of(new WorkerReportDecoder()));
            case WorkerGoodbyeDecoder.TEMPLATE_ID -> read(of(new WorkerGoodbyeDecoder()));
            case BookingUseDecoder.TEMPLATE_ID -> read(of(useDecoder));
            case OfferServerDecoder.TEMPLATE_ID -> read(of(new OfferServerDecoder()));
            case StartProblemDecoder.TEMPLATE_ID -> read(of(new StartProblemDecoder()));
            case HeldCallsDecoder.TEMPLATE_ID -> read(of(new HeldCallsDecoder()));
            case OwnWorkerDecoder.TEMPLATE_ID -> read(of(new OwnWorkerDecoder()));
            case ResolveRouteDecoder.TEMPLATE_ID -> read(of(new ResolveRouteDecoder()));
            default -> null;
        };
    }

    /** Returns whether the message asks for a slot. InvokeDecoder reads the start of each kind. */
    static boolean isInvoke(final int templateId) {
        return templateId == InvokeDecoder.TEMPLATE_ID
                || templateId == InvokeWithDecoder.TEMPLATE_ID;
    }

    // ---- clients

    private Invoke read(final InvokeDecoder m) {
        invoke.read(session, m);
        isSound = (invoke.flags & ~knownFlags) == 0;
        return invoke;
    }

    private Invoke read(final InvokeWithDecoder m) {
        read(of(invokeDecoder)).readMore(m);
        return invoke;
    }

    private Borrow read(final BorrowDecoder m) {
        borrow.sessionId = session;
        borrow.clientId = m.clientId();
        borrow.handle = m.handle();
        borrow.borrowerId = m.borrowerId();
        borrow.functionId = m.functionId();
        borrow.stamp = m.stamp();
        borrow.ticketsSeen = m.ticketsSeen();
        borrow.passed = m.passed();
        borrow.failed = m.failed();
        borrow.busyNs = m.busyNs();
        borrow.waiting = toInt(m.waiting());
        borrow.wantsResponse = toBoolean(m.wantsResponse());
        borrow.lacksLoans = toBoolean(m.lacksLoans());
        borrow.mayWait = toBoolean(m.mayWait());
        borrow.count = 0;
        final BorrowDecoder.LoansDecoder group = m.loans();
        while (group.hasNext()) {
            read(group.next(), borrow.loans[borrow.count++]);
        }
        borrow.tenant = borrow.borrowerId == 0 ? text(m::getTenant) : "";
        borrow.name = borrow.borrowerId == 0 ? text(m::getName) : "";
        borrow.team = borrow.borrowerId == 0 ? text(m::getTeam) : "";
        borrow.model = borrow.borrowerId == 0 ? text(m::getModel) : "";
        return borrow;
    }

    private void read(final BorrowDecoder.LoansDecoder m, final Borrow.Entry loan) {
        loan.serverId = m.serverId();
        loan.returned = m.returned();
        loan.requests = m.requests();
        loan.busy = m.busy();
        loan.wanted = m.wanted();
        loan.isNeeded = toBoolean(m.isNeeded());
        loan.report = m.report();
        loan.awaitedUpTo = m.awaitedUpTo();
        isSound &= loan.report.value() <= ServerReport.STILL_ERRS.value();
    }

    private Cancel read(final CancelDecoder m) {
        return new Cancel(session, m.clientId(), m.requestSlot(), m.sequence());
    }

    private Release read(final ReleaseDecoder m) {
        return new Release(session, m.clientId(), m.requestSlot(), m.sequence(), m.token());
    }

    private ClientHello read(final ClientHelloDecoder m) {
        return new ClientHello(
                session,
                entry.principalHash,
                m.nonceHigh(),
                m.nonceLow(),
                m.clientId(),
                m.secretHigh(),
                m.secretLow(),
                m.highestTokenSeen(),
                m.cellEpochSeen(),
                m.slotsWanted());
    }

    private HeldCalls read(final HeldCallsDecoder m) {
        return new HeldCalls(session, m.clientId(), toInt(m.calls()));
    }

    private OwnWorker read(final OwnWorkerDecoder m) {
        return new OwnWorker(session, m.clientId(), m.workerId());
    }

    private ClientGoodbye read(final ClientGoodbyeDecoder m) {
        return new ClientGoodbye(session, m.clientId());
    }

    private ClientResync read(final ClientResyncDecoder m) {
        final ClientResyncDecoder.RequestsDecoder group = m.requests();
        isSound = group.count() <= MAX_RESYNC_REQUESTS;
        final List<ClientResyncRequest> requests = new ArrayList<>();
        while (isSound && group.hasNext()) {
            group.next();
            requests.add(new ClientResyncRequest(group.requestSlot(), group.sequence()));
        }
        return new ClientResync(session, m.clientId(), requests);
    }

    private ResolveFunction read(final ResolveFunctionDecoder m) {
        return new ResolveFunction(
                session, m.correlationId(), text(m::getTenant), text(m::getName));
    }

    private ResolveRoute read(final ResolveRouteDecoder m) {
        return new ResolveRoute(session, m.correlationId(), text(m::getTenant), text(m::getName));
    }

    // ---- workers

    private WorkerPulse read(final WorkerPulseDecoder m) {
        pulse.read(session, m);
        return pulse;
    }

    private WorkerEvents read(final WorkerEventsDecoder m) {
        events.sessionId = session;
        events.workerId = m.workerId();
        events.registrationEpoch = m.registrationEpoch();
        events.lastCommandApplied = m.lastCommandApplied();
        events.firstEventNumber = m.firstEventNumber();
        events.pulseNumber = m.pulseNumber();
        events.events.clear();
        final WorkerEventsDecoder.EventsDecoder group = m.events();
        isSound = group.count() >= 1 && group.count() <= MAX_EVENTS;
        while (isSound && group.hasNext()) {
            group.next();
            isSound =
                    isSound(
                            events.add(
                                    group.sandboxId(),
                                    group.token(),
                                    group.durationNs(),
                                    group.sandboxSlot(),
                                    group.kind(),
                                    group.refuseReason()));
        }
        return events;
    }

    private boolean isSound(final WorkerEvent event) {
        return event.kind != WorkerEventKind.NONE
                && event.kind.value() <= newestKind.value()
                && event.refuseReason != RefuseReason.NULL_VAL
                && event.refuseReason != RefuseReason.SBE_UNKNOWN
                && event.durationNs >= 0;
    }

    private BookingUse read(final BookingUseDecoder m) {
        use.sessionId = session;
        use.workerId = m.workerId();
        use.registrationEpoch = m.registrationEpoch();
        use.laterRuns = m.laterRuns();
        use.completed = m.completed();
        use.failed = m.failed();
        use.bookings.clear();
        final BookingUseDecoder.BookingsDecoder group = m.bookings();
        while (group.hasNext()) {
            group.next();
            use.add(group.sandboxId(), group.token(), group.busyNs(), group.runs(), group.lastRun())
                            .running =
                    toBoolean(group.running());
        }
        return use;
    }

    private WorkerHello read(final WorkerHelloDecoder m) {
        return new WorkerHello(
                session,
                m.nonceHigh(),
                m.nonceLow(),
                m.incarnation(),
                m.highestTokenSeen(),
                m.lastCommandApplied(),
                m.lastEventSent(),
                m.cellEpochSeen(),
                toInt(m.memoryMb()),
                toInt(m.maxSandboxes()),
                m.zone(),
                text(m::getName),
                text(m::getEndpoint),
                text(m::getLabels),
                m.actingVersion() < WorkerHelloDecoder.guestOverheadMbSinceVersion()
                        ? 0
                        : m.guestOverheadMb());
    }

    private WorkerResync read(final WorkerResyncDecoder m) {
        return new WorkerResync(
                session,
                m.workerId(),
                m.registrationEpoch(),
                m.lastCommandApplied(),
                m.lastEventSent(),
                m.pulseNumber());
    }

    private WorkerReport read(final WorkerReportDecoder m) {
        final WorkerReportDecoder.SlotsDecoder group = m.slots();
        isSound = group.count() <= MAX_REPORT_SLOTS;
        final List<WorkerReportSlot> slots = new ArrayList<>();
        while (isSound && group.hasNext()) {
            slots.add(read(group.next()));
        }
        return new WorkerReport(
                session,
                m.workerId(),
                m.registrationEpoch(),
                m.reportId(),
                m.lastCommandApplied(),
                m.lastEventSent(),
                m.chunk(),
                toBoolean(m.last()),
                slots);
    }

    private WorkerReportSlot read(final WorkerReportDecoder.SlotsDecoder m) {
        final SandboxState state = m.state();
        isSound =
                state != SandboxState.NONE
                        && state != SandboxState.NULL_VAL
                        && state != SandboxState.SBE_UNKNOWN;
        return new WorkerReportSlot(
                m.sandboxId(), m.lastToken(), m.runningToken(), m.sandboxSlot(), state);
    }

    private OfferServer read(final OfferServerDecoder m) {
        return new OfferServer(
                session,
                m.workerId(),
                m.registrationEpoch(),
                m.slots(),
                text(m::getTenant),
                text(m::getName));
    }

    private WorkerGoodbye read(final WorkerGoodbyeDecoder m) {
        return new WorkerGoodbye(session, m.workerId(), m.registrationEpoch());
    }

    private StartProblem read(final StartProblemDecoder m) {
        return new StartProblem(
                session,
                m.functionId(),
                (int) m.functionVersion(),
                toBoolean(m.isFinal()),
                text(m::getText));
    }
}
