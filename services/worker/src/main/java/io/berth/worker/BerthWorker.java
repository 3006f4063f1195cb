package io.berth.worker;

import io.berth.client.warmup.CallWarmUp;
import io.berth.config.ConfigurationException;
import io.berth.config.OldGeneration;
import io.berth.config.OpenJars;
import io.berth.config.ProcessLog;
import io.berth.config.SpawnHelper;
import io.berth.control.AnyNode;
import io.berth.control.CertificateRequest;
import io.berth.control.NodeListWatch;
import io.berth.control.SelfRestart;
import io.berth.control.activity.ActivityQuery;
import io.berth.logs.LogNote;
import io.berth.metrics.MetricsServer;
import io.berth.repeat.AttemptQuery;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.tls.ServerRole;
import io.berth.tls.TlsSettings;
import io.berth.transport.DriverSetup;
import io.berth.transport.DutyCycle;
import io.berth.transport.EpollLoop;
import io.berth.wire.KeyWatch;
import io.berth.wire.NodeProof;
import io.berth.worker.control.ControlTls;
import io.berth.worker.control.WorkerCertificate;
import io.berth.worker.control.WorkerControl;
import io.berth.worker.control.WorkerRoute;
import io.berth.worker.forward.Forwarder;
import io.berth.worker.history.History;
import io.berth.worker.history.HistoryDirectory;
import io.berth.worker.history.HistoryException;
import io.berth.worker.history.SourceKind;
import io.berth.worker.load.HostMemory;
import io.berth.worker.load.LoadMeter;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.logs.NotesRoute;
import io.berth.worker.protocol.HaltReason;
import io.berth.worker.protocol.ServerOffer;
import io.berth.worker.repeat.AttemptLedger;
import io.berth.worker.sandbox.HandlerOutput;
import io.berth.worker.sandbox.JarHandlers;
import io.berth.worker.sandbox.SandboxHost;
import io.berth.worker.usage.Metering;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * The worker's main class. Its only argument is the path of a properties file. SIGTERM drains the
 * worker. Exit codes: 0 graceful stop, 1 unexpected error, 2 invalid configuration, 3 port or
 * directory in use, 4 to 7 as in {@link HaltReason}, 8 a function called System.exit.
 */
public final class BerthWorker {
    private static final int UNEXPECTED = 1;
    private static final int USAGE = 2;
    private static final int ENDED_BY_FUNCTION = 8;
    private static final long HOOK_MARGIN_MS = 15_000;

    private final CountDownLatch done = new CountDownLatch(1);
    private volatile int exitCode = UNEXPECTED;
    private volatile boolean ended;

    private final SelfRestart restart;

    /** Null if the worker has its process to itself. */
    private final Companion companion;

    private BerthWorker(final Path settings, final ProcessLog log, final Companion companion) {
        this.companion = companion;
        restart =
                new SelfRestart(
                        settings,
                        file -> WorkerContext.load(file).tls().checked(),
                        () -> {
                            log.accept("exits for a rolling restart");
                            System.exit(0);
                        });
    }

    public static void main(final String[] args) {
        if (args.length != 1) {
            System.err.println("usage: BerthWorker <properties file>");
            System.exit(USAGE);
        }
        prepareProcess();
        runAndExit(Path.of(args[0]), null);
    }

    /** Applies the settings of the JVM that a worker needs. Call it first in a main method. */
    public static void prepareProcess() {
        SpawnHelper.avoid();
        OpenJars.hold();
        OldGeneration.limitGrowth();
        DriverSetup.readOnlyReadableSockets();
        // Netty's leak detector would record a stack trace for every 128th buffer.
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
    }

    /** Runs the worker until it ends, and then exits the process. {@code companion} may be null. */
    public static void runAndExit(final Path settings, final Companion companion) {
        final ProcessLog log = new ProcessLog(System.err, "berth worker");
        int code = UNEXPECTED;
        try {
            code = new BerthWorker(settings, log, companion).run(WorkerContext.load(settings, log));
        } catch (final WorkerStartException problem) {
            log.accept(problem.getMessage());
            code = problem.exitCode();
        } catch (final RuntimeException problem) {
            log.accept("did not start: " + problem.toString().lines().findFirst().orElse(""));
        }
        try {
            if (companion != null) {
                companion.beforeDrain();
                companion.beforeExit();
            }
        } finally {
            System.exit(code);
        }
    }

    private int run(final WorkerContext context) {
        final String process = "berth worker " + context.settings().name();
        final PrintStream out = System.out;
        final ProcessLog log = new ProcessLog(System.err, process);
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, problem) -> log.accept(thread.getName() + " ended: " + problem));
        useTls(context.tls());
        DriverSetup.forService(
                context.responsePorts().first(), context.responsePorts().last(), log);
        final WorkerMonitor monitor = new WorkerMonitor(context.settings().name());
        try (History history = history(context, log);
                NodeListWatch nodes = watchNodes(context, log);
                WorkerDriver driver = WorkerDriver.launch(context, log);
                MetricsServer http = serveMetrics(context, monitor, log);
                FunctionLogs logs = functionLogs(context, log);
                WorkerPlatform.Running platform = startPlatform(context, log);
                LoadMeter meter =
                        LoadMeter.start(
                                context.load(), platform.host(), driver.waiter()::wake, log);
                Metering metering = new Metering(platform.usage());
                Forwarder forwarder = new Forwarder(companion == null ? null : companion.loop());
                KeyWatch ignored = KeyWatch.start(context.keys(), log)) {
            final WorkerAgent.Parts parts = new WorkerAgent.Parts();
            parts.history = history;
            parts.logs = logs;
            parts.processes = platform.processes();
            parts.handlers = new JarHandlers(context.codeDir(), platform.storedJars());
            parts.forwarder = forwarder;
            parts.offers = List.of(ServerOffer.FORWARDING);
            parts.meter = meter;
            parts.tallies = metering.tallies();
            parts.attempts = new AttemptLedger(System::nanoTime);
            final WorkerAgent agent = new WorkerAgent(context, driver, parts, log);
            monitor.watch(metering);
            monitor.watch(agent.counters(), meter);
            connect(context, agent, driver.cycle(), platform, log);
            final Thread hook =
                    new Thread(() -> onShutdown(context, agent), "berth-worker-shutdown");
            Runtime.getRuntime().addShutdownHook(hook);
            try (ControlTls tls = tls(context, agent, driver, log);
                    WorkerControl control =
                            control(context, agent, parts, platform, metering, tls, log);
                    CallWarmUp warmUp =
                            CallWarmUp.start(
                                    context.warmUp(),
                                    () -> new WorkerCallPath(context.platform(), companion != null),
                                    agent.counters()::begun,
                                    log)) {
                finishStart(platform, agent, warmUp);
                exitCode =
                        work(
                                context.spins()
                                        ? new BusySpinIdleStrategy()
                                        : driver.newIdleStrategy(agent::longestWaitNs),
                                agent,
                                log,
                                new ProcessLog(out, process));
            }
        } finally {
            ended = true;
            done.countDown();
        }
        return exitCode;
    }

    /**
     * Lends the duty cycle to the event loop of the Runtime API, and lets a companion's calls in.
     */
    private void connect(
            final WorkerContext context,
            final WorkerAgent agent,
            final DutyCycle cycle,
            final WorkerPlatform.Running platform,
            final ProcessLog log) {
        if (!context.spins()) {
            (companion == null
                            ? platform.eventLoop()
                            : CompletableFuture.completedStage(companion.loop()))
                    .thenAccept(loop -> EpollLoop.offer(cycle, loop));
        }
        if (companion != null) {
            agent.serve(
                    companion.link(),
                    () ->
                            log.accept(
                                    "warning: an in-process function shares its heap with the front end, which"
                                            + " ends if that function exits or fills the heap; set up this host with --separate"));
            companion.link().open(context.endpoint().told(), cycle::wake);
        }
    }

    private void finishStart(
            final WorkerPlatform.Running platform,
            final WorkerAgent agent,
            final CallWarmUp warmUp) {
        platform.watchLabels(agent::relabel);
        platform.awaitHostCheck();
        warmUp.ready().join();
        if (companion != null) {
            companion.onStarted();
        }
    }

    private static MetricsServer serveMetrics(
            final WorkerContext context, final WorkerMonitor monitor, final ProcessLog log) {
        final AnyNode nodes = new AnyNode(context.ingressEndpoints(), context::identity);
        return MetricsServer.start(
                context.metrics(),
                monitor,
                CertificateRequest.source(nodes, ServerRole.WORKER, List.of()),
                log,
                WorkerStartException::missingResource);
    }

    private static void useTls(final TlsSettings tls) {
        try {
            ClusterTls.useInProcess(tls.checked());
        } catch (final ConfigurationException problem) {
            throw WorkerStartException.badConfiguration(problem.getMessage());
        }
    }

    /** Redirects System.out and System.err to the function logs. The worker's log is unaffected. */
    private static FunctionLogs functionLogs(final WorkerContext context, final ProcessLog log) {
        final FunctionLogs logs = new FunctionLogs(context.functionLogDir());
        try {
            logs.requireDirectory();
            final PrintStream stream = HandlerOutput.stream(logs);
            System.setOut(stream);
            System.setErr(stream);
        } catch (final IOException problem) {
            log.accept(
                    "function output goes to this log, with no size limit:"
                            + " berth.worker.function.log.dir="
                            + context.functionLogDir()
                            + " can't be written: "
                            + problem);
        }
        return logs;
    }

    private WorkerControl control(
            final WorkerContext context,
            final WorkerAgent agent,
            final WorkerAgent.Parts parts,
            final WorkerPlatform.Running platform,
            final Metering metering,
            final ControlTls tls,
            final ProcessLog log) {
        final Map<String, WorkerRoute> routes = new HashMap<>(platform.routes(parts.logs));
        routes.put(LogNote.PATH, new NotesRoute(parts.logs));
        routes.put(ActivityQuery.PATH, metering::answer);
        routes.put(SelfRestart.PATH, restart::answer);

        routes.put(AttemptQuery.PATH, parts.attempts::answer);
        return new WorkerControl(
                new InetSocketAddress(
                        context.endpoint().host(),
                        context.endpoint().port() + NodeProof.PORT_OFFSET),
                agent.verifier()::key,
                routes,
                tls,
                log);
    }

    /**
     * Starts to ask for a certificate, and accepts links with it if they are on. Returns null
     * without TLS.
     */
    static ControlTls tls(
            final WorkerContext context,
            final WorkerAgent agent,
            final WorkerDriver driver,
            final Consumer<String> log) {
        if (!context.tls().isOn()) {
            return null;
        }
        final ControlTls tls =
                new ControlTls(
                        context.tls().isRequired(),
                        new WorkerCertificate(
                                context.ingressEndpoints(),
                                context.settings().name(),
                                context.pairFile(),
                                driver.links() != null,
                                log));

        try {
            agent.acceptLinks(tls::certificate);
        } catch (final IOException problem) {
            tls.close();
            throw WorkerStartException.missingResource(
                    "%s: TCP port %s cannot be bound (%s): free it, or choose another berth.worker.endpoint"
                            .formatted(
                                    LinkSettings.KEY,
                                    context.endpoint().port() + LinkSettings.PORT_OFFSET,
                                    problem.getMessage()));
        }
        return tls;
    }

    private static NodeListWatch watchNodes(final WorkerContext context, final ProcessLog log) {
        return NodeListWatch.start(
                context.ingressEndpoints(),
                WorkerContext.ownFile(context.functionLogDir(), "nodes", context.settings().name()),
                log);
    }

    private static History history(final WorkerContext context, final ProcessLog log) {
        if (context.historyDir() == null) {
            return History.NONE;
        }
        try {
            return new HistoryDirectory(context.historyDir())
                    .open(SourceKind.WORKER, context.settings().name(), log);
        } catch (final HistoryException problem) {
            throw WorkerStartException.badConfiguration(
                    "berth.worker.history.dir: " + problem.getMessage());
        }
    }

    private static int work(
            final IdleStrategy idle,
            final WorkerAgent agent,
            final ProcessLog log,
            final ProcessLog out) {
        try {
            agent.run(idle, () -> out.accept("ready"));
            agent.onClose();
        } catch (final OutOfMemoryError problem) {
            log.accept(
                    "exiting: out of memory while these functions ran: "
                            + agent.runningFunctions());
            return UNEXPECTED;
        } catch (final RuntimeException | Error problem) {
            final StackTraceElement[] trace = problem.getStackTrace(); // the JVM may omit the trace
            log.accept("ends: " + problem + (trace.length == 0 ? "" : " at " + trace[0]));
            return UNEXPECTED;
        }
        final HaltReason reason = agent.haltReason();
        log.accept("ends: " + reason.text());
        return reason.exitCode();
    }

    /** Drains the worker on JVM shutdown (SIGTERM), then halts with the drain's exit code. */
    private void onShutdown(final WorkerContext context, final WorkerAgent agent) {
        if (ended) {
            return;
        }
        final boolean byFunction = SandboxHost.haveFunctionsExited();
        if (companion != null) {
            companion.beforeDrain();
        }
        agent.requestDrain();
        try {
            final long drainMs = TimeUnit.NANOSECONDS.toMillis(context.settings().drainNs());
            if (done.await(drainMs + HOOK_MARGIN_MS, TimeUnit.MILLISECONDS)) {
                if (companion != null) {
                    companion.beforeExit();
                }
                Runtime.getRuntime().halt(byFunction ? ENDED_BY_FUNCTION : exitCode);
            }
        } catch (final InterruptedException ignored) {
            Thread.currentThread().interrupt();
        }
        Runtime.getRuntime().halt(UNEXPECTED);
    }

    private WorkerPlatform.Running startPlatform(
            final WorkerContext context, final ProcessLog log) {
        HostMemory.ofThisHost()
                .shortage(context.memoryMb())
                .ifPresent(line -> log.accept("warning: " + line));
        return context.platform().start(context, companion == null ? null : companion.loop(), log);
    }
}
