package io.berth.authority;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.TextFile;
import io.berth.errors.Errors;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The file of a {@link MasterKey}, which may appear or change while a process runs. Thread-safe.
 */
public final class MasterKeyFile {
    /** The setting of a node that names the file. */
    public static final String KEY = "berth.master.key";

    /** The file's default name, next to the node's settings. */
    public static final String NAME = "master.key";

    /** The name of the journal of {@link #replace}, in the node's directory. */
    public static final String JOURNAL = "master.key.next";

    private static final int MAX_BYTES = 64 << 10;
    private static final int HEAD_BYTES = 32;
    private static final int ATTEMPTS = 3;
    private static final long ATTEMPT_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Map<Path, MasterKeyFile> SHARED = new ConcurrentHashMap<>();

    private final Path file;
    private String readText;
    private MasterKey read;

    public MasterKeyFile(final Path file) {
        this.file = file;
    }

    /** Returns this process's one instance for a file, whose readers wait for {@link #replace}. */
    public static MasterKeyFile shared(final Path file) {
        return SHARED.computeIfAbsent(file, MasterKeyFile::new);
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
        for (int attempt = 1; ; attempt++) {
            try {
                final String text = String.join("\n", TextFile.lines(file, MAX_BYTES));
                if (!text.equals(readText)) {
                    read = MasterKey.parse(text);
                    readText = text;
                }
                return read;
            } catch (final IOException ex) {
                if (attempt == ATTEMPTS) {
                    throw new IOException(
                            "cannot read the master key " + file + ": " + Errors.reason(ex), ex);
                }
                // A node may not create files next to its key, and so overwrites it in place.
                LockSupport.parkNanos(ATTEMPT_PAUSE_NS);
            }
        }
    }

    /**
     * Replaces the key with a later version.
     *
     * @param journal a private file, from which {@link #recover} completes an interrupted write.
     */
    public synchronized void replace(final MasterKey key, final Path journal) throws IOException {
        if (!Files.isWritable(file)) {
            throw new IOException(
                    "the node may not write %s: give that file to its user, and restart the node with this release's unit"
                            .formatted(file));
        }
        writeNew(key, journal);
        recover(journal);
    }

    /**
     * Completes a {@link #replace} that a crash or a full disk has interrupted, if there is one.
     */
    public synchronized void recover(final Path journal) throws IOException {
        if (Files.exists(journal)) {
            final MasterKey key = new MasterKeyFile(journal).get();
            if (exists() && !hasOvertaken(key)) {
                DurableFiles.write(file, key.text().getBytes(UTF_8));
            }
            DurableFiles.delete(journal);
        }
    }

    private boolean hasOvertaken(final MasterKey key) {
        try {
            return get().version() > key.version() || !key.isOfCluster(get().authority());
        } catch (final IOException torn) {
            return false;
        }
    }

    /**
     * Writes the key so that only this user can read it. Keeps a later version, and refuses to
     * replace the key of another cluster.
     */
    public synchronized void create(final MasterKey key) throws IOException {
        if (!exists()) {
            writeNew(key, file);
        } else if (!key.isOfCluster(get().authority())) {
            throw new IOException(
                    file + " is the master key of another cluster: move it away first");
        } else if (key.version() > get().version()) {
            DurableFiles.write(file, key.text().getBytes(UTF_8));
        }
    }

    private static void writeNew(final MasterKey key, final Path file) throws IOException {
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
