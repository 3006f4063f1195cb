package io.berth.client.transport;

import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.PingResult;
import io.berth.client.protocol.Placement;
import io.berth.client.protocol.TransferOutput;
import io.berth.schemas.payload.BooleanType;
import io.berth.schemas.payload.MessageHeaderEncoder;
import io.berth.schemas.payload.OpenRunEncoder;
import io.berth.schemas.payload.PingEncoder;
import io.berth.schemas.payload.ResultAckEncoder;
import io.berth.schemas.payload.RunEncoder;
import io.berth.wire.CallAttributes;
import io.berth.wire.Crc32c;
import io.berth.wire.Downgrade;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Encodes a client's messages to workers: runs with their payloads, acknowledgements and pings. */
public final class RunPublisher {
    /** Sends encoded messages to workers. */
    @FunctionalInterface
    public interface WorkerOffer {
        /** Returns whether the transport accepted the message. {@code incarnation} 0 means any. */
        boolean offer(long nowNs, Placement to, long incarnation, DirectBuffer buffer, int length);
    }

    private static final int OPEN_RUN_VERSION = 2;

    private final WorkerOffer workers;

    /** The link to the worker in this process, or null. */
    private final LocalWorker.Link local;

    private final Crc32c crc = new Crc32c();
    private final ExpandableArrayBuffer buffer =
            new ExpandableArrayBuffer(PayloadChannels.MAX_MESSAGE_LENGTH);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RunEncoder run = new RunEncoder();
    private final ExpandableArrayBuffer openBuffer = new ExpandableArrayBuffer();
    private final OpenRunEncoder open = new OpenRunEncoder();
    private final ResultAckEncoder resultAck = new ResultAckEncoder();
    private final PingEncoder ping = new PingEncoder();

    public RunPublisher(final WorkerOffer workers) {
        this(workers, null);
    }

    public RunPublisher(final WorkerOffer workers, final LocalWorker.Link local) {
        this.workers = workers;
        this.local = local;
    }

    /** Whether the placement's worker is in this process. */
    public boolean isLocal(final Placement placement) {
        return local != null && local.reaches(placement.endpoint);
    }

    /**
     * Returns the array that holds exactly this payload if its worker can borrow it, or else null.
     */
    public byte[] lendable(
            final Placement placement, final DirectBuffer payload, final int length) {
        final byte[] array = payload.byteArray();
        return array != null && array.length == length && isLocal(placement) ? array : null;
    }

    private boolean offer(
            final long nowNs,
            final Placement to,
            final long incarnation,
            final DirectBuffer message,
            final int length) {
        return isLocal(to)
                ? local.toWorker.offer(message, length, null)
                : workers.offer(nowNs, to, incarnation, message, length);
    }

    /** Sends the placement with its payload. */
    public boolean run(
            final long nowNs,
            final Placement placement,
            final DirectBuffer payload,
            final int offset,
            final int length) {
        encodeRun(placement, payload, offset, length);
        return offer(nowNs, placement, placement.incarnation, buffer, run.limit());
    }

    /**
     * Sends the placement with the request's attributes, and with its payload unless that must
     * follow in chunks.
     */
    public boolean openRun(
            final long nowNs,
            final Placement placement,
            final InvokeRequest request,
            final long payloadId,
            final DirectBuffer payload,
            final int offset) {
        final int inChunks = request.isLarge() ? request.payloadLength() : 0;
        encodeRun(placement, payload, offset, request.payloadLength() - inChunks);
        final CallAttributes attributes = request.attributes();
        open.wrapAndApplyHeader(openBuffer, 0, header)
                .identity(attributes.identity().request())
                .roster(attributes.identity().roster())
                .payloadId(payloadId)
                .transferLength(inChunks)
                .attempt(attributes.identity().number())
                .wantsLogTail(attributes.wantsLogTail() ? BooleanType.TRUE : BooleanType.FALSE)
                .wantsStream(request.wantsStream() ? BooleanType.TRUE : BooleanType.FALSE)
                .putRun(buffer, 0, run.limit())
                .requestId(attributes.requestId())
                .invokedArn(attributes.invokedArn())
                .traceId(attributes.traceId())
                .clientContext(attributes.clientContext());
        // The last field is left out where it is empty.
        if (attributes.tenantId().isEmpty()) {
            Downgrade.setVersion(openBuffer, OPEN_RUN_VERSION);
        } else {
            open.tenantId(attributes.tenantId());
        }
        final int length = open.limit();
        final byte[] lent = inChunks == 0 ? null : lendable(placement, payload, inChunks);
        return lent == null
                ? offer(nowNs, placement, placement.incarnation, openBuffer, length)
                : local.toWorker.offer(openBuffer, length, lent);
    }

    private void encodeRun(
            final Placement placement,
            final DirectBuffer payload,
            final int offset,
            final int length) {
        run.wrapAndApplyHeader(buffer, 0, header)
                .invocationId(placement.invocationId)
                .token(placement.token)
                .sandboxId(placement.sandboxId)
                .workerId(placement.workerId)
                .incarnation(placement.incarnation)
                .clientId(placement.clientId)
                .functionId(placement.functionId)
                .sequence(placement.sequence)
                .timeoutNs(placement.timeoutNs)
                .putMac(placement.mac, 0, Placement.MAC_LENGTH)
                .payloadLength(placement.payloadLength)
                .functionVersion(placement.functionVersion & 0xFFFF_FFFFL)
                .cellEpoch(placement.cellEpoch)
                .keyId(placement.keyId)
                .checksum(length == 0 ? 0 : crc.compute(payload, offset, length))
                .requestSlot(placement.requestSlot)
                .sandboxSlot(placement.sandboxSlot);
        if (placement.isPipelined) {
            run.isPipelined(BooleanType.TRUE);
        } else {
            // The field isPipelined is left out. A worker responds in the Run's version, and from
            // version 3 on it reports its load with the result.
            header.blockLength(RunEncoder.isPipelinedEncodingOffset())
                    .version(placement.workerVersion);
            run.limit(run.offset() + RunEncoder.isPipelinedEncodingOffset());
        }
        if (length == 0) {
            run.putBody(buffer, 0, 0);
        } else {
            run.putBody(payload, offset, length);
        }
    }

    /** Tells the worker that the result of the placement has arrived. */
    public boolean resultAck(final long nowNs, final Placement placement) {
        resultAck
                .wrapAndApplyHeader(buffer, 0, header)
                .invocationId(placement.invocationId)
                .token(placement.token)
                .sandboxId(placement.sandboxId)
                .sandboxSlot(placement.sandboxSlot);
        return offer(
                nowNs,
                placement,
                0,
                buffer,
                MessageHeaderEncoder.ENCODED_LENGTH + resultAck.encodedLength());
    }

    /** Pings the placement's worker, which reads this version of the schema. */
    public PingResult ping(final long nowNs, final Placement placement, final int version) {
        if (version == TransferOutput.NOT_CONNECTED) {
            return PingResult.REFUSED;
        }
        if (isLocal(placement)) {
            return PingResult.UNSUPPORTED;
        }
        ping.wrapAndApplyHeader(buffer, 0, header).workerId(placement.workerId);
        return offer(nowNs, placement, placement.incarnation, buffer, ping.limit())
                ? PingResult.SENT
                : PingResult.REFUSED;
    }
}
