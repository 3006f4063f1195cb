package io.berth.worker.runtime;

import io.berth.code.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.zip.ZipFile;

/** Detects a missing handler class, with which AWS's Java client starts but fails every call. */
final class HandlerClass {
    /** Larger jars are not searched, because a jar's index is read into the worker's heap. */
    private static final long MAX_JAR_BYTES = 8 << 20;

    private HandlerClass() {}

    /** Returns true only if the class is certainly absent from the function's code. */
    static boolean isMissing(final Path code, final String name) {
        final String file = name.replace('.', '/') + ".class";
        try {
            return name.matches("[\\w$][\\w$.]*")
                    && !Files.exists(code.resolve(file))
                    && !mayBeInJar(code, file)
                    && !mayBeInJar(code.resolve("lib"), file);
        } catch (final IOException | IllegalArgumentException unreadable) {
            return false;
        }
    }

    private static boolean mayBeInJar(final Path directory, final String file) throws IOException {
        for (final Path jar :
                Files.isDirectory(directory) ? FileTrees.list(directory) : List.<Path>of()) {
            if (jar.toString().toLowerCase(Locale.ROOT).endsWith(".jar")
                    && (Files.size(jar) > MAX_JAR_BYTES || holds(jar, file))) {
                return true;
            }
        }
        return false;
    }

    private static boolean holds(final Path jar, final String file) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.getEntry(file) != null;
        }
    }
}
