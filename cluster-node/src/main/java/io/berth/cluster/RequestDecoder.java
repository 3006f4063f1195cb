package io.berth.cluster;

import io.berth.placement.ClientRequests.Cancel;
import io.berth.placement.ClientRequests.ClientGoodbye;
import io.berth.placement.ClientRequests.ClientHello;
import io.berth.placement.ClientRequests.ClientResync;
import io.berth.placement.ClientRequests.ClientResyncRequest;
import io.berth.placement.ClientRequests.HeldCalls;
import io.berth.placement.ClientRequests.Invoke;
import io.berth.placement.ClientRequests.Release;
import io.berth.placement.ClientRequests.ResolveFunction;
import io.berth.placement.IngressMessage;
import io.berth.placement.OperatorRequests.CancelInvocation;
import io.berth.placement.OperatorRequests.CreateFunction;
import io.berth.placement.OperatorRequests.DeleteFunction;
import io.berth.placement.OperatorRequests.DescribeCellEpoch;
import io.berth.placement.OperatorRequests.DescribeFunction;
import io.berth.placement.OperatorRequests.DescribeInvocation;
import io.berth.placement.OperatorRequests.DescribePolicy;
import io.berth.placement.OperatorRequests.DrainWorker;
import io.berth.placement.OperatorRequests.EvacuateZone;
import io.berth.placement.OperatorRequests.ForgetWorker;
import io.berth.placement.OperatorRequests.InitialiseCell;
import io.berth.placement.OperatorRequests.ListFunctions;
import io.berth.placement.OperatorRequests.ListHeldCalls;
import io.berth.placement.OperatorRequests.ListInvocations;
import io.berth.placement.OperatorRequests.ListTenants;
import io.berth.placement.OperatorRequests.ListWorkers;
import io.berth.placement.OperatorRequests.MarkDigest;
import io.berth.placement.OperatorRequests.QueryStatus;
import io.berth.placement.OperatorRequests.RaiseCellEpoch;
import io.berth.placement.OperatorRequests.RestoreZone;
import io.berth.placement.OperatorRequests.SetBookings;
import io.berth.placement.OperatorRequests.SetLease;
import io.berth.placement.OperatorRequests.SetPolicy;
import io.berth.placement.OperatorRequests.SetTenant;
import io.berth.placement.OperatorRequests.UndrainWorker;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.WorkerRequests.BookingUse;
import io.berth.placement.WorkerRequests.StartProblem;
import io.berth.placement.WorkerRequests.WorkerEvent;
import io.berth.placement.WorkerRequests.WorkerEvents;
import io.berth.placement.WorkerRequests.WorkerGoodbye;
import io.berth.placement.WorkerRequests.WorkerHello;
import io.berth.placement.WorkerRequests.WorkerPulse;
import io.berth.placement.WorkerRequests.WorkerReport;
import io.berth.placement.WorkerRequests.WorkerReportSlot;
import io.berth.placement.WorkerRequests.WorkerResync;
import io.berth.placement.state.CellSettings;
import io.berth.placement.state.FeatureLevel;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.BookingUseDecoder;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.CancelDecoder;
import io.berth.schemas.protocol.CancelInvocationDecoder;
import io.berth.schemas.protocol.ClientGoodbyeDecoder;
import io.berth.schemas.protocol.ClientHelloDecoder;
import io.berth.schemas.protocol.ClientResyncDecoder;
import io.berth.schemas.protocol.CreateFunctionDecoder;
import io.berth.schemas.protocol.DeleteFunctionDecoder;
import io.berth.schemas.protocol.DescribeCellEpochDecoder;
import io.berth.schemas.protocol.DescribeFunctionDecoder;
import io.berth.schemas.protocol.DescribeInvocationDecoder;
import io.berth.schemas.protocol.DescribePolicyDecoder;
import io.berth.schemas.protocol.DrainWorkerDecoder;
import io.berth.schemas.protocol.EvacuateZoneDecoder;
import io.berth.schemas.protocol.ForgetWorkerDecoder;
import io.berth.schemas.protocol.HeldCallsDecoder;
import io.berth.schemas.protocol.InitialiseCellDecoder;
import io.berth.schemas.protocol.InvokeDecoder;
import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.ListFunctionsDecoder;
import io.berth.schemas.protocol.ListHeldCallsDecoder;
import io.berth.schemas.protocol.ListInvocationsDecoder;
import io.berth.schemas.protocol.ListTenantsDecoder;
import io.berth.schemas.protocol.ListWorkersDecoder;
import io.berth.schemas.protocol.MarkDigestDecoder;
import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.schemas.protocol.QueryStatusDecoder;
import io.berth.schemas.protocol.RaiseCellEpochDecoder;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.ReleaseDecoder;
import io.berth.schemas.protocol.ResolveFunctionDecoder;
import io.berth.schemas.protocol.RestoreZoneDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.SetBookingsDecoder;
import io.berth.schemas.protocol.SetLeaseDecoder;
import io.berth.schemas.protocol.SetPolicyDecoder;
import io.berth.schemas.protocol.SetTenantDecoder;
import io.berth.schemas.protocol.StartProblemDecoder;
import io.berth.schemas.protocol.UndrainWorkerDecoder;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.schemas.protocol.WorkerEventsDecoder;
import io.berth.schemas.protocol.WorkerGoodbyeDecoder;
import io.berth.schemas.protocol.WorkerHelloDecoder;
import io.berth.schemas.protocol.WorkerPulseDecoder;
import io.berth.schemas.protocol.WorkerReportDecoder;
import io.berth.schemas.protocol.WorkerResyncDecoder;
import io.berth.wire.InvokeFlags;
import io.berth.wire.RecordFields;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.sbe.MessageDecoderFlyweight;

/**
 * Reads the messages of the log whose structure has been checked, and checks what the structure
 * leaves open. Single threaded; nothing is allocated for the messages of the steady path.
 */
final class RequestDecoder {
    private static final int MAX_RESYNC_REQUESTS = 64;
    private static final int MAX_EVENTS = 64;

    /** In one chunk. */
    private static final int MAX_REPORT_SLOTS = 24;

    /** As long as the schema allows a text to be. */
    private final byte[] scratch = new byte[512];

    private final InvokeDecoder invokeDecoder = new InvokeDecoder();
    private final Invoke invoke = new Invoke();
    private final WorkerPulseDecoder pulseDecoder = new WorkerPulseDecoder();
    private final WorkerPulse pulse = new WorkerPulse();
    private final WorkerEventsDecoder eventsDecoder = new WorkerEventsDecoder();
    private final WorkerEvents events = new WorkerEvents();
    private final BookingUseDecoder useDecoder = new BookingUseDecoder();
    private final BookingUse use = new BookingUse();

    private EntryFrame entry;
    private DirectBuffer buffer;
    private int body;
    private long session;
    private boolean isSound;
    private int knownFlags;
    private WorkerEventKind newestKind;

    RequestDecoder() {
        featureLevel(FeatureLevel.NEWEST);
    }

    /** Takes the values that this level knows: a released node refuses all others. */
    void featureLevel(final int featureLevel) {
        knownFlags = InvokeFlags.known(featureLevel);
        newestKind = featureLevel < 2 ? WorkerEventKind.DRAINING : WorkerEventKind.BOOKING_RUNS;
    }

    /**
     * @return the message, filled again by the next call, or null where it is of no kind that is
     *     read here, or a value is none that the state machine takes.
     */
    IngressMessage read(final EntryFrame ofEntry, final DirectBuffer from, final int at) {
        entry = ofEntry;
        buffer = from;
        body = at;
        session = ofEntry.sessionId;
        isSound = true;
        final IngressMessage message = read(ofEntry.templateId);
        return isSound ? message : null;
    }

    private IngressMessage read(final int templateId) {
        return switch (templateId) {
            case InvokeDecoder.TEMPLATE_ID -> read(of(invokeDecoder));
            case WorkerPulseDecoder.TEMPLATE_ID -> read(of(pulseDecoder));
            case WorkerEventsDecoder.TEMPLATE_ID -> read(of(eventsDecoder));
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
            case StartProblemDecoder.TEMPLATE_ID -> read(of(new StartProblemDecoder()));
            case InitialiseCellDecoder.TEMPLATE_ID -> read(of(new InitialiseCellDecoder()));
            case CreateFunctionDecoder.TEMPLATE_ID -> read(of(new CreateFunctionDecoder()));
            case DeleteFunctionDecoder.TEMPLATE_ID -> read(of(new DeleteFunctionDecoder()));
            case ListFunctionsDecoder.TEMPLATE_ID -> read(of(new ListFunctionsDecoder()));
            case DescribeFunctionDecoder.TEMPLATE_ID -> read(of(new DescribeFunctionDecoder()));
            case ListWorkersDecoder.TEMPLATE_ID -> read(of(new ListWorkersDecoder()));
            case QueryStatusDecoder.TEMPLATE_ID -> read(of(new QueryStatusDecoder()));
            case MarkDigestDecoder.TEMPLATE_ID -> read(of(new MarkDigestDecoder()));
            case SetTenantDecoder.TEMPLATE_ID -> read(of(new SetTenantDecoder()));
            case ListTenantsDecoder.TEMPLATE_ID -> read(of(new ListTenantsDecoder()));
            case SetPolicyDecoder.TEMPLATE_ID -> read(of(new SetPolicyDecoder()));
            case DescribePolicyDecoder.TEMPLATE_ID -> read(of(new DescribePolicyDecoder()));
            case DrainWorkerDecoder.TEMPLATE_ID -> read(of(new DrainWorkerDecoder()));
            case ForgetWorkerDecoder.TEMPLATE_ID -> read(of(new ForgetWorkerDecoder()));
            case UndrainWorkerDecoder.TEMPLATE_ID -> read(of(new UndrainWorkerDecoder()));
            case EvacuateZoneDecoder.TEMPLATE_ID -> read(of(new EvacuateZoneDecoder()));
            case RestoreZoneDecoder.TEMPLATE_ID -> read(of(new RestoreZoneDecoder()));
            case DescribeInvocationDecoder.TEMPLATE_ID -> read(of(new DescribeInvocationDecoder()));
            case CancelInvocationDecoder.TEMPLATE_ID -> read(of(new CancelInvocationDecoder()));
            case ListInvocationsDecoder.TEMPLATE_ID -> read(of(new ListInvocationsDecoder()));
            case RaiseCellEpochDecoder.TEMPLATE_ID -> read(of(new RaiseCellEpochDecoder()));
            case DescribeCellEpochDecoder.TEMPLATE_ID -> read(of(new DescribeCellEpochDecoder()));
            case SetBookingsDecoder.TEMPLATE_ID -> read(of(new SetBookingsDecoder()));
            case SetLeaseDecoder.TEMPLATE_ID -> read(of(new SetLeaseDecoder()));
            case HeldCallsDecoder.TEMPLATE_ID -> read(of(new HeldCallsDecoder()));
            case ListHeldCallsDecoder.TEMPLATE_ID -> read(of(new ListHeldCallsDecoder()));
            default -> null;
        };
    }

    private <T extends MessageDecoderFlyweight> T of(final T decoder) {
        decoder.wrap(buffer, body, entry.blockLength, entry.version);
        return decoder;
    }

    // ---- values

    /** An unsigned number that has to fit the {@code int} that the state machine takes. */
    private int toInt(final long value) {
        isSound &= FieldChecks.fitsInt(value);
        return (int) value;
    }

    private boolean toBoolean(final BooleanType value) {
        isSound &= value == BooleanType.TRUE || value == BooleanType.FALSE;
        return value == BooleanType.TRUE;
    }

    /** The first bytes of the scratch space as text. */
    private String text(final int length) {
        final String read = FieldChecks.text(scratch, length);
        isSound &= read != null;
        return read;
    }

    // ---- clients

    private Invoke read(final InvokeDecoder m) {
        invoke.read(session, m);
        isSound = (invoke.flags & ~knownFlags) == 0;
        return invoke;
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
                session,
                m.correlationId(),
                text(m.getTenant(scratch, 0, scratch.length)),
                text(m.getName(scratch, 0, scratch.length)));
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
                text(m.getName(scratch, 0, scratch.length)),
                text(m.getEndpoint(scratch, 0, scratch.length)),
                text(m.getLabels(scratch, 0, scratch.length)));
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

    private WorkerGoodbye read(final WorkerGoodbyeDecoder m) {
        return new WorkerGoodbye(session, m.workerId(), m.registrationEpoch());
    }

    private StartProblem read(final StartProblemDecoder m) {
        return new StartProblem(
                session,
                m.functionId(),
                (int) m.functionVersion(),
                toBoolean(m.isFinal()),
                text(m.getText(scratch, 0, scratch.length)));
    }

    // ---- operators: the cell and its functions

    private InitialiseCell read(final InitialiseCellDecoder m) {
        return new InitialiseCell(
                session, m.correlationId(), RecordFields.read(CellSettings.class, m, this::toInt));
    }

    private CreateFunction read(final CreateFunctionDecoder m) {
        final SandboxKind kind = m.kind();
        isSound = kind == SandboxKind.HANDLER || kind == SandboxKind.SYNTHETIC;
        return new CreateFunction(
                session,
                m.correlationId(),
                new FunctionSettings(
                        text(m.getTenant(scratch, 0, scratch.length)),
                        text(m.getName(scratch, 0, scratch.length)),
                        kind,
                        text(m.getCode(scratch, 0, scratch.length)),
                        m.timeoutNs(),
                        m.keepAliveNs(),
                        m.expectedStartUpNs(),
                        toInt(m.memoryMb()),
                        m.reservedConcurrency(),
                        toInt(m.maxQueued()),
                        toInt(m.provisionedConcurrency()),
                        toInt(m.scaleUpSize()),
                        text(m.getLabels(scratch, 0, scratch.length))));
    }

    private DeleteFunction read(final DeleteFunctionDecoder m) {
        return new DeleteFunction(
                session,
                m.correlationId(),
                text(m.getTenant(scratch, 0, scratch.length)),
                text(m.getName(scratch, 0, scratch.length)));
    }

    private ListFunctions read(final ListFunctionsDecoder m) {
        return new ListFunctions(session, m.correlationId(), m.cursor());
    }

    private DescribeFunction read(final DescribeFunctionDecoder m) {
        return new DescribeFunction(
                session,
                m.correlationId(),
                text(m.getTenant(scratch, 0, scratch.length)),
                text(m.getName(scratch, 0, scratch.length)));
    }

    private QueryStatus read(final QueryStatusDecoder m) {
        return new QueryStatus(session, m.correlationId());
    }

    private MarkDigest read(final MarkDigestDecoder m) {
        return new MarkDigest(session, m.correlationId());
    }

    private RaiseCellEpoch read(final RaiseCellEpochDecoder m) {
        return new RaiseCellEpoch(
                session,
                m.correlationId(),
                m.cellEpoch(),
                m.settleNs(),
                toBoolean(m.ignoreShown()));
    }

    private DescribeCellEpoch read(final DescribeCellEpochDecoder m) {
        return new DescribeCellEpoch(session, m.correlationId());
    }

    // ---- operators: tenants, the policy, workers, zones and invocations

    private SetTenant read(final SetTenantDecoder m) {
        return new SetTenant(
                session,
                m.correlationId(),
                text(m.getTenant(scratch, 0, scratch.length)),
                toInt(m.concurrencyLimit()),
                toInt(m.weight()),
                toInt(m.maxQueued()));
    }

    private ListTenants read(final ListTenantsDecoder m) {
        return new ListTenants(session, m.correlationId(), m.cursor());
    }

    private SetPolicy read(final SetPolicyDecoder m) {
        final PlacementPolicy placement = m.placement();
        final KeepAlivePolicy keepAlive = m.keepAlive();
        isSound =
                placement != PlacementPolicy.NULL_VAL
                        && placement != PlacementPolicy.SBE_UNKNOWN
                        && keepAlive != KeepAlivePolicy.NULL_VAL
                        && keepAlive != KeepAlivePolicy.SBE_UNKNOWN;
        return new SetPolicy(
                session,
                m.correlationId(),
                RecordFields.read(PolicySettings.class, m, this::toInt));
    }

    private DescribePolicy read(final DescribePolicyDecoder m) {
        return new DescribePolicy(session, m.correlationId());
    }

    private ListWorkers read(final ListWorkersDecoder m) {
        return new ListWorkers(session, m.correlationId(), m.cursor());
    }

    private DrainWorker read(final DrainWorkerDecoder m) {
        return new DrainWorker(
                session,
                m.correlationId(),
                text(m.getWorker(scratch, 0, scratch.length)),
                m.deadlineNs());
    }

    private ForgetWorker read(final ForgetWorkerDecoder m) {
        return new ForgetWorker(
                session, m.correlationId(), text(m.getWorker(scratch, 0, scratch.length)));
    }

    private UndrainWorker read(final UndrainWorkerDecoder m) {
        return new UndrainWorker(
                session, m.correlationId(), text(m.getWorker(scratch, 0, scratch.length)));
    }

    private EvacuateZone read(final EvacuateZoneDecoder m) {
        return new EvacuateZone(session, m.correlationId(), m.zone(), m.deadlineNs());
    }

    private RestoreZone read(final RestoreZoneDecoder m) {
        return new RestoreZone(session, m.correlationId(), m.zone());
    }

    private DescribeInvocation read(final DescribeInvocationDecoder m) {
        return new DescribeInvocation(session, m.correlationId(), m.invocationId());
    }

    private CancelInvocation read(final CancelInvocationDecoder m) {
        return new CancelInvocation(session, m.correlationId(), m.invocationId());
    }

    private ListInvocations read(final ListInvocationsDecoder m) {
        return new ListInvocations(session, m.correlationId(), m.cursor());
    }

    private SetBookings read(final SetBookingsDecoder m) {
        isSound = m.mode().value() <= BookingMode.OFF.value();
        return new SetBookings(
                session,
                m.correlationId(),
                text(m.getTenant(scratch, 0, scratch.length)),
                text(m.getName(scratch, 0, scratch.length)),
                m.mode());
    }

    private SetLease read(final SetLeaseDecoder m) {
        return new SetLease(session, m.correlationId(), m.leaseNs());
    }

    private ListHeldCalls read(final ListHeldCallsDecoder m) {
        return new ListHeldCalls(session, m.correlationId(), m.cursor());
    }
}
