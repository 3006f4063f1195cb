package io.berth.worker.sandbox;

import io.berth.errors.Errors;
import io.berth.wire.CodeContent;
import io.berth.worker.function.FunctionHandler;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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

    /**
     * Loads one function's classes, isolated from the worker and from other functions. The function
     * sees only its jar, the JDK and the function API package.
     */
    private static final class FunctionClassLoader extends URLClassLoader {
        private static final String FUNCTION_PACKAGE = "io.berth.worker.function.";

        static {
            registerAsParallelCapable();
        }

        FunctionClassLoader(final URL jar) {
            super(new URL[] {jar}, ClassLoader.getPlatformClassLoader());
        }

        @Override
        protected Class<?> loadClass(final String name, final boolean resolve)
                throws ClassNotFoundException {
            if (name.startsWith(FUNCTION_PACKAGE)) {
                return FunctionClassLoader.class.getClassLoader().loadClass(name);
            }
            return super.loadClass(name, resolve);
        }
    }

    /**
     * The location of an in-process handler, written as {@code path.jar#com.example.MyHandler}.
     *
     * @param jar the jar's path as written.
     * @param className the class that implements {@link FunctionHandler}.
     * @param content the jar's expected {@link CodeContent} digest, or empty to accept any.
     */
    private record HandlerCode(String jar, String className, String content) {
        /** Caches each jar's digest, so that the jar is not read at every sandbox start. */
        private static final Map<Path, Known> CONTENTS = new ConcurrentHashMap<>();

        /**
         * @throws IllegalArgumentException if the code string is malformed.
         */
        static HandlerCode parse(final String code) {
            final String bare = CodeContent.without(code);
            final int hash = bare.lastIndexOf('#');
            if (hash <= 0 || hash == bare.length() - 1) {
                throw new IllegalArgumentException(
                        "code '" + code + "' is not of the form path.jar#ClassName");
            }
            return new HandlerCode(
                    bare.substring(0, hash), bare.substring(hash + 1), CodeContent.in(code));
        }

        /** Returns whether this host has the jar, with the deployed content. */
        boolean isIn(final Path directory) throws IOException {
            final Path path = directory.resolve(jar);
            return Files.isRegularFile(path)
                    && Files.isReadable(path)
                    && content.equals(contentOf(path));
        }

        /** Returns the jar on this host. {@code directory} is the base of a relative path. */
        Path in(final Path directory) throws IOException {
            final Path path = directory.resolve(jar);
            if (!Files.isReadable(path)) {
                throw new IllegalArgumentException("jar " + path + " is not there or not readable");
            }
            if (!content.isEmpty() && !content.equals(contentOf(path))) {
                throw new IllegalArgumentException(
                        "jar "
                                + path
                                + " has changed since this version was deployed: run 'berth functions"
                                + " create' to deploy it again");
            }
            return path;
        }

        private static String contentOf(final Path path) throws IOException {
            final BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            final String stamp = file.lastModifiedTime() + " " + file.size() + " " + file.fileKey();
            Known known = CONTENTS.get(path);
            if (known == null || !known.stamp.equals(stamp)) {
                known = new Known(stamp, CodeContent.of(path));
                CONTENTS.put(path, known);
            }
            return known.content;
        }

        FunctionHandler newHandler(final ClassLoader loader) throws Exception {
            final Class<?> type = Class.forName(className, true, loader);
            if (!FunctionHandler.class.isAssignableFrom(type)) {
                throw new IllegalArgumentException(
                        className + " does not implement " + FunctionHandler.class.getName());
            }
            return (FunctionHandler) type.getDeclaredConstructor().newInstance();
        }

        /** A jar's digest, valid while its modification time, size and file key match the stamp. */
        private record Known(String stamp, String content) {}
    }
}
