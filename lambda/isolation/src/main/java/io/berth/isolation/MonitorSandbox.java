package io.berth.isolation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Starts a monitor as a {@link HostGuest}. It sees the host's programs and its own drives, and can
 * write only to the drive of its /tmp. Its machine takes over the sandbox's network link.
 */
final class MonitorSandbox {
    /** Where the monitor sees {@link #drivesOf its drives}. */
    static final Path DRIVES = Path.of(GuestFiles.CODE);

    static final String TMP = "tmp";

    private static final List<String> BOOT_FILES =
            List.of(MicroVmGuest.KERNEL, MicroVmGuest.INITRD, MicroVmGuest.ROOT);

    /** An emulator keeps the code that it has translated. */
    private static final int EMULATOR_MB = 192;

    /** As in Lambda. */
    private static final int MB_PER_CPU = 1_769;

    /**
     * Creates the tap device (TUNSETIFF), and joins it to the link. A guest that controls its
     * kernel can send any frame, so only IP packets from its own addresses pass, and no neighbour
     * discovery.
     */
    private static final String TAP =
            """
            exec %1$s<>/dev/net/tun
            perl -e 'ioctl(STDIN, 0x400454ca, $r = pack("Z16 S x22", "tap0", 0x5002)) or die "tap: $!\\n"' <&%1$s
            ip -batch - <<END
            link set tap0 mtu %2$s
            %3$sEND
            nft -f - <<END
            table netdev berth {
              chain from_guest {
                type filter hook ingress device tap0 priority 0; policy drop
                ip saddr %4$s fwd to eth0
                icmpv6 type 130-137 drop
                ip6 saddr %5$s fwd to eth0
              }
              chain to_guest {
                type filter hook ingress device eth0 priority 0; policy drop
                fwd to tap0
              }
            }
            END
            """;

    /** The limit of a file's size, in blocks of 512 bytes, is just above the largest /tmp. */
    private static final String ENTRY =
            "{ ulimit -c 0; ulimit -f 23068672; echo 1000 >/proc/self/oom_score_adj; printf '\\0' >&2; exec %s 2>&1; }\n";

    /** A guest does not know that it was frozen, so it must not take that for a lockup. */
    private static final String KERNEL =
            "console=ttyS0 loglevel=1 panic=-1 oops=panic reboot=t nowatchdog rcupdate.rcu_cpu_stall_suppress=1"
                    + " cryptomgr.notests transparent_hugepage=never swiotlb=noforce pci=off edd=off worker=%s network=%s";

    private final Monitor monitor;
    private final Bubblewrap bubblewrap;
    private final Path bootFiles;
    private final Path guest;
    private final String agent;

    /**
     * @param bootFiles the directory for {@link #copyGuest}.
     * @param agent the text of vm-agent.pl.
     */
    MonitorSandbox(
            final Monitor monitor,
            final Bubblewrap bubblewrap,
            final Path guest,
            final Path bootFiles,
            final String agent)
            throws IOException {
        this.monitor = monitor;
        this.bubblewrap = bubblewrap;
        this.bootFiles = bootFiles;
        this.guest = guest;
        this.agent = agent;
        Programs.require("nft", "nftables");
        requireTun(Path.of("/dev/net/tun"));
    }

    /** Unlike other sandboxes, a machine needs the device even to reach the worker. */
    static void requireTun(final Path device) throws IOException {
        if (!Files.isReadable(device) || !Files.isWritable(device)) {
            throw new IOException(
                    "this user cannot open %s: load the module 'tun', and give the device its usual mode, 0666"
                            .formatted(device));
        }
    }

    /**
     * Takes a copy of the guest unless there is one, so that a new build changes no running worker.
     */
    void copyGuest() throws IOException {
        if (BOOT_FILES.stream().map(bootFiles::resolve).allMatch(Files::exists)) {
            return;
        }
        Workspace.remove(bootFiles);
        Files.createDirectory(bootFiles);
        for (final String name : List.of(MicroVmGuest.KERNEL, MicroVmGuest.ROOT)) {
            try {
                Files.createLink(bootFiles.resolve(name), guest.resolve(name).toRealPath());
            } catch (final IOException otherOwnerOrDisk) {
                VmDrives.permit(
                        Files.copy(guest.resolve(name), bootFiles.resolve(name)), "r--r--r--");
            }
        }
        Files.writeString(bootFiles.resolve("init"), Programs.resource("vm-init.sh"));
        Files.writeString(bootFiles.resolve("agent"), agent);
        Programs.run(
                List.of(Programs.SHELL, "-e"),
                "umask 022; cd %s; chmod +x init; { cat %s; ls init agent | %s cpio -o -H newc -R 0:0; } >new; mv new initrd"
                        .formatted(
                                Programs.quote(bootFiles),
                                Programs.quote(guest.resolve(MicroVmGuest.INITRD).toAbsolutePath()),
                                Programs.quote(BusyBox.require())));
    }

    static Path drivesOf(final HostGuest sandbox) {
        return sandbox.directory().resolve("drives");
    }

    /** Starts a machine for functions with this much memory. After a failure, nothing is left. */
    void start(final HostGuest sandbox, final int memoryMb, final Consumer<Channel> connections)
            throws IOException {
        final GuestSpec blank =
                new GuestSpec(List.of(), Map.of(), drivesOf(sandbox), List.of(), memoryMb, "", "");
        final long overheadMb =
                MicroVmSettings.overheadMb(memoryMb) + (monitor.kvm().isEmpty() ? EMULATOR_MB : 0);
        sandbox.startAsMonitor(
                blank,
                overheadMb << 20,
                () -> startScript(sandbox, blank),
                entryScript(sandbox.port(), memoryMb),
                connections);
        try {
            sandbox.awaitSandbox();
        } catch (final IOException failed) {
            sandbox.kill();
            sandbox.end().join();
            throw new IOException(
                    "the monitor's sandbox does not start: " + failed.getMessage(), failed);
        }
    }

    private String startScript(final HostGuest sandbox, final GuestSpec blank) throws IOException {
        final Path drives = VmDrives.permit(Files.createDirectory(blank.code()), "rwxr-xr-x");
        for (final String name : BOOT_FILES) {
            Files.createLink(drives.resolve(name), bootFiles.resolve(name));
        }
        final Path tmp = VmDrives.permit(Files.createFile(drives.resolve(TMP)), "rw-rw-rw-");
        final int index = (int) (sandbox.serial() % Network.MAX_GUESTS);
        return TAP.formatted(
                        Monitor.TAP_DESCRIPTOR,
                        PrivateNetwork.MTU,
                        Family.linkUp("tap0"),
                        Family.IPV4.guest(index),
                        Family.IPV6.guest(index))
                + bubblewrap.startScript(blank, sandbox.serial(), sandbox.directory(), grants(tmp));
    }

    private Bubblewrap.Grants grants(final Path tmp) throws IOException {
        final List<String> disk = List.of("--bind", tmp.toString(), DRIVES.resolve(TMP).toString());
        if (monitor.kvm().isEmpty()) {
            return new Bubblewrap.Grants(disk, 0);
        }
        final Path kvm = monitor.kvm().orElseThrow();
        return new Bubblewrap.Grants(
                Programs.with(disk, "--dev-bind", kvm.toString(), "/dev/kvm"),
                (int) Files.getAttribute(kvm, "unix:gid"));
    }

    private String entryScript(final Network.Port port, final int memoryMb) {
        final String network =
                "link set lo up\nlink set eth0 mtu " + PrivateNetwork.MTU + "\n" + port.addresses();
        final int cpus =
                Math.min(
                        Runtime.getRuntime().availableProcessors(),
                        (memoryMb + MB_PER_CPU - 1) / MB_PER_CPU);
        return ENTRY.formatted(
                Programs.line(
                        monitor.command(
                                DRIVES,
                                MicroVmSettings.machineMb(memoryMb),
                                cpus,
                                KERNEL.formatted(
                                        port.runtimeApi(),
                                        HexFormat.of().formatHex(network.getBytes(UTF_8))))));
    }
}
