package io.berth.config;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.JarFile;

/**
 * Keeps the jars of this JVM readable after an update of Berth has removed or replaced them. A JVM
 * opens a jar only when it first needs a class from it, and again for its first resource. Thread
 * safe.
 */
public final class OpenJars {
    private static final int BUFFER_BYTES = 64 << 10;

    /** By their entries in the class path. */
    private static final Map<String, Jar> JARS = new HashMap<>();

    private static boolean isHolding;

    /** Unlike a channel, the {@code content} stays open if a thread that reads is interrupted. */
    private record Jar(Path path, Object identity, RandomAccessFile content) {
        boolean isInPlace() {
            try {
                return Objects.equals(identity, identityOf(path));
            } catch (final IOException removed) {
                return false;
            }
        }
    }

    private OpenJars() {}

    /** Opens all jars of the class path until the JVM exits. Later calls do nothing. */
    public static synchronized void hold() {
        if (isHolding) {
            return;
        }
        isHolding = true;
        for (final String entry : entries()) {
            try {
                final Path path = Path.of(entry).toRealPath();
                if (Files.isRegularFile(path)) {
                    JARS.put(
                            entry,
                            new Jar(path, identityOf(path), new RandomAccessFile(entry, "r")));
                }
            } catch (final IOException unreadable) {
                // The class loader skips such an entry too.
            }
        }
        try {
            // The search opens each jar for classes, and connecting caches it for resources. A read
            // would also verify the signatures of signed jars, which takes a tenth of a start.
            for (final URL manifest :
                    Collections.list(ClassLoader.getSystemResources(JarFile.MANIFEST_NAME))) {
                manifest.openConnection().connect();
            }
        } catch (final IOException unreadable) {
            // The first use of the jar reports the problem.
        }
    }

    /** Copies a jar, which a class's code source names, as it was when it was opened. */
    public static synchronized void copy(final Path jar, final Path target) throws IOException {
        final Jar open =
                JARS.values().stream().filter(one -> one.path.equals(jar)).findAny().orElse(null);
        if (open == null) {
            Files.copy(jar, target, StandardCopyOption.REPLACE_EXISTING);
            return;
        }
        // A running JVM may have the target open, so it is replaced and not overwritten.
        final Path part = target.resolveSibling(target.getFileName() + ".part");
        final byte[] buffer = new byte[BUFFER_BYTES];
        open.content.seek(0);
        try (OutputStream out = Files.newOutputStream(part)) {
            for (int n = open.content.read(buffer); n >= 0; n = open.content.read(buffer)) {
                out.write(buffer, 0, n);
            }
        } catch (final IOException ex) {
            // The partial copy would keep a full disk full.
            Files.deleteIfExists(part);
            throw new IOException("cannot write " + target + ": " + ex.getMessage(), ex);
        }
        Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Returns the class path for a child JVM that must run the same release as this one.
     *
     * @param spare a directory for copies of the jars that are no longer in place. It is created
     *     only if there are any.
     */
    public static synchronized String classPath(final Path spare) throws IOException {
        hold();
        final List<String> result = new ArrayList<>();
        for (final String entry : entries()) {
            final Jar jar = JARS.get(entry);
            if (jar == null || jar.isInPlace()) {
                result.add(entry);
            } else {
                final String name = result.size() + "-" + jar.path.getFileName();
                final Path copy = Files.createDirectories(spare).resolve(name).toAbsolutePath();
                copy(jar.path, copy);
                result.add(copy.toString());
            }
        }
        return String.join(File.pathSeparator, result);
    }

    /** Surefire hides the real class path behind its own jar. */
    private static String[] entries() {
        return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                .split(File.pathSeparator);
    }

    private static Object identityOf(final Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }
}
