package io.berth.control;

import io.berth.concurrent.BackgroundThread;
import io.berth.config.KnownNodes;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Keeps the {@link KnownNodes} of a service up to date even while it is idle, and stores them for
 * its next start.
 */
public final class NodeListWatch implements AutoCloseable {
    /**
     * The route that reports the members of a Raft group and its replaced hosts. It needs no key.
     */
    public static final String PATH = "/roster";

    private static final long PERIOD_MS = 30_000;
    private static final int RESPONSE_MS = 2_000;

    private final KnownNodes known;
    private final Path file;
    private final Consumer<String> log;
    private final BackgroundThread thread = new BackgroundThread("berth-node-list", 0, this::run);

    private NodeListWatch(final KnownNodes known, final Path file, final Consumer<String> log) {
        this.known = known;
        this.file = file;
        this.log = log;
    }

    /** Call this before the service connects. With a null file, nothing is stored. */
    public static NodeListWatch start(
            final String ingress, final Path file, final Consumer<String> log) {
        final NodeListWatch watch = new NodeListWatch(KnownNodes.of(ingress), file, log);
        if (file != null) {
            watch.load();
            final Executor writer = BackgroundThread.onDemand("berth-node-list-file");
            watch.known.onChange(() -> writer.execute(watch::save));
        }
        watch.thread.start();
        return watch;
    }

    private void load() {
        try (InputStream in = Files.newInputStream(file)) {
            final Fields stored = Fields.read(in);
            // Changed settings win, because they may name another cluster.
            if (stored.text("configured").equals(known.configured())) {
                known.learn(stored.text("current"));
            }
        } catch (final IOException absent) {
            // The configured addresses apply.
        }
    }

    private void save() {
        final String current = known.current();
        try {
            DurableFiles.write(
                    file,
                    new Fields()
                            .with("configured", known.configured())
                            .with("current", current)
                            .toBytes());
            log.accept("the nodes are now at " + current);
        } catch (final IOException failure) {
            log.accept(
                    "warning: the nodes are now at %s, but %s cannot be written: put them into berth.cluster.ingress before the next start"
                            .formatted(current, file));
        }
    }

    private void run() {
        final AnyNode nodes = new AnyNode(known.configured(), () -> null);
        while (!thread.pause(PERIOD_MS)) {
            try {
                final Fields report = nodes.ask(PATH, null, RESPONSE_MS, Fields::read);
                // A response announces replacements by itself, but not that a restore has ended
                // them, or that a single node has got others.
                if (!known.current().equals(known.configured())
                        || known.addresses().size() == 1 && report.text("ingress").contains(",")) {
                    known.learn(report.text("ingress"));
                }
            } catch (final IOException unreachable) {
                // The nodes are down.
            }
        }
    }

    @Override
    public void close() {
        known.onChange(() -> {});
        thread.close();
    }
}
