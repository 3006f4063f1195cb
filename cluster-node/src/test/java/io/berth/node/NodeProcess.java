package io.berth.node;

import io.berth.config.JdkAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A node in a process of its own. */
public final class NodeProcess implements AutoCloseable {
    private final Process process;
    private final Path out;
    private final Path err;

    public NodeProcess(final TestCluster cell, final Path properties) throws IOException {
        out = Files.createTempFile(cell.dir, "node", ".out");
        err = Files.createTempFile(cell.dir, "node", ".err");
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add(JdkAccess.FLAG);
        command.add("-Xlog:gc");
        command.addAll(List.of("-Xmx200m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp"));
        command.add(System.getProperty("java.class.path"));
        command.add(BerthNode.class.getName());
        command.add(properties.toString());
        process =
                new ProcessBuilder(command)
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile())
                        .start();
    }

    public void awaitReady() {
        TestCluster.await(
                30,
                () -> "a node that is ready: " + err(),
                () -> {},
                () -> out().contains(" ready"));
    }

    public int awaitExit() throws InterruptedException {
        if (!process.waitFor(40, TimeUnit.SECONDS)) {
            throw new AssertionError("still runs: " + out() + err());
        }
        return process.exitValue();
    }

    public void terminate() {
        process.destroy();
    }

    public void kill() throws InterruptedException {
        process.destroyForcibly();
        awaitExit();
    }

    public String out() {
        return read(out);
    }

    public String err() {
        return read(err);
    }

    private static String read(final Path file) {
        try {
            return Files.readString(file);
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly();
        process.waitFor(10, TimeUnit.SECONDS);
    }
}
