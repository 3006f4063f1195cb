package io.berth.isolation;

import io.berth.kernel.LauncherCpu;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Launches each guest in a micro-VM, whose monitor is a guest of a {@link HostLauncher}. */
final class VmLauncher implements ExaminedLauncher {
    private static final int EMULATION_SLOWDOWN = 5;

    private final Monitor monitor;
    private final MicroVmGuest system;
    private final Consumer<String> warnings;
    private final Duration patience;
    private final HostLauncher host;
    private final VmSpares spares;
    private final Set<Guest> running = ConcurrentHashMap.newKeySet();
    private final ThreadFactory threads = new DefaultThreadFactory("berth-micro-vm", true);
    private Bubblewrap bubblewrap;
    private MonitorSandbox monitors;
    private VmDrives drives;
    private DiskWatch disk;
    private boolean isClosed;

    /**
     * What the launcher boots with.
     *
     * @param agent the text of vm-agent.pl.
     * @param patience how long a boot may take.
     */
    record Means(Monitor monitor, String agent, Duration patience) {
        static Means of(final MicroVmSettings settings) throws IOException {
            MicroVmGuest.requireArchitecture();
            return new Means(
                    Qemu.of(settings),
                    Programs.resource("vm-agent.pl"),
                    Duration.ofSeconds(
                            Programs.PATIENCE_SECONDS
                                    * (settings.isEmulated() ? EMULATION_SLOWDOWN : 1)));
        }
    }

    /** Boots nothing yet. The parameters are those of a {@link HostLauncher}. */
    VmLauncher(
            final Means means,
            final IsolationSettings settings,
            final Path directory,
            final boolean useCgroups,
            final Consumer<String> warnings)
            throws IOException {
        this.warnings = warnings;
        monitor = means.monitor;
        patience = means.patience;
        system = MicroVmGuest.in(settings.microVm().guest());
        spares = new VmSpares(settings.microVm().spares(), this::boot, this::inBackground);
        host = new HostLauncher(settings, directory, useCgroups, warnings, null);
        try {
            final Workspace workspace = host.parts().workspace();
            bubblewrap = (Bubblewrap) host.parts().confinement();
            monitors =
                    new MonitorSandbox(
                            monitor,
                            bubblewrap,
                            settings.microVm().guest(),
                            workspace.directory().resolve("boot"),
                            means.agent);
            provideFiles();
            drives = new VmDrives(part("drives"));
            disk = new DiskWatch(workspace.directory(), "berth.worker.sandbox.dir", warnings);
        } catch (final IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    /** Returns a launcher that has run a guest. */
    static VmLauncher open(
            final IsolationSettings settings,
            final Path directory,
            final boolean useCgroups,
            final Consumer<String> warnings)
            throws IOException {
        VmLauncher launcher = null;
        try {
            launcher =
                    new VmLauncher(
                            Means.of(settings.microVm()),
                            settings,
                            directory,
                            useCgroups,
                            warnings);
            launcher.check();
            return launcher;
        } catch (final IOException failed) {
            if (launcher != null) {
                launcher.close();
            }
            final String prefix = settings.failurePrefix();
            throw new IOException(
                    prefix + String.valueOf(failed.getMessage()).replace(prefix, ""), failed);
        }
    }

    private void inBackground(final Runnable task) {
        threads.newThread(task).start();
    }

    private VmMachine boot(final int memoryMb) throws IOException {
        return host.guests()
                .launch(sandbox -> new VmMachine(monitors, sandbox, memoryMb, patience));
    }

    @Override
    public Guest launch(final GuestSpec spec, final Consumer<Channel> connections)
            throws IOException {
        EntryScript.check(spec.environment());
        final VmLayout layout = new VmLayout(spec, system, bubblewrap.files());
        requireRoom();
        final VmMachine machine = spares.take(spec.memoryMb());
        try {
            final Guest guest = assign(machine, spec, layout, connections);
            spares.refill(spec.memoryMb());
            return guest;
        } catch (final IOException | RuntimeException failed) {
            machine.discard();
            throw failed;
        }
    }

    /** Creates the launcher's files, again if somebody has deleted them. */
    private synchronized void provideFiles() throws IOException {
        part("drives");
        monitors.copyGuest();
    }

    private synchronized Path part(final String name) throws IOException {
        if (isClosed) {
            throw new IOException("the worker is shutting down");
        }
        final Workspace workspace = host.parts().workspace();
        final Path part = workspace.directory().resolve(name);
        return Files.isDirectory(part)
                ? part
                : VmDrives.permit(workspace.createPart(name), "rwxr-xr-x");
    }

    private void requireRoom() throws IOException {
        provideFiles();
        if (!disk.hasRoom()) {
            throw new IOException(
                    disk.shortage() + ": free some space for the drives of micro-VMs");
        }
    }

    private Guest assign(
            final VmMachine machine,
            final GuestSpec spec,
            final VmLayout layout,
            final Consumer<Channel> connections)
            throws IOException {
        final HostGuest sandbox = machine.sandbox();
        final Path tmp = MonitorSandbox.drivesOf(sandbox).resolve(MonitorSandbox.TMP);
        final Map<String, String> environment;
        final List<Path> slots;
        try {
            // The rest of the boot already counts against the tenant's share of the CPU.
            environment = sandbox.adopt(spec, machine::accept);
            sandbox.settleLater(spec);
            slots = makeDrives(tmp, spec, layout);
        } catch (final IOException failed) {
            if (!sandbox.isWaiting()) {
                machine.awaitBoot();
            }
            throw failed;
        }
        final AgentLink link = machine.awaitBoot();
        attach(sandbox, slots);
        final VmOrders orders = layout.orders(sandbox.serial(), environment);
        final Guest guest = new VmGuest(machine, link, spec, this::inBackground, warnings);
        running.add(guest);
        guest.end().thenRun(() -> running.remove(guest));
        disk.addImage(guest, spec, tmp);
        machine.serve(connections);
        link.send(orders);
        return guest;
    }

    /** Returns the drives as the monitor sees them. */
    private List<Path> makeDrives(final Path tmp, final GuestSpec spec, final VmLayout layout)
            throws IOException {
        Programs.run(List.of(Programs.SHELL, "-e"), TmpImages.formatScript(spec.tmpMb(), tmp));
        final List<Path> slots =
                new ArrayList<>(List.of(MonitorSandbox.DRIVES.resolve(MonitorSandbox.TMP)));
        for (final VmDrives.Source source : layout.sources()) {
            final String name = Integer.toString(slots.size());
            drives.provide(source, tmp.resolveSibling(name));
            slots.add(MonitorSandbox.DRIVES.resolve(name));
        }
        return slots;
    }

    private void attach(final HostGuest sandbox, final List<Path> slots) throws IOException {
        final CompletableFuture<Void> watch = new CompletableFuture<>();
        watch.completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS)
                .thenRun(sandbox::kill);
        try {
            monitor.attach(slots, sandbox::write, sandbox.output());
        } finally {
            watch.cancel(false);
        }
    }

    @Override
    public void prepare(final Path code) throws IOException {
        requireRoom();
        drives.provide(new VmDrives.Source(code.toAbsolutePath().normalize(), List.of()), null);
    }

    @Override
    public void check() throws IOException {
        HostLauncher.requireSuccess(
                LauncherKind.MICROVM,
                launch(HostLauncher.trialSpec(part("empty"), "true"), Channel::close));
    }

    @Override
    public List<Protection> protections() {
        return List.of(
                monitor.protection(),
                host.protections().get(1),
                host.protections().get(2),
                TmpDisks.ON_DISK,
                system.protection());
    }

    VmSpares spares() {
        return spares;
    }

    @Override
    public EventLoop eventLoop() {
        return host.eventLoop();
    }

    @Override
    public boolean givesOwnPorts() {
        return true;
    }

    @Override
    public String codePath(final Path code) {
        return GuestFiles.CODE;
    }

    @Override
    public String layersPath(final Path layers) {
        return GuestFiles.LAYERS;
    }

    @Override
    public String runtimePath(final Path runtime) {
        return GuestFiles.RUNTIME;
    }

    /** {@link #launch} uses {@link VmSpares} instead, which suit every runtime and image. */
    @Override
    public boolean canUseSpare(final GuestSpec function) {
        return false;
    }

    @Override
    public Spare launchSpare(final GuestSpec blank, final Consumer<Channel> connections)
            throws IOException {
        throw new IOException("the launcher of micro-VMs keeps its own spares");
    }

    @Override
    public LauncherCpu cpuTime() {
        return host.cpuTime();
    }

    @Override
    public void denyEventStore(final String members) throws IOException {
        host.denyEventStore(members);
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        running.forEach(Guest::kill);
        host.close();
        if (drives != null) {
            drives.close();
        }
        if (disk != null) {
            disk.close();
        }
    }
}
