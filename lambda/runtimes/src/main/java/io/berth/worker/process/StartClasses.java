package io.berth.worker.process;

import io.berth.worker.sandbox.SandboxSpec;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;

/** Loads the worker's classes that start a sandbox and run a call, before the first call does. */
final class StartClasses {
    private static final String SUFFIX = ".class";
    private static final Pattern WANTED =
            Pattern.compile(
                    "io/berth/worker/(process|protocol|sandbox|spare|transport|logs|extension)/[^/]+\\.class");
    private static final AtomicBoolean IS_LOADED = new AtomicBoolean();

    private StartClasses() {}

    /** Loads the classes, unless an earlier call has begun to. */
    static void load() throws IOException {
        if (IS_LOADED.compareAndSet(false, true)) {
            names().forEach(StartClasses::link);
        }
    }

    static List<String> names() throws IOException {
        return Stream.concat(files(StartClasses.class).stream(), files(SandboxSpec.class).stream())
                .filter(WANTED.asMatchPredicate())
                .map(file -> file.substring(0, file.length() - SUFFIX.length()).replace('/', '.'))
                .toList();
    }

    /** Returns the files of the module that has this class. */
    private static List<String> files(final Class<?> member) throws IOException {
        final URL own = member.getResource(member.getSimpleName() + SUFFIX);
        if (own.openConnection() instanceof JarURLConnection jar) {
            // This is the JVM's shared copy, which stays open when an update removes the file.
            return jar.getJarFile().stream().map(ZipEntry::getName).toList();
        }
        try {
            final Path module =
                    Path.of(member.getProtectionDomain().getCodeSource().getLocation().toURI());
            try (Stream<Path> files = Files.walk(module)) {
                return files.map(file -> module.relativize(file).toString()).toList();
            }
        } catch (final URISyntaxException problem) {
            throw new IOException(problem);
        }
    }

    /**
     * Loads and verifies a class, and loads the types of its methods. It is not initialised, as
     * that could deadlock with a thread that initialises classes in another order.
     */
    private static void link(final String name) {
        try {
            Class.forName(name, false, StartClasses.class.getClassLoader()).getDeclaredMethods();
        } catch (final ClassNotFoundException | LinkageError ignored) {
            // The first use of the class reports the problem.
        }
    }
}
