package io.berth.worker;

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
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.protocol.WorkerSettings;
import io.berth.worker.repeat.AttemptLedger;
import io.berth.worker.usage.Tallies;
import io.berth.worker.warmup.BookedCaller;
import io.berth.worker.warmup.StartingBalancer;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/** A second worker in this process, for the warm-up. It shares only code with the real one. */
final class WorkerCallPath implements CallWarmUp.CallPath {
    private static final long TIMEOUT_MS = 10_000;

    private final BackgroundThread thread =
            new BackgroundThread("berth-warm-up-worker", TIMEOUT_MS, this::run);
    private final WorkerDriver driver;
    private final EventLoop loop;
    private final DutyCycle cycle;
    private final BookedCaller caller;
    private final WorkerAgent agent;

    /**
     * @param isShared whether a front end may share the process, and call in memory.
     */
    WorkerCallPath(final WorkerPlatform platform, final boolean isShared) throws IOException {
        final KeyFile.Entry key = KeyFile.Entry.random(StartingBalancer.NAME, 1);
        final WorkerSettings settings =
                WorkerSettings.defaults(
                        key.workerName(),
                        StandInLink.HOST + ':' + StandInLink.freePortPair(),
                        0,
                        StartingBalancer.SANDBOXES * StartingBalancer.SANDBOX_MB,
                        StartingBalancer.SANDBOXES);
        final WorkerContext context = WorkerContext.withKey(settings, StandInLink.INGRESS, key, 1);
        final LinkChoice links = LinkChoice.forWarmUp(StandInLink.INGRESS, StartingBalancer.NAME);
        driver = WorkerDriver.embedded(context, links, line -> {});
        loop = EventLoops.open(1, "berth-warm-up-api").next();
        cycle = driver.cycle();
        final LocalWorker local = new LocalWorker(Runnable::run);
        local.open(BookedCaller.LOCAL, cycle::wake);
        caller =
                new BookedCaller(
                        driver.aeron(), driver.links(), key, isShared ? local : null, cycle::wake);
        final WorkerAgent.Parts parts = new WorkerAgent.Parts();
        parts.logs = FunctionLogs.discarding(loop);
        parts.processes = platform.warmUpSandboxes(loop);
        parts.tallies = Tallies.discarding();
        parts.attempts = new AttemptLedger(System::nanoTime);
        final SandboxKind kind =
                parts.processes == null ? SandboxKind.SYNTHETIC : SandboxKind.PROCESS;
        parts.session = (link, handler) -> new StartingBalancer(handler, caller, kind);
        try {
            agent = new WorkerAgent(context, driver, parts, line -> {});
            agent.acceptLinks(links::standIn);
        } catch (final IOException | RuntimeException problem) {
            CloseHelper.quietCloseAll(this::stopLoop, driver);
            throw problem;
        }
        agent.serve(local, () -> {});
        EpollLoop.offer(cycle, loop);
        thread.start();
    }

    /** This thread frees the driver's memory, because only it knows that no turn is running. */
    private void run() {
        try {
            agent.run(driver.newIdleStrategy(agent::longestWaitNs), () -> {});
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
    public void close() {
        agent.abandon();
        thread.close();
    }
}
