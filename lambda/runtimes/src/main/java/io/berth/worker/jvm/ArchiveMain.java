package io.berth.worker.jvm;

import com.amazonaws.services.lambda.runtime.api.client.AWSLambda;
import java.io.File;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * Loads the classes that the JVM writes to a class-data archive when it exits. It initialises none
 * of a function's classes, so none of their code runs.
 */
public final class ArchiveMain {
    /** With fewer classes, an archive saves less time than a spare JVM does. */
    private static final int MIN_CLASSES = 3_000;

    /** Bounds the archive at about 100 MB. */
    private static final int MAX_CLASSES = 15_000;

    private static final String SUFFIX = ".class";

    private ArchiveMain() {}

    /**
     * Exits with status 1 if an archive would not help.
     *
     * @param args none for the client's archive. For a function's, the directory of its classes and
     *     then the directories of its jars.
     */
    public static void main(final String[] args) throws Exception {
        final List<Path> path = args.length == 0 ? List.of() : classPath(args);
        final Set<String> names = classesIn(path);
        if (args.length > 0 && names.size() < MIN_CLASSES) {
            System.exit(1);
        }
        WarmUp.completely();
        final URL client = AWSLambda.class.getProtectionDomain().getCodeSource().getLocation();
        link(classesIn(List.of(Path.of(client.toURI()))), ClassLoader.getSystemClassLoader());
        final List<URL> urls = new ArrayList<>();
        for (final Path entry : path) {
            urls.add(entry.toUri().toURL());
        }
        final ClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new));
        link(names, loader);
        System.exit(0);
        // The classes of a loader that was collected would be left out.
        Reference.reachabilityFence(loader);
    }

    /** Returns the entries in the order in which Lambda's client searches them. */
    private static List<Path> classPath(final String[] args) {
        final List<Path> path = new ArrayList<>(List.of(Path.of(args[0])));
        for (int i = 1; i < args.length; i++) {
            final File directory = new File(args[i]);
            final String[] names = directory.list();
            Stream.of(names == null ? new String[0] : names)
                    .filter(name -> name.endsWith(".jar"))
                    .sorted()
                    .forEach(name -> path.add(new File(directory, name).toPath()));
        }
        return path;
    }

    private static Set<String> classesIn(final List<Path> path) throws IOException {
        final Set<String> names = new LinkedHashSet<>();
        for (final Path entry : path) {
            if (Files.isDirectory(entry)) {
                try (Stream<Path> files = Files.walk(entry)) {
                    add(files.map(file -> entry.relativize(file).toString()), names);
                }
            } else {
                try (ZipFile jar = new ZipFile(entry.toFile())) {
                    add(jar.stream().map(ZipEntry::getName), names);
                } catch (final ZipException ignored) {
                    // A class loader also skips a file that is no jar.
                }
            }
        }
        return names;
    }

    /** A hyphen marks what is no ordinary class, such as module-info and META-INF. */
    private static void add(final Stream<String> files, final Set<String> names) {
        files.filter(file -> file.endsWith(SUFFIX) && !file.contains("-"))
                .limit(MAX_CLASSES - names.size())
                .map(file -> file.substring(0, file.length() - SUFFIX.length()).replace('/', '.'))
                .forEach(names::add);
    }

    /** Only linked classes are archived, and asking for the constructors links a class. */
    private static void link(final Set<String> names, final ClassLoader loader) {
        for (final String name : names) {
            try {
                Class.forName(name, false, loader).getDeclaredConstructors();
            } catch (final ClassNotFoundException | LinkageError | SecurityException ignored) {
                // Libraries have classes for optional dependencies that the function lacks.
            }
        }
    }
}
