package io.berth.worker.process;

import io.berth.code.CodeCache;
import io.berth.code.CodeSource;
import io.berth.isolation.Launcher;
import io.berth.isolation.LauncherCpu;
import io.berth.isolation.Launchers;
import io.berth.worker.load.ProcessHost;
import io.berth.worker.sandbox.ActiveSandbox;
import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.RunLog;
import io.berth.worker.sandbox.SandboxSpec;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What the process sandboxes of a worker share. Nothing of it runs before the first one starts. */
public final class ProcessSandboxes implements ActiveSandbox.Starter, ProcessHost, AutoCloseable {
    private static final int LONG_HEADS = 8;

    private final ProcessSettings settings;
    private final Supplier<CodeSource> source;
    private final Consumer<String> log;
    private final Runtimes runtimes;
    private final SandboxDirectory directory;
    private final HostCheck check;

    /** At most one thread, so that a thaw never overtakes a freeze. It ends when it is idle. */
    private final Executor freezer =
            new ThreadPoolExecutor(
                    0,
                    1,
                    1,
                    TimeUnit.MINUTES,
                    new LinkedBlockingQueue<>(),
                    work -> {
                        final Thread thread = new Thread(work, "berth-freezer");
                        thread.setDaemon(true);
                        return thread;
                    });

    private final Semaphore longHeads = new Semaphore(LONG_HEADS);
    private final ExecutorService pool =
            Executors.newCachedThreadPool(
                    work -> {
                        final Thread thread = new Thread(work, "berth-sandbox-start");
                        thread.setDaemon(true);
                        return thread;
                    });
    private final CompletableFuture<EventLoop> eventLoop = new CompletableFuture<>();
    private CodeCache cache;
    private volatile Launcher launcher;
    private boolean isClosed;

    /**
     * Ends what a killed worker has left in the same directory.
     *
     * @param log takes lines for people, from any thread.
     */
    public ProcessSandboxes(
            final ProcessSettings settings,
            final Supplier<CodeSource> source,
            final Consumer<String> log) {
        this.settings = settings;
        this.source = source;
        this.log = log;
        runtimes = new Runtimes(settings);
        directory = new SandboxDirectory(settings);
        check =
                new HostCheck(
                        directory, () -> cache().evictUnused(), () -> launcher().check(), log);
        Launchers.cleanUp(directory.guests());
        // A worker that has never needed the directory is not faulty for lack of it.
        if (directory.wasUsed() && !settings.programs().isEmpty()) {
            check.watch();
        }
    }

    @Override
    public ActiveSandbox start(
            final SandboxSpec spec, final NoticeQueue notices, final RunLog output) {
        final ProcessSandbox sandbox = new ProcessSandbox(spec, notices, output);
        check.watch();
        pool.execute(() -> sandbox.start(this));
        return sandbox;
    }

    /** The command names it {@code TENANT/DIGEST}. */
    CodeCache.Code code(final SandboxSpec spec) throws IOException {
        directory.create();
        return cache().acquire(spec.tenant(), spec.code().substring(spec.tenant().length() + 1));
    }

    private synchronized CodeCache cache() throws IOException {
        if (cache == null) {
            cache =
                    new CodeCache(
                            settings.makeDirectory().resolve(SandboxDirectory.CODE),
                            settings.cacheBytes(),
                            source.get());
        }
        return cache;
    }

    synchronized Launcher launcher() throws IOException {
        if (isClosed) {
            throw new IOException("the worker is ending");
        }
        if (launcher == null) {
            // On a disk that is nearly full, auto could fall back to less isolation for good.
            directory.probe();
            launcher =
                    Launchers.open(
                            settings.isolation(),
                            settings.makeDirectory().resolve(SandboxDirectory.GUESTS),
                            line -> log.accept("warning: " + line));
            eventLoop.complete(launcher.eventLoop());
        }
        return launcher;
    }

    /** Completes with the event loop of the Runtime API, when the first sandbox starts. */
    public CompletionStage<EventLoop> eventLoop() {
        return eventLoop;
    }

    Runtimes runtimes() {
        return runtimes;
    }

    Executor freezer() {
        return freezer;
    }

    HostCheck check() {
        return check;
    }

    @Override
    public LauncherCpu cpuTime() {
        return launcher == null ? LauncherCpu.ZERO : launcher.cpuTime();
    }

    @Override
    public String fault() {
        return check.fault();
    }

    Semaphore longHeads() {
        return longHeads;
    }

    /** Ends all processes. */
    @Override
    public synchronized void close() {
        isClosed = true;
        check.close();
        if (launcher != null) {
            launcher.close();
        }
        pool.shutdown();
    }
}
