package io.berth.client.transport;

import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.AeronCluster.AsyncConnect.State;
import io.aeron.cluster.client.EgressListener;
import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.TimeoutException;
import io.aeron.logbuffer.Header;
import io.berth.config.IngressEndpoints;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.UndecodableDecoder;
import io.berth.tls.ClusterTls;
import io.berth.wire.SessionCredentials;
import io.berth.wire.StructureCheck;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AgentInvoker;

/**
 * The cluster session of a client or worker. It connects without blocking, sends keep-alives,
 * follows leader changes and reconnects until it is closed. Malformed messages are counted and
 * dropped. It is single-threaded: only the polling thread may call its methods.
 */
public final class ClusterLink implements BalancerSession {
    private static final long NEW_LEADER_NS = TimeUnit.SECONDS.toNanos(10);

    /** A worker seeks another session by itself, so it keeps this one through any election. */
    private static final long WORKERS_NEW_LEADER_NS = TimeUnit.HOURS.toNanos(1);

    private static final int TERM_LENGTH = 128 * 1024;

    /** This is well below a third of the session timeout. */
    private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(1);

    /** How long the local media driver may take to open the streams of a session. */
    private static final long OPEN_LIMIT_NS = 20_000_000_000L;

    /** The error text with which Aeron Cluster refuses a session at its limit. */
    private static final String SESSION_LIMIT = "concurrent session limit";

    /** Nodes drop a stream that has been silent for this long. */
    private static final long STOOD_STILL_NS = 2_000_000_000L;

    private final ClusterLinkContext ctx;
    private final ClusterLinkHandler handler;
    private final StructureCheck structure = StructureCheck.protocol();
    private final MessageHeaderDecoder messageHeader = new MessageHeaderDecoder();
    private final EgressListener egressListener = new Egress();
    private final AgentInvoker conductor;
    private final LoginPace pace;
    private final boolean isDriverOfThisThread;
    private boolean isPolled;

    private final IngressChoice nodes;
    private AeronCluster.AsyncConnect connecting;
    private long connectingSinceNs;
    private boolean isRequestSent;
    private AeronCluster cluster;
    private long retryAtNs = Long.MIN_VALUE;
    private long lastSentNs;
    private long nowNs;
    private long malformed;
    private long sessions;
    private long logins;
    private boolean seeking;
    private long failedAttempts;
    private String lastFailure = "";
    private boolean sessionsTaken;
    private boolean closed;
    private final DirectBuffer version = SessionCredentials.peerVersion();
    private boolean hasSaidVersion;

    /** The login state; an unused placeholder if the context has another credentials supplier. */
    private final Login login;

    private DirectBuffer resumption;
    private boolean owesResumption;

    /** Creates an unconnected link and concludes the context. */
    public ClusterLink(final ClusterLinkContext context, final ClusterLinkHandler handler) {
        this.ctx = context.conclude();
        this.nodes = new IngressChoice(ctx.ingressEndpoints());
        this.handler = handler;
        this.pace =
                new LoginPace(
                        ctx.hastyAttemptNs(), System.nanoTime() ^ System.identityHashCode(this));
        this.login =
                ctx.credentialsSupplier() instanceof Login own ? own : new Login(false, () -> null);
        login.limitTo(
                ctx.links() == null
                        ? ClusterTls.of(IngressEndpoints.addresses(ctx.ingressEndpoints()))
                        : ctx.links().choice().tls());
        this.conductor = ctx.aeron().conductorAgentInvoker();
        this.isDriverOfThisThread = ctx.aeron().context().driverAgentInvoker() != null;
    }

    /** Connects, receives and sends keep-alives, on a monotonic clock. Returns the work count. */
    @Override
    public int poll(final long timeNs) {
        final boolean stoodStill = isPolled && timeNs - nowNs >= STOOD_STILL_NS + ctx.pausesNs();
        isPolled = true;
        nowNs = timeNs;
        int work = conductor == null ? 0 : conductor.invoke();
        if (closed) {
            return work;
        }
        if (stoodStill && isDriverOfThisThread) {
            // After a stall the leader may have dropped this stream. The session would then wait
            // for a new leader that never comes, and a worker would outlast its grace period.
            seek(nowNs);
        }
        if (cluster != null) {
            work += pollCluster();
        }
        if (connecting != null) {
            work += pollConnect();
        } else if ((cluster == null || seeking) && nowNs >= retryAtNs) {
            startConnect();
            work++;
        }
        return work;
    }

    /**
     * Offers a message that starts with the protocol schema's header. Returns whether the transport
     * accepted it; it may still be lost during a leader change.
     */
    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length) {
        if (cluster == null || !hasSaidVersion && !sayVersion()) {
            return false;
        }
        final long position = cluster.offer(buffer, offset, length);
        if (position > 0) {
            lastSentNs = nowNs;
            return true;
        }
        return false;
    }

    /** Sends this peer's schema version first to each leader. */
    private boolean sayVersion() {
        hasSaidVersion = resume() && cluster.offer(version, 0, version.capacity()) > 0;
        return hasSaidVersion;
    }

    /** Sends the session ticket, without which a new leader drops all of the session's messages. */
    private boolean resume() {
        owesResumption = owesResumption && cluster.offer(resumption, 0, resumption.capacity()) <= 0;
        return !owesResumption;
    }

    /**
     * Whether there is a session. It survives a leader change, though messages may be lost then.
     */
    @Override
    public boolean isConnected() {
        return cluster != null;
    }

    /**
     * Whether there is a session and no other is being opened, so that polling can wait for the
     * next message or keep-alive.
     */
    @Override
    public boolean isSettled() {
        return cluster != null && connecting == null && !seeking;
    }

    /** Closes the current session and opens a new one, for a peer that gets no more responses. */
    @Override
    public void reconnect(final long timeNs) {
        nowNs = timeNs;
        if (cluster != null) {
            disconnect();
        }
    }

    /**
     * Opens a second session, for a peer that gets no responses: its leader may be partitioned or
     * paused, or may have closed the session unnoticed. The session that works first is kept: the
     * current one on {@link #heard}, the new one when it connects. Repeated calls have no effect.
     */
    @Override
    public void seek(final long timeNs) {
        if (cluster != null && !seeking) {
            seeking = true;
            retryAtNs = timeNs;
        }
    }

    /** The current session works, so any attempt to open another is abandoned. */
    @Override
    public void heard() {
        if (seeking) {
            seeking = false;
            CloseHelper.quietClose(connecting);
            connecting = null;
            pace.onSuccess();
        }
    }

    /** Returns the number of malformed messages that were dropped. */
    @Override
    public long malformed() {
        return malformed;
    }

    /** Returns the number of sessions opened so far. */
    @Override
    public long sessions() {
        return sessions;
    }

    @Override
    public long logins() {
        return logins;
    }

    /** Returns the number of failed connection attempts. */
    @Override
    public long failedAttempts() {
        return failedAttempts;
    }

    /** Returns the error of the last failed connection attempt, or an empty string. */
    @Override
    public String lastFailure() {
        final String problem = ctx.links() == null || cluster != null ? "" : ctx.links().problem();
        if (problem.isEmpty() || !isRequestSent) {
            return problem.isEmpty() ? lastFailure : problem;
        }
        // A follower may have redirected to a leader that this peer cannot reach.
        return lastFailure.isEmpty()
                ? problem
                : lastFailure.lines().findFirst().orElseThrow() + ", and " + problem;
    }

    /** Whether the last connection attempt failed because the cluster is at its session limit. */
    @Override
    public boolean sessionsTaken() {
        return sessionsTaken;
    }

    /** Closes the session without notifying the handler. */
    @Override
    public void close() {
        closed = true;
        CloseHelper.quietCloseAll(connecting, cluster);
        connecting = null;
        cluster = null;
    }

    private int pollCluster() {
        int work = 0;
        try {
            work = cluster.pollEgress();
            if (cluster != null
                    && !cluster.isClosed()
                    && resume()
                    && nowNs - lastSentNs > KEEP_ALIVE_NS) {
                // Try only once per interval: during an election nobody receives it.
                lastSentNs = nowNs;
                cluster.sendKeepAlive();
                work++;
            }
        } catch (final RuntimeException ex) {
            ctx.errorHandler().onError(ex);
        }
        if (cluster != null && cluster.isClosed()) {
            disconnect();
            work++;
        }
        return work;
    }

    private int pollConnect() {
        final int step = connecting.step();
        if (connecting.state().compareTo(State.AWAIT_PUBLICATION_CONNECTED) < 0) {
            // Do not start the timeout while the local driver is still opening the streams.
            connectingSinceNs = nowNs;
        } else if (!isRequestSent && connecting.state().compareTo(State.POLL_RESPONSE) >= 0) {
            isRequestSent = true;
            logins++;
            pace.onSent();
            connectingSinceNs = nowNs;
        }
        final AeronCluster connected;
        try {
            connected = connecting.poll();
        } catch (final RuntimeException ex) {
            failed(ex);
            return 1;
        }
        if (connected == null && nowNs - connectingSinceNs >= pace.limitNs(isRequestSent)) {
            failed(
                    new TimeoutException(
                            "no node responded to a session request within "
                                    + TimeUnit.NANOSECONDS.toMillis(pace.limitNs(isRequestSent))
                                    + " ms"));
            return 1;
        }
        if (connected == null) {
            return connecting.step() - step;
        }
        connecting = null;
        final Publication ingress = connected.ingressPublication();
        if (ingress.isClosed()) {
            // Aeron closed it, because the list had another node's address under this id.
            nodes.onWrongId(connected);
            CloseHelper.quietClose(connected);
            startConnect();
            return 1;
        }
        seeking = false;
        if (cluster != null) {
            disconnect();
        }
        cluster = connected;
        nodes.onConnected(connected);
        // This timeout now applies only to reaching a new leader. With hundreds of sessions some
        // are slow, so allow more time rather than lose the session.
        cluster.context().messageTimeoutNs(NEW_LEADER_NS);
        pace.onSuccess();
        sessionsTaken = false;
        lastSentNs = nowNs;
        sessions++;
        resumption = login.resumption();
        owesResumption = false;
        hasSaidVersion = false;
        handler.onConnected(nowNs, cluster.clusterSessionId(), cluster.leadershipTermId());
        return 1;
    }

    private void startConnect() {
        login.onAttempt();
        isRequestSent = false;
        connectingSinceNs = nowNs;
        try {
            connecting =
                    AeronCluster.asyncConnect(
                            new AeronCluster.Context()
                                    .aeron(ctx.aeron())
                                    .ownsAeronClient(false)
                                    // Aeron blocks for a new leader's publication, and a driver
                                    // without its own thread must keep running meanwhile.
                                    .agentInvoker(ctx.aeron().context().driverAgentInvoker())
                                    .ingressEndpoints(nodes.ofAttempt(pace.unanswered()))
                                    .ingressChannel("aeron:udp?term-length=" + TERM_LENGTH)
                                    .egressChannel(
                                            "aeron:udp?endpoint="
                                                    + ctx.egressAddress()
                                                    + ":0|term-length="
                                                    + TERM_LENGTH)
                                    .egressStreamId(SessionCredentials.newAnswerStream())
                                    .messageTimeoutNs(OPEN_LIMIT_NS + LoginPace.QUEUED_NS)
                                    .newLeaderTimeoutNs(
                                            pace.isOfWorker()
                                                    ? WORKERS_NEW_LEADER_NS
                                                    : NEW_LEADER_NS)
                                    .credentialsSupplier(ctx.credentialsSupplier())
                                    .errorHandler(ctx.errorHandler())
                                    .egressListener(egressListener));
        } catch (final RuntimeException ex) {
            failed(ex);
        }
    }

    private void failed(final RuntimeException ex) {
        failedAttempts++;
        final String refusal = login.refusal();
        lastFailure = refusal.isEmpty() ? String.valueOf(ex.getMessage()) : refusal;
        sessionsTaken = lastFailure.contains(SESSION_LIMIT) || login.isTurnedAway();
        CloseHelper.quietClose(connecting);
        connecting = null;
        retryAtNs =
                nowNs
                        + pace.onFailure(
                                sessionsTaken || !refusal.isEmpty(),
                                cluster != null && isRequestSent);
        if (refusal.isEmpty()) {
            ctx.errorHandler().onError(ex);
        } else if (cluster == null) {
            handler.onRefused(nowNs, refusal);
        }
        if (cluster == null && sessionsTaken) {
            handler.onSessionLimit(nowNs);
        }
    }

    private void disconnect() {
        CloseHelper.quietClose(cluster);
        cluster = null;
        seeking = false;
        retryAtNs = nowNs + pace.onDisconnected();
        handler.onDisconnected(nowNs);
    }

    private final class Egress implements EgressListener {
        @Override
        public void onMessage(
                final long clusterSessionId,
                final long timestamp,
                final DirectBuffer buffer,
                final int offset,
                final int length,
                final Header header) {
            if (structure.check(buffer, offset, length) != StructureCheck.OK) {
                malformed++;
                return;
            }
            if (messageHeader.wrap(buffer, offset).templateId() == UndecodableDecoder.TEMPLATE_ID) {
                final UndecodableDecoder reason =
                        new UndecodableDecoder().wrapAndApplyHeader(buffer, offset, messageHeader);
                ctx.errorHandler()
                        .onError(
                                new AeronException(
                                        "the cluster cannot read message "
                                                + reason.templateId()
                                                + ": "
                                                + reason.problem()));
                return;
            }
            handler.onMessage(nowNs, messageHeader.templateId(), buffer, offset, length);
        }

        @Override
        public void onNewLeader(
                final long clusterSessionId,
                final long leadershipTermId,
                final int leaderMemberId,
                final String ingressEndpoints) {
            hasSaidVersion = false;
            owesResumption = resumption != null;
            nodes.onNewLeader(ingressEndpoints);
            handler.onNewLeader(nowNs, leadershipTermId);
        }
    }
}
