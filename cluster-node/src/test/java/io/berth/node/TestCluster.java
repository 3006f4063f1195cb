package io.berth.node;

import io.berth.config.ProcessProperties;
import io.berth.node.member.NodeConfiguration;
import io.berth.testing.Eventually;
import io.berth.transport.FreePorts;
import io.berth.wire.KeyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Directories, ports and properties of the nodes of one test. */
public final class TestCluster {
    public static final String HOST = "127.0.0.1";

    final Path dir;
    final int nodes;
    public final String members;

    public TestCluster(final Path dir, final int nodes) throws IOException {
        this.dir = dir;
        this.nodes = nodes;
        final FreePorts ports = new FreePorts();
        final StringBuilder text = new StringBuilder();
        for (int node = 0; node < nodes; node++) {
            text.append(node == 0 ? "" : "|").append(node);
            for (int i = 0; i < 5; i++) {
                text.append(',').append(HOST).append(':').append(ports.next());
            }
        }
        members = text.toString();
        KeyFile.write(keys(), List.of(KeyFile.Entry.random("worker-0", 1)));
    }

    Path keys() {
        return dir.resolve("keys");
    }

    public Properties properties(final int node) {
        final Properties properties = new Properties();
        properties.setProperty("berth.node.id", Integer.toString(node));
        properties.setProperty("berth.cluster.members", members);
        properties.setProperty("berth.node.dir", dir.resolve("node-" + node).toString());
        properties.setProperty("berth.keys.file", keys().toString());
        properties.setProperty("berth.log.term", "1m");
        properties.setProperty("berth.archive.segment", "1m");
        properties.setProperty("berth.archive.low.storage", "1m");
        properties.setProperty("berth.shm.min", "8m");
        return properties;
    }

    public NodeConfiguration configuration(final int node) {
        return NodeConfiguration.read(
                new ProcessProperties(properties(node), Map.of(), new Properties()));
    }

    public Path write(final Properties properties) throws IOException {
        final Path file = Files.createTempFile(dir, "node", ".properties");
        try (var writer = Files.newBufferedWriter(file)) {
            properties.store(writer, null);
        }
        return file;
    }

    /**
     * Waits for a condition, doing {@code work} between looks; fails with {@code what} after {@code
     * seconds}.
     */
    public static void await(
            final int seconds,
            final Supplier<String> what,
            final Runnable work,
            final BooleanSupplier condition) {
        Eventually.await(
                Duration.ofSeconds(seconds),
                what,
                () -> {
                    work.run();
                    LockSupport.parkNanos(1_000_000);
                },
                condition);
    }
}
