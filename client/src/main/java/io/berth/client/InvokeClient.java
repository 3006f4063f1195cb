package io.berth.client;

import io.aeron.Aeron;
import io.aeron.exceptions.AeronException;
import io.berth.client.protocol.ClientCounters;
import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.LeaderContact;
import io.berth.client.protocol.LoanProtocol;
import io.berth.client.transport.BalancerSession;
import io.berth.client.transport.ClientDriver;
import io.berth.client.transport.ClusterLinkContext;
import io.berth.client.transport.ClusterLinkHandler;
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
 * The low-level client: single-threaded, callback-based, and allocation-free once warm. Its owner
 * must call {@link #doWork} at least every few milliseconds, and call all other methods from the
 * same thread. After a pause of more than 10 s the session is lost and the client reconnects.
 */
public final class InvokeClient implements AutoCloseable {
    private static final long GOODBYE_LIMIT_NS = 200_000_000L;
    private static final int LONGEST_NAME = 64;
    private static final String AERON_CLOSED =
            "its Aeron client was closed: by its owner, because the media driver has stopped, or because the client's thread paused for too long";

    /** After a pause this long, more messages may be pending than one poll receives. */
    private static final long PAUSE_NS = 50_000_000L;

    /** The longest idle wait; the session and connections need upkeep about once a second. */
    private static final long LONGEST_WAIT_NS = 200_000_000L;

    /**
     * The longest wait with open calls, because only a heartbeat reveals that the last datagram was
     * lost.
     */
    private static final long BUSY_WAIT_NS = 50_000_000L;

    private static final long PRESSED_WAIT_NS = 200_000L;

    /**
     * After this long, the peer is probably unreachable, and retries are {@link
     * #UNREACHABLE_WAIT_NS} apart unless a datagram arrives.
     */
    private static final long UNREACHABLE_AFTER_NS = 50_000_000L;

    private static final long UNREACHABLE_WAIT_NS = 2_000_000L;

    /** The maximum number of receive rounds after such a pause, before deadlines are checked. */
    private static final int MAX_ROUNDS = 32;

    private final InvokeClientContext ctx;
    private final SystemNanoClock clock = SystemNanoClock.INSTANCE;
    private final ClientDriver driver;
    private final IdleStrategy idle;
    private final Aeron aeron;
    private final BalancerSession link;
    private final ClientTransport transport;
    private final DutyCycle cycle;
    private final GuardedListener listener;

    private final ClientProtocol protocol;
    private final SilenceWatch silence;
    private long nowNs;
    private boolean wasPressed;
    private long pressedSinceNs;
    private long callersLongestNs;

    private boolean working;
    private boolean closeAsked;
    private boolean closed;

    private InvokeClient(final InvokeClientContext context) {
        ctx = context.clone().conclude();
        listener = new GuardedListener(ctx.listener(), ctx.errorHandler());
        nowNs = clock.nanoTime();
        silence = new SilenceWatch(ctx);
        transport = new ClientTransport(ctx, listener, silence, () -> nowNs);
        protocol = new ClientProtocol(ctx.settings(), transport, ctx.entropy());
        driver = driver();
        cycle = driver.newDutyCycle();
        idle = driver.newPeersStrategy(this::longestWaitNs);
        aeron = driver.aeron();
        try {
            link =
                    ctx.links()
                            .open(
                                    new ClusterLinkContext()
                                            .aeron(aeron)
                                            .links(driver.links())
                                            .ingressEndpoints(ctx.ingressEndpoints())
                                            .egressAddress(ctx.egressAddress())
                                            .credentialsSupplier(ctx.credentialsSupplier())
                                            .pausesNs(ctx.pausesNs())
                                            .errorHandler(ctx.errorHandler()),
                                    new LinkHandler());
            transport.open(aeron, driver.links(), link, protocol, cycle);

        } catch (final RuntimeException ex) {
            driver.close();
            throw ex;
        }
    }

    /** Starts connecting. Calls may be made immediately, and wait until their deadlines. */
    public static InvokeClient connect(final InvokeClientContext context) {
        JdkAccess.require();
        return new InvokeClient(context);
    }

    private ClientDriver driver() {
        if (ctx.aeron() != null) {
            return ClientDriver.sharing(ctx.aeron());
        }
        return ctx.runsDriver() && ctx.aeronDirectoryName() == null
                ? ClientDriver.launchOnOneThread(
                        ctx.ingressEndpoints(), ctx.linkChoice(), ctx.errorHandler())
                : ClientDriver.launch(
                        ctx.aeronDirectoryName(),
                        ctx.ingressEndpoints(),
                        false,
                        ctx.errorHandler());
    }

    /** Returns a handle for {@link InvokeRequest#functionHandle}. Request it once and keep it. */
    public int function(final String tenant, final String name) {
        checkName("tenant", tenant);
        if (!Qualifier.isPossibleFunction(name)) {
            checkName("function name", name);
        }
        return protocol.function(tenant, name);
    }

    /** Like {@link #function} for a full name table: takes over the handle of an unused name. */
    int replaceFunction(final String tenant, final String name) {
        return protocol.replaceFunction(tenant, name);
    }

    /**
     * Starts a call. Its outcome may be reported before this method returns.
     *
     * @param request is copied, so it may be reused after this returns.
     * @param payload is returned with the outcome; its bytes must not change until then.
     * @return the call's id, for {@link #cancel}.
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

    /** Runs one duty cycle and returns the amount of work done. On 0, wait with {@link #idle}. */
    public int doWork() {
        if (closed) {
            return 0;
        }
        working = true;
        try {
            final int work = work();
            transport.flushLinks();
            if (transport.hasOffered || !driver.isRunByPeer() && (work > 0 || isPressed())) {
                transport.hasOffered = false;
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
     * Waits after an empty duty cycle until a message arrives, a timer is due or {@link #wake} is
     * called. The caller of {@link #doWork} may use its own idle strategy instead.
     *
     * @param work the result of {@link #doWork}; if it is above 0, this returns immediately.
     * @param longestNs the maximum wait.
     */
    public void idle(final int work, final long longestNs) {
        callersLongestNs = longestNs;
        idle.idle(work);
    }

    /** Wakes the thread from its current or next {@link #idle}. Any thread may call this. */
    public void wake() {
        driver.wake();
    }

    /** Runs duty cycles until the condition holds. Returns false on timeout or interruption. */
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

    /** Records why the client must close, for the outcomes of its remaining calls. */
    void onFailure(final String cause) {
        transport.failure = "the client has failed: " + cause;
    }

    /** Returns why the client has stopped by itself, or "". */
    String failure() {
        return ctx.namesProblems() ? transport.failure : "";
    }

    void attach(final LoanProtocol loans) {
        protocol.attach(loans);
    }

    DutyCycle dutyCycle() {
        return cycle;
    }

    /**
     * Returns the time until the next duty cycle, for a thread that does not call {@link #idle}.
     */
    long untilDueNs() {
        callersLongestNs = Long.MAX_VALUE;
        return ClientDriver.boundWaitNs(longestWaitNs());
    }

    private long longestWaitNs() {
        if (!wasPressed) {
            pressedSinceNs = nowNs;
        }
        wasPressed = isPressed();
        if (wasPressed) {
            return Math.min(
                    callersLongestNs,
                    nowNs - pressedSinceNs < UNREACHABLE_AFTER_NS
                            ? PRESSED_WAIT_NS
                            : UNREACHABLE_WAIT_NS);
        }
        final long wakeNs =
                Math.min(
                        protocol.nextWakeNs(),
                        nowNs + (protocol.openCalls() > 0 ? BUSY_WAIT_NS : LONGEST_WAIT_NS));
        return Math.max(0, Math.min(callersLongestNs, wakeNs - clock.nanoTime()));
    }

    /** Whether something must be retried soon, even if no message arrives to wake the thread. */
    private boolean isPressed() {
        return !link.isSettled() || protocol.nextWakeNs() == Long.MIN_VALUE;
    }

    private int work() {
        int work = receive();
        if (aeron.isClosed()) {
            closeAsked = true;
            final AeronException lost =
                    new AeronException(AERON_CLOSED, AeronException.Category.FATAL);
            onFailure(AERON_CLOSED);
            ctx.errorHandler().onError(lost);
            return 1;
        }
        work += protocol.poll(nowNs);
        watchSilence();
        return work;
    }

    /**
     * Receives messages. After a pause it drains the backlog before deadlines are checked, because
     * the result of a call that seems late may already be there. The backlog of each peer is at
     * most one receive window.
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
        nowNs = clock.nanoTime();
        if (transport.rest.mayContinue(nowNs) && link.isSettled()) {
            return transport.pollLocal();
        }
        transport.hasOffered &= !driver.isRunByPeer();
        int work = driver.runDriver();
        nowNs = clock.nanoTime();
        work += link.poll(nowNs);
        if (aeron.isClosed()) {
            return work;
        }
        work += transport.poll();
        transport.rest.ran(nowNs, work + (transport.hasOffered ? 1 : 0));
        return work + transport.pollLocal();
    }

    /** Whether the cluster has accepted this client on the current session. */
    public boolean isReady() {
        return protocol.isReady();
    }

    boolean isLeaderSilent() {
        return silence.isTooLong(nowNs);
    }

    public boolean isClosed() {
        return closed;
    }

    /** Whether the client has no session because the cluster is at its limit for callers. */
    public boolean isTurnedAway() {
        return !link.isConnected() && link.sessionsTaken();
    }

    /** Returns why the cluster refuses this client's key, with the remedy, or an empty string. */
    public String refusal() {
        return protocol.notAllowed();
    }

    /** Returns the monotonic clock that all of this client's times use. */
    public long nanoTime() {
        return clock.nanoTime();
    }

    public long openCalls() {
        return protocol.openCalls();
    }

    /** Returns the id that the cluster assigned to this client, or 0 if it has none yet. */
    public long clientId() {
        return protocol.clientId();
    }

    /** Returns the highest leadership term seen, or {@link Long#MIN_VALUE} if none. */
    public long leadershipTerm() {
        return protocol.highestTerm();
    }

    LeaderContact leaderContact() {
        return protocol.leaderContact();
    }

    boolean isCutOff() {
        return protocol.isCutOff();
    }

    public ClientCounters counters() {
        return protocol.counters();
    }

    /** Returns the number of malformed messages from the cluster and workers that were dropped. */
    public long malformed() {
        return link.malformed() + protocol.malformed() + transport.tooLong();
    }

    /** Returns the number of exceptions that the listener has thrown. */
    public long listenerErrors() {
        return listener.errors();
    }

    /** Returns the number of sessions opened so far. */
    public long sessions() {
        return link.sessions();
    }

    /** Returns the number of failed attempts to open a session. */
    public long failedAttempts() {
        return link.failedAttempts();
    }

    /** Returns the error of the last failed connection attempt, or an empty string. */
    public String lastFailure() {
        return link.lastFailure();
    }

    /**
     * Finishes all open calls as NOT_RUN or UNKNOWN, disconnects and frees all resources. If a
     * listener calls it, it takes effect at the end of the current {@link #doWork}.
     */
    @Override
    public void close() {
        if (working) {
            closeAsked = true; // resources must not be freed while they are being polled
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
        CloseHelper.quietCloseAll(transport, link, driver);
    }

    /**
     * Opens a second session if the leader stays silent. The first may have been closed unnoticed,
     * or may lead to a partitioned or paused leader that accepts messages but never responds.
     */
    private void watchSilence() {
        if (!link.isConnected()) {
            silence.heard();
        } else if (silence.callsForNewSession(nowNs)) {
            link.seek(nowNs);
        }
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
}
