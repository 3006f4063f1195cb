package io.berth.authority;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.TextFile;
import io.berth.errors.Errors;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

/**
 * The file of a {@link MasterKey}, which may appear or change while a process runs. Thread-safe.
 */
public final class MasterKeyFile {
    /** The setting of a node that names the file. */
    public static final String KEY = "berth.master.key";

    /** The file's default name, next to the node's settings. */
    public static final String NAME = "master.key";

    private static final int MAX_BYTES = 64 << 10;
    private static final int HEAD_BYTES = 32;

    private final Path file;
    private FileTime readVersion;
    private MasterKey read;

    public MasterKeyFile(final Path file) {
        this.file = file;
    }

    public boolean exists() {
        return Files.exists(file);
    }

    /** Returns the key, or throws with the cause and the remedy. */
    public synchronized MasterKey get() throws IOException {
        if (!exists()) {
            throw new IOException(
                    "the node has no master key in "
                            + file
                            + ": copy it from another node's host or from your own copy, or create the first with 'berth node master-key'");
        }
        try {
            final FileTime version = Files.getLastModifiedTime(file);
            if (!version.equals(readVersion)) {
                read = MasterKey.parse(String.join("\n", TextFile.lines(file, MAX_BYTES)));
                readVersion = version;
            }
            return read;
        } catch (final IOException ex) {
            throw new IOException(
                    "cannot read the master key " + file + ": " + Errors.reason(ex), ex);
        }
    }

    /** Writes the key so that only this user can read it. Refuses to replace a different key. */
    public synchronized void create(final MasterKey key) throws IOException {
        if (exists()) {
            if (!get().text().equals(key.text())) {
                throw new IOException(
                        file + " is the master key of another cluster: move it away first");
            }
            return;
        }
        final Path draft =
                Files.createTempFile(file.toAbsolutePath().getParent(), "master", ".new");
        try {
            DurableFiles.rename(Files.writeString(draft, key.text(), UTF_8), file);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /**
     * Returns whether a file of any name begins as a master key does, with or without its comment.
     */
    public static boolean resembles(final Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(HEAD_BYTES), UTF_8)
                    .matches("(?s)\\uFEFF?\\s*(# The master key|-----BEGIN ).*");
        } catch (final IOException unreadable) {
            return false;
        }
    }
}
