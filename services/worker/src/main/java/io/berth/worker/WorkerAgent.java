package io.berth.worker;

import io.aeron.Aeron;
import io.berth.client.transport.BalancerSession;
import io.berth.client.transport.ClusterLink;
import io.berth.client.transport.ClusterLinkContext;
import io.berth.client.transport.LocalWorker;
import io.berth.client.transport.Login;
import io.berth.client.transport.PeerLinks;
import io.berth.tls.IssuedCertificate;
import io.berth.transport.DutyCycle;
import io.berth.transport.WaitingIdleStrategy;
import io.berth.wire.StartProblemText;
import io.berth.worker.history.History;
import io.berth.worker.load.LoadMeter;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.protocol.HaltReason;
import io.berth.worker.protocol.RegistrationState;
import io.berth.worker.protocol.SandboxListener;
import io.berth.worker.protocol.ServerOffer;
import io.berth.worker.protocol.WorkerObserver;
import io.berth.worker.protocol.WorkerProtocol;
import io.berth.worker.sandbox.ActiveSandbox;
import io.berth.worker.sandbox.HandlerSource;
import io.berth.worker.sandbox.SandboxHost;
import io.berth.worker.sandbox.StartProblem;
import io.berth.worker.transport.BalancerAdapter;
import io.berth.worker.transport.KeyIntroduction;
import io.berth.worker.transport.KeyVerifier;
import io.berth.worker.transport.PayloadServer;
import io.berth.worker.transport.WorkerTransport;
import io.berth.worker.usage.Tallies;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The worker's main loop, run by whichever thread holds its duty cycle. It drives the media driver,
 * the Aeron client, the balancer session, payloads, sandboxes and the protocol. Only {@link
 * #requestDrain} and {@link #relabel} may be called from another thread.
 */
public final class WorkerAgent implements Agent {
    private static final long PUBLISH_INTERVAL_NS = 100_000_000L;

    /** The interval for publishing counters while the worker is idle. */
    private static final long REST_PUBLISH_INTERVAL_NS = 250_000_000L;

    /** The longest idle wait, well below the session's keep-alive interval of about a second. */
    static final long LONGEST_WAIT_NS = 250_000_000L;

    /**
     * The timeout of an urgent connection attempt. An attempt that a node ignores must not outlast
     * the balancer's short grace period, which ends 5.5 s after the last response. The worker
     * starts to reconnect 2.7 s after that response.
     */
    private static final long HASTY_ATTEMPT_NS = 1_000_000_000L;

    private final NanoClock clock = SystemNanoClock.INSTANCE;
    private final AgentInvoker driver;
    private final Aeron aeron;
    private final AtomicLong errors;
    private final String name;
    private final WorkerTransport transport;
    private final WorkerProtocol protocol;
    private final SandboxHost sandboxes;
    private final Runnable waker;
    private final BalancerSession link;
    private final KeyVerifier verifier;
    private final KeyIntroduction introduction;
    private final PayloadServer payloads;
    private final WorkerCounters counters;
    private final Predicate<StartProblem> teller = this::tell;
    private final AtomicReference<List<String>> newLabels = new AtomicReference<>();

    private Supplier<IssuedCertificate> certificate;
    private LoadMeter meter;
    private Tallies tallies;
    private SandboxListener sandboxListener;
    private volatile boolean drainRequested;
    private HaltReason haltReason;
    private boolean hasNews;
    private long publishedNs;

    /** Creates an agent without history, function logs or process sandboxes. */
    public WorkerAgent(
            final WorkerContext context,
            final AgentInvoker driver,
            final Aeron aeron,
            final AtomicLong errors,
            final Consumer<String> log) {
        this(
                context,
                driver,
                aeron,
                errors,
                log,
                History.NONE,
                () -> {},
                null,
                null,
                ClusterLink::new);
    }

    /**
     * @param driver the invoker of the embedded media driver.
     * @param aeron a client that uses an invoker.
     * @param errors incremented by the error handler of the driver and the client.
     * @param log receives log lines from any thread.
     * @param history records this worker's actions; the caller closes it.
     * @param waker wakes the worker's thread; called from any thread.
     * @param functionLogs receives function output, or null to use the worker's output.
     * @param processes starts function processes, or null if this worker runs none.
     */
    public WorkerAgent(
            final WorkerContext context,
            final AgentInvoker driver,
            final Aeron aeron,
            final AtomicLong errors,
            final Consumer<String> log,
            final History history,
            final Runnable waker,
            final FunctionLogs functionLogs,
            final ActiveSandbox.Starter processes,
            final BalancerSession.Factory links) {
        this.driver = driver;
        this.aeron = aeron;
        this.errors = errors;
        this.waker = waker;
        sandboxes = new SandboxHost(clock, context.codeDir(), log, waker, functionLogs, processes);
        final RepeatsLeftOut balancerLog = new RepeatsLeftOut(log);
        name = context.settings().name();
        transport = new WorkerTransport(clock, reason -> haltReason = reason, balancerLog::accept);
        verifier = new KeyVerifier(context.keys(), name);
        final Login login = new Login(false, context::identity);
        final SecureRandom random = new SecureRandom();
        protocol =
                new WorkerProtocol(
                        context.settings(),
                        transport,
                        sandboxes,
                        verifier,
                        random::nextLong,
                        history == History.NONE
                                ? WorkerObserver.NONE
                                : new WorkerRecorder(history, context.settings().name()));
        payloads =
                new PayloadServer(
                        aeron, protocol, clock, context.endpoint().bound(), context.maxCallers());
        introduction =
                new KeyIntroduction(
                        new BalancerAdapter(protocol),
                        context.keys(),
                        name,
                        balancerLog::accept,
                        login::identity,
                        verifier);
        link =
                links.open(
                        new ClusterLinkContext()
                                .aeron(aeron)
                                .ingressEndpoints(context.ingressEndpoints())
                                .egressAddress(context.endpoint().home())
                                .credentialsSupplier(login)
                                .pausesNs(context.pausesNs())
                                .hastyAttemptNs(HASTY_ATTEMPT_NS)
                                .errorHandler(balancerLog),
                        introduction);
        transport.connect(link, payloads);
        introduction.connect(link, () -> link.reconnect(clock.nanoTime()));
        counters = new WorkerCounters(aeron, protocol, payloads, link, errors::get);
        sandboxListener = protocol;
    }

    /** Enables load measurement. Must be called before the first {@link #doWork}. */
    void measureBy(final LoadMeter newMeter) {
        meter = newMeter;
        sandboxListener = meter.observing(protocol);
        sandboxes.measureBy(meter);
    }

    /**
     * Serves the clients in this process. {@code onHandler} runs at the first in-process function.
     */
    void serve(final LocalWorker clients, final DutyCycle cycle, final Runnable onHandler) {
        transport.rest = cycle.newRest();
        payloads.serve(clients);
        sandboxes.onFirstHandler(onHandler);
    }

    /**
     * Accepts callers' links. The worker opens its session only once it has a certificate, because
     * nobody could reach its sandboxes before. Must be called before the first {@link #doWork}.
     */
    public void serve(
            final PeerLinks peerLinks, final Supplier<IssuedCertificate> own, final DutyCycle cycle)
            throws IOException {
        payloads.serve(peerLinks.payloads(), own);
        certificate = own;
        transport.rest = cycle.newRest();
    }

    /**
     * Sets where in-process functions come from. Must be called before the first {@link #doWork}.
     */
    void loadHandlersFrom(final HandlerSource source) {
        sandboxes.loadHandlersFrom(source);
    }

    /** Sets what the worker offers as a server. Must be called before the first {@link #doWork}. */
    void offer(final List<ServerOffer> offers) {
        protocol.offer(offers);
    }

    /**
     * Offers to forward calls to attached servers. Must be called before the first {@link #doWork}.
     */
    void forwardBy(final ActiveSandbox.Starter forwarder) {
        sandboxes.forwardBy(forwarder);
        offer(List.of(ServerOffer.FORWARDING));
    }

    /** Enables metering. Must be called before the first {@link #doWork}. */
    void countBy(final Tallies newTallies) {
        tallies = newTallies;
        protocol.meterBy(tallies);
    }

    /** Runs the media driver and reads its streams. Returns the work count. */
    private int pollAeron() {
        final int driven = driver.invoke();
        final long nowNs = clock.nanoTime();
        int work =
                lacksCertificate()
                        ? aeron.conductorAgentInvoker().invoke()
                        : link.poll(nowNs) + introduction.poll(nowNs);

        if (aeron.isClosed()) {
            // A closed Aeron client never recovers, so the process must exit.
            throw new IllegalStateException(
                    "the Aeron client is closed: this process was paused for too long, or its"
                            + " media driver failed");
        }
        work += payloads.poll();
        hasNews |= work > 0;
        transport.rest.ran(nowNs, driven + work);
        return driven + work;
    }

    private boolean lacksCertificate() {
        return certificate != null && certificate.get() == null;
    }

    @Override
    public int doWork() {
        final boolean rests = transport.rest.mayContinue(clock.nanoTime()) && link.isSettled();
        final int work = (rests ? 0 : pollAeron()) + payloads.pollLocal();
        hasNews |= payloads.pollLinks() > 0;
        long nowNs = clock.nanoTime();
        if (meter != null) {
            meter.poll(nowNs, protocol.load());
        }
        final int notices = sandboxes.poll(nowNs, sandboxListener);
        sandboxes.startProblems(teller);
        nowNs = clock.nanoTime();
        if (drainRequested) {
            protocol.drain(nowNs);
        }
        if (newLabels.get() != null) {
            protocol.relabel(nowNs, newLabels.getAndSet(null));
        }
        final int due = protocol.poll(nowNs);
        payloads.flushLinks();
        if (tallies != null) {
            tallies.poll(nowNs);
        }
        hasNews |= notices + due > 0;
        if (nowNs - publishedNs >= (hasNews ? PUBLISH_INTERVAL_NS : REST_PUBLISH_INTERVAL_NS)) {
            counters.publish(nowNs);
            publishedNs = nowNs;
            hasNews = false;
        }
        // A result for a client in this process leaves nothing for a further turn.
        return work + due + (transport.rest.isBusy() ? 1 : rests ? 0 : notices);
    }

    /** Returns how long the worker's thread may wait while idle. Worker thread only. */
    public long longestWaitNs() {
        if (!link.isSettled() && !lacksCertificate()
                || introduction.isUnderWay()
                || drainRequested) {
            return WaitingIdleStrategy.SHORT_NS;
        }
        final long nowNs = clock.nanoTime();
        final long mostNs =
                tallies == null ? LONGEST_WAIT_NS : tallies.untilDueNs(nowNs, LONGEST_WAIT_NS);
        return protocol.untilDueNs(nowNs, sandboxes.untilDueNs(nowNs, mostNs));
    }

    private boolean tell(final StartProblem problem) {
        return transport.startProblem(
                problem.functionId(),
                problem.functionVersion(),
                problem.isFinal(),
                StartProblemText.of(name, problem.text()));
    }

    @Override
    public String roleName() {
        return "berth-worker";
    }

    @Override
    public void onClose() {
        counters.publish(clock.nanoTime());
        link.close();
        payloads.close();
        counters.close();
        CloseHelper.quietClose(aeron);
    }

    /** Frees the ports of a worker that ends without {@link #onClose}. */
    void stopListening() {
        payloads.close();
    }

    /** Makes the worker report other labels. Thread safe. */
    void relabel(final List<String> labelsWithRuntimes) {
        newLabels.set(labelsWithRuntimes);
        waker.run();
    }

    /** Starts a graceful stop. Thread safe. */
    public void requestDrain() {
        drainRequested = true;
        waker.run();
    }

    /** See {@link SandboxHost#stopAll}. Worker thread only. */
    void stopSandboxes() {
        sandboxes.stopAll();
    }

    /** Returns the names of the functions that are running now. Worker thread only. */
    List<String> runningFunctions() {
        return sandboxes.runningFunctions();
    }

    /** Returns whether this worker is registered with the cluster. Worker thread only. */
    boolean isRegistered() {
        return protocol.state() == RegistrationState.REGISTERED;
    }

    /** Returns why the worker has halted, or null while it runs. Worker thread only. */
    public HaltReason haltReason() {
        return haltReason;
    }

    /** Returns how many session requests were sent to a node. Agent thread only. */
    public long logins() {
        return link.logins();
    }

    /** Returns the protocol, which only the worker's thread may read. */
    WorkerProtocol protocol() {
        return protocol;
    }

    KeyVerifier verifier() {
        return verifier;
    }

    WorkerCounters counters() {
        return counters;
    }
}
