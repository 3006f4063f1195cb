package io.berth.client;

import io.berth.schemas.protocol.AdminResultDecoder;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.CellEpochReplyDecoder;
import io.berth.schemas.protocol.DigestMarkDecoder;
import io.berth.schemas.protocol.ExplainedCallDecoder;
import io.berth.schemas.protocol.FunctionPageDecoder;
import io.berth.schemas.protocol.FunctionProblemDecoder;
import io.berth.schemas.protocol.HeldCallsPageDecoder;
import io.berth.schemas.protocol.KeyPageDecoder;
import io.berth.schemas.protocol.KeysChangedDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.PageOfInvocationsDecoder;
import io.berth.schemas.protocol.PolicyReplyDecoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SessionUseDecoder;
import io.berth.schemas.protocol.StatusReplyDecoder;
import io.berth.schemas.protocol.StoragePolicyReplyDecoder;
import io.berth.schemas.protocol.TenantDocumentDecoder;
import io.berth.schemas.protocol.TenantPageDecoder;
import io.berth.schemas.protocol.VersionPageDecoder;
import io.berth.schemas.protocol.WorkerPageDecoder;
import io.berth.wire.RecordFields;
import io.berth.wire.StartProblemText;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Decodes the cluster's responses to admin requests. Their structure is already checked. */
final class AdminAnswers {
    /** The next-page cursor of the last page. */
    static final long NO_MORE = 0xFFFF_FFFFL;

    /** The offset of the correlation id, which is the same in every response. */
    private static final int CORRELATION_ID =
            MessageHeaderDecoder.ENCODED_LENGTH + AdminResultDecoder.correlationIdEncodingOffset();

    /** One page of a listing. */
    record Page<T>(List<T> items, long nextCursor, RejectReason reason) {}

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final AdminPrefaces prefaces = new AdminPrefaces();
    private long highestTerm = Long.MIN_VALUE;

    /** The calls received ahead of the response to an Explain. The requester clears this list. */
    final List<ExplainedCall> explained = new ArrayList<>();

    /** Start failures by function id, kept until the function page that follows them arrives. */
    private final Map<Long, String> problems = new HashMap<>();

    /** The cluster's feature level according to the last status response. */
    int featureLevel = 1;

    /** Session usage, which arrives just before the status that it belongs to. */
    private SessionUse sessions;

    private long sessionsOf;

    /** Storage settings, which arrive just before the policy that they belong to. */
    private StorageSettings storage;

    private long storageOf;

    /**
     * Whether the message comes from the newest known leader (rule 5). The term is the first field
     * of every message that a leader sends.
     */
    boolean isCurrent(final DirectBuffer buffer, final int offset, final int length) {
        if (length < MessageHeaderDecoder.ENCODED_LENGTH + Long.BYTES) {
            return false;
        }
        final long term =
                buffer.getLong(
                        offset + MessageHeaderDecoder.ENCODED_LENGTH, ByteOrder.LITTLE_ENDIAN);
        highestTerm = Math.max(highestTerm, term);
        return term == highestTerm;
    }

    /** Whether the response, which may be null, says that the cluster is not initialised yet. */
    static boolean isTooEarly(final Object answer) {
        final RejectReason early = RejectReason.NOT_INITIALISED;
        return answer instanceof AdminReply reply && reply.reason() == early
                || answer instanceof Page<?> page && page.reason() == early
                || answer instanceof AdminVersions.Page versions && versions.reason() == early;
    }

    /** Forgets the highest term, because a restored cluster may be in a lower one. */
    void onConnected() {
        highestTerm = Long.MIN_VALUE;
    }

    /**
     * Returns the response to the request, or null if this message is unrelated or only precedes
     * it. {@code wanted} is the expected template id; an AdminResult may reject any request.
     */
    Object read(
            final int wanted,
            final int templateId,
            final DirectBuffer buffer,
            final int offset,
            final long correlationId) {
        switch (templateId) {
            case FunctionProblemDecoder.TEMPLATE_ID -> {
                final FunctionProblemDecoder problem =
                        new FunctionProblemDecoder().wrapAndApplyHeader(buffer, offset, header);
                problems.put(problem.functionId(), problem.text());
                return null;
            }
            case ExplainedCallDecoder.TEMPLATE_ID -> {
                final ExplainedCallDecoder call =
                        new ExplainedCallDecoder().wrapAndApplyHeader(buffer, offset, header);
                if (call.correlationId() == correlationId) {
                    final Object[] missing =
                            call.actingVersion() < ExplainedCallDecoder.cpuWaitNsSinceVersion()
                                    ? new Object[] {null, ""}
                                    : new Object[0];
                    explained.add(RecordFields.read(ExplainedCall.class, call, missing));
                }
                return null;
            }
            case SessionUseDecoder.TEMPLATE_ID -> {
                takeSessions(new SessionUseDecoder().wrapAndApplyHeader(buffer, offset, header));
                return null;
            }
            case StoragePolicyReplyDecoder.TEMPLATE_ID -> {
                takeStorage(
                        new StoragePolicyReplyDecoder().wrapAndApplyHeader(buffer, offset, header));
                return null;
            }
            default -> {
                final boolean isAnswer =
                        (wanted == templateId || templateId == AdminResultDecoder.TEMPLATE_ID)
                                && correlationId
                                        == buffer.getLong(
                                                offset + CORRELATION_ID, ByteOrder.LITTLE_ENDIAN);
                if (!isAnswer) {
                    prefaces.take(templateId, buffer, offset, correlationId);
                    return null;
                }
                final Object answer = decode(templateId, buffer, offset);
                prefaces.clear();
                return answer;
            }
        }
    }

    private Object decode(final int templateId, final DirectBuffer buffer, final int offset) {
        return switch (templateId) {
            case AdminResultDecoder.TEMPLATE_ID ->
                    result(new AdminResultDecoder().wrapAndApplyHeader(buffer, offset, header));
            case FunctionPageDecoder.TEMPLATE_ID ->
                    functions(new FunctionPageDecoder().wrapAndApplyHeader(buffer, offset, header));
            case WorkerPageDecoder.TEMPLATE_ID ->
                    workers(new WorkerPageDecoder().wrapAndApplyHeader(buffer, offset, header));
            case TenantPageDecoder.TEMPLATE_ID ->
                    tenants(new TenantPageDecoder().wrapAndApplyHeader(buffer, offset, header));
            case PageOfInvocationsDecoder.TEMPLATE_ID ->
                    invocations(
                            new PageOfInvocationsDecoder()
                                    .wrapAndApplyHeader(buffer, offset, header));
            case HeldCallsPageDecoder.TEMPLATE_ID ->
                    heldCalls(
                            new HeldCallsPageDecoder().wrapAndApplyHeader(buffer, offset, header));
            case StatusReplyDecoder.TEMPLATE_ID ->
                    status(new StatusReplyDecoder().wrapAndApplyHeader(buffer, offset, header));
            case DigestMarkDecoder.TEMPLATE_ID ->
                    RecordFields.read(
                            DigestMarkInfo.class,
                            new DigestMarkDecoder().wrapAndApplyHeader(buffer, offset, header));
            case PolicyReplyDecoder.TEMPLATE_ID ->
                    policy(new PolicyReplyDecoder().wrapAndApplyHeader(buffer, offset, header));
            case CellEpochReplyDecoder.TEMPLATE_ID ->
                    RecordFields.read(
                            CellEpochInfo.class,
                            new CellEpochReplyDecoder().wrapAndApplyHeader(buffer, offset, header));
            case KeysChangedDecoder.TEMPLATE_ID ->
                    new KeysChangedDecoder().wrapAndApplyHeader(buffer, offset, header).problem();
            case VersionPageDecoder.TEMPLATE_ID ->
                    AdminVersions.pageOf(
                            new VersionPageDecoder().wrapAndApplyHeader(buffer, offset, header));
            case TenantDocumentDecoder.TEMPLATE_ID ->
                    new TenantDocumentDecoder()
                            .wrapAndApplyHeader(buffer, offset, header)
                            .document();
            case KeyPageDecoder.TEMPLATE_ID -> AdminKeys.copyOfPage(buffer, offset);
            default -> null;
        };
    }

    private static AdminReply result(final AdminResultDecoder message) {
        return new AdminReply(message.id(), (int) message.version(), message.reason());
    }

    private Page<FunctionInfo> functions(final FunctionPageDecoder page) {
        final long nextCursor = page.nextCursor();
        final RejectReason reason = page.reason();
        final List<FunctionInfo> items = new ArrayList<>();
        for (final FunctionPageDecoder.FunctionsDecoder item : page.functions()) {
            final String startProblem =
                    StartProblemText.printable(problems.getOrDefault(item.functionId(), ""));
            items.add(
                    RecordFields.read(
                            FunctionInfo.class,
                            item,
                            startProblem,
                            prefaces.functions.get(item.functionId()),
                            prefaces.perSandbox.getOrDefault(item.functionId(), 1)));
        }
        problems.clear();
        return new Page<>(items, nextCursor, reason);
    }

    private static Page<WorkerInfo> workers(final WorkerPageDecoder page) {
        final long nextCursor = page.nextCursor();
        final List<WorkerInfo> items = new ArrayList<>();
        for (final WorkerPageDecoder.WorkersDecoder item : page.workers()) {
            items.add(RecordFields.read(WorkerInfo.class, item, new Object[] {cpuOf(item)}));
        }
        return new Page<>(items, nextCursor, RejectReason.NONE);
    }

    private static WorkerCpu cpuOf(final WorkerPageDecoder.WorkersDecoder worker) {
        if (worker.actingVersion() < WorkerPageDecoder.WorkersDecoder.coresSinceVersion()
                || worker.cores() == 0) {
            return null;
        }
        return new WorkerCpu(
                (int) worker.cores(),
                (int) worker.availableCpu(),
                (int) worker.idleCpu(),
                (int) worker.cpuDemand(),
                worker.speed(),
                worker.faulty() == BooleanType.TRUE);
    }

    private static Page<TenantInfo> tenants(final TenantPageDecoder page) {
        final long nextCursor = page.nextCursor();
        final RejectReason reason = page.reason();
        final List<TenantInfo> items = new ArrayList<>();
        for (final TenantPageDecoder.TenantsDecoder item : page.tenants()) {
            final boolean hasQuotas =
                    page.actingVersion()
                            >= TenantPageDecoder.TenantsDecoder.memoryQuotaMbSinceVersion();
            items.add(
                    RecordFields.read(
                            TenantInfo.class,
                            item,
                            hasQuotas
                                    ? new TenantQuotas(
                                            Math.min(item.memoryQuotaMb(), Integer.MAX_VALUE),
                                            Math.min(item.codeQuotaMb(), Integer.MAX_VALUE))
                                    : TenantQuotas.NONE,
                            hasQuotas ? item.usedMemoryMb() : 0L,
                            item.requiresMicroVms() == BooleanType.TRUE));
        }
        return new Page<>(items, nextCursor, reason);
    }

    private Page<InvocationInfo> invocations(final PageOfInvocationsDecoder page) {
        final long nextCursor = page.nextCursor();
        final RejectReason reason = page.reason();
        final List<InvocationInfo> items = new ArrayList<>();
        for (final PageOfInvocationsDecoder.InvocationsDecoder item : page.invocations()) {
            items.add(InvocationInfo.of(item, prefaces.invocations.get(item.invocationId())));
        }
        return new Page<>(items, nextCursor, reason);
    }

    private static Page<HeldCallsInfo> heldCalls(final HeldCallsPageDecoder page) {
        final List<HeldCallsInfo> items = new ArrayList<>();
        for (final HeldCallsPageDecoder.ClientsDecoder item : page.clients()) {
            items.add(RecordFields.read(HeldCallsInfo.class, item));
        }
        return new Page<>(items, page.nextCursor(), page.reason());
    }

    private CellStatus status(final StatusReplyDecoder status) {
        if (status.actingVersion() >= StatusReplyDecoder.featureLevelSinceVersion()) {
            featureLevel = status.featureLevel();
        } else {
            featureLevel = prefaces.cell == null ? 1 : 2;
        }
        return RecordFields.read(
                CellStatus.class,
                status,
                sessionsOf == status.correlationId() ? sessions : null,
                prefaces.cell);
    }

    private void takeSessions(final SessionUseDecoder sessionUse) {
        final List<SessionUse.Host> hosts = new ArrayList<>();
        for (final SessionUseDecoder.HostsDecoder host : sessionUse.hosts()) {
            hosts.add(RecordFields.read(SessionUse.Host.class, host));
        }
        sessionsOf = sessionUse.correlationId();
        sessions = RecordFields.read(SessionUse.class, sessionUse, hosts);
    }

    private void takeStorage(final StoragePolicyReplyDecoder reply) {
        storageOf = reply.correlationId();
        storage = RecordFields.read(StorageSettings.class, reply);
    }

    /** Returns the policy, or an {@link AdminReply} if the request was rejected. */
    private Object policy(final PolicyReplyDecoder reply) {
        if (reply.reason() != RejectReason.NONE) {
            return new AdminReply(0, 0, reply.reason());
        }
        return RecordFields.read(
                PolicyInfo.class,
                reply,
                storageOf == reply.correlationId() ? storage : null,
                prefaces.lease,
                prefaces.maxPayloadLength,
                prefaces.outageNs);
    }
}
