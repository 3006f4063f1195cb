package io.berth.client;

import io.aeron.Aeron;
import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientOutput;
import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.PingResult;
import io.berth.client.protocol.Placement;
import io.berth.client.protocol.WorkerOrigin;
import io.berth.client.transport.BalancerSession;
import io.berth.client.transport.LocalWorker;
import io.berth.client.transport.MessagePipe;
import io.berth.client.transport.PayloadConnections;
import io.berth.client.transport.PeerLinks;
import io.berth.client.transport.RunPublisher;
import io.berth.client.transport.StreamPair;
import io.berth.config.IngressEndpoints;
import io.berth.schemas.payload.RunDecoder;
import io.berth.tls.ClusterTls;
import io.berth.transport.DriverRest;
import io.berth.transport.DutyCycle;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/** Routes the output of a client's protocol to the balancer, to workers and to the caller. */
final class ClientTransport implements ClientOutput, AutoCloseable {
    private final InvokeClientContext ctx;
    private final GuardedListener listener;
    private final SilenceWatch silence;
    private final NanoClock turn;
    private BalancerSession balancer;
    private PayloadConnections connections;
    private PayloadConnections bulk;
    private RunPublisher runs;

    /** Null if the client has none. */
    private PeerLinks links;

    /** The link to the worker in this process, or null. */
    private LocalWorker.Link local;

    private MessagePipe.Reader fromLocal;

    /** Why the client has stopped by itself, or "". */
    volatile String failure = "";

    /** Whether the media driver has been given a message since it was last woken. */
    boolean hasOffered;

    DriverRest rest = new DriverRest(null);

    /** {@code turn} gives the time of the current duty cycle. */
    ClientTransport(
            final InvokeClientContext ctx,
            final GuardedListener listener,
            final SilenceWatch silence,
            final NanoClock turn) {
        this.ctx = ctx;
        this.listener = listener;
        this.silence = silence;
        this.turn = turn;
    }

    /** Sets the links, which are created after the protocol. */
    void open(
            final Aeron aeron,
            final PeerLinks peerLinks,
            final BalancerSession session,
            final ClientProtocol protocol,
            final DutyCycle cycle) {
        balancer = session;
        links = peerLinks;
        connections = connections(aeron, StreamPair.SMALL, protocol);
        bulk = connections(aeron, StreamPair.BULK, protocol);
        local = ctx.localWorker() == null ? null : ctx.localWorker().connect(cycle::wake);
        rest = local == null && links == null ? rest : cycle.newRest();
        final WorkerOrigin inProcess = (endpoint, name) -> local.reaches(endpoint);
        fromLocal =
                (buffer, offset, length, lent) ->
                        protocol.onWorkerMessage(
                                turn.nanoTime(), inProcess, buffer, offset, length, lent);
        runs = new RunPublisher(this::offer, local);
    }

    private PayloadConnections connections(
            final Aeron aeron, final StreamPair pair, final ClientProtocol protocol) {
        return new PayloadConnections(
                aeron,
                links,
                pair,
                (origin, buffer, offset, length) ->
                        protocol.onWorkerMessage(
                                turn.nanoTime(), origin, buffer, offset, length, null),
                ctx.errorHandler(),
                ctx.maxWorkerConnections(),
                ctx.workerIdleCloseNs());
    }

    private boolean offer(
            final long nowNs,
            final Placement to,
            final long incarnation,
            final DirectBuffer message,
            final int length) {
        final boolean isTaken = connections.offer(nowNs, to, incarnation, message, length);
        onOffer(connections);
        return isTaken;
    }

    /** Passes the messages of workers over Aeron to the protocol, and returns the work count. */
    int poll() {
        return connections.poll(turn.nanoTime()) + bulk.poll(turn.nanoTime());
    }

    /**
     * Passes on the messages that need no media driver. Returns the work count, in which the worker
     * in this process counts only if some of its messages are left.
     */
    int pollLocal() {
        final int work = links == null ? 0 : links.payloads().poll();
        if (local == null) {
            return work;
        }
        local.toClient.poll(fromLocal);
        return work + (local.toClient.hasMore() ? 1 : 0);
    }

    void flushLinks() {
        if (links != null) {
            links.payloads().flush();
            // Held frames are otherwise sent on idling, which a spinning caller never does.
            links.payloads().flushHeld(0);
        }
    }

    private void onOffer(final PayloadConnections pool) {
        if (pool.hasStreams()) {
            onOffer();
        }
    }

    /** Ends the driver's rest if it may have to open streams. */
    private void onUse(final PayloadConnections pool) {
        if (pool.hasStreams()) {
            rest.end();
        }
    }

    private void onOffer() {
        hasOffered = true;
        rest.end();
    }

    long tooLong() {
        return connections.tooLong() + bulk.tooLong();
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(connections, bulk, local);
    }

    @Override
    public boolean sendToBalancer(
            final DirectBuffer message, final int length, final boolean isQuestion) {
        onOffer();
        final boolean sent = balancer.offer(message, 0, length);
        if (isQuestion && (sent || ctx.settings().standingBookings())) {
            silence.asked(turn.nanoTime());
        }
        return sent;
    }

    @Override
    public boolean sendRun(final Placement placement, final Object attachment) {
        final PayloadSource payload = (PayloadSource) attachment;
        listener.onPayloadLeaves(payload, placement);
        return runs.run(
                turn.nanoTime(),
                placement,
                payload.payloadBuffer(),
                payload.payloadOffset(),
                payload.payloadLength());
    }

    @Override
    public int versionOf(final Placement placement) {
        if (runs.isLocal(placement)) {
            return RunDecoder.SCHEMA_VERSION;
        }
        final int version = connections.versionOf(turn.nanoTime(), placement);
        onUse(connections);
        return version;
    }

    @Override
    public boolean sendOpenRun(
            final Placement placement,
            final Object attachment,
            final InvokeRequest request,
            final long payloadId) {
        final PayloadSource payload = (PayloadSource) attachment;
        listener.onPayloadLeaves(payload, placement);
        return runs.openRun(
                turn.nanoTime(),
                placement,
                request,
                payloadId,
                payload.payloadBuffer(),
                payload.payloadOffset());
    }

    @Override
    public boolean lends(final Placement placement, final Object attachment) {
        final PayloadSource payload = (PayloadSource) attachment;
        return runs.lendable(placement, payload.payloadBuffer(), payload.payloadLength()) != null;
    }

    @Override
    public boolean hasBulkRoom(final Placement placement) {
        final boolean hasRoom = runs.isLocal(placement) || bulk.hasRoom(turn.nanoTime(), placement);
        onUse(bulk);
        return hasRoom;
    }

    @Override
    public boolean sendBulk(final Placement to, final DirectBuffer message, final int length) {
        if (runs.isLocal(to)) {
            return local.toWorker.offer(message, length, null);
        }
        final boolean isTaken = bulk.offer(turn.nanoTime(), to, to.incarnation, message, length);
        onOffer(bulk);
        return isTaken;
    }

    @Override
    public void viewPayload(final Object attachment, final DirectBuffer view) {
        final PayloadSource payload = (PayloadSource) attachment;
        view.wrap(payload.payloadBuffer(), payload.payloadOffset(), payload.payloadAvailable());
    }

    @Override
    public void resultBegins(final Object attachment, final String contentType, final int version) {
        listener.onResultBegins((PayloadSource) attachment, contentType, version);
    }

    @Override
    public void resultPart(
            final Object attachment, final DirectBuffer part, final int at, final int length) {
        listener.onResultPart((PayloadSource) attachment, part, at, length);
    }

    @Override
    public int resultUnread(final Object attachment) {
        return listener.resultUnread((PayloadSource) attachment);
    }

    @Override
    public boolean sendResultAck(final Placement placement) {
        return runs.resultAck(turn.nanoTime(), placement);
    }

    @Override
    public PingResult sendPing(final Placement placement) {
        return runs.ping(turn.nanoTime(), placement, versionOf(placement));
    }

    @Override
    public void invocationKnown(
            final long callId, final Object attachment, final long invocationId) {
        listener.onInvocationKnown(callId, (PayloadSource) attachment, invocationId);
    }

    @Override
    public long ownWorkerId() {
        return local == null ? 0 : ctx.localWorker().workerId;
    }

    @Override
    public boolean isAbandoned(final Object attachment) {
        return ((PayloadSource) attachment).isAbandoned();
    }

    @Override
    public String problemWith(final Placement placement) {
        return !ctx.namesProblems() || runs.isLocal(placement)
                ? ""
                : connections.problemWith(turn.nanoTime(), placement);
    }

    @Override
    public String problemBehind(final EndReason reason) {
        if (!ctx.namesProblems()) {
            return "";
        }
        return switch (reason) {
            case CLIENT_CLOSED -> failure;
            case CLIENT_QUEUE_FULL ->
                    "this client has too many waiting calls; see ClientSettings.maxQueuedCalls";
            case UNAVAILABLE ->
                    balancer.isConnected() ? "no leader responded in time" : noSession();
            default -> "";
        };
    }

    private String noSession() {
        final String cause = balancer.lastFailure().lines().findFirst().orElse("");
        return "the client had no session with the nodes at "
                + ctx.ingressEndpoints()
                + (cause.isEmpty() ? "" : ": " + cause)
                + ClusterTls.adviceOnSilence(IngressEndpoints.addresses(ctx.ingressEndpoints()));
    }

    @Override
    public void callEnded(final CallOutcome outcome) {
        listener.onCallEnded(outcome);
    }
}
