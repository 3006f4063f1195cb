package io.berth.proof.size;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.berth.code.FileTrees;
import io.berth.errors.Failure;
import io.berth.ops.local.LocalCluster;
import io.berth.proof.harness.Harness;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Runs a build through its own {@code berth} command, in a temporary directory. */
final class InstalledBuild implements AutoCloseable {
    private final Path berth;
    private final String server;
    private final Path scratch = Files.createTempDirectory("berth-bench-");
    private final int port = new FreePorts().next();
    private final boolean hasServe;
    private Path cluster;
    private volatile Process command;

    /**
     * {@code serverPort} is that of the HTTP server on loopback, which the smallest set-up fronts.
     */
    InstalledBuild(final Path berth, final int serverPort) throws IOException {
        this.berth = berth.toAbsolutePath();
        server = "http://127.0.0.1:" + serverPort;
        hasServe =
                launch("serve", "--help").onExit().join().exitValue() == 0
                        && log().contains("SIGHUP");
    }

    boolean hasServe() {
        return hasServe;
    }

    /** Starts {@code berth serve}, or else one node and one worker with the front end. */
    void startSmallest() throws IOException {
        if (hasServe) {
            Files.writeString(
                    scratch.resolve("web.yaml"), "pool: web\nservers: [\"" + server + "\"]\n");
            launch("serve", "web.yaml", "--listen=" + port);
            return;
        }
        cluster = scratch.resolve("small");
        final boolean isNew = !LocalCluster.isIn(cluster);
        run(
                "cluster",
                "start",
                "--dir=small",
                "--http=" + port,
                "--nodes=1",
                "--workers=1",
                "--event-members=0",
                "--warm-up=0s");
        if (isNew) {
            run("servers", "attach", "--dir=small", "web", server);
            run("routes", "add", "--dir=small", "web", "GET", "/", "web");
        }
    }

    void startDefault() throws IOException {
        cluster = scratch.resolve("default");
        run("cluster", "start", "--dir=default", "--http=" + port);
    }

    boolean serves() {
        if (hasServe && !command.isAlive()) {
            throw new Failure(berth + " has exited: " + lastLine());
        }
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) Harness.LIMIT.toMillis());
            socket.getOutputStream()
                    .write(
                            "GET / HTTP/1.1\r\nHost: web.default.localhost\r\nConnection: close\r\n\r\n"
                                    .getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII)
                    .startsWith("HTTP/1.1 200");
        } catch (final IOException notYet) {
            return false;
        }
    }

    long memoryBytes() throws IOException {
        long kilobytes = 0;
        for (final ProcessHandle process : processes()) {
            for (final String line :
                    Files.readAllLines(Path.of("/proc/" + process.pid(), "smaps_rollup"))) {
                kilobytes +=
                        line.startsWith("Pss:") ? Long.parseLong(line.replaceAll("\\D", "")) : 0;
            }
        }
        return kilobytes << 10;
    }

    long cpuNs() {
        return processes().stream()
                .mapToLong(
                        process ->
                                process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
                .sum();
    }

    private List<ProcessHandle> processes() {
        return cluster == null
                ? List.of(command.toHandle())
                : LocalCluster.open(cluster)
                        .processes()
                        .flatMap(process -> process.identity().stream())
                        .distinct()
                        .flatMap(identity -> ProcessHandle.of(identity.pid()).stream())
                        .toList();
    }

    void stop() {
        command.destroy();
        command.onExit().join();
        if (cluster != null && LocalCluster.isIn(cluster)) {
            LocalCluster.open(cluster).stop();
        }
        cluster = null;
    }

    private void run(final String... arguments) throws IOException {
        if (launch(arguments).onExit().join().exitValue() != 0) {
            throw new Failure(berth + " has failed: " + lastLine());
        }
    }

    private Process launch(final String... arguments) throws IOException {
        final ProcessBuilder builder =
                new ProcessBuilder(
                        Stream.concat(Stream.of(berth.toString()), Stream.of(arguments)).toList());
        builder.environment().put("BERTH_JAVA_HOME", System.getProperty("java.home"));
        command =
                builder.directory(scratch.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(scratch.resolve("log").toFile())
                        .start();
        return command;
    }

    private String log() {
        try {
            return Files.readString(scratch.resolve("log"), ISO_8859_1).strip();
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private String lastLine() {
        final String log = log();
        return log.substring(log.lastIndexOf('\n') + 1);
    }

    @Override
    public String toString() {
        return berth.toString();
    }

    @Override
    public void close() throws IOException {
        stop();
        FileTrees.delete(scratch);
    }
}
