package io.berth.cluster;

import io.berth.concurrent.Throttle;
import io.berth.placement.message.ClientMessages.HelloRejected;
import io.berth.placement.message.OperatorMessages.AdminResult;
import io.berth.schemas.protocol.ClientHelloDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerHelloDecoder;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.agrona.DirectBuffer;

/**
 * Refuses the clients, workers and tools that are older than release 0.5. Such a program can show
 * only the reason UNSUPPORTED_VERSION, so the leader's log names the upgrade step. Runs on the
 * service's thread.
 */
public final class OldPeers {

    /**
     * The leader writes this schema version into an old peer's messages before the Raft log. They
     * are then undecodable for every node, those of release 0.5 too, and so change nothing.
     */
    public static final int REFUSED_VERSION = 0xFFFF;

    /** What an operator does about a program that is too old. */
    public static final String UPGRADE_STEP =
            "upgrade every process to release 0.5 first (see CHANGELOG.md)";

    private static final int BODY = MessageHeaderDecoder.ENCODED_LENGTH;

    private final EgressPublisher publisher;
    private final LongFunction<String> hosts;
    private final Consumer<String> log;
    private final Throttle lines = new Throttle(TimeUnit.MINUTES.toNanos(1), System::nanoTime);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    OldPeers(
            final EgressPublisher publisher,
            final LongFunction<String> hosts,
            final Consumer<String> log) {
        this.publisher = publisher;
        this.hosts = hosts;
        this.log = log;
    }

    /**
     * Rejects a Hello or an operator's request. Other messages get no response: an Invoke may be
     * the resend of a call that has run, which a rejection would deny.
     */
    void refuse(
            final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
        if (!publisher.hasPeer(sessionId) || length < BODY + Long.BYTES) {
            return;
        }
        final int templateId = header.wrap(buffer, offset).templateId();
        final boolean isWorker = templateId == WorkerHelloDecoder.TEMPLATE_ID;
        // A Hello starts with its nonce, and an operator's request with its correlation id.
        final long first = buffer.getLong(offset + BODY, MessageHeaderDecoder.BYTE_ORDER);
        if (IngressAdapter.isOperators(templateId)) {
            publisher.send(
                    new AdminResult(sessionId, first, 0, 0, RejectReason.UNSUPPORTED_VERSION));
            tellOperator("a tool", sessionId);
        } else if ((isWorker || templateId == ClientHelloDecoder.TEMPLATE_ID)
                && length >= BODY + 2 * Long.BYTES) {
            final HelloRejected rejected = new HelloRejected();
            rejected.sessionId = sessionId;
            rejected.nonceHigh = first;
            rejected.nonceLow =
                    buffer.getLong(offset + BODY + Long.BYTES, MessageHeaderDecoder.BYTE_ORDER);
            rejected.reason = RejectReason.UNSUPPORTED_VERSION;
            publisher.send(rejected);
            tellOperator(isWorker ? "a worker" : "a client", sessionId);
        }
    }

    private void tellOperator(final String peer, final long sessionId) {
        final String line =
                "refused "
                        + peer
                        + " at "
                        + hosts.apply(sessionId)
                        + " that is older than release 0.5: "
                        + UPGRADE_STEP;
        if (lines.admits(line)) {
            log.accept(line);
        }
    }
}
