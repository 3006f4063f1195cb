package io.berth.worker;

import io.berth.client.transport.ClientDriver;
import io.berth.client.transport.LinkChoice;
import io.berth.client.transport.LocalWorker;
import io.berth.client.warmup.CallWarmUp;
import io.berth.client.warmup.StandInLink;
import io.berth.concurrent.BackgroundThread;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.transport.DutyCycle;
import io.berth.transport.EpollLoop;
import io.berth.transport.EventLoops;
import io.berth.wire.KeyFile;
import io.berth.worker.history.History;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.protocol.WorkerSettings;
import io.berth.worker.repeat.AttemptLedger;
import io.berth.worker.sandbox.ActiveSandbox;
import io.berth.worker.usage.Tallies;
import io.berth.worker.warmup.BookedCaller;
import io.berth.worker.warmup.StartingBalancer;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

/** A second worker in this process, for the warm-up. It shares only code with the real one. */
final class WorkerCallPath implements CallWarmUp.CallPath, DutyCycle.Duty {
    private static final long TIMEOUT_MS = 10_000;

    private final BackgroundThread thread =
            new BackgroundThread("berth-warm-up-worker", TIMEOUT_MS, this::run);
    private final ClientDriver driver;
    private final EventLoop loop;
    private final DutyCycle cycle;
    private final IdleStrategy idle;
    private final BookedCaller caller;
    private final WorkerAgent agent;

    /**
     * @param isShared whether a front end may share the process, and call in memory.
     */
    WorkerCallPath(final WorkerPlatform platform, final boolean isShared) throws IOException {
        final KeyFile.Entry key = KeyFile.Entry.random(StartingBalancer.NAME, 1);
        final WorkerContext context = contextWith(key);
        final LinkChoice links = LinkChoice.forWarmUp(StandInLink.INGRESS, StartingBalancer.NAME);
        driver = ClientDriver.launchOnOneThread(StandInLink.INGRESS, links, error -> {});
        loop = EventLoops.open(1, "berth-warm-up-api").next();
        final ActiveSandbox.Starter sandboxes = platform.warmUpSandboxes(loop);
        final SandboxKind kind = sandboxes == null ? SandboxKind.SYNTHETIC : SandboxKind.PROCESS;
        cycle = driver.newDutyCycle();
        idle = driver.newPeersStrategy(this::longestWaitNs);
        final LocalWorker local = new LocalWorker(Runnable::run);
        local.open(BookedCaller.LOCAL, cycle::wake);
        caller =
                new BookedCaller(
                        driver.aeron(), driver.links(), key, isShared ? local : null, cycle::wake);
        try {
            agent =
                    new WorkerAgent(
                            context,
                            driver.aeron().context().driverAgentInvoker(),
                            driver.aeron(),
                            new AtomicLong(),
                            line -> {},
                            History.NONE,
                            cycle::wake,
                            FunctionLogs.discarding(loop),
                            sandboxes,
                            (link, handler) -> new StartingBalancer(handler, caller, kind));
            if (driver.links() != null) {
                agent.serve(driver.links(), links::standIn, cycle);
            }
        } catch (final IOException | RuntimeException problem) {
            CloseHelper.quietCloseAll(this::stopLoop, driver);
            throw problem;
        }
        agent.serve(local, cycle, () -> {});
        agent.countBy(Tallies.discarding());
        agent.protocol().admitBy(new AttemptLedger(System::nanoTime));
        EpollLoop.offer(cycle, loop);
        thread.start();
    }

    private static WorkerContext contextWith(final KeyFile.Entry key) throws IOException {
        final String host = StandInLink.HOST;
        final int port = StandInLink.freePortPair();
        final WorkerEndpoint endpoint = new WorkerEndpoint(host + ':' + port, host, port, host);
        return WorkerContext.ofAgent(
                WorkerSettings.defaults(
                        key.workerName(),
                        endpoint.told(),
                        0,
                        StartingBalancer.SANDBOXES * StartingBalancer.SANDBOX_MB,
                        StartingBalancer.SANDBOXES),
                endpoint,
                StandInLink.INGRESS,
                KeyFile.of(List.of(key)),
                1);
    }

    /** This thread frees the driver's memory, because only it knows that no turn is running. */
    private void run() {
        try {
            cycle.run(this);
        } finally {
            CloseHelper.quietCloseAll(agent::stopListening, this::stopLoop, driver);
        }
    }

    private void stopLoop() {
        loop.parent().shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Override
    public int callFor(final long durationNs) throws Exception {
        final CompletableFuture<Integer> calls = caller.callFor(durationNs);
        loop.execute(cycle::wake);
        return calls.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public int doWork() {
        return agent.doWork();
    }

    @Override
    public void idle(final int work) {
        idle.idle(work);
    }

    @Override
    public long longestWaitNs() {
        return agent.longestWaitNs();
    }

    @Override
    public boolean isOver() {
        return thread.isStopped();
    }

    @Override
    public void close() {
        thread.close();
    }
}
