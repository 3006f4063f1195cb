package io.berth.worker;

import io.berth.client.transport.ClientDriver;
import io.berth.client.transport.ClusterLink;
import io.berth.concurrent.BackgroundThread;
import io.berth.transport.DutyCycle;
import io.berth.transport.FreePorts;
import io.berth.wire.KeyFile;
import io.berth.worker.history.History;
import io.berth.worker.protocol.WorkerSettings;
import io.berth.worker.sandbox.HandlerSource;
import io.berth.worker.transport.PayloadServer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * A worker on a thread of another program, which runs only in-process functions and listens only on
 * loopback. Unlike {@link BerthWorker}, it changes nothing in its JVM.
 */
public final class EmbeddedWorker implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int MEMORY_MB = 1 << 20;
    private static final int SANDBOXES = 1_000;
    private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long STOP_MS = 10_000;

    private final CompletableFuture<Void> registered = new CompletableFuture<>();
    private final BackgroundThread thread =
            new BackgroundThread("berth-worker", STOP_MS, this::run);
    private final ClientDriver driver;
    private final DutyCycle cycle;
    private final WorkerAgent agent;
    private final Consumer<String> log;

    /**
     * Starts the worker.
     *
     * @param key its name and the key that it shares with the nodes.
     * @param log receives log lines from any thread.
     */
    public EmbeddedWorker(
            final String ingress,
            final KeyFile.Entry key,
            final HandlerSource handlers,
            final Consumer<String> log) {
        this.log = log;
        final int port = new FreePorts().nextPair();
        final WorkerEndpoint endpoint = new WorkerEndpoint(HOST + ':' + port, HOST, port, HOST);
        final WorkerSettings settings =
                WorkerSettings.defaults(key.workerName(), endpoint.told(), 0, MEMORY_MB, SANDBOXES)
                        .with(s -> s.drainNs = DRAIN_NS);
        driver = ClientDriver.launchOnOneThread(ingress, error -> log.accept("error: " + error));
        cycle = driver.newDutyCycle();
        try {
            agent =
                    new WorkerAgent(
                            WorkerContext.ofAgent(
                                    settings,
                                    endpoint,
                                    ingress,
                                    KeyFile.of(List.of(key)),
                                    PayloadServer.DEFAULT_MAX_PAIRS),
                            driver.aeron().context().driverAgentInvoker(),
                            driver.aeron(),
                            new AtomicLong(),
                            log,
                            History.NONE,
                            cycle::wake,
                            null,
                            null,
                            ClusterLink::new);
        } catch (final RuntimeException problem) {
            driver.close();
            throw problem;
        }
        agent.loadHandlersFrom(handlers);
        thread.start();
    }

    /** Completes when the cluster has accepted the worker, or fails if the worker stops first. */
    public CompletableFuture<Void> registered() {
        return registered;
    }

    private void run() {
        try {
            cycle.run(
                    new WorkerDuty(
                            agent,
                            driver.newPeersStrategy(agent::longestWaitNs),
                            () -> registered.complete(null)));
            agent.onClose();
            log.accept("the worker has stopped: " + agent.haltReason().text());
        } catch (final RuntimeException | Error problem) {
            log.accept("the worker has failed: " + problem);
            // The stack trace tells a test's author why the calls time out.
            throw problem;
        } finally {
            registered.completeExceptionally(new IllegalStateException("the worker has stopped"));
            CloseHelper.quietClose(driver);
        }
    }

    /** Gives running calls a second to finish, then stops the sandboxes and the worker. */
    @Override
    public void close() {
        agent.requestDrain();
        thread.close();
    }
}
