package io.berth.worker.process;

import io.berth.code.CodeCache;
import io.berth.code.CodeSource;
import io.berth.isolation.Launcher;
import io.berth.isolation.Launchers;
import io.berth.worker.sandbox.ActiveSandbox;
import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.RunLog;
import io.berth.worker.sandbox.SandboxSpec;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What the process sandboxes of a worker share. Nothing of it runs before the first one starts. */
public final class ProcessSandboxes implements ActiveSandbox.Starter, AutoCloseable {
    private static final String GUESTS = "guests";
    private static final int LONG_HEADS = 8;

    private final ProcessSettings settings;
    private final Supplier<CodeSource> source;
    private final Consumer<String> log;
    private final Runtimes runtimes;
    private final Semaphore longHeads = new Semaphore(LONG_HEADS);
    private final ExecutorService pool =
            Executors.newCachedThreadPool(
                    work -> {
                        final Thread thread = new Thread(work, "berth-sandbox-start");
                        thread.setDaemon(true);
                        return thread;
                    });
    private CodeCache cache;
    private Launcher launcher;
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
        Launchers.cleanUp(settings.directory().resolve(GUESTS));
    }

    @Override
    public ActiveSandbox start(
            final SandboxSpec spec, final NoticeQueue notices, final RunLog output) {
        final ProcessSandbox sandbox = new ProcessSandbox(spec, notices, output);
        pool.execute(() -> sandbox.start(this));
        return sandbox;
    }

    /** The command names it {@code TENANT/DIGEST}. */
    CodeCache.Code code(final SandboxSpec spec) throws IOException {
        final int slash = spec.code().lastIndexOf('/');
        return cache().acquire(spec.code().substring(0, slash), spec.code().substring(slash + 1));
    }

    private synchronized CodeCache cache() throws IOException {
        if (cache == null) {
            cache =
                    new CodeCache(
                            settings.makeDirectory().resolve("code"),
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
            launcher =
                    Launchers.open(
                            settings.isolation(),
                            settings.makeDirectory().resolve(GUESTS),
                            line -> log.accept("warning: " + line));
        }
        return launcher;
    }

    Runtimes runtimes() {
        return runtimes;
    }

    Semaphore longHeads() {
        return longHeads;
    }

    /** Ends all processes. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (launcher != null) {
            launcher.close();
        }
        pool.shutdown();
    }
}
