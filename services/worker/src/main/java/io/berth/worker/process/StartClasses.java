package io.berth.worker.process;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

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
        return files().stream()
                .filter(WANTED.asMatchPredicate())
                .map(file -> file.substring(0, file.length() - SUFFIX.length()).replace('/', '.'))
                .toList();
    }

    private static List<String> files() throws IOException {
        final Path module;
        try {
            module =
                    Path.of(
                            StartClasses.class
                                    .getProtectionDomain()
                                    .getCodeSource()
                                    .getLocation()
                                    .toURI());
        } catch (final URISyntaxException problem) {
            throw new IOException(problem);
        }
        if (Files.isDirectory(module)) {
            try (Stream<Path> files = Files.walk(module)) {
                return files.map(file -> module.relativize(file).toString()).toList();
            }
        }
        try (ZipFile jar = new ZipFile(module.toFile())) {
            return jar.stream().map(ZipEntry::getName).toList();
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
