package io.berth.isolation;

import io.berth.concurrent.BackgroundThread;
import io.berth.kernel.ProcFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The user-mode network stack that connects the router to the host: slirp4netns or pasta. */
final class Uplink implements AutoCloseable {
    static final String DEVICE = "uplink";

    /** The system property that selects the program, so that tests can cover both on one host. */
    static final String PROPERTY = "io.berth.isolation.uplink";

    private static final String SLIRP = "slirp4netns";
    private static final String MTU = "65520";

    private final String name =
            System.getProperty(
                    PROPERTY,
                    Programs.find(SLIRP).isEmpty() && Programs.find("pasta").isPresent()
                            ? "pasta"
                            : SLIRP);
    private final List<String> command = new ArrayList<>();
    private final PidFile pidFile;

    private volatile Process process;
    private boolean closed;

    /**
     * @param withIpv6 a host interface that has IPv6, if any.
     */
    Uplink(final long router, final Optional<String> withIpv6, final Path directory)
            throws IOException {
        pidFile = PidFile.in(directory);

        if (GuestUser.WORKER_IS_ROOT) {
            // slirp4netns unmounts inherited mounts, which would propagate to the host if shared.
            command.add(Programs.require("unshare", "util-linux"));
            add("--mount --propagation private");
        }
        command.add(Programs.require(name, SLIRP));
        if (name.equals(SLIRP)) {
            add("--cidr 169.254.100.0/24 --exit-fd 0 --enable-seccomp --mtu " + MTU);
            withIpv6.ifPresent(device -> add("--enable-ipv6"));
            addForRoot("--enable-sandbox");
            add(router + " " + DEVICE);
        } else {
            add(
                    "--foreground --quiet --no-dhcp --no-dhcpv6 --no-ra -t none -u none -T none -U none");
            // With all settings given explicitly, pasta needs no default route on the host.
            add("--interface " + withIpv6.orElse("lo") + " --mac-addr 02:00:00:00:00:03");
            add("-a " + Family.IPV4.outer + " -n 24 -g " + Family.IPV4.host);
            add(
                    withIpv6.isPresent()
                            ? "-a " + Family.IPV6.outer + " -g " + Family.IPV6.host
                            : "--ipv4-only");
            // As user nobody, pasta could not enter root's namespaces. It still drops capabilities.
            addForRoot("--runas 0");
            add("--dns-forward " + Family.NAME_SERVER + " --ns-ifname " + DEVICE + " " + router);
        }
        start();
    }

    /** Returns ip(8) commands that create the tap device, which survives a program restart. */
    static String deviceScript(final List<Family> families) {
        final StringBuilder script =
                new StringBuilder(
                        "tuntap add %1$s mode tap\nlink set %1$s mtu %2$s up\n"
                                .formatted(DEVICE, MTU));
        for (final Family family : families) {
            script.append(family.addAddress(family.outer, DEVICE));
            script.append("route add default via " + family.host + " dev " + DEVICE + " onlink\n");
        }
        return script.toString();
    }

    private void add(final String words) {
        command.addAll(List.of(words.split(" ")));
    }

    private void addForRoot(final String words) {
        if (GuestUser.WORKER_IS_ROOT) {
            add(words);
        }
    }

    private void start() throws IOException {

        process = Programs.builder(command).start();
        pidFile.write(process.pid());
    }

    String name() {
        return name;
    }

    long cpuNs() {
        return ProcFiles.stat(ProcFiles.PROC.resolve(Long.toString(process.pid()))).ownNs();
    }

    /** Returns advice to install a better program, or "" if slirp4netns is in use. */
    String remedy() {
        return name.equals(SLIRP)
                ? ""
                : "install slirp4netns: Debian 12's pasta repeats data on half-closed connections";
    }

    void requireRunning() throws IOException {
        if (!process.isAlive()) {
            throw new IOException(name + " has exited: " + Programs.said(process.getInputStream()));
        }
    }

    /** Restarts the program one second after each exit. */
    void keepRunning() {
        BackgroundThread.daemon("berth-uplink", this::keep).start();
    }

    private void keep() {
        do {
            try (InputStream complaints = process.getInputStream()) {
                complaints.transferTo(OutputStream.nullOutputStream());
            } catch (final IOException ignored) {
                // The program was killed.
            }
            process.onExit().join();
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        } while (restart());
    }

    private synchronized boolean restart() {
        try {
            if (!closed) {
                start();
            }
        } catch (final IOException ignored) {
            // The caller retries in a second.
        }
        return !closed;
    }

    @Override
    public synchronized void close() {
        closed = true;
        process.destroyForcibly().onExit().join();
        pidFile.file().toFile().delete();
    }
}
