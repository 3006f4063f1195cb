package io.berth.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.concurrent.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A host with its own network, processes and system directories, on which a test is root. It
 * disappears with everything on it when it is closed, or when the test's JVM exits.
 */
final class TestHost implements AutoCloseable {
    private final Path output;
    private final String umask;
    private final Process holder;
    private final long pid;

    /** Creates a host whose commands and services all start with this umask. */
    TestHost(final Path directory, final String umask) throws IOException {
        Installation.assumePrograms(
                "unshare", "nsenter", "setpriv", "ip", "dpkg", "adduser", "curl", "bwrap",
                "python3");
        assumeTrue("root".equals(System.getProperty("user.name")), "this test needs root");
        assumeTrue(
                Files.notExists(Path.of("/etc/berth"))
                        && Files.notExists(Path.of("/var/lib/berth")),
                "this test needs a machine on which Berth is not set up");
        this.umask = umask;
        output = Files.createTempFile(directory, "output", "");
        holder =
                new ProcessBuilder(
                                "unshare",
                                "--net",
                                "--mount",
                                "--pid",
                                "--fork",
                                "--kill-child",
                                "--mount-proc",
                                "sh",
                                "src/test/resources/host.sh",
                                directory.toString(),
                                Installation.DEB.toString())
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
                assertEquals(0, first.enter("-n", link), first::output);
            }
            hosts.get(i)
                    .run(
                            "ip address add 10.0.0.%s/24 dev eth0; ip link set eth0 up"
                                    .formatted(i + 1));
        }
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
        assertEquals(exitCode, attempt(commands), () -> describe(commands));
        return output();
    }

    /** Repeats the commands until their output contains the pattern. */
    void await(final String commands, final String pattern) {
        assertTrue(
                Await.until(
                        Installation.LIMIT,
                        Duration.ofMillis(500),
                        () -> {
                            attempt(commands);
                            return Pattern.compile(pattern).matcher(output()).find();
                        }),
                () -> "no " + pattern + " from " + describe(commands));
    }

    private String describe(final String commands) {
        final String printed = output();
        attempt("tail -n 20 /run/berth-*.log /var/log/berth-*.log");
        return String.join("\n", commands, printed, output());
    }

    private int attempt(final String commands) {
        return enter("--all", "cd; umask " + umask + "; " + commands);
    }

    private int enter(final String namespaces, final String commands) {
        final ProcessBuilder builder =
                new ProcessBuilder("nsenter", "-t", "" + pid, namespaces, "sh", "-ec", commands)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        final Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("HOME", "/tmp/home");
        environment.put("PATH", "/usr/sbin:/usr/bin:/sbin:/bin:" + System.getenv("PATH"));
        environment.put("BERTH_JAVA_HOME", System.getProperty("java.home"));
        environment.put("BERTH_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        try {
            return builder.start()
                    .onExit()
                    .thenApply(Process::exitValue)
                    .completeOnTimeout(-1, Installation.LIMIT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (final IOException problem) {
            throw new UncheckedIOException(problem);
        }
    }

    private String output() {
        try {
            return Files.readString(output);
        } catch (final IOException problem) {
            throw new UncheckedIOException(problem);
        }
    }

    @Override
    public void close() throws IOException {
        holder.getOutputStream().close();
        assertTrue(Await.until(Installation.LIMIT, () -> !holder.isAlive()), "the host still runs");
    }
}
