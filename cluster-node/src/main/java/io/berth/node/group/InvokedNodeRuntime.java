package io.berth.node.group;

import io.aeron.Aeron;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.berth.node.aeron.DriverEvents;
import io.berth.node.aeron.SessionWarmUp;
import io.berth.node.member.NodeProfile;
import io.berth.node.member.NodeStartException;
import io.berth.node.member.NodeThreads;
import io.berth.transport.LinkedDriver;
import io.berth.transport.PrivateDriver;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.LangUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/**
 * Runs driver, archive and consensus module on one thread, and the service on the container's. The
 * consensus module runs the archive and the driver whenever it waits, to avoid deadlock.
 */
final class InvokedNodeRuntime implements AeronRuntime {
    private static final long STEP_TIMEOUT_S = 30;

    private final GroupContext ctx;
    private final CountDownLatch driverReady = new CountDownLatch(1);
    private final CountDownLatch consensusReady = new CountDownLatch(1);
    private final CountDownLatch consensusClosed = new CountDownLatch(1);
    private final CountDownLatch done = new CountDownLatch(1);
    private final Thread thread;
    private volatile boolean stopConsensus;
    private volatile boolean stopAll;
    private volatile Throwable failure;

    // Owned by the node's thread.
    private MediaDriver driver;
    private InvokedArchive archive;
    private Aeron aeron;
    private ConsensusModule consensusModule;

    // Owned by the thread that calls start and close.
    private ClusteredServiceContainer container;

    InvokedNodeRuntime(final GroupContext ctx) {
        this.ctx = ctx;
        // Tools pin a spinning thread by its name.
        final boolean spins = ctx.configuration().profile() == NodeProfile.LOW_LATENCY;
        thread =
                new Thread(
                        this::run,
                        spins
                                ? NodeThreads.CONSENSUS
                                : "berth-node-" + ctx.configuration().nodeId());
        thread.setDaemon(true);
    }

    @Override
    public void start() {
        thread.start();
        try {
            await(driverReady, "media driver and archive");
            container = ClusteredServiceContainer.launch(ctx.containerContext());
            await(consensusReady, "consensus module");
        } catch (final Exception e) {
            close();
            LangUtil.rethrowUnchecked(e);
        }
    }

    private void await(final CountDownLatch latch, final String what) throws InterruptedException {
        if (!latch.await(STEP_TIMEOUT_S, TimeUnit.SECONDS)) {
            throw NodeStartException.badEnvironment(
                    what + " did not start within " + STEP_TIMEOUT_S + " s");
        }
        if (failure != null) {
            LangUtil.rethrowUnchecked(failure);
        }
    }

    private void run() {
        try {
            launch();
            work();
        } catch (final Throwable e) {
            // Clear the interrupt, which would abort file I/O during the orderly shutdown.
            Thread.interrupted();
            failure = e;
            ctx.errorHandler().onError(e);
        }
        driverReady.countDown();
        consensusReady.countDown();
        shutDown();
        done.countDown();
    }

    private void launch() {
        driver = PrivateDriver.launch(ctx.driverContext());
        ctx.makeDirectories();
        final AgentInvoker cycle =
                ctx.hasClients()
                        ? ctx.waits().streams().invokerOf(driver)
                        : driver.sharedAgentInvoker();
        final AgentInvoker driverInvoker = LinkedDriver.invoker(driver, cycle, ctx.waits().node());
        archive = InvokedArchive.launch(ctx, driverInvoker);
        aeron =
                Aeron.connect(
                        ctx.invokedAeronContext(driverInvoker).clientName("consensus-module"));
        if (SessionWarmUp.isFor(ctx.configuration().maxSessions())) {
            SessionWarmUp.run(aeron);
        }
        driverReady.countDown();
        consensusModule =
                ConsensusModule.launch(
                        ctx.invokedConsensusContext(
                                aeron, archive.invoker(), new RunningIdleStrategy()));
        ctx.installHooks(consensusModule);
        ctx.waits().follow(consensusModule.context());
        consensusReady.countDown();
    }

    private void work() {
        final AgentInvoker consensusInvoker = consensusModule.conductorAgentInvoker();
        final IdleStrategy idleStrategy = ctx.waits().ofNode(ctx.setupRepeater());
        while (!stopConsensus) {
            idleStrategy.idle(
                    archive.invoker().invoke() + consensusInvoker.invoke() + drainEvents());
            if (consensusInvoker.isClosed() || archive.isClosed()) {
                ctx.terminationHook().run();
                return;
            }
        }
    }

    private int drainEvents() {
        return ctx.waits().streams().areMany()
                ? DriverEvents.drain(aeron) + DriverEvents.drain(archive.aeron())
                : 0;
    }

    private void shutDown() {
        ctx.waits().unfollow();
        CloseHelper.quietClose(consensusModule);
        CloseHelper.quietClose(aeron);
        consensusClosed.countDown();
        if (archive != null) {
            // Keep running the driver until the service container has closed too.
            final IdleStrategy idleStrategy = ctx.waits().ofNode(ctx.setupRepeater());
            while (!stopAll && !archive.isClosed()) {
                idleStrategy.idle(archive.invoker().invoke());
            }
        }
        CloseHelper.quietCloseAll(archive, driver, ctx.waits());
    }

    @Override
    public void close() {
        stopConsensus = true;
        ctx.waits().node().wake();
        final boolean inTime = awaitQuietly(consensusClosed, STEP_TIMEOUT_S * 1_000);
        if (inTime && consensusModule != null) {
            awaitQuietly(done, END_OF_STREAM_MS);
        }
        CloseHelper.quietClose(container);
        container = null;
        stopAll = true;
        awaitQuietly(done, STEP_TIMEOUT_S * 1_000);
    }

    private static boolean awaitQuietly(final CountDownLatch latch, final long timeoutMs) {
        try {
            return latch.await(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Runs the archive and the driver when idle, and waits only if they have no work either. */
    private final class RunningIdleStrategy implements IdleStrategy {
        private final IdleStrategy parking = ctx.waits().ofNode(ctx.setupRepeater());

        @Override
        public void idle(final int workCount) {
            if (workCount > 0) {
                parking.reset();
            } else {
                idle();
            }
        }

        @Override
        public void idle() {
            if (stopConsensus && consensusModule == null) {
                Thread.currentThread().interrupt();
            }
            parking.idle(archive.invoker().invoke());
        }

        @Override
        public void reset() {
            parking.reset();
        }
    }
}
