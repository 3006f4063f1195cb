package io.berth.cluster;

import io.berth.migration.LevelValues;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.message.DocumentMessages.DescribeTenantDocument;
import io.berth.placement.message.DocumentMessages.SetTenantDocument;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.OperatorRequests.CancelInvocation;
import io.berth.placement.message.OperatorRequests.CreateFunction;
import io.berth.placement.message.OperatorRequests.DeleteFunction;
import io.berth.placement.message.OperatorRequests.DescribeCellEpoch;
import io.berth.placement.message.OperatorRequests.DescribeFunction;
import io.berth.placement.message.OperatorRequests.DescribeInvocation;
import io.berth.placement.message.OperatorRequests.DescribePolicy;
import io.berth.placement.message.OperatorRequests.DrainWorker;
import io.berth.placement.message.OperatorRequests.EvacuateZone;
import io.berth.placement.message.OperatorRequests.ForgetWorker;
import io.berth.placement.message.OperatorRequests.Handover;
import io.berth.placement.message.OperatorRequests.InitialiseCell;
import io.berth.placement.message.OperatorRequests.ListFunctions;
import io.berth.placement.message.OperatorRequests.ListHeldCalls;
import io.berth.placement.message.OperatorRequests.ListInvocations;
import io.berth.placement.message.OperatorRequests.ListTenants;
import io.berth.placement.message.OperatorRequests.ListWorkers;
import io.berth.placement.message.OperatorRequests.MarkDigest;
import io.berth.placement.message.OperatorRequests.QueryStatus;
import io.berth.placement.message.OperatorRequests.RaiseCellEpoch;
import io.berth.placement.message.OperatorRequests.RestoreZone;
import io.berth.placement.message.OperatorRequests.SetBookings;
import io.berth.placement.message.OperatorRequests.SetIsolation;
import io.berth.placement.message.OperatorRequests.SetLease;
import io.berth.placement.message.OperatorRequests.SetMaxPayload;
import io.berth.placement.message.OperatorRequests.SetOutage;
import io.berth.placement.message.OperatorRequests.SetPerSandbox;
import io.berth.placement.message.OperatorRequests.SetPolicy;
import io.berth.placement.message.OperatorRequests.SetTenant;
import io.berth.placement.message.OperatorRequests.UndrainWorker;
import io.berth.placement.message.ServerRequests.ApplyPool;
import io.berth.placement.message.ServerRequests.ChangeServer;
import io.berth.placement.message.VersionMessages.ChangeFunction;
import io.berth.placement.message.VersionMessages.DeployFunction;
import io.berth.placement.message.VersionMessages.Guard;
import io.berth.placement.message.VersionMessages.ListVersions;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.ApplyPoolDecoder;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.CancelInvocationDecoder;
import io.berth.schemas.protocol.ChangeFunctionDecoder;
import io.berth.schemas.protocol.ChangeServerDecoder;
import io.berth.schemas.protocol.CreateFunctionDecoder;
import io.berth.schemas.protocol.DeleteFunctionDecoder;
import io.berth.schemas.protocol.DeployFunctionDecoder;
import io.berth.schemas.protocol.DescribeCellEpochDecoder;
import io.berth.schemas.protocol.DescribeFunctionDecoder;
import io.berth.schemas.protocol.DescribeInvocationDecoder;
import io.berth.schemas.protocol.DescribePolicyDecoder;
import io.berth.schemas.protocol.DescribeTenantDocumentDecoder;
import io.berth.schemas.protocol.DrainWorkerDecoder;
import io.berth.schemas.protocol.EvacuateZoneDecoder;
import io.berth.schemas.protocol.ForgetWorkerDecoder;
import io.berth.schemas.protocol.FunctionAction;
import io.berth.schemas.protocol.HandoverDecoder;
import io.berth.schemas.protocol.InitialiseCellDecoder;
import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.ListFunctionsDecoder;
import io.berth.schemas.protocol.ListHeldCallsDecoder;
import io.berth.schemas.protocol.ListInvocationsDecoder;
import io.berth.schemas.protocol.ListTenantsDecoder;
import io.berth.schemas.protocol.ListVersionsDecoder;
import io.berth.schemas.protocol.ListWorkersDecoder;
import io.berth.schemas.protocol.MarkDigestDecoder;
import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.schemas.protocol.QueryStatusDecoder;
import io.berth.schemas.protocol.RaiseCellEpochDecoder;
import io.berth.schemas.protocol.RestoreZoneDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.ServerAction;
import io.berth.schemas.protocol.SetBookingsDecoder;
import io.berth.schemas.protocol.SetIsolationDecoder;
import io.berth.schemas.protocol.SetLeaseDecoder;
import io.berth.schemas.protocol.SetMaxPayloadDecoder;
import io.berth.schemas.protocol.SetOutageDecoder;
import io.berth.schemas.protocol.SetPerSandboxDecoder;
import io.berth.schemas.protocol.SetPolicyDecoder;
import io.berth.schemas.protocol.SetTenantDecoder;
import io.berth.schemas.protocol.SetTenantDocumentDecoder;
import io.berth.schemas.protocol.UndrainWorkerDecoder;
import io.berth.wire.PoolSettings;
import io.berth.wire.RecordFields;
import io.berth.wire.Route;
import io.berth.wire.ServerLimits;
import java.util.ArrayList;
import java.util.List;

/** Decodes the messages of operators. */
final class OperatorDecoder extends IngressDecoder {
    private SandboxKind newestKind = SandboxKind.SERVER;

    /** Restricts the accepted values to those of this feature level, as older nodes do. */
    void featureLevel(final int featureLevel) {
        newestKind = LevelValues.newestSandboxKind(featureLevel);
    }

    @Override
    IngressMessage read(final int templateId) {
        return switch (templateId) {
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
            case HandoverDecoder.TEMPLATE_ID -> read(of(new HandoverDecoder()));
            case SetPerSandboxDecoder.TEMPLATE_ID -> read(of(new SetPerSandboxDecoder()));
            case SetMaxPayloadDecoder.TEMPLATE_ID -> read(of(new SetMaxPayloadDecoder()));
            case SetLeaseDecoder.TEMPLATE_ID -> read(of(new SetLeaseDecoder()));
            case SetOutageDecoder.TEMPLATE_ID -> read(of(new SetOutageDecoder()));
            case ChangeServerDecoder.TEMPLATE_ID -> read(of(new ChangeServerDecoder()));
            case ApplyPoolDecoder.TEMPLATE_ID -> read(of(new ApplyPoolDecoder()));
            case SetIsolationDecoder.TEMPLATE_ID -> read(of(new SetIsolationDecoder()));
            case ListHeldCallsDecoder.TEMPLATE_ID -> read(of(new ListHeldCallsDecoder()));
            case ChangeFunctionDecoder.TEMPLATE_ID -> read(of(new ChangeFunctionDecoder()));
            case DeployFunctionDecoder.TEMPLATE_ID -> read(of(new DeployFunctionDecoder()));
            case ListVersionsDecoder.TEMPLATE_ID -> read(of(new ListVersionsDecoder()));
            case SetTenantDocumentDecoder.TEMPLATE_ID -> read(of(new SetTenantDocumentDecoder()));
            case DescribeTenantDocumentDecoder.TEMPLATE_ID ->
                    read(of(new DescribeTenantDocumentDecoder()));
            default -> null;
        };
    }

    // ---- the cluster and its functions

    private InitialiseCell read(final InitialiseCellDecoder m) {
        return new InitialiseCell(
                session,
                m.correlationId(),
                RecordFields.read(ClusterSettings.class, m, this::toInt));
    }

    private CreateFunction read(final CreateFunctionDecoder m) {
        final SandboxKind kind = m.kind();
        isSound = kind != SandboxKind.NONE && kind.value() <= newestKind.value();
        return new CreateFunction(
                session,
                m.correlationId(),
                new FunctionSettings(
                        text(m::getTenant),
                        text(m::getName),
                        kind,
                        text(m::getCode),
                        m.timeoutNs(),
                        m.keepAliveNs(),
                        m.expectedStartUpNs(),
                        toInt(m.memoryMb()),
                        m.reservedConcurrency(),
                        toInt(m.maxQueued()),
                        toInt(m.provisionedConcurrency()),
                        toInt(m.scaleUpSize()),
                        text(m::getLabels)));
    }

    private DeleteFunction read(final DeleteFunctionDecoder m) {
        return new DeleteFunction(session, m.correlationId(), text(m::getTenant), text(m::getName));
    }

    private ListFunctions read(final ListFunctionsDecoder m) {
        return new ListFunctions(session, m.correlationId(), m.cursor());
    }

    private DescribeFunction read(final DescribeFunctionDecoder m) {
        return new DescribeFunction(
                session, m.correlationId(), text(m::getTenant), text(m::getName));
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

    // ---- tenants, the policy, workers, zones and invocations

    private SetTenant read(final SetTenantDecoder m) {
        return new SetTenant(
                session,
                m.correlationId(),
                text(m::getTenant),
                toInt(m.concurrencyLimit()),
                toInt(m.weight()),
                toInt(m.maxQueued()),
                quota(m.memoryQuotaMb()),
                quota(m.codeQuotaMb()));
    }

    /** Returns -1 (unchanged) for SBE's null value, which older messages also yield. */
    private int quota(final long megabytes) {
        return megabytes == SetTenantDecoder.memoryQuotaMbNullValue() ? -1 : toInt(megabytes);
    }

    /** Leaves out the note, which is only for the audit log. */
    private SetTenantDocument read(final SetTenantDocumentDecoder m) {
        return new SetTenantDocument(
                session,
                m.correlationId(),
                text(m::getTenant),
                text(m::getExpected),
                text(m::getDocument));
    }

    private DescribeTenantDocument read(final DescribeTenantDocumentDecoder m) {
        return new DescribeTenantDocument(session, m.correlationId(), text(m::getTenant));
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
        return new DrainWorker(session, m.correlationId(), text(m::getWorker), m.deadlineNs());
    }

    private ForgetWorker read(final ForgetWorkerDecoder m) {
        return new ForgetWorker(session, m.correlationId(), text(m::getWorker));
    }

    private UndrainWorker read(final UndrainWorkerDecoder m) {
        return new UndrainWorker(session, m.correlationId(), text(m::getWorker));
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
                session, m.correlationId(), text(m::getTenant), text(m::getName), m.mode());
    }

    private Handover read(final HandoverDecoder m) {
        return new Handover(
                session,
                m.correlationId(),
                text(m::getTenant),
                text(m::getName),
                m.step(),
                m.sandboxes());
    }

    private SetPerSandbox read(final SetPerSandboxDecoder m) {
        return new SetPerSandbox(
                session, m.correlationId(), text(m::getTenant), text(m::getName), m.perSandbox());
    }

    private SetMaxPayload read(final SetMaxPayloadDecoder m) {
        return new SetMaxPayload(session, m.correlationId(), m.maxPayloadLength());
    }

    private SetLease read(final SetLeaseDecoder m) {
        return new SetLease(session, m.correlationId(), m.leaseNs());
    }

    /** Only an explicit FALSE lifts the requirement. */
    private SetIsolation read(final SetIsolationDecoder m) {
        return new SetIsolation(
                session,
                m.correlationId(),
                text(m::getTenant),
                m.requiresMicroVms() != BooleanType.FALSE);
    }

    private ChangeServer read(final ChangeServerDecoder m) {
        isSound =
                m.action() != ServerAction.NONE
                        && m.action().value()
                                <= (entry.version < ServerLimits.POOL_LEVEL
                                                ? ServerAction.DETACH
                                                : ServerAction.RELEASE)
                                        .value();
        return new ChangeServer(
                session,
                m.correlationId(),
                m.action(),
                m.slots(),
                text(m::getTenant),
                text(m::getName),
                text(m::getAddress),
                text(m::getCheck),
                text(m::getOptions));
    }

    private ApplyPool read(final ApplyPoolDecoder m) {
        final List<PoolSettings.Server> servers = new ArrayList<>();
        String check = "";
        String models = "";
        for (final ApplyPoolDecoder.ServersDecoder one : m.servers()) {
            final String address = text(one::getAddress);
            final String ownCheck = text(one::getCheck);
            final String ownModels = text(one::getModels);
            if (!toBoolean(one.repeats())) {
                check = ownCheck;
                models = ownModels;
            }
            servers.add(
                    new PoolSettings.Server(
                            address,
                            check,
                            one.slots(),
                            one.weight(),
                            models,
                            toBoolean(one.isName())));
        }
        final List<PoolSettings.Team> teams = new ArrayList<>();
        for (final ApplyPoolDecoder.TeamsDecoder one : m.teams()) {
            teams.add(
                    new PoolSettings.Team(
                            text(one::getName), toInt(one.slots()), one.weight(), one.priority()));
        }
        return new ApplyPool(
                session,
                m.correlationId(),
                new PoolSettings(
                        m.timeoutNs(),
                        m.reservedConcurrency(),
                        toInt(m.maxQueued()),
                        servers,
                        teams),
                text(m::getTenant),
                text(m::getName),
                text(m::getExpected),
                text(m::getDocument));
    }

    private SetOutage read(final SetOutageDecoder m) {
        return new SetOutage(session, m.correlationId(), m.outageNs());
    }

    private ListHeldCalls read(final ListHeldCallsDecoder m) {
        return new ListHeldCalls(session, m.correlationId(), m.cursor());
    }

    // ---- versions and aliases

    private ChangeFunction read(final ChangeFunctionDecoder m) {
        isSound = m.action().value() <= FunctionAction.DELETE.value();
        return new ChangeFunction(
                m.action(),
                RecordFields.read(Route.class, m),
                m.provisioned(),
                text(m::getTenant),
                text(m::getName),
                text(m::getAlias),
                new Guard(
                        session,
                        m.correlationId(),
                        m.functionId(),
                        m.revision(),
                        text(m::getDocument)));
    }

    private DeployFunction read(final DeployFunctionDecoder m) {
        // Validate all strings first, because RecordFields reads them without checks.
        final int texts = m.limit();
        List.<TextField>of(m::getTenant, m::getName, m::getCode, m::getLabels).forEach(this::text);
        m.limit(texts);
        final FunctionSettings settings = RecordFields.read(FunctionSettings.class, m, this::toInt);
        final Guard guard =
                new Guard(
                        session,
                        m.correlationId(),
                        m.functionId(),
                        m.revision(),
                        text(m::getDocument));
        if (m.actingVersion() < DeployFunctionDecoder.publishSinceVersion()) {
            return new DeployFunction(settings, guard);
        }
        isSound &= m.bookingMode().value() <= BookingMode.OFF.value();
        final BookingMode bookings = toBoolean(m.setsBookings()) ? m.bookingMode() : null;
        return new DeployFunction(
                settings,
                guard,
                m.perSandbox(),
                bookings,
                toBoolean(m.publish()),
                m.actingVersion() >= DeployFunctionDecoder.isolatesTenantIdsSinceVersion()
                        && toBoolean(m.isolatesTenantIds()));
    }

    private ListVersions read(final ListVersionsDecoder m) {
        return new ListVersions(
                session, m.correlationId(), m.cursor(), text(m::getTenant), text(m::getName));
    }
}
