package io.berth.isolation;

import io.berth.config.LocalUsers;
import io.berth.kernel.LauncherCpu;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Launches guests on the worker's kernel, with the best isolation and limits that work there. For
 * {@link LauncherKind#MICROVM}, its guests are the monitors, under bubblewrap.
 */
final class HostLauncher implements ExaminedLauncher {
    private static final String DELEGATE =
            "on cgroups v2 run the worker as berth-worker.service or under 'systemd-run --user --scope -p Delegate=yes', on v1 as root";
    private static final String INSTALL =
            "install bubblewrap and iproute2 and allow user namespaces";
    private static final int TRIAL_MEMORY_MB = 128;

    private final IsolationSettings settings;
    private final Consumer<String> warnings;
    private final List<Protection> protections = new ArrayList<>();
    private final CpuLedger ledger = new CpuLedger();

    private final EventLoopGroup loop;
    private final boolean ownsLoop;

    private Workspace workspace;
    private GuestLimits.Factory limits = name -> new WatchedLimits();
    private boolean areGuestsNiced = true;
    private Network network;
    private TmpDisks tmp;
    private LauncherKind chosen;
    private Parts parts;
    private HostGuests guests;

    /** Held during the trial of a spare, and guards {@link #haveSparesWorked}. */
    private final Object spareTrial = new Object();

    private boolean haveSparesWorked;
    private volatile boolean haveSparesFailed;

    /** The components that all guests of a launcher share. */
    record Parts(
            Confinement confinement,
            Network network,
            TmpDisks tmp,
            GuestLimits.Factory limits,
            Workspace workspace,
            CpuLedger ledger,
            ServiceEndpoints endpoints,
            Consumer<String> warnings) {
        String codePath(final Path code) {
            return pathOf(code, GuestFiles.CODE);
        }

        private String pathOf(final Path directory, final String mountPoint) {
            return confinement.hasNamespaces() || directory == null
                    ? mountPoint
                    : directory.toAbsolutePath().toString();
        }
    }

    /**
     * @param useCgroups false to only report whether cgroups are usable, without creating any.
     * @param sharedLoop the loop for the guests' connections, or null to start one.
     */
    HostLauncher(
            final IsolationSettings settings,
            final Path directory,
            final boolean useCgroups,
            final Consumer<String> warnings,
            final EventLoop sharedLoop)
            throws IOException {
        this.settings = settings;
        ownsLoop = sharedLoop == null;
        loop =
                ownsLoop
                        ? new MultiThreadIoEventLoopGroup(
                                1,
                                new DefaultThreadFactory("berth-runtime-api", true),
                                Epoll.isAvailable()
                                        ? EpollIoHandler.newFactory()
                                        : NioIoHandler.newFactory())
                        : sharedLoop;
        this.warnings = warnings;
        try {
            final Protection limited = openWorkspaceAndLimits(directory, useCgroups);
            protections.add(chooseConfinement());
            protections.add(network.protection());
            protections.add(limited);
            protections.add(tmp.protection());
        } catch (final IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    private Protection openWorkspaceAndLimits(final Path directory, final boolean useCgroups)
            throws IOException {
        try {
            final Cgroup own = HostCgroups.REAL.find();
            workspace = new Workspace(directory, own.directories());
            if (useCgroups) {
                limits = own.createForGuests(workspace.name(), HostCgroups.REAL.maxTasks(own));
                areGuestsNiced = false;
            }
            final String found = "cgroups v" + own.version();
            return own.sharesProcessor()
                    ? new Protection("sandbox limits", found, "")
                    : new Protection(
                            "sandbox limits",
                            found + " without fair shares of the CPU",
                            "also delegate the cpu controller");
        } catch (final IOException none) {
            if (workspace == null) {
                workspace = new Workspace(directory, List.of());
            }
            return isLinux()
                    ? new Protection(
                            "sandbox limits",
                            "memory is only checked at intervals, and the CPU is not shared fairly between tenants: "
                                    + none.getMessage(),
                            DELEGATE)
                    : new Protection(
                            "sandbox limits", "memory is not limited", "run workers on Linux");
        }
    }

    private Protection chooseConfinement() throws IOException {
        final boolean auto = settings.kind() == LauncherKind.AUTO;
        final Set<String> failures = new LinkedHashSet<>();
        for (final LauncherKind kind : auto ? automaticKinds() : List.of(settings.kind())) {
            try {
                tryOut(kind);
            } catch (final IOException failed) {
                failures.add(failed.getMessage());
                closeGuests();
                continue;
            }
            final String why =
                    failures.isEmpty() ? "" : ", since " + String.join(" and ", failures);
            return kind == LauncherKind.PLAIN
                    ? new Protection(
                            "isolation",
                            "none: functions are plain processes that can read the worker's keys"
                                    + why,
                            auto ? INSTALL : IsolationSettings.KIND + "=auto")
                    : new Protection("isolation", kind + why, "");
        }
        final String causes = String.join(" and ", failures);
        throw new IOException(
                auto
                        ? "functions cannot be isolated: %s, or let them read the worker's keys with %s=plain (--isolation plain for init and join). The cause: %s"
                                .formatted(INSTALL, IsolationSettings.KIND, causes)
                        : settings.failurePrefix() + causes);
    }

    /** A plain process has the worker's user, which is harmless only if all code is that user's. */
    private static List<LauncherKind> automaticKinds() {
        return LocalUsers.OF_PROCESS.isOwnerOnly()
                ? List.of(LauncherKind.BUBBLEWRAP, LauncherKind.RUNC, LauncherKind.PLAIN)
                : List.of(LauncherKind.BUBBLEWRAP, LauncherKind.RUNC);
    }

    /** Runs a trial guest, since the kernel or a security policy may block an installed program. */
    private void tryOut(final LauncherKind kind) throws IOException {
        final Confinement confinement = confinement(kind);
        network =
                confinement.hasNamespaces()
                        ? new PrivateNetwork(
                                settings, workspace.directory().resolve("router"), eventLoop())
                        : new HostNetwork(eventLoop());
        tmp =
                kind == LauncherKind.MICROVM
                        ? TmpDisks.none("not needed by monitors", "")
                        : TmpDisks.open(confinement, workspace.directory(), warnings);
        parts =
                new Parts(
                        confinement,
                        network,
                        tmp,
                        limits,
                        workspace,
                        ledger,
                        settings.endpoints(),
                        warnings);
        guests = new HostGuests(parts);
        chosen = kind;
        check();
    }

    @Override
    public void check() throws IOException {
        requireSuccess(chosen, launch(trialSpec(Path.of("/usr"), "true"), Channel::close));
    }

    static void requireSuccess(final LauncherKind kind, final Guest trial) throws IOException {
        try {
            Programs.await(kind.toString(), trial.end()::isDone);
        } finally {
            trial.kill();
        }
        if (trial.end().join().number() != 0) {
            throw new IOException(kind + " fails (" + Programs.said(trial.output()) + ")");
        }
    }

    @Override
    public void denyEventStore(final String members) throws IOException {
        network.denyEventStore(
                IsolationSettings.endpoints(Stream.of(members.split("[,|]"))).toList());
    }

    static GuestSpec trialSpec(final Path code, final String... command) {
        return new GuestSpec(List.of(command), Map.of(), code, List.of(), TRIAL_MEMORY_MB, "", "");
    }

    private Confinement confinement(final LauncherKind kind) throws IOException {
        if (kind == LauncherKind.PLAIN) {
            return new ProcessGroup();
        }

        if (!Epoll.isAvailable()) {
            throw new IOException(
                    isLinux()
                            ? "Netty's native library does not load ("
                                    + Epoll.unavailabilityCause()
                                    + ")"
                            : "the host is not Linux");
        }
        final List<Path> secrets = new ArrayList<>(settings.secrets());
        final Path given = workspace.directory().getParent();
        secrets.add(given);
        secrets.add(given.resolve(".."));
        // A local cluster keeps its nodes, with the master key, next to its workers.
        Stream.iterate(given, Objects::nonNull, Path::getParent)
                .filter(above -> Files.exists(above.resolve("cluster.properties")))
                .findFirst()
                .ifPresent(secrets::add);
        final GuestFiles files = new GuestFiles(secrets);
        return kind == LauncherKind.RUNC
                ? new Runc(files)
                : new Bubblewrap(files, workspace.directory());
    }

    private static boolean isLinux() {
        return System.getProperty("os.name").equals("Linux");
    }

    Parts parts() {
        return parts;
    }

    HostGuests guests() {
        return guests;
    }

    @Override
    public List<Protection> protections() {
        return List.copyOf(protections);
    }

    @Override
    public EventLoop eventLoop() {
        return loop.next();
    }

    @Override
    public String codePath(final Path code) {
        return parts.codePath(code);
    }

    @Override
    public String layersPath(final Path layers) {
        return parts.pathOf(layers, GuestFiles.LAYERS);
    }

    @Override
    public String runtimePath(final Path runtime) {
        return parts.pathOf(runtime, GuestFiles.RUNTIME);
    }

    @Override
    public Guest launch(final GuestSpec spec, final Consumer<Channel> connections)
            throws IOException {
        return guests.launch(spec, connections);
    }

    @Override
    public boolean canUseSpare(final GuestSpec function) {
        return chosen == LauncherKind.BUBBLEWRAP && !haveSparesFailed && HostSpare.suits(function);
    }

    @Override
    public Spare launchSpare(final GuestSpec blank, final Consumer<Channel> connections)
            throws IOException {
        synchronized (spareTrial) {
            if (!canUseSpare(blank)) {
                throw new IOException("this launcher has no spare sandboxes for such a function");
            }
            if (!haveSparesWorked) {
                requireSpares();
                haveSparesWorked = true;
            }
        }
        return guests.launchSpare(blank, connections);
    }

    private void requireSpares() throws IOException {
        try {
            trySpare();
        } catch (final IOException first) {
            // A host that cannot start any guest may recover, and may just have done so.
            check();
            try {
                trySpare();
            } catch (final IOException failed) {
                haveSparesFailed = true;
                warnings.accept(
                        "cold starts are slower, since spare sandboxes do not work here: "
                                + failed.getMessage());
                throw failed;
            }
        }
    }

    private void trySpare() throws IOException {
        final Path empty = workspace.createPart("trial");
        try {
            final GuestSpec function = trialSpec(empty, "sleep", "infinity");
            final HostSpare spare =
                    guests.launchSpare(
                            function.toSpare(function.command(), Map.of()), Channel::close);
            try {
                spare.assign(function.withFiles(empty, empty), Channel::close);
                spare.requireShown(empty);
            } finally {
                spare.guest().kill();
                spare.guest().end().join();
            }
        } finally {
            Workspace.remove(empty);
        }
    }

    @Override
    public boolean givesOwnPorts() {
        return parts.network() instanceof PrivateNetwork;
    }

    @Override
    public LauncherCpu cpuTime() {
        guests.measureSpares();
        return ledger.total(parts.network().cpuNs(), areGuestsNiced);
    }

    private void closeGuests() {
        if (guests != null) {
            guests.close();
        }
        if (tmp != null) {
            tmp.close();
        }
        if (network != null) {
            network.close();
            network = null;
        }
    }

    @Override
    public synchronized void close() {
        closeGuests();
        if (workspace != null) {
            workspace.close();
        }
        if (ownsLoop) {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }
}
