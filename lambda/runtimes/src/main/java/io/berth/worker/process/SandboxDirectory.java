package io.berth.worker.process;

import io.berth.code.FileTrees;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/** The directory for code and sandboxes, and whether the worker can write to it. Thread safe. */
final class SandboxDirectory {
    /** With less free space than this, starts fail or soon will. */
    private static final int MIN_FREE_BYTES = 1 << 20;

    static final String CODE = "code";
    static final String GUESTS = "guests";

    private final ProcessSettings settings;

    SandboxDirectory(final ProcessSettings settings) {
        this.settings = settings;
    }

    private Path code() {
        return settings.directory().resolve(CODE);
    }

    Path guests() {
        return settings.directory().resolve(GUESTS);
    }

    /** Creates the directory if it is not there, so that it never gets default permissions. */
    void create() throws IOException {
        if (!Files.isDirectory(settings.directory())) {
            settings.makeDirectory();
        }
    }

    /** A read-only check. It can't detect exhausted inodes or an exceeded quota. */
    boolean looksWritable() {
        final File target = target().toFile();
        return Files.isWritable(target.toPath())
                && (target.getUsableSpace() >= MIN_FREE_BYTES || target.getTotalSpace() == 0);
    }

    /**
     * Tests the directory by writing and deleting a subdirectory with a file.
     *
     * @throws IOException with one line that names the directory, the cause and the remedy.
     */
    synchronized void probe() throws IOException {
        final Path probe = target().resolve("probe");
        try {
            create();
            try {
                // Use random bytes: a compressing file system needs no space for zeros.
                final byte[] content = new byte[MIN_FREE_BYTES];
                ThreadLocalRandom.current().nextBytes(content);
                Files.write(Files.createDirectories(probe).resolve("file"), content);
            } finally {
                if (Files.exists(probe)) {
                    FileTrees.delete(probe);
                }
            }
        } catch (final IOException failed) {
            throw new IOException(
                    "the worker cannot write to %s: %s; repair that directory or change %s"
                            .formatted(
                                    probe.getParent(),
                                    FileTrees.reason(failed),
                                    ProcessSettings.DIRECTORY),
                    failed);
        }
    }

    private Path target() {
        return Files.isDirectory(code()) ? code() : settings.directory();
    }
}
