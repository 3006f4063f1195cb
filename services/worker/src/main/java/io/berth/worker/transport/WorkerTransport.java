package io.berth.worker.transport;

import io.berth.client.transport.BalancerSession;
import io.berth.client.transport.CallerLinks;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.StartProblemEncoder;
import io.berth.transport.DriverRest;
import io.berth.worker.protocol.HaltReason;
import io.berth.worker.protocol.WorkerOutput;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.NanoClock;

/** Routes the protocol's output to the balancer session, the payload server or the process. */
public final class WorkerTransport implements WorkerOutput {
    private final NanoClock clock;
    private final Consumer<HaltReason> halt;
    private final Consumer<String> refusals;
    private BalancerSession link;
    private PayloadServer payloads;

    /** Every message over Aeron ends this rest. */
    public DriverRest rest = new DriverRest(null);

    /**
     * @param halt called once when the process must exit.
     * @param refusals receives a log line each time the balancer rejects this worker.
     */
    public WorkerTransport(
            final NanoClock clock,
            final Consumer<HaltReason> halt,
            final Consumer<String> refusals) {
        this.clock = clock;
        this.halt = halt;
        this.refusals = refusals;
    }

    /** Sets the links, which are created after the protocol. Call before the first poll. */
    public void connect(final BalancerSession balancerLink, final PayloadServer payloadServer) {
        link = balancerLink;
        payloads = payloadServer;
    }

    @Override
    public boolean sendToBalancer(final DirectBuffer message, final int length) {
        return overAeron(link.offer(message, 0, length));
    }

    @Override
    public boolean sendBookingUse(final DirectBuffer message, final int length) {
        return sendToBalancer(message, length);
    }

    @Override
    public boolean sendToCaller(final long replyTo, final DirectBuffer message, final int length) {
        final boolean isSent = payloads.send(replyTo, message, length);
        return isLocal(replyTo) || CallerLinks.isLink(replyTo) ? isSent : overAeron(isSent);
    }

    private boolean overAeron(final boolean isSent) {
        if (isSent) {
            rest.end();
        }
        return isSent;
    }

    @Override
    public boolean isLocal(final long replyTo) {
        return PayloadServer.isLocal(replyTo);
    }

    @Override
    public boolean lendToCaller(
            final long replyTo, final DirectBuffer message, final int length, final byte[] result) {
        return !isLocal(replyTo) || payloads.send(replyTo, message, length, result);
    }

    @Override
    public boolean takesChunks(final long replyTo) {
        return payloads.takesChunks(replyTo);
    }

    @Override
    public boolean hasRoomFor(final long replyTo) {
        return payloads.hasRoomFor(replyTo);
    }

    /**
     * Reports to the balancer why a sandbox did not start. The protocol does not depend on this
     * message. Returns whether it was sent.
     */
    public boolean startProblem(
            final long functionId,
            final int functionVersion,
            final boolean isFinal,
            final String text) {
        final MutableDirectBuffer buffer = new ExpandableArrayBuffer();
        final StartProblemEncoder message =
                new StartProblemEncoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                        .functionId(functionId)
                        .functionVersion(Integer.toUnsignedLong(functionVersion))
                        .isFinal(isFinal ? BooleanType.TRUE : BooleanType.FALSE)
                        .text(text);
        return sendToBalancer(
                buffer, MessageHeaderEncoder.ENCODED_LENGTH + message.encodedLength());
    }

    @Override
    public void seekSession() {
        rest.end();
        link.seek(clock.nanoTime());
    }

    @Override
    public void keepSession() {
        link.heard();
    }

    @Override
    public void halt(final HaltReason reason) {
        halt.accept(reason);
    }

    @Override
    public void helloRejected(final RejectReason reason) {
        if (reason == RejectReason.NOT_ALLOWED) {
            refusals.accept(
                    "refused: berth.worker.key was not added with --role worker under the name in"
                            + " berth.worker.name: see 'berth keys list'");
            return;
        }
        refusals.accept(
                reason == RejectReason.WORKER_ID_IN_USE
                        ? "refused as WORKER_ID_IN_USE: another worker has this name, or had it"
                                + " and may still run"
                        : "refused as " + reason);
    }
}
