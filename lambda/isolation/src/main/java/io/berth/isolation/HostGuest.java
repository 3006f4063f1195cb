package io.berth.isolation;

import io.berth.kernel.CpuAccount;
import io.berth.kernel.CpuCounter;
import io.berth.kernel.CpuTime;
import io.berth.kernel.ProcFiles;
import io.berth.programs.Subprocess;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A guest that shares the worker's kernel. It starts as a shell that joins its network and cgroups,
 * mounts its /tmp, and then waits. That step does not depend on the function, so it can be done in
 * advance.
 */
final class HostGuest implements Guest {
    /** Caps a guest's use of the worker's descriptors: four per slot of the largest sandbox. */
    static final int MAX_CONNECTIONS = 256;

    private static final long KILL_INTERVAL_MS = 10;
    private static final int KILLS_FROM_INSIDE = 1_000;

    private static final Comparator<ProcessHandle> BY_AGE =
            Comparator.comparing(
                            (ProcessHandle child) ->
                                    child.info().startInstant().orElse(Instant.MAX))
                    .thenComparingLong(ProcessHandle::pid);

    private final HostLauncher.Parts parts;
    private final long serial;
    private final Path directory;
    private final Executor threads;
    private final Set<Channel> channels = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<GuestEnd> end = new CompletableFuture<>();
    private final AtomicLong peak = new AtomicLong();
    private final String affinity = ProcFiles.affinity(ProcFiles.PROC);
    private GuestLimits limits;
    private Network.Port port;
    private OutputPipe pipe;
    private Process process;
    private ExtensionPipe extensions;
    private volatile Consumer<Channel> connections = Channel::close;
    private GuestCpu cpu;
    private volatile boolean frozen;
    private volatile boolean ending;
    private volatile boolean isSpare;
    private volatile int maxConnections = MAX_CONNECTIONS;

    /** Held while a spare changes its cgroups, so that they are not removed meanwhile. */
    private final Object placing = new Object();

    /** Held during a freezer write, which can block. {@link #kill} never waits for this lock. */
    private final Object freezer = new Object();

    /** Shell commands whose preparation can fail. */
    interface Script {
        String text() throws IOException;
    }

    HostGuest(final HostLauncher.Parts parts, final long serial, final Executor threads)
            throws IOException {
        this.parts = parts;
        this.serial = serial;
        this.threads = threads;
        directory = parts.workspace().createPart(Long.toString(serial));
        try {
            limits = parts.limits().create(Long.toString(serial));
            port = parts.network().attach(serial, this::accept);
            pipe = Epoll.isAvailable() ? new OutputPipe() : null;
            process =
                    Programs.startUntilReady(
                            parts.tmp().wrap(port.wrapper()),
                            parts.tmp()
                                            .prepareDuring(
                                                    port.script() + limits.joinScript(), directory)
                                    + "printf '\\0' >&2; read -r _; . "
                                    + Programs.quote(directory.resolve("start")),
                            pipe == null ? Redirect.PIPE : Redirect.to(pipe.file()));
            cpu = new GuestCpu(parts.ledger(), process.pid());
        } catch (final IOException | RuntimeException failed) {
            discard();
            throw failed;
        }
    }

    /** Returns whether this guest can still get a function, which needs the same CPU affinity. */
    boolean isWaiting() {
        return !ending
                && process.isAlive()
                && port.isUp().getAsBoolean()
                && Files.isDirectory(directory)
                && affinity.equals(ProcFiles.affinity(ProcFiles.PROC));
    }

    void start(final GuestSpec spec, final Consumer<Channel> accepted) throws IOException {
        final String entry;
        try {
            entry = entryScript(spec);
            parts.tmp().assign(this, spec, directory, process.pid());
            Files.writeString(
                    directory.resolve("start"),
                    (spec.extensions().isEmpty() ? "exec 2>&1\n" : "")
                            + limits.assign(spec, process.pid())
                            + parts.confinement().startScript(spec, serial, directory));
            limits.limitMemory(spec.memoryBytes());
            cpu.start(limits.cpuCounter(ProcFiles.PROC));
            if (spec.extensions().isEmpty()) {
                process.getErrorStream().close();
            }
        } catch (final IOException | RuntimeException failed) {
            discard();
            throw failed;
        }
        connections = accepted;
        if (spec.extensions().isEmpty()) {
            Subprocess.send(process, "\n" + entry);
        } else {
            // Lets extensions that run as another user open /dev/stdout.
            ProcFiles.PROC.resolve(process.pid() + "/fd/2").toFile().setWritable(true, false);
            extensions =
                    new ExtensionPipe(
                            process.getErrorStream(),
                            () -> Subprocess.send(process, ""),
                            spec.extensions().size(),
                            this::endOf);
            threads.execute(extensions::pump);
            Programs.write(process, "\n" + entry);
        }
        threads.execute(this::supervise);
    }

    /** Starts the guest without a function; see {@link HostSpare}. */
    void startAsSpare(final GuestSpec blank, final Consumer<Channel> accepted) throws IOException {
        // The first shell also changes its directory, so that the trial can check that it follows.
        startBlank(
                blank,
                () -> HostSpare.startScript(parts.confinement(), blank, serial, directory),
                () -> "cd " + GuestFiles.CODE + "; printf '\\0' >&2\n" + entryScript(blank),
                accepted);
        Subprocess.send(process, "");
    }

    /**
     * Starts the guest as the monitor of a micro-VM without a function; see {@link MonitorSandbox}.
     */
    void startAsMonitor(
            final GuestSpec blank,
            final long overheadBytes,
            final Script start,
            final String entry,
            final Consumer<Channel> accepted)
            throws IOException {
        limits.allowOverhead(overheadBytes);
        // One is the agent's.
        maxConnections = MAX_CONNECTIONS + 1;
        startBlank(blank, start, () -> entry, accepted);
    }

    private void startBlank(
            final GuestSpec blank,
            final Script start,
            final Script entry,
            final Consumer<Channel> accepted)
            throws IOException {
        final String input;
        try {
            input = entry.text();
            parts.tmp().assign(this, blank, directory, process.pid());
            Files.writeString(directory.resolve("start"), limits.reserve(blank) + start.text());
            limits.limitMemory(blank.memoryBytes());
            cpu.start(limits.cpuCounter(ProcFiles.PROC));
        } catch (final IOException | RuntimeException failed) {
            discard();
            throw failed;
        }
        isSpare = true;
        connections = accepted;
        write("\n" + input);
        threads.execute(this::supervise);
    }

    /** Writes to the guest's standard input. */
    void write(final String input) {
        Programs.write(process, input);
    }

    /** Waits until the first shell of a spare runs in its sandbox. */
    void awaitSandbox() throws IOException {
        try (InputStream errors = process.getErrorStream()) {
            Programs.awaitReady(process, errors);
        }
    }

    /** Gives a spare its function's limits and connections, and returns its environment. */
    Map<String, String> adopt(final GuestSpec function, final Consumer<Channel> accepted)
            throws IOException {
        final Map<String, String> environment = environment(function);
        EntryScript.check(environment);
        // In an ordinary start, the shell sets this variable.
        environment.putIfAbsent("PWD", GuestFiles.CODE);
        thaw();
        synchronized (placing) {
            if (ending) {
                throw new IOException("the spare sandbox has ended");
            }
            limits.adopt(function);
        }
        parts.tmp().rename(this, function);
        connections = accepted;
        isSpare = false;
        return environment;
    }

    /** Completes the move of an adopted spare to its function's CPU group, on another thread. */
    synchronized void settleLater(final GuestSpec function) {
        if (!ending) {
            threads.execute(() -> settle(function));
        }
    }

    private void settle(final GuestSpec function) {
        try {
            synchronized (placing) {
                if (!ending) {
                    limits.settle(function);
                }
            }
        } catch (final IOException failed) {
            parts.warnings()
                    .accept(
                            "killing a sandbox of %s/%s, which cannot join its function's cgroup: %s"
                                    .formatted(
                                            function.tenant(),
                                            function.function(),
                                            failed.getMessage()));
            kill();
        }
    }

    boolean isSpare() {
        return isSpare;
    }

    long serial() {
        return serial;
    }

    Network.Port port() {
        return port;
    }

    Path directory() {
        return directory;
    }

    /** Returns the ID of the guest's outermost process, which is not in the sandbox. */
    long pid() {
        return process.pid();
    }

    private String entryScript(final GuestSpec spec) throws IOException {
        if (spec.image() != null && !parts.confinement().hasNamespaces()) {
            throw new IOException(
                    "images need an isolated sandbox: install bubblewrap on the worker, and run 'berth doctor'");
        }
        return EntryScript.of(
                spec,
                environment(spec),
                spec.image() == null
                        ? parts.codePath(spec.code())
                        : spec.image().workingDirectory(),
                parts.confinement().hasNamespaces() && !limits.countsTasks());
    }

    private Map<String, String> environment(final GuestSpec spec) throws IOException {
        final String tmp =
                parts.confinement().hasNamespaces()
                        ? "/tmp"
                        : Files.createDirectory(directory.resolve("tmp")).toString();
        final Map<String, String> environment =
                new TreeMap<>(Map.of("TMPDIR", tmp, "HOME", tmp, "PATH", Programs.SYSTEM_PATH));
        environment.putAll(
                parts.endpoints().variablesFor(spec.environment(), parts.network()::translate));
        environment.putAll(
                parts.endpoints().withQueueUrls(spec.environment(), parts.network()::translate));
        environment.put("AWS_LAMBDA_RUNTIME_API", port.runtimeApi());
        return environment;
    }

    private void accept(final Channel channel) {
        if (own(channel).isOpen()) {
            connections.accept(channel);
        }
    }

    private void supervise() {
        limits.watch(process);
        final boolean killed = !beginEnding();
        killUntilGone();
        // The sandbox's first process survives if its launching program was killed externally.
        PidFile.in(directory).process().ifPresent(ProcessHandle::destroyForcibly);
        peakMemoryBytes();
        cpu.finish();
        final GuestEnd why = endOf(process.exitValue());
        release(
                killed && why.equals(new GuestEnd(GuestEnd.Cause.SIGNALLED, GuestEnd.SIGKILL))
                        ? new GuestEnd(GuestEnd.Cause.KILLED, GuestEnd.SIGKILL)
                        : why);
    }

    private GuestEnd endOf(final int status) {
        return status != 0 && limits.ranOutOfMemory()
                ? new GuestEnd(GuestEnd.Cause.OUT_OF_MEMORY, GuestEnd.SIGKILL)
                : GuestEnd.ofStatus(status);
    }

    /** Kills the sandbox's first process, which may not exist yet, until its launcher exits. */
    private void killUntilGone() {
        if (extensions != null) {
            extensions.stopWaiting();
        }
        // On cgroups v1, a frozen process does not die.
        setFrozen(false);
        // Without a cgroup, the CPU time of processes killed with their namespace is lost.
        cpu.read();
        for (int kills = 0; process.isAlive(); kills++) {
            PidFile.in(directory).unchecked().ifPresent(ProcessHandle::destroyForcibly);
            if (kills >= KILLS_FROM_INSIDE) {
                process.toHandle().destroyForcibly();
            }
            Programs.awaitExit(process, KILL_INTERVAL_MS);
        }
    }

    /** Kills and cleans up a guest that was never started. */
    void discard() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
        release(new GuestEnd(GuestEnd.Cause.KILLED, GuestEnd.SIGKILL));
    }

    private void release(final GuestEnd why) {
        connections = Channel::close;
        try {
            if (port != null) {
                port.detach().run();
            }
            channels.forEach(channel -> channel.close().awaitUninterruptibly());
            if (limits != null) {
                synchronized (placing) {
                    limits.remove();
                }
            }
            Workspace.remove(directory);
        } catch (final IOException left) {
            PidFile.in(directory).file().toFile().delete();
            parts.warnings()
                    .accept(
                            "could not clean up a sandbox; its remains stay until the worker exits: "
                                    + left.getMessage());
        } finally {
            if (pipe != null) {
                pipe.seal();
            }
            if (extensions != null) {
                extensions.seal();
            }
            end.complete(why);
        }
    }

    /** Marks the guest as stopping, which rules out freezing. Returns true on the first call. */
    private synchronized boolean beginEnding() {
        final boolean first = !ending;
        ending = true;
        return first;
    }

    private void setFrozen(final boolean wanted) {
        synchronized (freezer) {
            if (frozen != wanted && !(wanted && ending)) {
                try {
                    limits.setFrozen(wanted);
                    frozen = wanted;
                } catch (final IOException refused) {
                    parts.warnings().accept(refused.getMessage());
                }
            }
        }
    }

    @Override
    public InputStream output() {
        return pipe == null ? process.getInputStream() : pipe;
    }

    @Override
    public CompletableFuture<GuestEnd> end() {
        return end;
    }

    @Override
    public synchronized void kill() {
        if (beginEnding()) {
            threads.execute(this::killUntilGone);
        }
    }

    @Override
    public void terminateRuntime() {
        withRuntime(ProcessHandle::destroy);
    }

    @Override
    public void killRuntime() {
        withRuntime(
                runtime -> {
                    final List<ProcessHandle> descendants = runtime.descendants().toList();
                    runtime.destroyForcibly();
                    descendants.forEach(ProcessHandle::destroyForcibly);
                });
    }

    /** Finds the oldest child of the sandbox's shell on another thread, as that scans /proc. */
    private synchronized void withRuntime(final Consumer<ProcessHandle> action) {
        if (!ending && (extensions == null || !extensions.runtimeExit().isDone())) {
            threads.execute(
                    () ->
                            PidFile.in(directory)
                                    .unchecked()
                                    .flatMap(shell -> shell.children().min(BY_AGE))
                                    .ifPresent(action));
        }
    }

    @Override
    public GuestExtensions extensions() {
        return extensions;
    }

    @Override
    public boolean hasOwnPorts() {
        return port.dialer() != null;
    }

    @Override
    public CompletableFuture<Channel> connect(final int number, final ChannelHandler handler) {
        if (ending || !hasOwnPorts()) {
            return CompletableFuture.failedFuture(new IOException("the sandbox has no ports"));
        }
        return port.dialer().connect(number, handler).thenApply(this::own);
    }

    /** Closes the channel with the guest, whose address a later guest may get. */
    private Channel own(final Channel channel) {
        channels.add(channel);
        channel.closeFuture().addListener(closed -> channels.remove(channel));
        if (ending || channels.size() > maxConnections) {
            channel.close();
        }
        return channel;
    }

    @Override
    public void freeze() {
        setFrozen(true);
    }

    @Override
    public void thaw() {
        setFrozen(false);
    }

    @Override
    public boolean isFrozen() {
        return frozen;
    }

    @Override
    public CpuTime cpuTime() {
        return cpu.read();
    }

    @Override
    public long peakMemoryBytes() {
        return peak.accumulateAndGet(limits.peakMemoryBytes(), Math::max);
    }

    /**
     * The CPU time of one guest. Every reading also goes into the launcher's ledger. Thread safe.
     */
    private static final class GuestCpu {
        private final CpuLedger ledger;
        private final ProcessTree tree;
        private final long preparationNs;
        private CpuAccount account;
        private boolean hasCgroup;
        private CpuTime total = CpuTime.ZERO;

        /**
         * @param pid the guest's shell, which has set up its network and is waiting to start.
         */
        GuestCpu(final CpuLedger ledger, final long pid) {
            this.ledger = ledger;
            tree = new ProcessTree(ProcFiles.PROC, pid);
            preparationNs = tree.takeNs();
            // Add one tick: the children's user and system times each lose half a tick to rounding.
            ledger.addHelper(preparationNs + ProcFiles.TICK_NS);
        }

        synchronized void start(final Optional<CpuCounter> ofCgroup) {
            hasCgroup = ofCgroup.isPresent();
            account = new CpuAccount(ofCgroup.orElse(tree), System.nanoTime());
        }

        synchronized CpuTime read() {
            if (account != null) {
                final CpuTime now = account.read(System.nanoTime());
                ledger.addGuest(now.cpuNs() - total.cpuNs());
                total = now;
            }
            return total;
        }

        /** Takes the last reading, after the guest has exited and before its cgroup is removed. */
        synchronized void finish() {
            if (hasCgroup) {
                read();
            } else {
                ledger.addReapedGuest(preparationNs + total.cpuNs());
            }
            account = null;
        }
    }
}
