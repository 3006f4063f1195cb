package io.berth.worker;

import io.berth.tls.TlsSettings;
import io.berth.transport.WaitingIdleStrategy;
import io.berth.worker.control.ControlTls;
import io.berth.worker.protocol.HaltReason;
import io.berth.worker.protocol.WorkerSettings;
import io.berth.worker.transport.PayloadServer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * A worker that runs only synthetic functions, so that a drill can have hundreds in a JVM. Its
 * media driver, links, session and protocol are those of {@link BerthWorker}. It belongs to one
 * thread.
 */
public final class BareWorker implements AutoCloseable {
    /**
     * A worker that awaits a leader polls every millisecond, which a thousand cannot do on one
     * host.
     */
    private static final long SHORTEST_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final WorkerDriver driver;
    private final WorkerAgent agent;

    /** Null without TLS. */
    private final ControlTls tls;

    /**
     * Binds the worker's ports.
     *
     * @param pairFile the file with its key pair.
     * @param aeronDir the directory of its media driver.
     * @param log receives log lines from any thread.
     */
    public BareWorker(
            final WorkerSettings settings,
            final String ingress,
            final Path pairFile,
            final Path aeronDir,
            final TlsSettings tlsSettings,
            final Consumer<String> log) {
        final WorkerContext context =
                WorkerContext.inCode(
                        settings,
                        WorkerEndpoint.of(settings.endpoint(), null, ingress),
                        ingress,
                        List.of(),
                        pairFile,
                        PayloadServer.DEFAULT_MAX_PAIRS,
                        aeronDir,
                        tlsSettings);
        driver = WorkerDriver.launch(context, log);
        agent = new WorkerAgent(context, driver, new WorkerAgent.Parts(), log);
        tls = BerthWorker.tls(context, agent, driver, log);
    }

    /**
     * Works until the worker halts, and returns the reason.
     *
     * @param onLogin runs for each session request that the worker sends.
     * @param onRegistered runs when the worker has registered for the first time.
     */
    public HaltReason run(final Runnable onLogin, final Runnable onRegistered) {
        boolean wasRegistered = false;
        long logins = 0;
        while (agent.haltReason() == null) {
            if (agent.doWork() > 0) {
                driver.waiter().worked();
            } else {
                driver.waiter().await(longestWaitNs());
            }
            if (!wasRegistered && agent.isRegistered()) {
                wasRegistered = true;
                // No drill outlasts the certificate, so the thread that renews it can end.
                CloseHelper.close(tls);
                onRegistered.run();
            }
            for (; logins < agent.logins(); logins++) {
                onLogin.run();
            }
        }
        return agent.haltReason();
    }

    /**
     * Omits the turns in which an idle worker sends nothing. Frames still end a wait immediately.
     */
    private long longestWaitNs() {
        final long dueNs = agent.longestWaitNs();
        if (dueNs < WorkerAgent.LONGEST_WAIT_NS) {
            return SHORTEST_WAIT_NS;
        }
        // The padding makes up for the rounding of waits.
        return WaitingIdleStrategy.SHORT_NS
                + agent.protocol().untilDueNs(System.nanoTime(), 2 * WorkerAgent.LONGEST_WAIT_NS);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(tls, agent::onClose, driver);
    }
}
