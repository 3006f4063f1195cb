package io.berth.front.warmup;

import io.berth.client.transport.ClusterLinkContext;
import io.berth.client.transport.ClusterLinkHandler;
import io.berth.client.transport.LocalWorker;
import io.berth.client.warmup.StandInLink;
import io.berth.schemas.protocol.BookingOverEncoder;
import io.berth.schemas.protocol.CancelDecoder;
import io.berth.schemas.protocol.ClientHelloDecoder;
import io.berth.schemas.protocol.ClientWelcomeEncoder;
import io.berth.schemas.protocol.DemandDecoder;
import io.berth.schemas.protocol.FunctionResolvedEncoder;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.InvokeDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.PlacedEncoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ResolveFunctionDecoder;
import io.berth.schemas.protocol.SlotAdviceEncoder;
import io.berth.wire.BookingMark;
import io.berth.wire.CpuLoad;
import io.berth.wire.PayloadLimits;
import org.agrona.DirectBuffer;

/** Places every request of a client on an {@link EchoWorker}. */
final class GrantingBalancer extends StandInLink {
    static final String WORKER = "warm-up";

    /** Fewer than the callers, so that calls also wait in the client. */
    private static final int SLOTS = 2;

    /** Beside a worker, one placement in this many still uses datagrams. */
    private static final int LOCAL_SHARE = 6;

    private static final String LOCAL_ENDPOINT = HOST + ":1";

    private final String endpoint;
    private final EchoWorker worker;
    private final LocalWorker local;
    private long token;

    GrantingBalancer(
            final ClusterLinkContext context,
            final ClusterLinkHandler client,
            final int port,
            final LocalWorker local) {
        super(client);
        this.local = local;
        local.workerId = ID;
        local.open(LOCAL_ENDPOINT, () -> {});
        endpoint = HOST + ':' + port;
        worker = new EchoWorker(context.aeron(), context.links(), endpoint, local);
    }

    @Override
    public void close() {
        worker.close();
    }

    @Override
    protected int pollPeer(final long nowNs) {
        return worker.poll();
    }

    @Override
    protected boolean hasPeerMessages() {
        return local.links().length > 0 && local.links()[0].toWorker.hasMore();
    }

    @Override
    protected void onMessage(
            final DirectBuffer buffer, final int offset, final MessageHeaderDecoder head) {
        switch (head.templateId()) {
            case ClientHelloDecoder.TEMPLATE_ID ->
                    welcome(new ClientHelloDecoder().wrapAndApplyHeader(buffer, offset, head));
            case ResolveFunctionDecoder.TEMPLATE_ID ->
                    resolve(new ResolveFunctionDecoder().wrapAndApplyHeader(buffer, offset, head));
            case InvokeDecoder.TEMPLATE_ID ->
                    place(new InvokeDecoder().wrapAndApplyHeader(buffer, offset, head));
            case CancelDecoder.TEMPLATE_ID ->
                    end(new CancelDecoder().wrapAndApplyHeader(buffer, offset, head));
            case DemandDecoder.TEMPLATE_ID -> advise();
            default -> {}
        }
    }

    private void welcome(final ClientHelloDecoder hello) {
        respond(
                new ClientWelcomeEncoder()
                        .wrapAndApplyHeader(out, 0, outHeader)
                        .term(TERM)
                        .egressNumber(nextEgressNumber())
                        .nonceHigh(hello.nonceHigh())
                        .nonceLow(hello.nonceLow())
                        .clientId(ID)
                        .clientGraceNs(TIMEOUT_NS)
                        .slotsGranted(hello.slotsWanted())
                        .featureLevel(FEATURE_LEVEL));
    }

    private void resolve(final ResolveFunctionDecoder question) {
        respond(
                new FunctionResolvedEncoder()
                        .wrapAndApplyHeader(out, 0, outHeader)
                        .term(TERM)
                        .egressNumber(nextEgressNumber())
                        .correlationId(question.correlationId())
                        .functionId(ID)
                        .reason(RejectReason.NONE));
    }

    private void place(final InvokeDecoder request) {
        token++;
        final boolean isLocal = local.links().length > 0 && token % LOCAL_SHARE != 0;
        respond(
                new PlacedEncoder()
                        .wrapAndApplyHeader(out, 0, outHeader)
                        .term(TERM)
                        .egressNumber(nextEgressNumber())
                        .clientId(ID)
                        .sequence(request.sequence())
                        .requestSlot(request.requestSlot())
                        .invocationId(token)
                        .token(token)
                        .workerId(isLocal ? ID : ID + 1)
                        .incarnation(ID)
                        .functionId(ID)
                        .timeoutNs(TIMEOUT_NS)
                        .payloadLength(
                                request.flags().mayBook()
                                        ? BookingMark.of(TIMEOUT_NS)
                                        : request.payloadLength())
                        .kind(PlacementKind.WARM)
                        .availableCpu(CpuLoad.ONE)
                        .endpoint(isLocal ? LOCAL_ENDPOINT : endpoint)
                        .workerName(WORKER));
    }

    private void end(final CancelDecoder request) {
        respond(
                new BookingOverEncoder()
                        .wrapAndApplyHeader(out, 0, outHeader)
                        .term(TERM)
                        .egressNumber(nextEgressNumber())
                        .clientId(ID)
                        .sequence(request.sequence())
                        .requestSlot(request.requestSlot())
                        .end(InvocationState.CANCELLED));
    }

    private void advise() {
        respond(
                new SlotAdviceEncoder()
                        .wrapAndApplyHeader(out, 0, outHeader)
                        .term(TERM)
                        .functionId(ID)
                        .slots(SLOTS)
                        .admitted(Integer.MAX_VALUE)
                        .maxPayloadLength(PayloadLimits.INLINE)
                        .cause(RejectReason.NO_CPU));
    }
}
