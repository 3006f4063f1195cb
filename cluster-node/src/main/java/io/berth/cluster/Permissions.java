package io.berth.cluster;

import io.berth.migration.LevelRule;
import io.berth.placement.StateMachine;
import io.berth.placement.message.ClientMessages.FunctionResolved;
import io.berth.placement.message.ClientMessages.HelloRejected;
import io.berth.placement.message.ClientMessages.Rejected;
import io.berth.placement.message.EgressMessage;
import io.berth.placement.message.Loan;
import io.berth.placement.message.OperatorMessages.AdminResult;
import io.berth.placement.message.OperatorPages.FunctionPage;
import io.berth.placement.message.OperatorPages.HeldCallsPage;
import io.berth.placement.message.OperatorPages.InvocationPage;
import io.berth.placement.message.OperatorPages.TenantPage;
import io.berth.schemas.protocol.BookingUseDecoder;
import io.berth.schemas.protocol.BorrowDecoder;
import io.berth.schemas.protocol.CancelDecoder;
import io.berth.schemas.protocol.CancelInvocationDecoder;
import io.berth.schemas.protocol.ChangeFunctionDecoder;
import io.berth.schemas.protocol.ClientGoodbyeDecoder;
import io.berth.schemas.protocol.ClientHelloDecoder;
import io.berth.schemas.protocol.ClientResyncDecoder;
import io.berth.schemas.protocol.CreateFunctionDecoder;
import io.berth.schemas.protocol.DeleteFunctionDecoder;
import io.berth.schemas.protocol.DemandDecoder;
import io.berth.schemas.protocol.DeployFunctionDecoder;
import io.berth.schemas.protocol.DescribeCellEpochDecoder;
import io.berth.schemas.protocol.DescribeFunctionDecoder;
import io.berth.schemas.protocol.DescribeInvocationDecoder;
import io.berth.schemas.protocol.DescribePolicyDecoder;
import io.berth.schemas.protocol.DescribeTenantDocumentDecoder;
import io.berth.schemas.protocol.ExplainDecoder;
import io.berth.schemas.protocol.FunctionAction;
import io.berth.schemas.protocol.HandoverDecoder;
import io.berth.schemas.protocol.HeldCallsDecoder;
import io.berth.schemas.protocol.InvokeDecoder;
import io.berth.schemas.protocol.InvokeWithDecoder;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.ListFunctionsDecoder;
import io.berth.schemas.protocol.ListHeldCallsDecoder;
import io.berth.schemas.protocol.ListHomesDecoder;
import io.berth.schemas.protocol.ListInvocationsDecoder;
import io.berth.schemas.protocol.ListTenantsDecoder;
import io.berth.schemas.protocol.ListVersionsDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.OfferServerDecoder;
import io.berth.schemas.protocol.OwnWorkerDecoder;
import io.berth.schemas.protocol.PeerVersionDecoder;
import io.berth.schemas.protocol.QueryStatusDecoder;
import io.berth.schemas.protocol.QueryWorkerDecoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ReleaseDecoder;
import io.berth.schemas.protocol.ResolveFunctionDecoder;
import io.berth.schemas.protocol.ResolveRouteDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.SetBookingsDecoder;
import io.berth.schemas.protocol.SetPerSandboxDecoder;
import io.berth.schemas.protocol.SetTenantDocumentDecoder;
import io.berth.schemas.protocol.StartProblemDecoder;
import io.berth.schemas.protocol.WorkerEventsDecoder;
import io.berth.schemas.protocol.WorkerGoodbyeDecoder;
import io.berth.schemas.protocol.WorkerHelloDecoder;
import io.berth.schemas.protocol.WorkerKeysDecoder;
import io.berth.schemas.protocol.WorkerPulseDecoder;
import io.berth.schemas.protocol.WorkerReportDecoder;
import io.berth.schemas.protocol.WorkerResyncDecoder;
import io.berth.wire.Grant;
import io.berth.wire.Qualifier;
import io.berth.wire.StructureCheck;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.sbe.MessageDecoderFlyweight;

/**
 * Defines what callers, owners and workers may send and see. Unlisted messages are reserved for
 * operators. Single-threaded; the hot path does not allocate.
 */
final class Permissions {
    private static final int BODY = MessageHeaderDecoder.ENCODED_LENGTH;

    private final StateMachine heart;
    private final StructureCheck structure = StructureCheck.protocol();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final InvokeDecoder invoke = new InvokeDecoder();
    private final BorrowDecoder borrow = new BorrowDecoder();
    private int length;

    Permissions(final StateMachine heart) {
        this.heart = heart;
    }

    /** Sets the message to check, which must have at least a header. */
    Permissions wrap(final DirectBuffer buffer, final int offset, final int messageLength) {
        header.wrap(buffer, offset);
        length = messageLength;
        return this;
    }

    /**
     * Returns whether the grant allows the message. The state machine itself checks that client and
     * worker ids belong to the session that sent their Hello.
     */
    boolean allows(final Grant grant) {
        final boolean works = grant.role() == KeyRole.WORKER;
        final boolean owns = grant.role() == KeyRole.OWNER;
        final boolean calls = owns || grant.role() == KeyRole.CALLER;
        return switch (header.templateId()) {
            case PeerVersionDecoder.TEMPLATE_ID -> true;
            case ClientHelloDecoder.TEMPLATE_ID,
                    ClientResyncDecoder.TEMPLATE_ID,
                    ClientGoodbyeDecoder.TEMPLATE_ID,
                    CancelDecoder.TEMPLATE_ID,
                    ReleaseDecoder.TEMPLATE_ID,
                    OwnWorkerDecoder.TEMPLATE_ID,
                    HeldCallsDecoder.TEMPLATE_ID,
                    ListFunctionsDecoder.TEMPLATE_ID,
                    ListTenantsDecoder.TEMPLATE_ID,
                    ListInvocationsDecoder.TEMPLATE_ID,
                    ListHeldCallsDecoder.TEMPLATE_ID,
                    QueryStatusDecoder.TEMPLATE_ID,
                    ExplainDecoder.TEMPLATE_ID,
                    DescribePolicyDecoder.TEMPLATE_ID ->
                    calls;
            case DemandDecoder.TEMPLATE_ID ->
                    calls && LevelRule.DEMAND.appliesAt(heart.featureLevel());
            case DescribeCellEpochDecoder.TEMPLATE_ID ->
                    owns && heart.featureLevel() >= Qualifier.EPOCH_LEVEL;
            case HandoverDecoder.TEMPLATE_ID ->
                    owns
                            && LevelRule.HANDOVERS.appliesAt(heart.featureLevel())
                            && isSound()
                            && has(grant, as(new HandoverDecoder()).tenant());
            case ListHomesDecoder.TEMPLATE_ID, QueryWorkerDecoder.TEMPLATE_ID ->
                    calls && LevelRule.STICKY_KEYS.appliesAt(heart.featureLevel());
            case InvokeDecoder.TEMPLATE_ID, InvokeWithDecoder.TEMPLATE_ID ->
                    calls
                            && length >= BODY + InvokeDecoder.BLOCK_LENGTH
                            && has(grant, heart.tenantOfFunction(as(invoke).functionId()));
            case BorrowDecoder.TEMPLATE_ID ->
                    grant.isFrontEnd() && isSound() && has(grant, tenantOfBorrow());
            case ResolveFunctionDecoder.TEMPLATE_ID,
                    DescribeFunctionDecoder.TEMPLATE_ID,
                    DescribeInvocationDecoder.TEMPLATE_ID,
                    ResolveRouteDecoder.TEMPLATE_ID,
                    DescribeTenantDocumentDecoder.TEMPLATE_ID,
                    ListVersionsDecoder.TEMPLATE_ID ->
                    calls && isSound() && has(grant, tenant());
            case CreateFunctionDecoder.TEMPLATE_ID,
                    DeleteFunctionDecoder.TEMPLATE_ID,
                    SetBookingsDecoder.TEMPLATE_ID,
                    SetPerSandboxDecoder.TEMPLATE_ID,
                    CancelInvocationDecoder.TEMPLATE_ID,
                    ChangeFunctionDecoder.TEMPLATE_ID,
                    SetTenantDocumentDecoder.TEMPLATE_ID,
                    DeployFunctionDecoder.TEMPLATE_ID ->
                    owns && isSound() && has(grant, tenant()) && !bringsInProcessCode();
            case WorkerHelloDecoder.TEMPLATE_ID ->
                    works && isSound() && grant.name().equals(as(new WorkerHelloDecoder()).name());
            case WorkerKeysDecoder.TEMPLATE_ID,
                    WorkerPulseDecoder.TEMPLATE_ID,
                    WorkerEventsDecoder.TEMPLATE_ID,
                    WorkerResyncDecoder.TEMPLATE_ID,
                    WorkerReportDecoder.TEMPLATE_ID,
                    WorkerGoodbyeDecoder.TEMPLATE_ID,
                    BookingUseDecoder.TEMPLATE_ID,
                    OfferServerDecoder.TEMPLATE_ID,
                    StartProblemDecoder.TEMPLATE_ID ->
                    works;
            default -> false;
        };
    }

    /** A null tenant is allowed: the target does not exist, and the response will report that. */
    private static boolean has(final Grant grant, final String tenant) {
        return tenant == null || grant.covers(tenant);
    }

    private String tenantOfBorrow() {
        if (as(borrow).borrowerId() != 0) {
            return heart.tenantOfFunction(borrow.functionId());
        }
        final BorrowDecoder.LoansDecoder loans = borrow.loans();
        while (loans.hasNext()) {
            loans.next();
        }
        return borrow.tenant();
    }

    /** An in-process function can read the worker's keys, and so needs an operator. */
    private boolean bringsInProcessCode() {
        switch (header.templateId()) {
            case CreateFunctionDecoder.TEMPLATE_ID -> {
                final CreateFunctionDecoder create = as(new CreateFunctionDecoder());
                return create.kindRaw() == SandboxKind.HANDLER.value()
                        && heart.addsInProcessCode(create.tenant(), create.name(), create.code());
            }
            case DeployFunctionDecoder.TEMPLATE_ID -> {
                final DeployFunctionDecoder deploy = as(new DeployFunctionDecoder());
                return deploy.kindRaw() == SandboxKind.HANDLER.value()
                        && heart.addsInProcessCode(deploy.tenant(), deploy.name(), deploy.code());
            }
            case ChangeFunctionDecoder.TEMPLATE_ID -> {
                final ChangeFunctionDecoder change = as(new ChangeFunctionDecoder());
                final String tenant = change.tenant();
                final String name = change.name();
                return change.actionRaw() == FunctionAction.ROLL_BACK.value()
                        && change.aliasLength() == 0
                        && heart.restoresInProcessCode(
                                tenant, name, change.revision(), change.version());
            }
            default -> {
                return false;
            }
        }
    }

    /** Returns the tenant that owns the function or invocation named in the message. */
    private String tenant() {
        return switch (header.templateId()) {
            case ResolveFunctionDecoder.TEMPLATE_ID -> as(new ResolveFunctionDecoder()).tenant();
            case DescribeFunctionDecoder.TEMPLATE_ID -> as(new DescribeFunctionDecoder()).tenant();
            case DescribeInvocationDecoder.TEMPLATE_ID ->
                    heart.tenantOfInvocation(as(new DescribeInvocationDecoder()).invocationId());
            case ResolveRouteDecoder.TEMPLATE_ID -> as(new ResolveRouteDecoder()).tenant();
            case ListVersionsDecoder.TEMPLATE_ID -> as(new ListVersionsDecoder()).tenant();
            case CreateFunctionDecoder.TEMPLATE_ID -> as(new CreateFunctionDecoder()).tenant();
            case DeleteFunctionDecoder.TEMPLATE_ID -> as(new DeleteFunctionDecoder()).tenant();
            case SetPerSandboxDecoder.TEMPLATE_ID -> as(new SetPerSandboxDecoder()).tenant();
            case SetBookingsDecoder.TEMPLATE_ID -> as(new SetBookingsDecoder()).tenant();
            case CancelInvocationDecoder.TEMPLATE_ID ->
                    heart.tenantOfInvocation(as(new CancelInvocationDecoder()).invocationId());
            case ChangeFunctionDecoder.TEMPLATE_ID -> as(new ChangeFunctionDecoder()).tenant();
            case DeployFunctionDecoder.TEMPLATE_ID -> as(new DeployFunctionDecoder()).tenant();
            case SetTenantDocumentDecoder.TEMPLATE_ID ->
                    as(new SetTenantDocumentDecoder()).tenant();
            case DescribeTenantDocumentDecoder.TEMPLATE_ID ->
                    as(new DescribeTenantDocumentDecoder()).tenant();
            default -> "";
        };
    }

    /** Returns the NOT_ALLOWED response to the message, or null if the message is malformed. */
    EgressMessage refusal() {
        if (length < BODY + Long.BYTES || !isSound()) {
            return null;
        }
        // A Hello starts with its nonce, and a query with its correlation id.
        final long first = word(0);
        switch (header.templateId()) {
            case ClientHelloDecoder.TEMPLATE_ID, WorkerHelloDecoder.TEMPLATE_ID -> {
                final HelloRejected rejected = new HelloRejected();
                rejected.nonceHigh = first;
                rejected.nonceLow = word(1);
                rejected.reason = RejectReason.NOT_ALLOWED;
                return rejected;
            }
            case ResolveFunctionDecoder.TEMPLATE_ID, ResolveRouteDecoder.TEMPLATE_ID -> {
                final FunctionResolved resolved = new FunctionResolved();
                resolved.correlationId = first;
                resolved.reason = RejectReason.NOT_ALLOWED;
                return resolved;
            }
            case InvokeDecoder.TEMPLATE_ID, InvokeWithDecoder.TEMPLATE_ID -> {
                final Rejected rejected = new Rejected();
                rejected.clientId = as(invoke).clientId();
                rejected.requestSlot = invoke.requestSlot();
                rejected.sequence = invoke.sequence();
                rejected.reason = RejectReason.NOT_ALLOWED;
                rejected.cause = RejectReason.NONE;
                return rejected;
            }
            case BorrowDecoder.TEMPLATE_ID -> {
                final Loan refused = new Loan();
                refused.handle = as(borrow).handle();
                refused.reason = RejectReason.NOT_ALLOWED;
                return refused;
            }
            default -> {
                return new AdminResult(0, first, 0, 0, RejectReason.NOT_ALLOWED);
            }
        }
    }

    /** Removes the items of all other tenants from a page of results. A null grant sees none. */
    static void hideOthers(final Grant grant, final EgressMessage answer) {
        if (answer instanceof TenantPage page) {
            page.items.removeIf(one -> grant == null || !grant.covers(one.name()));
        } else if (answer instanceof FunctionPage page) {
            page.items.removeIf(one -> grant == null || !grant.covers(one.settings().tenant()));
            final List<Long> shown = page.items.stream().map(one -> one.functionId()).toList();
            if (page.preface != null) {
                page.preface.functions().removeIf(one -> !shown.contains(one.functionId()));
            }
        } else if (answer instanceof InvocationPage page) {
            page.items.removeIf(one -> grant == null || !grant.covers(one.tenant()));
            final List<Long> shown = page.items.stream().map(one -> one.invocationId()).toList();
            if (page.preface != null) {
                page.preface.bookings().removeIf(one -> !shown.contains(one.invocationId()));
            }
        } else if (answer instanceof HeldCallsPage page) {
            page.items.clear();
        }
    }

    private boolean isSound() {
        return structure.check(header.buffer(), header.offset(), length) == StructureCheck.OK;
    }

    private long word(final int index) {
        return header.buffer()
                .getLong(
                        header.offset() + BODY + index * Long.BYTES,
                        MessageHeaderDecoder.BYTE_ORDER);
    }

    private <T extends MessageDecoderFlyweight> T as(final T decoder) {
        decoder.wrap(
                header.buffer(), header.offset() + BODY, header.blockLength(), header.version());
        return decoder;
    }
}
