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
import io.berth.worker.repeat.AttemptLedger;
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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The worker's main loop, run by whichever thread holds its duty cycle. It drives the media driver,
 * the Aeron client, the balancer session, payloads, sandboxes and the protocol. Another thread may
 * call only the methods that are marked as thread safe.
 */
final class WorkerAgent {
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
    private final AgentInvoker invoker;
    private final Aeron aeron;
    private final DutyCycle cycle;
    private final PeerLinks links;
    private final String name;
    private final WorkerTransport transport;
    private final WorkerProtocol protocol;
    private final SandboxHost sandboxes;
    private final BalancerSession link;
    private final KeyVerifier verifier;
    private final KeyIntroduction introduction;
    private final PayloadServer payloads;
    private final WorkerCounters counters;
    private final LoadMeter meter;
    private final Tallies tallies;
    private final SandboxListener sandboxListener;
    private final Predicate<StartProblem> teller = this::tell;
    private final AtomicReference<List<String>> newLabels = new AtomicReference<>();

    private Supplier<IssuedCertificate> certificate;
    private volatile boolean drainRequested;
    private volatile boolean isAbandoned;
    private HaltReason haltReason;
    private boolean hasNews;
    private long publishedNs;

    /** What the kinds of workers differ in. The creator closes these parts. */
    static final class Parts {
        History history = History.NONE;
        BalancerSession.Factory session = ClusterLink::new;

        /** What the worker offers as a server. */
        List<ServerOffer> offers = List.of();

        /** Null for the jars of this host. */
        HandlerSource handlers;

        /** Null if functions print to the worker's output. */
        FunctionLogs logs;

        // The worker does without each of these that is null.
        ActiveSandbox.Starter processes;
        ActiveSandbox.Starter forwarder;
        LoadMeter meter;
        Tallies tallies;
        AttemptLedger attempts;
    }

    /**
     * Assembles a worker of any kind.
     *
     * @param log receives log lines from any thread.
     */
    WorkerAgent(
            final WorkerContext context,
            final WorkerDriver driver,
            final Parts parts,
            final Consumer<String> log) {
        aeron = driver.aeron();
        invoker = aeron.context().driverAgentInvoker();
        cycle = driver.cycle();
        links = driver.links();
        meter = parts.meter;
        tallies = parts.tallies;
        sandboxes =
                new SandboxHost(
                        clock, context.codeDir(), log, cycle::wake, parts.logs, parts.processes);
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
                        parts.history == History.NONE
                                ? WorkerObserver.NONE
                                : new WorkerRecorder(parts.history, name));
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
                parts.session.open(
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
        counters = new WorkerCounters(aeron, protocol, payloads, link, driver::errors);
        sandboxListener = meter == null ? protocol : meter.observing(protocol);
        connect(parts);
    }

    private void connect(final Parts parts) {
        protocol.offer(parts.offers);
        sandboxes.forwardBy(parts.forwarder);
        sandboxes.measureBy(meter);
        if (parts.handlers != null) {
            sandboxes.loadHandlersFrom(parts.handlers);
        }
        if (tallies != null) {
            protocol.meterBy(tallies);
        }
        if (parts.attempts != null) {
            protocol.admitBy(parts.attempts);
        }
    }

    /**
     * Serves the clients in this process. {@code onHandler} runs at the first in-process function.
     */
    void serve(final LocalWorker clients, final Runnable onHandler) {
        transport.rest = cycle.newRest();
        payloads.serve(clients);
        sandboxes.onFirstHandler(onHandler);
    }

    /**
     * Accepts callers' links, if they are on. The worker opens its session only once it has a
     * certificate, because nobody could reach its sandboxes before. Must be called before the first
     * {@link #doWork}.
     */
    void acceptLinks(final Supplier<IssuedCertificate> own) throws IOException {
        if (links != null) {
            payloads.serve(links.payloads(), own);
            certificate = own;
            transport.rest = cycle.newRest();
        }
    }

    /**
     * Runs the duty cycle until the worker halts.
     *
     * @param onReady runs once, when the worker is registered for the first time.
     */
    void run(final IdleStrategy idle, final Runnable onReady) {
        cycle.run(new Duty(idle, onReady));
    }

    private final class Duty implements DutyCycle.Duty {
        private final IdleStrategy idle;
        private final Runnable onReady;
        private boolean isReady;

        Duty(final IdleStrategy idle, final Runnable onReady) {
            this.idle = idle;
            this.onReady = onReady;
        }

        @Override
        public int doWork() {
            final int work = WorkerAgent.this.doWork();
            if (!isReady && isRegistered()) {
                isReady = true;
                onReady.run();
            }
            return work;
        }

        @Override
        public void idle(final int work) {
            idle.idle(work);
        }

        @Override
        public long longestWaitNs() {
            return WorkerAgent.this.longestWaitNs();
        }

        @Override
        public boolean isOver() {
            return haltReason != null || isAbandoned;
        }
    }

    /** Runs the media driver and reads its streams. Returns the work count. */
    private int pollAeron() {
        final int driven = invoker.invoke();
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

    int doWork() {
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
    long longestWaitNs() {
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

    void onClose() {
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
        cycle.wake();
    }

    /** Starts a graceful stop. Thread safe. */
    void requestDrain() {
        drainRequested = true;
        cycle.wake();
    }

    /** Ends {@link #run} without a drain. Thread safe. */
    void abandon() {
        isAbandoned = true;
        cycle.wake();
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
    HaltReason haltReason() {
        return haltReason;
    }

    /** Returns how many session requests were sent to a node. Agent thread only. */
    long logins() {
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

    /** Logs the first line of each error, and suppresses consecutive duplicates. */
    private static final class RepeatsLeftOut implements ErrorHandler {
        private final Consumer<String> log;
        private String last = "";

        RepeatsLeftOut(final Consumer<String> log) {
            this.log = log;
        }

        @Override
        public void onError(final Throwable problem) {
            final String text = String.valueOf(problem.getMessage());
            final int end = text.indexOf('\n');
            accept(end < 0 ? text : text.substring(0, end));
        }

        /** Logs a line unless it differs from the previous line only in its numbers. */
        void accept(final String line) {
            final String kind = line.replaceAll("\\d+", "#");
            if (!kind.equals(last)) {
                last = kind;
                log.accept("balancer: " + line);
            }
        }
    }
}
