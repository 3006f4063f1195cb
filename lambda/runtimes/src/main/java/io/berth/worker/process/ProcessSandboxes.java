package io.berth.worker.process;

import io.berth.code.CodeKey;
import io.berth.code.CodeSource;
import io.berth.concurrent.BackgroundThread;
import io.berth.control.AnyNode;
import io.berth.control.EventStoreAddress;
import io.berth.isolation.Launcher;
import io.berth.isolation.LauncherKind;
import io.berth.isolation.Launchers;
import io.berth.kernel.LauncherCpu;
import io.berth.manifest.Manifest;
import io.berth.packaging.CodeCache;
import io.berth.requests.SecretSource;
import io.berth.wire.CodeContent;
import io.berth.worker.extension.Telemetry;
import io.berth.worker.load.HostLoad;
import io.berth.worker.load.ProcessHost;
import io.berth.worker.load.SpareCounts;
import io.berth.worker.runtime.CodeCompiler;
import io.berth.worker.runtime.FunctionTrust;
import io.berth.worker.runtime.Launch;
import io.berth.worker.runtime.NoEntryPoint;
import io.berth.worker.runtime.Runtimes;
import io.berth.worker.sandbox.ActiveSandbox;
import io.berth.worker.sandbox.JarHandlers;
import io.berth.worker.sandbox.JarHandlers.Jar;
import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.RunLog;
import io.berth.worker.sandbox.SandboxSpec;
import io.berth.worker.spare.SparePool;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The resources shared by a worker's process sandboxes. */
public final class ProcessSandboxes implements ActiveSandbox.Starter, ProcessHost, AutoCloseable {
    private static final int LONG_HEADS = 8;
    private static final Duration SECRETS_INTERVAL = Duration.ofSeconds(5);

    /** How long {@link #close} waits for each kind of background work. A download may hang. */
    private static final long CLOSE_LIMIT_S = 5;

    /** A test sandbox that hangs must not keep in-process functions from running. */
    private static final long TEST_LIMIT_S = 10;

    private final ProcessSettings settings;
    private final EventLoop sharedLoop;
    private final Supplier<CodeSource> source;
    private final Consumer<String> log;
    private final Runtimes runtimes;
    private final CodeCompiler compiler;
    private final SandboxDirectory directory;
    private final HostCheck check;
    private final SparePool spares;
    private final SandboxSecrets secrets;

    /** Has at most one thread, so that a thaw never overtakes a freeze. It exits when idle. */
    private final Executor freezer =
            new ThreadPoolExecutor(
                    0,
                    1,
                    1,
                    TimeUnit.MINUTES,
                    new LinkedBlockingQueue<>(),
                    BackgroundThread.daemons("berth-freezer"));

    private final Executor imageFetcher = BackgroundThread.onDemand("berth-image");
    private final Set<CodeKey> expectedImages = ConcurrentHashMap.newKeySet();
    private final Semaphore longHeads = new Semaphore(LONG_HEADS);
    private final Semaphore telemetryBytes = new Semaphore(Telemetry.POOL_BYTES);
    private final ExecutorService pool =
            Executors.newCachedThreadPool(BackgroundThread.daemons("berth-sandbox-start"));
    private final CompletableFuture<EventLoop> eventLoop = new CompletableFuture<>();

    /** Work that may write files holds the read lock, so that {@link #close} can wait for it. */
    private final ReadWriteLock writers = new ReentrantReadWriteLock();

    private final EventStoreWatch storeWatch = new EventStoreWatch(pool, this::denyEventStore);
    private volatile AnyNode nodes;
    private CodeCache cache;
    private volatile Launcher launcher;
    private volatile boolean isClosed;

    /**
     * Cleans up the sandboxes that a killed worker left in the same directory, and starts a test
     * sandbox in the background if the worker offers a runtime.
     *
     * @param log receives log lines, from any thread.
     * @param sharedLoop the event loop for the Runtime API, or null to start one.
     */
    public ProcessSandboxes(
            final ProcessSettings settings,
            final Supplier<CodeSource> source,
            final SecretSource secretSource,
            final Consumer<String> log,
            final EventLoop sharedLoop) {
        this.sharedLoop = sharedLoop;
        secrets = new SandboxSecrets(secretSource, SECRETS_INTERVAL);
        this.settings = settings;
        this.source = source;
        this.log = log;
        runtimes = new Runtimes(settings.runtimes(), settings::makeDirectory);
        compiler = new CodeCompiler(settings.isolation().kind(), log);
        spares = new SparePool(settings.spares(), settings.memoryMb(), log);
        directory = new SandboxDirectory(settings);
        check = new HostCheck(directory, () -> cache().evictUnused(), this::runTestSandbox, log);
        Launchers.cleanUp(directory.guests());
        if (!settings.runtimes().offers().isEmpty()) {
            check.watch();
        }
    }

    private void runTestSandbox() throws IOException {
        if (launcher == null) {
            launcher(); // Opening a launcher runs one.
        } else {
            launcher().check();
        }
    }

    /** Waits a limited time until {@link #fault} gives the result of the first test sandbox. */
    public void awaitTestSandbox() {
        try {
            check.awaitFirstResult(TEST_LIMIT_S);
        } catch (final InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Closes the ports of the event store that these nodes announce to all sandboxes. */
    public ProcessSandboxes guardEventStoreOf(final AnyNode cluster) {
        nodes = cluster;
        return this;
    }

    private void denyEventStore() {
        final Optional<EventStoreAddress> store;
        try {
            store = nodes == null ? Optional.empty() : EventStoreAddress.ask(nodes);
        } catch (final IOException unreachable) {
            return; // The known ports stay closed.
        }
        try {
            final String closed =
                    nodes == null ? "" : storeWatch.endpoints(store, nodes.announced());
            if (!closed.isEmpty()) {
                launcher.denyEventStore(closed);
            }
        } catch (final IOException failure) {
            log.accept(
                    "warning: cannot close the event store's ports to sandboxes: "
                            + failure.getMessage());
        }
    }

    @Override
    public ActiveSandbox start(
            final SandboxSpec spec, final NoticeQueue notices, final RunLog output) {
        final ProcessSandbox sandbox = new ProcessSandbox(spec, notices, output, storeWatch);
        pool.execute(
                () -> {
                    writers.readLock().lock();
                    try {
                        sandbox.start(this);
                    } finally {
                        writers.readLock().unlock();
                    }
                });
        return sandbox;
    }

    /**
     * Prepares for a function that may start soon: fetches its code, opens the launcher, installs
     * its bootstrap and asks for spares. Blocks until then.
     *
     * @param code {@code TENANT/DIGEST}.
     */
    public void expect(final String code, final int memoryMb) throws IOException {
        final SandboxSpec spec =
                new SandboxSpec(0, 0, 0, memoryMb, 1, 0, "", code, 0, false, "", 0);
        requireOpen();
        final Manifest manifest =
                cache().manifest(spec.tenant(), code.substring(spec.tenant().length() + 1));
        if (manifest.isImage()) {
            expectImage(new CodeKey(spec.tenant(), manifest.archive()));
            return;
        }
        writers.readLock().lock();
        try (CodeCache.Code held = code(spec)) {
            final Launcher opened = launcher();
            final Launch launch = runtimes.prepare(spec, held, Map.of(), opened, line -> {});
            opened.prepare(launch.guest().code());
            spares.expect(opened, launch);
            compiler.compileLater(held, launch, opened);
        } catch (final NoEntryPoint ignored) {
            // The function's first start reports it.
        } finally {
            writers.readLock().unlock();
        }
    }

    /** Blocks until an image is unpacked and, for micro-VMs, has its drive. */
    public void prepare(final CodeKey image) throws IOException {
        writers.readLock().lock();
        try {
            requireOpen();
            directory.create();
            cache().images().prepare(image, this::makeDrive);
        } finally {
            writers.readLock().unlock();
        }
    }

    private void makeDrive(final Path root) throws IOException {
        if (settings.isolation().kind() == LauncherKind.MICROVM) {
            launcher().prepare(root);
        }
    }

    /** An image can take minutes, so it gets another thread than zips. It evicts no other image. */
    private void expectImage(final CodeKey image) {
        if (expectedImages.size() < Prefetcher.MAX_WAITING && expectedImages.add(image)) {
            imageFetcher.execute(
                    () -> {
                        try {
                            if (cache().images().hasRoomFor(image)) {
                                prepare(image);
                            }
                        } catch (final IOException ignored) {
                            // The function's first start reports it.
                        } finally {
                            expectedImages.remove(image);
                        }
                    });
        }
    }

    /** Implements {@link JarHandlers.Store} with the code cache. */
    public CompletableFuture<Jar> fetchJar(
            final String tenant, final String manifest, final Callable<Path> local) {
        final CompletableFuture<Jar> result = new CompletableFuture<>();
        pool.execute(
                () -> {
                    writers.readLock().lock();
                    try {
                        requireOpen();
                        directory.create();
                        result.complete(jar(tenant, manifest, local.call()));
                    } catch (final Exception | Error failure) {
                        result.completeExceptionally(failure);
                    } finally {
                        writers.readLock().unlock();
                    }
                });
        return result;
    }

    private Jar jar(final String tenant, final String manifest, final Path local)
            throws IOException {
        if (local != null) {
            return new Jar(local, cache().manifest(tenant, manifest).environment(), null);
        }
        final CodeCache.Code held = cache().acquire(tenant, manifest);
        return new Jar(
                held.directory().resolve(CodeContent.STORED_JAR),
                held.manifest().environment(),
                held);
    }

    /** Acquires the function's code, which the spec names as {@code TENANT/DIGEST}. */
    CodeCache.Code code(final SandboxSpec spec) throws IOException {
        requireOpen();
        directory.create();
        return cache().acquire(spec.tenant(), spec.code().substring(spec.tenant().length() + 1));
    }

    private void requireOpen() throws IOException {
        if (isClosed) {
            throw new IOException("the worker is shutting down");
        }
    }

    private synchronized CodeCache cache() throws IOException {
        if (cache == null) {
            cache =
                    new CodeCache(
                            settings.makeDirectory().resolve(SandboxDirectory.CODE),
                            settings.cacheBytes(),
                            settings.imageCacheBytes(),
                            source.get());
        }
        return cache;
    }

    synchronized Launcher launcher() throws IOException {
        requireOpen();
        if (launcher == null) {
            // Probe first: a full disk could make 'auto' settle on weaker isolation permanently.
            directory.probe();
            launcher =
                    Launchers.open(
                            settings.isolation(),
                            settings.makeDirectory().resolve(SandboxDirectory.GUESTS),
                            line -> log.accept("warning: " + line),
                            sharedLoop);
        }
        return launcher;
    }

    /** Completes with the event loop of the Runtime API, when the first function starts. */
    public CompletionStage<EventLoop> eventLoop() {
        return eventLoop;
    }

    CodeCompiler compiler() {
        return compiler;
    }

    public SandboxSecrets secrets() {
        return secrets;
    }

    FunctionTrust trust() {
        return settings.runtimes().trust();
    }

    SparePool spares() {
        return spares;
    }

    Runtimes runtimes() {
        return runtimes;
    }

    SessionResources resources() throws IOException {
        final EventLoop loop = launcher().eventLoop();
        eventLoop.complete(loop);
        return new SessionResources(loop, freezer, telemetryBytes);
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

    @Override
    public void onLoad(final HostLoad load) {
        spares.onLoad(load);
    }

    @Override
    public SpareCounts spareCounts() {
        return spares.counts();
    }

    Semaphore longHeads() {
        return longHeads;
    }

    /** Terminates all sandbox processes, and waits for work that writes to their directory. */
    @Override
    public void close() {
        check.close();
        secrets.close();
        final Launcher opened;
        synchronized (this) {
            isClosed = true;
            opened = launcher;
        }
        spares.close();
        if (opened != null) {
            compiler.close(opened::close);
        }
        pool.shutdown();
        try {
            check.awaitEnd(CLOSE_LIMIT_S);
            spares.awaitEnd(CLOSE_LIMIT_S);
            if (writers.writeLock().tryLock(CLOSE_LIMIT_S, TimeUnit.SECONDS)) {
                writers.writeLock().unlock();
            }
        } catch (final InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
