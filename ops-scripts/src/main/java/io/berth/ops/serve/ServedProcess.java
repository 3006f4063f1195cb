package io.berth.ops.serve;

import io.berth.client.transport.LocalWorker;
import io.berth.concurrent.BackgroundThread;
import io.berth.config.KnownNodes;
import io.berth.config.ProcessLog;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.front.BerthFrontEnd;
import io.berth.front.FrontEndRun;
import io.berth.front.SharedProcess;
import io.berth.front.http.HttpServer;
import io.berth.node.BerthNode;
import io.berth.node.group.NodeLauncher;
import io.berth.node.member.NodeConfiguration;
import io.berth.ops.cli.Output;
import io.berth.ops.local.ClassArchive;
import io.berth.ops.local.ServedDirectory;
import io.berth.transport.EventLoops;
import io.berth.worker.BerthWorker;
import io.berth.worker.Companion;
import io.berth.worker.load.HostMemory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Runs the roles of {@code berth serve}. The node starts first, and the front end listens only once
 * the pool matches its file. They stop in the opposite order, and the end of any one ends the
 * process.
 */
final class ServedProcess implements Companion {
    private static final int FAILED = 1;
    private static final int WRONG_USE = 2;
    private static final Duration BEFORE_ARCHIVE = Duration.ofSeconds(10);
    private static final int ARCHIVE_MEMORY_MB = 1_024;

    private final ServedDirectory home;
    private final ServedFile pool;
    private final PrintStream err;
    private final Consumer<String> log;
    private final NodeLauncher node;
    private final String firstIngress;
    private final CompletableFuture<Void> nodeStart = new CompletableFuture<>();
    private final CompletableFuture<Integer> nodeEnd = new CompletableFuture<>();
    private final CompletableFuture<Void> authorised = new CompletableFuture<>();
    private final CompletableFuture<ServedFile> applied;
    private final AutoCloseable pid;
    private final CompletableFuture<Integer> failure = new CompletableFuture<>();
    private final LocalWorker link = new LocalWorker(this::onLoop);
    private EventLoopGroup loops;
    private EventLoop loop;
    private volatile FrontEndRun frontEnd;
    private volatile boolean isStopping;
    private volatile boolean hasWorker;
    private volatile boolean hasStopped;

    /**
     * Completes {@code applied} once the pool matches its file, and closes {@code pid} at the end.
     */
    ServedProcess(
            final ServedDirectory home,
            final ServedFile pool,
            final Output output,
            final CompletableFuture<ServedFile> applied,
            final AutoCloseable pid) {
        this.applied = applied;
        this.pid = pid;
        this.home = home;
        this.pool = pool;
        err = output.err();
        log = new ProcessLog(err, "berth serve");
        node = BerthNode.launcher(err, err, context -> {}).onReady(this::onNodeStart);
        firstIngress = NodeConfiguration.load(home.nodeFile()).ingress();
    }

    void runAndExit() {
        BerthWorker.prepareProcess();
        BerthFrontEnd.prepareProcess();

        Runtime.getRuntime()
                .addShutdownHook(new Thread(this::stopNodeIfAlone, "berth-serve-shutdown"));
        BackgroundThread.daemon("berth-node", this::runNode).start();
        loops = EventLoops.open(HttpServer.THREADS, "berth-serve");
        loop = loops.next();
        BackgroundThread.daemon("berth-front-end", this::runFrontEnd).start();
        BackgroundThread.daemon(
                        "berth-worker", () -> BerthWorker.runAndExit(home.workerFile(), this))
                .start();
        nodeStart.join();
        try {
            pool.applyFirst(() -> authorised.complete(null));
        } catch (final IOException | RuntimeException ex) {
            log.accept(Errors.reason(ex));
            exitUnlessStopping(ex instanceof UserError ? WRONG_USE : FAILED);
        }
        if (!isStopping) {
            applied.complete(pool);
        }
        // The roles end the process, and the caller holds the lock of the directory until then.
        new CompletableFuture<>().join();
    }

    private void runNode() {
        int code = FAILED;
        try {
            code = node.runInOwnProcess(new String[] {home.nodeFile().toString()});
        } finally {
            nodeEnd.complete(code);
            exitUnlessStopping(code);
        }
    }

    /** The node restarts with more members when the cluster grows. */
    private void onNodeStart() {
        if (!nodeStart.complete(null)) {
            KnownNodes.of(firstIngress).learn(NodeConfiguration.load(home.nodeFile()).ingress());
        }
    }

    private void runFrontEnd() {
        authorised.join();
        frontEnd =
                FrontEndRun.start(
                        home.frontEndFile(),
                        BerthFrontEnd.logTo(err),
                        new SharedProcess(loops, link),
                        false,
                        applied::join);
        if (!frontEnd.hasEnded()) {
            log.accept(
                    "serves the pool %s; process %s reloads it on SIGHUP"
                            .formatted(pool.title(), ProcessHandle.current().pid()));
            BackgroundThread.daemon("berth-class-archive", ServedProcess::archiveClasses).start();
        }
        exitUnlessStopping(frontEnd.awaitEnd());
    }

    /** Makes the next start quicker, once the first requests have loaded their classes. */
    private static void archiveClasses() {
        LockSupport.parkNanos(BEFORE_ARCHIVE.toNanos());
        if (HostMemory.ofThisHost().totalMb() >= ARCHIVE_MEMORY_MB) {
            ClassArchive.named().ifPresent(ClassArchive::makeInBackground);
        }
    }

    private void exitUnlessStopping(final int code) {
        if (!isStopping) {
            failure.complete(code);
            System.exit(code);
        }
    }

    /** Once the worker runs, its own hook stops all roles in their order. */
    private void stopNodeIfAlone() {
        if (!hasWorker && !hasStopped) {
            beforeDrain();
            beforeExit();
            // The worker's hook would wait for a worker that has never registered.
            Runtime.getRuntime().halt(0);
        }
    }

    private void onLoop(final Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public LocalWorker link() {
        return link;
    }

    @Override
    public void onStarted() {
        authorised.join();
        hasWorker = true;
    }

    @Override
    public void beforeDrain() {
        isStopping = true;
        if (frontEnd != null) {
            frontEnd.stop();
        }
    }

    @Override
    public void beforeExit() {
        node.stop();
        nodeEnd.join();
        CloseHelper.quietClose(pid);
        hasStopped = true;
        if (failure.isDone()) {
            // The worker's hook would exit with the code of its own orderly stop.
            Runtime.getRuntime().halt(failure.join());
        }
    }
}
