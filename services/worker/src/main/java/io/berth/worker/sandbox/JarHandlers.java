package io.berth.worker.sandbox;

import io.berth.errors.Errors;
import io.berth.wire.CodeContent;
import io.berth.worker.function.FunctionHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.agrona.CloseHelper;

/**
 * Loads in-process functions from jars. A jar on this host is preferred if it has the deployed
 * content, because its manifest may name libraries next to it. Otherwise it comes from the nodes.
 */
public final class JarHandlers implements HandlerSource {
    private final Path directory;
    private final Store store;

    /** Fetches the jars that the cluster stores. */
    public interface Store {
        /**
         * Does its work on a background thread.
         *
         * @param local returns this host's copy of the jar, or null if it has none. It blocks.
         */
        CompletableFuture<Jar> fetch(String tenant, String manifest, Callable<Path> local);
    }

    /**
     * A jar with its function's variables.
     *
     * @param held keeps a stored jar on the disk; null for a jar of this host.
     */
    public record Jar(Path path, Map<String, String> environment, AutoCloseable held) {}

    /**
     * @param directory the base directory for relative paths.
     * @param store null on a worker without the platform.
     */
    public JarHandlers(final Path directory, final Store store) {
        this.directory = directory;
        this.store = store;
    }

    @Override
    public Code open(final SandboxSpec spec, final String tenant) {
        final String manifest = CodeContent.manifestIn(spec.code());
        if (manifest.isEmpty() || store == null) {
            return new JarCode(spec.code(), null);
        }
        // The fetch starts here, because a function's thread would pass its group on to new
        // threads.
        return new JarCode(
                spec.code(),
                store.fetch(
                        tenant,
                        manifest,
                        () -> {
                            final HandlerCode named = HandlerCode.parse(spec.code());
                            return named.isIn(directory) ? named.in(directory) : null;
                        }));
    }

    private final class JarCode implements Code {
        private final String reference;

        /** It is null if the cluster does not store the jar. */
        private final CompletableFuture<Jar> stored;

        private Jar jar;
        private FunctionClassLoader loader;

        JarCode(final String reference, final CompletableFuture<Jar> stored) {
            this.reference = reference;
            this.stored = stored;
        }

        @Override
        public ClassLoader load() throws IOException, InterruptedException {
            if (stored == null && !CodeContent.manifestIn(reference).isEmpty()) {
                // This host's copy would run without the function's variables.
                throw new IllegalArgumentException(
                        Errors.needsPlatform("a jar that the cluster stores"));
            }
            try {
                jar =
                        stored == null
                                ? new Jar(
                                        HandlerCode.parse(reference).in(directory), Map.of(), null)
                                : stored.get();
            } catch (final ExecutionException failed) {
                throw new IOException(
                        "its jar cannot be fetched from the nodes: "
                                + failed.getCause().getMessage(),
                        failed.getCause());
            }
            loader = new FunctionClassLoader(jar.path().toUri().toURL());
            return loader;
        }

        @Override
        public FunctionHandler newHandler() throws Exception {
            return HandlerCode.parse(reference).newHandler(loader);
        }

        @Override
        public Map<String, String> environment() {
            return jar.environment();
        }

        @Override
        public void close() throws IOException {
            try {
                if (loader != null) {
                    loader.close();
                }
            } finally {
                loader = null;
                if (stored != null) {
                    stored.thenAccept(fetched -> CloseHelper.quietClose(fetched.held()));
                }
            }
        }
    }
}
