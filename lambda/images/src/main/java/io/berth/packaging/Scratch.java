package io.berth.packaging;

import io.berth.config.UserFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Chooses the directory for temporary copies of images. Java itself ignores TMPDIR on Linux. */
public final class Scratch {
    private Scratch() {}

    /** Returns the directory for this process. */
    public static Path directory() {
        return directory(System.getenv());
    }

    /** Returns {@code TMPDIR} if it is a writable directory, or else Java's default. */
    public static Path directory(final Map<String, String> environment) {
        final Path chosen = UserFiles.path(environment.get("TMPDIR"));
        return chosen != null && Files.isDirectory(chosen) && Files.isWritable(chosen)
                ? chosen.toAbsolutePath()
                : Path.of(System.getProperty("java.io.tmpdir"));
    }
}
