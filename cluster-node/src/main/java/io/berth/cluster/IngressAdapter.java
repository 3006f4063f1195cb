package io.berth.cluster;

import io.berth.placement.PlacementCommands;
import io.berth.placement.PlacementOutput;
import io.berth.placement.message.ClientMessages.Rejected;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.OperatorMessages.AdminResult;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.ApplyPoolDecoder;
import io.berth.schemas.protocol.ChangeFunctionDecoder;
import io.berth.schemas.protocol.ChangeServerDecoder;
import io.berth.schemas.protocol.DescribeCellEpochDecoder;
import io.berth.schemas.protocol.DescribeTenantDocumentDecoder;
import io.berth.schemas.protocol.ForgetWorkerDecoder;
import io.berth.schemas.protocol.HandoverDecoder;
import io.berth.schemas.protocol.InitialiseCellDecoder;
import io.berth.schemas.protocol.InvokeDecoder;
import io.berth.schemas.protocol.ListHeldCallsDecoder;
import io.berth.schemas.protocol.ListInvocationsDecoder;
import io.berth.schemas.protocol.ListVersionsDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.RaiseCellEpochDecoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SetBookingsDecoder;
import io.berth.schemas.protocol.SetIsolationDecoder;
import io.berth.schemas.protocol.SetLeaseDecoder;
import io.berth.schemas.protocol.SetMaxPayloadDecoder;
import io.berth.schemas.protocol.SetOutageDecoder;
import io.berth.schemas.protocol.SetPerSandboxDecoder;
import io.berth.schemas.protocol.SetTenantDocumentDecoder;
import io.berth.wire.StructureCheck;
import org.agrona.DirectBuffer;

/**
 * Validates and decodes log messages and passes them to the state machine. An invalid message
 * becomes {@link PlacementCommands#undecodable} on every node, because validation is deterministic
 * (rules 32, 36). Single-threaded; the hot path does not allocate.
 */
public final class IngressAdapter {
    private static final long INTERNAL_RETRY_AFTER_NS = 100_000_000L;

    private final PlacementCommands commands;
    private final PlacementOutput output;
    private final IngressFaults faults;
    private final StructureCheck structure = StructureCheck.protocol();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private int acceptedVersion = FeatureLevel.NEWEST;
    private final EntryFrame entry = new EntryFrame();
    private final RequestDecoder requests = new RequestDecoder();
    private final OperatorDecoder operators = new OperatorDecoder();

    /** The output receives an INTERNAL rejection if an entry throws during decoding. */
    public IngressAdapter(
            final PlacementCommands commands,
            final PlacementOutput output,
            final IngressFaults faults) {
        this.commands = commands;
        this.output = output;
        this.faults = faults;
    }

    /**
     * Sets the feature level, which is also the newest accepted schema version. Newer messages and
     * values are undecodable, as they are on older nodes.
     */
    void featureLevel(final int featureLevel) {
        acceptedVersion = featureLevel;
        requests.featureLevel(featureLevel);
        operators.featureLevel(featureLevel);
    }

    private boolean isSound(final DirectBuffer buffer, final int offset, final int length) {
        return structure.check(buffer, offset, length, acceptedVersion) == StructureCheck.OK;
    }

    /**
     * Decodes and applies one message. Invalid bytes never throw, but exceptions from the state
     * machine propagate.
     *
     * @param principalHash the hash of the session's principal, or 0 if it has none.
     * @return whether the message could be decoded.
     */
    public boolean onMessage(
            final long timestampNs,
            final long sessionId,
            final long principalHash,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
        entry.begin(timestampNs, sessionId, principalHash);
        boolean accepted = false;
        try {
            accepted = decode(buffer, offset, length);
        } catch (final RuntimeException failure) {
            if (entry.isDispatched()) {
                throw failure;
            }
            faults.onInternalError(failure);
            rejectAsInternal(buffer, offset, length);
        }
        if (!accepted) {
            faults.onUndecodable();
            commands.undecodable(timestampNs, sessionId, entry.templateId);
        }
        return accepted;
    }

    /** Skips a message (rule 32). An Invoke is still decoded, to identify the request. */
    void onSkippedMessage(
            final long timestampNs,
            final long logPosition,
            final long sessionId,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
        entry.begin(timestampNs, sessionId, 0);
        if (length >= MessageHeaderDecoder.ENCODED_LENGTH) {
            header.wrap(buffer, offset);
            entry.header(header.templateId(), header.blockLength(), header.version());
        }
        if (RequestDecoder.isInvoke(entry.templateId)
                && isSound(buffer, offset, length)
                && requests.read(entry, buffer, offset + MessageHeaderDecoder.ENCODED_LENGTH)
                        instanceof Invoke invoke) {
            commands.invokeSkipped(timestampNs, logPosition, invoke);
        } else {
            commands.entrySkipped(timestampNs, logPosition);
        }
    }

    private boolean decode(final DirectBuffer buffer, final int offset, final int length) {
        if (length < MessageHeaderDecoder.ENCODED_LENGTH) {
            return false;
        }
        header.wrap(buffer, offset);
        entry.header(header.templateId(), header.blockLength(), header.version());
        if (!isSound(buffer, offset, length)) {
            return false;
        }
        final int body = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        final IngressMessage request = requests.read(entry, buffer, body);
        final IngressMessage message =
                request != null ? request : operators.read(entry, buffer, body);
        if (message == null) {
            return false;
        }
        entry.dispatching();
        commands.receive(entry.timestampNs, message);
        return true;
    }

    /** Rejects a message with INTERNAL if it identifies a request. The state is untouched. */
    private void rejectAsInternal(final DirectBuffer buffer, final int offset, final int length) {
        final int body = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        if (RequestDecoder.isInvoke(entry.templateId)
                && length >= MessageHeaderDecoder.ENCODED_LENGTH + InvokeDecoder.BLOCK_LENGTH) {
            final InvokeDecoder invoke =
                    new InvokeDecoder().wrap(buffer, body, entry.blockLength, entry.version);
            final Rejected rejected = new Rejected();
            rejected.sessionId = entry.sessionId;
            rejected.clientId = invoke.clientId();
            rejected.requestSlot = invoke.requestSlot();
            rejected.sequence = invoke.sequence();
            rejected.reason = RejectReason.INTERNAL;
            rejected.retryAfterNs = INTERNAL_RETRY_AFTER_NS;
            rejected.cause = RejectReason.NONE;
            output.send(rejected);
        } else if (isOperators(entry.templateId)
                && length >= MessageHeaderDecoder.ENCODED_LENGTH + Long.BYTES) {
            // Every operator message begins with its correlation id.
            final long correlationId = buffer.getLong(body, MessageHeaderDecoder.BYTE_ORDER);
            output.send(
                    new AdminResult(entry.sessionId, correlationId, 0, 0, RejectReason.INTERNAL));
        }
    }

    static boolean isOperators(final int templateId) {
        return templateId >= InitialiseCellDecoder.TEMPLATE_ID
                        && templateId <= ListInvocationsDecoder.TEMPLATE_ID
                || templateId == ForgetWorkerDecoder.TEMPLATE_ID
                || templateId == SetBookingsDecoder.TEMPLATE_ID
                || templateId == SetPerSandboxDecoder.TEMPLATE_ID
                || templateId == HandoverDecoder.TEMPLATE_ID
                || templateId == SetLeaseDecoder.TEMPLATE_ID
                || templateId == SetOutageDecoder.TEMPLATE_ID
                || templateId == SetIsolationDecoder.TEMPLATE_ID
                || templateId == ChangeServerDecoder.TEMPLATE_ID
                || templateId == ApplyPoolDecoder.TEMPLATE_ID
                || templateId == SetMaxPayloadDecoder.TEMPLATE_ID
                || templateId >= ChangeFunctionDecoder.TEMPLATE_ID
                        && templateId <= ListVersionsDecoder.TEMPLATE_ID
                || templateId == SetTenantDocumentDecoder.TEMPLATE_ID
                || templateId == DescribeTenantDocumentDecoder.TEMPLATE_ID
                || templateId == ListHeldCallsDecoder.TEMPLATE_ID
                || templateId == RaiseCellEpochDecoder.TEMPLATE_ID
                || templateId == DescribeCellEpochDecoder.TEMPLATE_ID;
    }
}
