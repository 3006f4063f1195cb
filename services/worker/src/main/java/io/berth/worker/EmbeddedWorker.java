package io.berth.worker;

import io.berth.client.transport.LinkChoice;
import io.berth.concurrent.BackgroundThread;
import io.berth.control.NodeListWatch;
import io.berth.control.activity.ActivityQuery;
import io.berth.repeat.AttemptQuery;
import io.berth.tls.TlsSettings;
import io.berth.transport.FreePorts;
import io.berth.wire.KeyFile;
import io.berth.wire.NodeProof;
import io.berth.worker.control.ControlTls;
import io.berth.worker.control.WorkerCertificate;
import io.berth.worker.control.WorkerControl;
import io.berth.worker.protocol.HaltReason;
import io.berth.worker.protocol.ServerOffer;
import io.berth.worker.protocol.WorkerSettings;
import io.berth.worker.repeat.AttemptLedger;
import io.berth.worker.sandbox.HandlerSource;
import io.berth.worker.transport.PayloadServer;
import io.berth.worker.usage.LocalActivity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * A worker on a thread of another program, which runs only in-process functions. Unlike {@link
 * BerthWorker}, it changes nothing in its JVM and never exits it.
 */
public final class EmbeddedWorker implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int MEMORY_MB = 1 << 20;
    private static final int SANDBOXES = 1_000;
    private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(1);

    /** The time after a drain in which the worker stops its sandboxes and leaves. */
    private static final long STOP_MS = 10_000;

    private final CompletableFuture<Void> registered = new CompletableFuture<>();
    private final CompletableFuture<HaltReason> halted = new CompletableFuture<>();
    private final BackgroundThread thread;
    private final WorkerDriver driver;
    private final WorkerAgent.Parts parts = new WorkerAgent.Parts();
    private final WorkerAgent agent;
    private final Consumer<String> log;
    private final LocalActivity activity = new LocalActivity();
    private WorkerControl control;
    private NodeListWatch nodeList;

    /**
     * What a worker needs that offers itself as a server (rule 72).
     *
     * @param pairFile the file with its key pair.
     * @param tls whether its control port serves or requires TLS.
     */
    public record Server(
            WorkerSettings settings,
            WorkerEndpoint endpoint,
            String ingress,
            Path pairFile,
            TlsSettings.Mode tls,
            List<ServerOffer> offers) {}

    /**
     * Starts a worker that listens only on loopback, and has no control port.
     *
     * @param key its name and the key that it shares with the nodes.
     * @param log receives log lines from any thread.
     */
    public EmbeddedWorker(
            final String ingress,
            final KeyFile.Entry key,
            final HandlerSource handlers,
            final Consumer<String> log) {
        this(onLoopback(ingress, key), LinkChoice.OFF, null, handlers, log);
        thread.start();
    }

    /**
     * Starts a worker that gets only seats. Throws {@link IOException} if its TCP port is taken.
     */
    public EmbeddedWorker(
            final Server server, final HandlerSource handlers, final Consumer<String> log)
            throws IOException {
        this(
                WorkerContext.inCode(
                        server.settings,
                        server.endpoint,
                        server.ingress,
                        List.of(),
                        server.pairFile,
                        PayloadServer.DEFAULT_MAX_PAIRS,
                        null,
                        TlsSettings.OFF),
                LinkChoice.of(server.ingress),
                server,
                handlers,
                log);
        try {
            control = openControl(server);
            agent.acceptLinks(control::certificate);
            nodeList = NodeListWatch.start(server.ingress, null, log);
        } catch (final IOException | RuntimeException problem) {
            CloseHelper.quietCloseAll(control, agent::onClose, driver);
            throw problem;
        }
        thread.start();
    }

    /**
     * @param server null for a worker without a control port.
     */
    private EmbeddedWorker(
            final WorkerContext context,
            final LinkChoice links,
            final Server server,
            final HandlerSource handlers,
            final Consumer<String> log) {
        this.log = log;
        thread =
                new BackgroundThread(
                        "berth-worker",
                        TimeUnit.NANOSECONDS.toMillis(context.settings().drainNs()) + STOP_MS,
                        this::run);
        parts.handlers = handlers;
        if (server != null) {
            parts.offers = server.offers;
            parts.attempts = new AttemptLedger(System::nanoTime);
            parts.tallies = activity.tallies();
        }
        driver = WorkerDriver.embedded(context, links, log);
        try {
            agent = new WorkerAgent(context, driver, parts, log);
        } catch (final RuntimeException problem) {
            driver.close();
            throw problem;
        }
    }

    private static WorkerContext onLoopback(final String ingress, final KeyFile.Entry key) {
        final String endpoint = HOST + ':' + new FreePorts().nextPair();
        return WorkerContext.withKey(
                WorkerSettings.defaults(key.workerName(), endpoint, 0, MEMORY_MB, SANDBOXES)
                        .with(s -> s.drainNs = DRAIN_NS),
                ingress,
                key,
                PayloadServer.DEFAULT_MAX_PAIRS);
    }

    /** The nodes ask every worker about an SDK's retry, and about the figures of functions. */
    private WorkerControl openControl(final Server server) throws IOException {
        return WorkerControl.open(
                new InetSocketAddress(
                        server.endpoint.host(), server.endpoint.port() + NodeProof.PORT_OFFSET),
                agent.verifier()::key,
                Map.of(
                        AttemptQuery.PATH,
                        parts.attempts::answer,
                        ActivityQuery.PATH,
                        activity::answer),
                server.tls == TlsSettings.Mode.OFF
                        ? null
                        : new ControlTls(
                                server.tls == TlsSettings.Mode.REQUIRED,
                                new WorkerCertificate(
                                        server.ingress,
                                        server.settings.name(),
                                        server.pairFile,
                                        driver.links() != null,
                                        log)));
    }

    /** Completes when the cluster has accepted the worker, or fails if the worker stops first. */
    public CompletableFuture<Void> registered() {
        return registered;
    }

    /** Returns whether the worker's control port has the certificate that it needs, if any. */
    public boolean hasCertificate() {
        return control == null || control.isReady();
    }

    /** Completes when the worker has released its ports, or fails if an error has ended it. */
    public CompletableFuture<HaltReason> halted() {
        return halted;
    }

    private void run() {
        try {
            work();
            halted.complete(agent.haltReason());
        } catch (final RuntimeException | Error problem) {
            log.accept("error: the worker has failed: " + problem);
            halted.completeExceptionally(problem);
            // The stack trace tells the program's author why the calls time out.
            throw problem;
        }
    }

    private void work() {
        try {
            agent.run(
                    driver.newIdleStrategy(agent::longestWaitNs), () -> registered.complete(null));
            agent.onClose();
            log.accept("the worker has stopped: " + agent.haltReason().text());
        } finally {
            registered.completeExceptionally(new IllegalStateException("the worker has stopped"));
            CloseHelper.quietCloseAll(
                    agent::stopSandboxes, agent::stopListening, nodeList, control, driver);
        }
    }

    /**
     * Gives running calls the time of a drain to finish, then stops the sandboxes and the worker.
     */
    @Override
    public void close() {
        agent.requestDrain();
        thread.close();
    }
}
