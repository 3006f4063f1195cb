package io.berth.distribution;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.concurrent.Await;
import io.berth.testing.Eventually;
import io.berth.testing.Output;
import io.berth.testing.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * A host with its own network, processes and system directories, on which a test is root. It
 * disappears with everything on it when it is closed, or when the test's JVM exits.
 */
final class TestHost implements AutoCloseable {
    private final Path directory;
    private final String umask;
    private final Process holder;
    private final long pid;

    /** Creates a host whose commands and services all start with this umask. */
    TestHost(final Path directory, final String umask) throws IOException {
        this(directory, umask, Installation.DEB);
    }

    /** {@code deb} is the package that {@link #install} installs. */
    TestHost(final Path directory, final String umask, final Path deb) throws IOException {
        Program.requireAll(
                "unshare", "nsenter", "setpriv", "ip", "dpkg", "adduser", "curl", "bwrap",
                "python3");
        assumeTrue("root".equals(System.getProperty("user.name")), "this test needs root");
        assumeTrue(
                Files.notExists(Path.of("/etc/berth"))
                        && Files.notExists(Path.of("/var/lib/berth")),
                "this test needs a machine on which Berth is not set up");
        this.umask = umask;
        this.directory = directory;
        holder =
                Program.of(
                                "unshare --net --mount --pid --fork --kill-child --mount-proc sh src/test/resources/host.sh",
                                directory,
                                deb)
                        .builder()
                        .redirectErrorStream(true)
                        .start();
        final String first = holder.inputReader().readLine();
        if (!"ready".equals(first)) {
            close();
            abort("namespaces or overlay mounts do not work here: " + first);
        }
        pid = holder.children().findFirst().orElseThrow().pid();
    }

    /** Connects the hosts as 10.0.0.1, 10.0.0.2 and so on. They can reach nothing else. */
    static void connect(final List<TestHost> hosts) {
        connect(hosts, hosts.get(0));
    }

    /** All traffic passes the bridge of {@code first}, which is one of the hosts. */
    static void connect(final List<TestHost> hosts, final TestHost first) {
        first.run("ip link add eth0 address 02:00:00:00:00:01 type bridge");
        for (int i = 0; i < hosts.size(); i++) {
            if (hosts.get(i) != first) {
                // The other host's process ID is valid only outside the PID namespace.
                final String link =
                        "ip link add port%s up master eth0 type veth peer name eth0 netns %s"
                                .formatted(i, hosts.get(i).pid);
                first.enter("-n", link).ok();
            }
            hosts.get(i)
                    .run(
                            "ip address add 10.0.0.%s/24 dev eth0; ip link set eth0 up"
                                    .formatted(i + 1));
        }
    }

    /** Puts this host behind a connected one, which translates its address. */
    void hideBehind(final TestHost gateway) {
        gateway.enter("-n", "ip link add office up type veth peer name eth0 netns " + pid).ok();
        gateway.run(
                """
        ip address add 192.168.7.1/24 dev office
        echo 1 >/proc/sys/net/ipv4/ip_forward
        nft 'add table ip nat
        add chain ip nat out { type nat hook postrouting priority 100; }
        add rule ip nat out ip saddr 192.168.7.2 masquerade'
        """);
        run(
                "ip address add 192.168.7.2/24 dev eth0; ip link set eth0 up; ip route add 10.0.0.0/24 via 192.168.7.1");
    }

    /** Installs or upgrades the package. The machine's Java need not come from a package. */
    String install() {
        return run(
                "dpkg --install --force-depends --no-triggers --path-include='*' /run/berth.deb");
    }

    /** Copies test resources into the home directory. */
    void copy(final String... names) throws IOException {
        for (final String name : names) {
            run(
                    "cat >%s <<'END'\n%sEND"
                            .formatted(
                                    name, Files.readString(Path.of("src/test/resources", name))));
        }
    }

    /** Returns the home directory as a path of this machine. */
    Path home() {
        return Path.of("/proc", Long.toString(pid), "root", "tmp", "home");
    }

    /** Starts a service as its unit would. */
    void start(final String service) {
        run(
                "BERTH_RESTART=exit berth-service %s >/run/berth-%<s.log 2>&1 & echo $! >/run/berth-%<s.pid"
                        .formatted(service));
    }

    /** Runs shell commands that must succeed, and returns their output. */
    String run(final String commands) {
        return run(0, commands);
    }

    String run(final int exitCode, final String commands) {
        final Output output = attempt(commands);
        assertEquals(exitCode, output.code(), () -> output + endsOfLogs());
        return output.out();
    }

    /** Repeats the commands until their output contains the pattern. */
    void await(final String commands, final String pattern) {
        final Pattern wanted = Pattern.compile(pattern);
        final Output[] last = new Output[1];
        Eventually.await(
                Installation.LIMIT,
                () -> pattern + " from " + last[0] + endsOfLogs(),
                () -> LockSupport.parkNanos(500_000_000),
                () -> {
                    last[0] = attempt(commands);
                    return wanted.matcher(last[0].out()).find();
                });
    }

    private String endsOfLogs() {
        return attempt("tail -n 20 /run/berth-*.log /var/log/berth-*.log").out();
    }

    private Output attempt(final String commands) {
        return enter("--all", "cd; umask " + umask + "; " + commands);
    }

    private Output enter(final String namespaces, final String commands) {
        return Program.of("nsenter -t", pid, namespaces, "sh", "-ec", commands)
                .environment(Map::clear)
                .variable("HOME", "/tmp/home")
                .variable("PATH", "/usr/sbin:/usr/bin:/sbin:/bin:" + System.getenv("PATH"))
                .variable("BERTH_JAVA_HOME", System.getProperty("java.home"))
                .variable("BERTH_JAVA_OPTS", "-XX:TieredStopAtLevel=1")
                .mergingStreams()
                .within(Installation.LIMIT)
                .run();
    }

    /**
     * The host's file systems vanish with it, but a failed test keeps the logs of its directory.
     */
    private void saveLogs() throws IOException {
        for (final String place : List.of("run", "var/log")) {
            final File[] logs =
                    new File("/proc/" + pid + "/root", place)
                            .listFiles((parent, name) -> name.matches("berth-.*\\.log"));
            for (final File log : logs == null ? new File[0] : logs) {
                Files.copy(
                        log.toPath(),
                        directory.resolve(pid + "-" + log.getName()),
                        REPLACE_EXISTING);
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            if (holder.isAlive()) {
                saveLogs();
            }
        } finally {
            holder.getOutputStream().close();
        }
        assertTrue(Await.until(Installation.LIMIT, () -> !holder.isAlive()), "the host still runs");
    }
}
