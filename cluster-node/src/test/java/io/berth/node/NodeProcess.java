package io.berth.node;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A node in a process of its own. */
public final class NodeProcess implements AutoCloseable {
    private final Process process;
    private final Path out;
    private final Path err;

    public NodeProcess(final TestCluster cell, final Path properties) throws IOException {
        out = Files.createTempFile(cell.dir, "node", "-out.log");
        err = Files.createTempFile(cell.dir, "node", "-err.log");
        process =
                Program.java("-Xlog:gc", "-Xmx200m", BerthNode.class.getName(), properties)
                        .builder()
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
