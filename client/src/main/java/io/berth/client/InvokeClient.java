package io.berth.client;

import io.aeron.Aeron;
import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientCounters;
import io.berth.client.protocol.ClientOutput;
import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.Placement;
import io.berth.client.transport.ClientDriver;
import io.berth.client.transport.ClusterLink;
import io.berth.client.transport.ClusterLinkContext;
import io.berth.client.transport.ClusterLinkHandler;
import io.berth.client.transport.PayloadConnections;
import io.berth.client.transport.RunPublisher;
import io.berth.client.transport.StreamPair;
import io.berth.config.JdkAccess;
import io.berth.transport.DutyCycle;
import io.berth.wire.Qualifier;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The low-level client: one thread, callbacks, nothing allocated for a call once warm. Whoever owns
 * it calls {@link #doWork} in a loop, at least every few milliseconds, and every other method from
 * that same thread; a pause of more than 10 s costs the session, and the client seeks another.
 */
public final class InvokeClient implements AutoCloseable {
    private static final long GOODBYE_LIMIT_NS = 200_000_000L;
    private static final int LONGEST_NAME = 64;

    /** After so long without a turn more may have come than is heard in one. */
    private static final long PAUSE_NS = 50_000_000L;

    /** Session and connections are seen to about once a second. */
    private static final long LONGEST_WAIT_NS = 100_000_000L;

    private static final long PRESSED_WAIT_NS = 200_000L;

    /** So often it is then looked again whether more has come, before calls are seen to. */
    private static final int MAX_ROUNDS = 32;

    private final InvokeClientContext ctx;
    private final SystemNanoClock clock = SystemNanoClock.INSTANCE;
    private final ClientDriver driver;
    private final IdleStrategy idle;
    private final Aeron aeron;
    private final ClusterLink link;
    private final PayloadConnections connections;
    private final PayloadConnections bulk;
    private final GuardedListener listener;
    private final RunPublisher runs;
    private final ClientProtocol protocol;
    private final SilenceWatch silence;
    private long nowNs;
    private long callersLongestNs;

    /** Something lies with the driver that it has not been told of. */
    private boolean hasOffered;

    private boolean working;
    private boolean closeAsked;
    private boolean closed;

    private InvokeClient(final InvokeClientContext context) {
        ctx = context.clone().conclude();
        listener = new GuardedListener(ctx.listener(), ctx.errorHandler());
        nowNs = clock.nanoTime();
        silence = new SilenceWatch(silenceLimitNs());
        protocol = new ClientProtocol(ctx.settings(), new Output(), ctx.entropy());
        driver = driver();
        idle = driver.newPeersStrategy(this::longestWaitNs);
        aeron = driver.aeron();
        try {
            link =
                    new ClusterLink(
                            new ClusterLinkContext()
                                    .aeron(aeron)
                                    .ingressEndpoints(ctx.ingressEndpoints())
                                    .egressAddress(ctx.egressAddress())
                                    .credentialsSupplier(ctx.credentialsSupplier())
                                    .errorHandler(ctx.errorHandler()),
                            new LinkHandler());
            connections = connections(StreamPair.SMALL);
            bulk = connections(StreamPair.BULK);
            runs = new RunPublisher(connections::offer);
        } catch (final RuntimeException ex) {
            driver.close();
            throw ex;
        }
    }

    /**
     * Starts connecting; calls may be made at once and wait, within their deadlines, until it is
     * connected.
     */
    public static InvokeClient connect(final InvokeClientContext context) {
        JdkAccess.require();
        return new InvokeClient(context);
    }

    private PayloadConnections connections(final StreamPair pair) {
        return new PayloadConnections(
                aeron,
                pair,
                (buffer, offset, length, header) ->
                        protocol.onWorkerMessage(nowNs, buffer, offset, length),
                ctx.maxWorkerConnections(),
                ctx.workerIdleCloseNs());
    }

    private ClientDriver driver() {
        if (ctx.aeron() != null) {
            return ClientDriver.sharing(ctx.aeron());
        }
        return ctx.runsDriver() && ctx.aeronDirectoryName() == null
                ? ClientDriver.launchOnOneThread(ctx.ingressEndpoints(), ctx.errorHandler())
                : ClientDriver.launch(
                        ctx.aeronDirectoryName(),
                        ctx.ingressEndpoints(),
                        false,
                        ctx.errorHandler());
    }

    /**
     * @return a handle of the function, for {@link InvokeRequest#functionHandle}; ask for it once
     *     and keep it.
     */
    public int function(final String tenant, final String name) {
        checkName("tenant", tenant);
        if (!Qualifier.isPossibleFunction(name)) {
            checkName("function name", name);
        }
        return protocol.function(tenant, name);
    }

    /** For a name that {@link #function} had no room for; its handle was another's until now. */
    int replaceFunction(final String tenant, final String name) {
        return protocol.replaceFunction(tenant, name);
    }

    /**
     * Starts a call of the function in the request with the payload of the attachment.
     *
     * @param request copied; may be reused after this returns.
     * @param payload comes back with the outcome; its bytes must not change before.
     * @return id of the call. Its end may be told before this returns.
     */
    public long invoke(final InvokeRequest request, final PayloadSource payload) {
        request.payloadLength(payload.payloadLength());
        nowNs = clock.nanoTime();
        return protocol.invoke(nowNs, request, payload);
    }

    /** Cancels a call; see {@link ClientProtocol#cancel}. */
    public void cancel(final long callId) {
        nowNs = clock.nanoTime();
        protocol.cancel(nowNs, callId);
    }

    /**
     * @return a measure of work done; on 0 the caller waits, best with {@link #idle}.
     */
    public int doWork() {
        if (closed) {
            return 0;
        }
        working = true;
        try {
            final int work = work();
            if (hasOffered || !driver.isRunByPeer() && (work > 0 || isPressed())) {
                hasOffered = false;
                return work + driver.wakeDriver();
            }
            return work;
        } finally {
            working = false;
            if (closeAsked) {
                close();
            }
        }
    }

    /**
     * Waits after a turn that found nothing, until something arrives, is due, or {@link #wake} is
     * called. For whoever calls {@link #doWork}, who may wait in a way of its own as well.
     *
     * @param work what the turn did; with more than 0 there is no wait.
     * @param longestNs the caller has something else to do then.
     */
    public void idle(final int work, final long longestNs) {
        callersLongestNs = longestNs;
        idle.idle(work);
    }

    /** Ends the wait of the thread in {@link #idle}, or its next one; any thread. */
    public void wake() {
        driver.wake();
    }

    /**
     * Works until the condition holds. @return whether it did within the limit.
     *
     * @param condition looked at after each turn.
     */
    public boolean workUntil(final BooleanSupplier condition, final long limitNs) {
        final long endNs = clock.nanoTime() + limitNs;
        int work = doWork();
        while (!condition.getAsBoolean()) {
            final long leftNs = endNs - clock.nanoTime();
            if (leftNs <= 0 || Thread.currentThread().isInterrupted()) {
                return false;
            }
            idle(work, leftNs);
            work = doWork();
        }
        return true;
    }

    DutyCycle newDutyCycle() {
        return driver.newDutyCycle();
    }

    /**
     * Returns the time until the next turn is due, for a thread that does not call {@link #idle}.
     */
    long untilDueNs() {
        callersLongestNs = Long.MAX_VALUE;
        return ClientDriver.boundWaitNs(longestWaitNs());
    }

    private long longestWaitNs() {
        if (isPressed()) {
            return Math.min(callersLongestNs, PRESSED_WAIT_NS);
        }
        final long wakeNs = Math.min(protocol.nextWakeNs(), nowNs + LONGEST_WAIT_NS);
        return Math.max(0, Math.min(callersLongestNs, wakeNs - clock.nanoTime()));
    }

    /** Whether something is to be tried again soon, though nothing may arrive until then. */
    private boolean isPressed() {
        return !link.isSettled() || protocol.nextWakeNs() == Long.MIN_VALUE;
    }

    private int work() {
        int work = receive();
        if (aeron.isClosed()) {
            // The media driver is gone, or this thread paused for too long: nothing can be sent any
            // more.
            closeAsked = true;
            return 1;
        }
        work += protocol.poll(nowNs);
        watchSilence();
        return work;
    }

    /**
     * After a pause of this thread what has come is heard before deadlines are judged: the result
     * of a call that seems late may be there already. More than a receive window can't have come
     * from one peer.
     */
    private int receive() {
        final long lastNs = nowNs;
        int work = receiveOnce();
        if (nowNs - lastNs >= PAUSE_NS) {
            int received = work;
            for (int i = 1; i < MAX_ROUNDS && received > 0 && !aeron.isClosed(); i++) {
                received = receiveOnce();
                work += received;
            }
        }
        return work;
    }

    private int receiveOnce() {
        hasOffered &= !driver.isRunByPeer();
        final int driversWork = driver.runDriver();
        nowNs = clock.nanoTime();
        final int work = driversWork + link.poll(nowNs);
        return aeron.isClosed() ? work : work + connections.poll(nowNs) + bulk.poll(nowNs);
    }

    /**
     * @return whether the balancer has answered on the current session.
     */
    public boolean isReady() {
        return protocol.isReady();
    }

    boolean isSettled() {
        return link.isSettled();
    }

    public boolean isClosed() {
        return closed;
    }

    /**
     * @return whether there is no session because the cell has none left for callers.
     */
    public boolean isTurnedAway() {
        return !link.isConnected() && link.sessionsTaken();
    }

    /**
     * Why the cell does not let this client call, for its key, and what to do; empty: it does, or
     * has not said.
     */
    public String refusal() {
        return protocol.notAllowed();
    }

    /**
     * @return the clock of all times of this client: monotonic, in nanoseconds.
     */
    public long nanoTime() {
        return clock.nanoTime();
    }

    public long openCalls() {
        return protocol.openCalls();
    }

    /**
     * @return client id issued by the balancer, 0: none yet.
     */
    public long clientId() {
        return protocol.clientId();
    }

    /**
     * @return the newest leadership term heard of, {@link Long#MIN_VALUE}: none.
     */
    public long leadershipTerm() {
        return protocol.highestTerm();
    }

    public ClientCounters counters() {
        return protocol.counters();
    }

    /**
     * @return messages from balancer or workers that were dropped because they were not sound.
     */
    public long malformed() {
        return link.malformed() + protocol.malformed() + connections.tooLong() + bulk.tooLong();
    }

    /**
     * @return exceptions thrown by the listener.
     */
    public long listenerErrors() {
        return listener.errors();
    }

    /**
     * @return sessions opened so far.
     */
    public long sessions() {
        return link.sessions();
    }

    /**
     * @return attempts to open a session that failed so far.
     */
    public long failedAttempts() {
        return link.failedAttempts();
    }

    /**
     * @return what the last failed attempt to connect said, empty: none failed.
     */
    public String lastFailure() {
        return link.lastFailure();
    }

    /**
     * Ends every open call as far as its end is known, says goodbye, and frees everything; called
     * by a listener, at the end of the {@link #doWork} that told it.
     */
    @Override
    public void close() {
        if (working) {
            closeAsked = true; // what is being polled must not be freed
            return;
        }
        if (closed) {
            return;
        }
        closed = true;
        nowNs = clock.nanoTime();
        protocol.close(nowNs);
        final long limitNs = nowNs + GOODBYE_LIMIT_NS;
        while (!protocol.isClosed() && !aeron.isClosed() && nowNs < limitNs) {
            link.poll(nowNs);
            protocol.poll(nowNs);
            driver.wakeDriver();
            Thread.onSpinWait();
            nowNs = clock.nanoTime();
        }
        CloseHelper.quietCloseAll(connections, bulk, link, driver);
    }

    /**
     * A session can be closed without a word reaching us, and a leader that is cut off or stopped
     * takes what is sent to it: then nobody answers, and another session is sought beside this one.
     */
    private void watchSilence() {
        if (!link.isConnected()) {
            silence.heard();
        } else if (silence.isTooLong(nowNs)) {
            link.seek(nowNs);
        }
    }

    /** Up to a quarter more for each client, so that many of them do not connect at once. */
    private long silenceLimitNs() {
        final long limitNs = ctx.silenceLimitNs();
        return limitNs + Long.remainderUnsigned(ctx.entropy().getAsLong(), limitNs / 4 + 1);
    }

    private void heard() {
        silence.heard();
        link.heard();
    }

    private static void checkName(final String what, final String name) {
        final int length = name == null ? 0 : name.getBytes(StandardCharsets.UTF_8).length;
        if (length < 1 || length > LONGEST_NAME) {
            throw new IllegalArgumentException(
                    what + " must be 1 to " + LONGEST_NAME + " bytes: " + name);
        }
    }

    private final class LinkHandler implements ClusterLinkHandler {
        @Override
        public void onConnected(
                final long timeNs, final long clusterSessionId, final long leadershipTermId) {
            silence.heard();
            protocol.onSessionConnected(timeNs, clusterSessionId);
        }

        @Override
        public void onDisconnected(final long timeNs) {
            protocol.onSessionLost(timeNs);
        }

        @Override
        public void onSessionLimit(final long timeNs) {
            protocol.onSessionLimit(timeNs);
        }

        @Override
        public void onRefused(final long timeNs, final String advice) {
            protocol.onRefused(timeNs, advice);
        }

        @Override
        public void onNewLeader(final long timeNs, final long leadershipTermId) {
            heard();
            protocol.onNewLeader(timeNs, leadershipTermId);
        }

        @Override
        public void onMessage(
                final long timeNs,
                final int templateId,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            heard();
            protocol.onBalancerMessage(timeNs, buffer, offset);
        }
    }

    private final class Output implements ClientOutput {
        @Override
        public boolean sendToBalancer(
                final DirectBuffer message, final int length, final boolean isQuestion) {
            hasOffered = true;
            final boolean sent = link.offer(message, 0, length);
            if (sent && isQuestion) {
                silence.asked(nowNs);
            }
            return sent;
        }

        @Override
        public boolean sendRun(final Placement placement, final Object attachment) {
            final PayloadSource payload = (PayloadSource) attachment;
            listener.onPayloadLeaves(payload, placement);
            hasOffered = true;
            return runs.run(
                    nowNs,
                    placement,
                    payload.payloadBuffer(),
                    payload.payloadOffset(),
                    payload.payloadLength());
        }

        @Override
        public int versionOf(final Placement placement) {
            return connections.versionOf(nowNs, placement);
        }

        @Override
        public boolean sendOpenRun(
                final Placement placement,
                final Object attachment,
                final InvokeRequest request,
                final long payloadId) {
            final PayloadSource payload = (PayloadSource) attachment;
            listener.onPayloadLeaves(payload, placement);
            hasOffered = true;
            return runs.openRun(
                    nowNs,
                    placement,
                    request,
                    payloadId,
                    payload.payloadBuffer(),
                    payload.payloadOffset());
        }

        @Override
        public boolean hasBulkRoom(final Placement placement) {
            return bulk.hasRoom(nowNs, placement);
        }

        @Override
        public boolean sendBulk(final Placement to, final DirectBuffer message, final int length) {
            hasOffered = true;
            return bulk.offer(nowNs, to.endpoint, to.incarnation, message, length);
        }

        @Override
        public void viewPayload(final Object attachment, final DirectBuffer view) {
            final PayloadSource payload = (PayloadSource) attachment;
            view.wrap(payload.payloadBuffer(), payload.payloadOffset(), payload.payloadAvailable());
        }

        @Override
        public void resultBegins(
                final Object attachment, final String contentType, final int version) {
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
            hasOffered = true;
            return runs.resultAck(nowNs, placement);
        }

        @Override
        public void invocationKnown(
                final long callId, final Object attachment, final long invocationId) {
            listener.onInvocationKnown(callId, (PayloadSource) attachment, invocationId);
        }

        @Override
        public void callEnded(final CallOutcome outcome) {
            listener.onCallEnded(outcome);
        }
    }
}
