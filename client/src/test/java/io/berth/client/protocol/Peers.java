package io.berth.client.protocol;

import io.berth.schemas.payload.BookingRefusedEncoder;
import io.berth.schemas.payload.PongEncoder;
import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.ResultEncoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.payload.RunRefusedEncoder;
import io.berth.schemas.payload.RunState;
import io.berth.schemas.payload.RunStatusEncoder;
import io.berth.schemas.protocol.BookingOverEncoder;
import io.berth.schemas.protocol.ClientUnknownEncoder;
import io.berth.schemas.protocol.ClientWelcomeEncoder;
import io.berth.schemas.protocol.EndedEncoder;
import io.berth.schemas.protocol.FunctionProblemEncoder;
import io.berth.schemas.protocol.FunctionResolvedEncoder;
import io.berth.schemas.protocol.HelloRejectedEncoder;
import io.berth.schemas.protocol.HoldCallsEncoder;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.NotKnownEncoder;
import io.berth.schemas.protocol.PlacedEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.RejectedEncoder;
import io.berth.schemas.protocol.WaitingEncoder;
import io.berth.schemas.protocol.WorkerSilentEncoder;
import io.berth.wire.Crc32c;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Encodes what a balancer and workers say, and hands it to a client. */
public final class Peers {
    /** What the next placements and results say of their worker's load. */
    int cpuShare;

    int availableCpu;
    int cpuDemand;

    private final ClientProtocol client;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final io.berth.schemas.payload.MessageHeaderEncoder payloadHeader =
            new io.berth.schemas.payload.MessageHeaderEncoder();

    /** Of the cell, as its welcomes say. */
    int featureLevel = 1;

    private WorkerOrigin origin = (endpoint, name) -> true;

    public Peers(final ClientProtocol client) {
        this.client = client;
    }

    public void onClientWelcome(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long nonceHigh,
            final long nonceLow,
            final long clientId,
            final long secretHigh,
            final long secretLow,
            final long clientGraceNs,
            final long cellEpoch,
            final int slotsGranted) {
        new ClientWelcomeEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .nonceHigh(nonceHigh)
                .nonceLow(nonceLow)
                .clientId(clientId)
                .secretHigh(secretHigh)
                .secretLow(secretLow)
                .clientGraceNs(clientGraceNs)
                .cellEpoch(cellEpoch)
                .slotsGranted(slotsGranted)
                .featureLevel(featureLevel);
        client.onBalancerMessage(nowNs, buffer, 0);
    }

    void onHelloRejected(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long nonceHigh,
            final long nonceLow,
            final long retryAfterNs,
            final RejectReason reason) {
        new HelloRejectedEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .nonceHigh(nonceHigh)
                .nonceLow(nonceLow)
                .retryAfterNs(retryAfterNs)
                .reason(reason);
        client.onBalancerMessage(nowNs, buffer, 0);
    }

    void onClientUnknown(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long clientId,
            final RejectReason reason) {
        new ClientUnknownEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .clientId(clientId)
                .reason(reason);
        client.onBalancerMessage(nowNs, buffer, 0);
    }

    public void onPlaced(
            final long nowNs, final long term, final long egressNumber, final Placement placement) {
        new PlacedEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .clientId(placement.clientId)
                .sequence(placement.sequence)
                .invocationId(placement.invocationId)
                .token(placement.token)
                .sandboxId(placement.sandboxId)
                .workerId(placement.workerId)
                .incarnation(placement.incarnation)
                .functionId(placement.functionId)
                .timeoutNs(placement.timeoutNs)
                .putMac(placement.mac, 0, Placement.MAC_LENGTH)
                .payloadLength(placement.payloadLength)
                .functionVersion(placement.functionVersion)
                .cellEpoch(placement.cellEpoch)
                .keyId(placement.keyId)
                .requestSlot(placement.requestSlot)
                .sandboxSlot(placement.sandboxSlot)
                .kind(placement.kind)
                .featureLevel(featureLevel)
                .cpuShare(cpuShare)
                .availableCpu(availableCpu)
                .cpuDemand(cpuDemand)
                .endpoint(placement.endpoint)
                .workerName(placement.workerName);
        client.onBalancerMessage(nowNs, buffer, 0);
    }

    /** A message of which only the number counts. */
    void onOther(final long nowNs, final long term, final long egressNumber) {
        onPlaced(nowNs, term, egressNumber, new Placement());
    }

    void onWaiting(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long clientId,
            final int requestSlot,
            final long sequence,
            final long invocationId,
            final long remainingNs,
            final long position) {
        new WaitingEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .clientId(clientId)
                .sequence(sequence)
                .invocationId(invocationId)
                .remainingNs(remainingNs)
                .position(position)
                .requestSlot(requestSlot);
        client.onBalancerMessage(nowNs, buffer, 0);
    }

    void onRejected(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long clientId,
            final int requestSlot,
            final long sequence,
            final long retryAfterNs,
            final RejectReason reason,
            final RejectReason cause,
            final long limitOwnerId,
            final long limitCurrent,
            final long limitAllowed) {
        new RejectedEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .clientId(clientId)
                .sequence(sequence)
                .retryAfterNs(retryAfterNs)
                .limitOwnerId(limitOwnerId)
                .limitCurrent(limitCurrent)
                .limitAllowed(limitAllowed)
                .requestSlot(requestSlot)
                .reason(reason)
                .cause(cause);
        client.onBalancerMessage(nowNs, buffer, 0);
    }

    void onEnded(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long clientId,
            final int requestSlot,
            final long sequence,
            final long invocationId,
            final long token,
            final InvocationState end) {
        new EndedEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .clientId(clientId)
                .sequence(sequence)
                .invocationId(invocationId)
                .token(token)
                .requestSlot(requestSlot)
                .end(end);
        client.onBalancerMessage(nowNs, buffer, 0);
    }

    void onBookingOver(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long clientId,
            final int requestSlot,
            final long sequence,
            final long token,
            final long lastRun,
            final InvocationState end) {
        new BookingOverEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .clientId(clientId)
                .sequence(sequence)
                .token(token)
                .lastRun(lastRun)
                .requestSlot(requestSlot)
                .end(end);
        client.onBalancerMessage(nowNs, buffer, 0);
    }

    void onNotKnown(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long clientId,
            final int requestSlot,
            final long sequence) {
        new NotKnownEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .clientId(clientId)
                .sequence(sequence)
                .requestSlot(requestSlot);
        client.onBalancerMessage(nowNs, buffer, 0);
    }

    void onFunctionResolved(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long correlationId,
            final long functionId,
            final long timeoutNs,
            final long maxPayloadLength,
            final RejectReason reason) {
        new FunctionResolvedEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .correlationId(correlationId)
                .functionId(functionId)
                .timeoutNs(timeoutNs)
                .maxPayloadLength(maxPayloadLength)
                .reason(reason);
        client.onBalancerMessage(nowNs, buffer, 0);
    }

    void onHoldCalls(
            final long nowNs,
            final long term,
            final long retryAfterNs,
            final RejectReason reason,
            final long freeBytes) {
        new HoldCallsEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .retryAfterNs(retryAfterNs)
                .freeBytes(freeBytes)
                .reason(reason);
        client.onBalancerMessage(nowNs, buffer, 0);
    }

    void onFunctionProblem(final long functionId, final String text) {
        new FunctionProblemEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .functionId(functionId)
                .text(text);
        client.onBalancerMessage(0, buffer, 0);
    }

    void onResult(
            final long nowNs,
            final int requestSlot,
            final long sequence,
            final long invocationId,
            final long token,
            final long durationNs,
            final RunEnd end,
            final DirectBuffer body,
            final int offset,
            final int length) {
        final ResultEncoder result =
                new ResultEncoder()
                        .wrapAndApplyHeader(buffer, 0, payloadHeader)
                        .invocationId(invocationId)
                        .token(token)
                        .sequence(sequence)
                        .durationNs(durationNs)
                        .checksum(new Crc32c().compute(body, offset, length))
                        .requestSlot(requestSlot)
                        .end(end)
                        .cpuShare(cpuShare)
                        .availableCpu(availableCpu)
                        .cpuDemand(cpuDemand)
                        .putBody(body, offset, length);
        fromWorker(nowNs, result.encodedLength());
    }

    void onRunStatus(
            final long nowNs,
            final int requestSlot,
            final long sequence,
            final long invocationId,
            final long token,
            final RunState state) {
        final RunStatusEncoder status =
                new RunStatusEncoder()
                        .wrapAndApplyHeader(buffer, 0, payloadHeader)
                        .invocationId(invocationId)
                        .token(token)
                        .sequence(sequence)
                        .requestSlot(requestSlot)
                        .state(state);
        fromWorker(nowNs, status.encodedLength());
    }

    void onRunRefused(
            final long nowNs,
            final int requestSlot,
            final long sequence,
            final long invocationId,
            final long token,
            final RefuseReason reason) {
        final RunRefusedEncoder refused =
                new RunRefusedEncoder()
                        .wrapAndApplyHeader(buffer, 0, payloadHeader)
                        .invocationId(invocationId)
                        .token(token)
                        .sequence(sequence)
                        .requestSlot(requestSlot)
                        .reason(reason);
        fromWorker(nowNs, refused.encodedLength());
    }

    void onBookingRefused(
            final long nowNs,
            final int requestSlot,
            final long run,
            final long token,
            final long lastRun) {
        final BookingRefusedEncoder refused =
                new BookingRefusedEncoder()
                        .wrapAndApplyHeader(buffer, 0, payloadHeader)
                        .token(token)
                        .sequence(run)
                        .lastRun(lastRun)
                        .requestSlot(requestSlot)
                        .reason(RefuseReason.REVOKED);
        fromWorker(nowNs, refused.encodedLength());
    }

    void onPong(final long nowNs, final long workerId) {
        fromWorker(
                nowNs,
                new PongEncoder()
                        .wrapAndApplyHeader(buffer, 0, payloadHeader)
                        .workerId(workerId)
                        .encodedLength());
    }

    void onWorkerSilent(final long nowNs, final long workerId) {
        new WorkerSilentEncoder().wrapAndApplyHeader(buffer, 0, header).workerId(workerId);
        client.onBalancerMessage(nowNs, buffer, 0);
    }

    /** Lets the following messages of workers arrive on this connection. */
    void arriveOn(final WorkerOrigin connection) {
        origin = connection;
    }

    private void fromWorker(final long nowNs, final int encodedLength) {
        client.onWorkerMessage(
                nowNs,
                origin,
                buffer,
                0,
                MessageHeaderEncoder.ENCODED_LENGTH + encodedLength,
                null);
    }
}
