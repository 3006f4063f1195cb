package io.berth.worker.protocol;

import io.berth.schemas.payload.OpenRunEncoder;
import io.berth.schemas.payload.ResultAckEncoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEncoder;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.CancelRunEncoder;
import io.berth.schemas.protocol.HelloRejectedEncoder;
import io.berth.schemas.protocol.KeepBookingEncoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RecallBookingEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ReportRequestEncoder;
import io.berth.schemas.protocol.RevokeTokenEncoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.StartSandboxEncoder;
import io.berth.schemas.protocol.StopSandboxEncoder;
import io.berth.schemas.protocol.WorkerAckEncoder;
import io.berth.schemas.protocol.WorkerUnknownEncoder;
import io.berth.schemas.protocol.WorkerWelcomeEncoder;
import io.berth.wire.Crc32c;
import io.berth.wire.Downgrade;
import io.berth.wire.StructureCheck;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes what a balancer and callers say, and hands it to a worker. */
public final class Peers {
    /** The feature level that acknowledgements name. */
    int featureLevel = 5;

    private final WorkerProtocol worker;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    public Peers(final WorkerProtocol worker) {
        this.worker = worker;
    }

    // ---- for sandboxes

    // ---- the balancer

    public void onWelcome(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long nonceHigh,
            final long nonceLow,
            final long workerId,
            final long registrationEpoch,
            final long lastEventApplied,
            final long lastCommandIssued,
            final long leaseNs,
            final long cellEpoch,
            final boolean resumed) {
        new WorkerWelcomeEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .nonceHigh(nonceHigh)
                .nonceLow(nonceLow)
                .workerId(workerId)
                .registrationEpoch(registrationEpoch)
                .lastEventApplied(lastEventApplied)
                .lastCommandIssued(lastCommandIssued)
                .leaseNs(leaseNs)
                .cellEpoch(cellEpoch)
                .resumed(resumed ? BooleanType.TRUE : BooleanType.FALSE);
        worker.onBalancerMessage(nowNs, buffer, 0);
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
        worker.onBalancerMessage(nowNs, buffer, 0);
    }

    void onAck(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long workerId,
            final long registrationEpoch,
            final long lastEventApplied,
            final long pulseNumber) {
        new WorkerAckEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .workerId(workerId)
                .registrationEpoch(registrationEpoch)
                .lastEventApplied(lastEventApplied)
                .pulseNumber(pulseNumber)
                .featureLevel(featureLevel);
        worker.onBalancerMessage(nowNs, buffer, 0);
    }

    public void onStartSandbox(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long workerId,
            final long registrationEpoch,
            final long commandNumber,
            final long sandboxId,
            final long functionId,
            final int functionVersion,
            final long timeoutNs,
            final long startUpNs,
            final int memoryMb,
            final int sandboxSlots,
            final SandboxKind kind,
            final String functionName,
            final String code) {
        new StartSandboxEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .workerId(workerId)
                .registrationEpoch(registrationEpoch)
                .commandNumber(commandNumber)
                .sandboxId(sandboxId)
                .functionId(functionId)
                .functionVersion(functionVersion)
                .timeoutNs(timeoutNs)
                .startUpNs(startUpNs)
                .memoryMb(memoryMb)
                .sandboxSlots(sandboxSlots)
                .kind(kind)
                .name(functionName)
                .code(code)
                .tenant("shop");
        worker.onBalancerMessage(nowNs, buffer, 0);
    }

    void onStopSandbox(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long workerId,
            final long registrationEpoch,
            final long commandNumber,
            final long sandboxId) {
        new StopSandboxEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .workerId(workerId)
                .registrationEpoch(registrationEpoch)
                .commandNumber(commandNumber)
                .sandboxId(sandboxId);
        worker.onBalancerMessage(nowNs, buffer, 0);
    }

    void onRevokeToken(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long workerId,
            final long registrationEpoch,
            final long commandNumber,
            final long sandboxId,
            final int sandboxSlot,
            final long token) {
        new RevokeTokenEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .workerId(workerId)
                .registrationEpoch(registrationEpoch)
                .commandNumber(commandNumber)
                .sandboxId(sandboxId)
                .sandboxSlot(sandboxSlot)
                .token(token);
        worker.onBalancerMessage(nowNs, buffer, 0);
    }

    void onCancelRun(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long workerId,
            final long registrationEpoch,
            final long commandNumber,
            final long sandboxId,
            final int sandboxSlot,
            final long token) {
        new CancelRunEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .workerId(workerId)
                .registrationEpoch(registrationEpoch)
                .commandNumber(commandNumber)
                .sandboxId(sandboxId)
                .sandboxSlot(sandboxSlot)
                .token(token);
        worker.onBalancerMessage(nowNs, buffer, 0);
    }

    void onRecallBooking(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long workerId,
            final long registrationEpoch,
            final long commandNumber,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final long turnNs) {
        new RecallBookingEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .workerId(workerId)
                .registrationEpoch(registrationEpoch)
                .commandNumber(commandNumber)
                .sandboxId(sandboxId)
                .sandboxSlot(sandboxSlot)
                .token(token)
                .turnNs(turnNs);
        worker.onBalancerMessage(nowNs, buffer, 0);
    }

    void onKeepBooking(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long workerId,
            final long registrationEpoch,
            final long commandNumber,
            final long sandboxId,
            final int sandboxSlot,
            final long token) {
        new KeepBookingEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .workerId(workerId)
                .registrationEpoch(registrationEpoch)
                .commandNumber(commandNumber)
                .sandboxId(sandboxId)
                .sandboxSlot(sandboxSlot)
                .token(token);
        worker.onBalancerMessage(nowNs, buffer, 0);
    }

    void onReportRequest(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long workerId,
            final long registrationEpoch) {
        new ReportRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .workerId(workerId)
                .registrationEpoch(registrationEpoch);
        worker.onBalancerMessage(nowNs, buffer, 0);
    }

    void onWorkerUnknown(
            final long nowNs,
            final long term,
            final long egressNumber,
            final long workerId,
            final long registrationEpoch,
            final RejectReason reason) {
        new WorkerUnknownEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .egressNumber(egressNumber)
                .workerId(workerId)
                .registrationEpoch(registrationEpoch)
                .reason(reason);
        worker.onBalancerMessage(nowNs, buffer, 0);
    }

    // ---- callers

    void onRun(final long nowNs, final RunRequest request) {
        final int length = request.payload.capacity();
        final long checksum = new Crc32c().compute(request.payload, 0, length);
        final RunEncoder run = new RunEncoder();
        run.wrapAndApplyHeader(buffer, 0, new io.berth.schemas.payload.MessageHeaderEncoder())
                .invocationId(request.invocationId)
                .token(request.token)
                .sandboxId(request.sandboxId)
                .workerId(request.workerId)
                .incarnation(request.incarnation)
                .timeoutNs(request.timeoutNs)
                .sequence(request.sequence)
                .payloadLength(request.bookingMark == 0 ? length : request.bookingMark)
                .checksum(request.whole ? checksum : checksum ^ 1)
                .sandboxSlot(request.sandboxSlot)
                .isPipelined(
                        io.berth.schemas.payload.BooleanType.get(
                                (short) (request.isPipelined ? 1 : 0)))
                .putBody(request.payload, 0, length);
        final int sent =
                new Downgrade(StructureCheck.payload()).to(request.version, buffer, run.limit());
        Downgrade.setVersion(buffer, request.version);
        if (request.lent == null) {
            worker.onCallerMessage(nowNs, request.replyTo, buffer, 0, sent);
            return;
        }
        final MutableDirectBuffer outer = new ExpandableArrayBuffer();
        final OpenRunEncoder open =
                new OpenRunEncoder()
                        .wrapAndApplyHeader(
                                outer, 0, new io.berth.schemas.payload.MessageHeaderEncoder())
                        .transferLength(request.lent.length)
                        .putRun(buffer, 0, sent)
                        .requestId("")
                        .invokedArn("")
                        .traceId("")
                        .clientContext("")
                        .tenantId("");
        worker.onCallerMessage(nowNs, request.replyTo, outer, 0, open.limit(), request.lent);
    }

    void onResultAck(final long nowNs, final long invocationId, final long token) {
        onResultAck(nowNs, WorkerFixture.CALLER, invocationId, token);
    }

    void onResultAck(
            final long nowNs, final long caller, final long invocationId, final long token) {
        final ResultAckEncoder ack = new ResultAckEncoder();
        ack.wrapAndApplyHeader(buffer, 0, new io.berth.schemas.payload.MessageHeaderEncoder())
                .invocationId(invocationId)
                .token(token);
        fromCaller(nowNs, caller, ack.encodedLength());
    }

    private void fromCaller(final long nowNs, final long replyTo, final int encodedLength) {
        worker.onCallerMessage(
                nowNs, replyTo, buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + encodedLength);
    }

    /** Hands the runtime a Run that came alone. */
    public static void begin(final SandboxRuntime runtime, final RunDecoder run) {
        runtime.run(run, new RunInput().wrap(run));
    }

    /** Hands the runtime such a Run for the first slot of a sandbox. */
    public static void begin(
            final SandboxRuntime runtime,
            final long sandboxId,
            final long token,
            final long invocationId,
            final long timeoutNs,
            final byte[] payload) {
        final DirectBuffer body = new UnsafeBuffer(payload);
        begin(
                runtime,
                Decoded.run(sandboxId, 0, token, invocationId, timeoutNs, body, 0, payload.length));
    }
}
