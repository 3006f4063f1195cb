package io.berth.worker.warmup;

import io.berth.client.protocol.Placement;
import io.berth.client.transport.ClusterLinkHandler;
import io.berth.client.warmup.StandInLink;
import io.berth.schemas.protocol.KeyFinding;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.StartSandboxEncoder;
import io.berth.schemas.protocol.WorkerAckEncoder;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.schemas.protocol.WorkerEventsDecoder;
import io.berth.schemas.protocol.WorkerHelloDecoder;
import io.berth.schemas.protocol.WorkerKeyAnswerEncoder;
import io.berth.schemas.protocol.WorkerKeysDecoder;
import io.berth.schemas.protocol.WorkerPulseDecoder;
import io.berth.schemas.protocol.WorkerWelcomeEncoder;
import org.agrona.DirectBuffer;

/** Registers the warm-up's worker, starts its sandboxes and gives them to the caller. */
public final class StartingBalancer extends StandInLink {
    public static final String NAME = "warm-up";
    public static final int SANDBOXES = 2;
    public static final int SANDBOX_MB = 128;

    private static final long LEASE_NS = 2_500_000_000L;

    private final BookedCaller caller;
    private final SandboxKind kind;
    private String endpoint;
    private long incarnation;
    private long lastEvent;

    public StartingBalancer(
            final ClusterLinkHandler worker, final BookedCaller caller, final SandboxKind kind) {
        super(worker);
        this.caller = caller;
        this.kind = kind;
    }

    @Override
    protected int pollPeer(final long nowNs) {
        return caller.poll(nowNs);
    }

    @Override
    protected boolean hasPeerMessages() {
        return caller.hasMessages();
    }

    @Override
    protected void onMessage(
            final DirectBuffer buffer, final int offset, final MessageHeaderDecoder head) {

        switch (head.templateId()) {
            case WorkerKeysDecoder.TEMPLATE_ID ->
                    respond(
                            new WorkerKeyAnswerEncoder()
                                    .wrapAndApplyHeader(out, 0, outHeader)
                                    .nonce(ID)
                                    .finding(KeyFinding.SAME));
            case WorkerHelloDecoder.TEMPLATE_ID ->
                    welcome(new WorkerHelloDecoder().wrapAndApplyHeader(buffer, offset, head));
            case WorkerPulseDecoder.TEMPLATE_ID ->
                    acknowledge(
                            new WorkerPulseDecoder()
                                    .wrapAndApplyHeader(buffer, offset, head)
                                    .pulseNumber());
            case WorkerEventsDecoder.TEMPLATE_ID ->
                    onEvents(new WorkerEventsDecoder().wrapAndApplyHeader(buffer, offset, head));
            default -> {}
        }
    }

    private void welcome(final WorkerHelloDecoder hello) {
        incarnation = hello.incarnation();
        hello.skipName();
        endpoint = hello.endpoint();
        respond(
                new WorkerWelcomeEncoder()
                        .wrapAndApplyHeader(out, 0, outHeader)
                        .term(TERM)
                        .egressNumber(nextEgressNumber())
                        .nonceHigh(hello.nonceHigh())
                        .nonceLow(hello.nonceLow())
                        .workerId(ID)
                        .registrationEpoch(ID)
                        .leaseNs(LEASE_NS));
        for (int sandbox = 1; sandbox <= SANDBOXES; sandbox++) {
            respond(
                    new StartSandboxEncoder()
                            .wrapAndApplyHeader(out, 0, outHeader)
                            .term(TERM)
                            .egressNumber(nextEgressNumber())
                            .workerId(ID)
                            .registrationEpoch(ID)
                            .commandNumber(sandbox)
                            .sandboxId(sandbox)
                            .functionId(ID)
                            .timeoutNs(TIMEOUT_NS)
                            .startTimeoutNs(TIMEOUT_NS)
                            .memoryMb(SANDBOX_MB)
                            .sandboxSlots(1)
                            .startUpNs(0)
                            .kind(kind)
                            .name(NAME)
                            .code(NAME + '/')
                            .tenant(NAME));
        }
    }

    private void onEvents(final WorkerEventsDecoder message) {
        long number = message.firstEventNumber();
        for (final WorkerEventsDecoder.EventsDecoder event : message.events()) {
            if (number > lastEvent && event.kind() == WorkerEventKind.STARTED) {
                caller.add(placementIn(event.sandboxId()));
            }
            lastEvent = Math.max(lastEvent, number++);
        }
        acknowledge(message.pulseNumber());
    }

    private Placement placementIn(final long sandboxId) {
        final Placement placement = new Placement();
        placement.sandboxId = sandboxId;
        placement.clientId = ID;
        placement.workerId = ID;
        placement.functionId = ID;
        placement.incarnation = incarnation;
        placement.endpoint = endpoint;
        placement.timeoutNs = TIMEOUT_NS;
        return placement;
    }

    private void acknowledge(final long pulseNumber) {
        respond(
                new WorkerAckEncoder()
                        .wrapAndApplyHeader(out, 0, outHeader)
                        .term(TERM)
                        .egressNumber(nextEgressNumber())
                        .workerId(ID)
                        .registrationEpoch(ID)
                        .lastEventApplied(lastEvent)
                        .pulseNumber(pulseNumber)
                        .featureLevel(FEATURE_LEVEL));
    }
}
