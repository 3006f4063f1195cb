package io.berth.worker.sandbox;

import io.berth.code.CodeCache;
import io.berth.wire.CodeContent;
import io.berth.worker.function.FunctionHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.agrona.CloseHelper;

/**
 * Loads in-process functions from jars. A jar on this host is preferred if it has the deployed
 * content, because its manifest may name libraries next to it. Otherwise it comes from the nodes.
 */
public final class JarHandlers implements HandlerSource {
    private final Path directory;
    private final Cache cache;

    /** Gives access to the worker's code cache on a background thread. */
    public interface Cache {
        <T> CompletableFuture<T> use(CacheWork<T> work);
    }

    /** Blocking work with the code cache. */
    public interface CacheWork<T> {
        T run(CodeCache cache) throws IOException;
    }

    /**
     * @param held keeps a stored jar in the cache; null for a jar on this host.
     */
    private record Jar(Path path, Map<String, String> environment, CodeCache.Code held) {}

    /**
     * @param directory the base directory for relative paths.
     * @param cache null if this worker cannot reach the code store.
     */
    public JarHandlers(final Path directory, final Cache cache) {
        this.directory = directory;
        this.cache = cache;
    }

    @Override
    public Code open(final SandboxSpec spec, final String tenant) {
        // The fetch starts here, because a function's thread would pass its group on to new
        // threads.
        final String manifest = CodeContent.manifestIn(spec.code());
        return new JarCode(
                spec.code(),
                manifest.isEmpty() || cache == null
                        ? null
                        : cache.use(
                                code ->
                                        fetch(
                                                code,
                                                HandlerCode.parse(spec.code()),
                                                tenant,
                                                manifest)));
    }

    private Jar fetch(
            final CodeCache code,
            final HandlerCode named,
            final String tenant,
            final String manifest)
            throws IOException {
        if (named.isIn(directory)) {
            return new Jar(
                    named.in(directory), code.manifest(tenant, manifest).environment(), null);
        }
        final CodeCache.Code held = code.acquire(tenant, manifest);
        return new Jar(
                held.directory().resolve(CodeContent.STORED_JAR),
                held.manifest().environment(),
                held);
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
