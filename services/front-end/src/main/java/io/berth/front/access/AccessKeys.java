package io.berth.front.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.ConfigurationException;
import io.berth.config.TextFile;
import io.berth.storage.DurableFiles;
import io.berth.wire.NameText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/** A file of access keys, in the format of {@link KeyLines}. Thread-safe. */
public final class AccessKeys {
    /** The file name that {@code berth} commands use for access keys. */
    public static final String FILE_NAME = "access.keys";

    private static final int MAX_BYTES = 1 << 20;
    private static final String HEADING = "# Access keys of Berth's front ends: ID = TENANT/SECRET";
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private final Path file;
    private volatile Map<String, AccessKey> keys;
    private volatile String problem;

    /** Loads the file. Throws {@link ConfigurationException} if it is unreadable or invalid. */
    public AccessKeys(final Path file) {
        this.file = file;
        final KeyLines read = read();
        if (!read.problems.isEmpty()) {
            throw bad(read.problems.get(0));
        }
        keys = read.keys;
    }

    /** Loads the file. If it is missing, first creates it without keys, for its owner only. */
    public static AccessKeys loadOrMake(final Path file) throws IOException {
        if (!Files.exists(file)) {
            try {
                Files.createFile(file, OWNER_ONLY);
                DurableFiles.sync(
                        Files.writeString(file, HEADING + '\n', StandardOpenOption.APPEND));
                DurableFiles.syncName(file);
            } catch (final FileAlreadyExistsException ignored) {
                // Another command has just created the file.
            }
        }
        return new AccessKeys(file);
    }

    /** Parses a date, or a time with an offset, as in the key file. Returns null if invalid. */
    public static Instant parseTime(final String text) {
        return KeyLines.parseTime(text);
    }

    /** Adds a key without restrictions. */
    public AccessKey add(final String tenant) throws IOException {
        return add(tenant, false, null);
    }

    /**
     * Generates a key and adds it to the file atomically.
     *
     * @param expires the expiry time, or null if the key never expires.
     */
    public synchronized AccessKey add(
            final String tenant, final boolean isInvokeOnly, final Instant expires)
            throws IOException {
        if (NameText.tenantFault(tenant) != null || tenant.contains("\"")) {
            throw bad(
                    "a tenant name must have no '/', quotes, invisible characters or surrounding"
                            + " spaces");
        }
        final AccessKey key = AccessKey.random(tenant).restricted(isInvokeOnly, expires);
        try {
            appendLine(file, KeyLines.format(key));
        } catch (final CharacterCodingException ex) {
            throw bad("it is not UTF-8 text");
        }
        keys = read().keys;
        return key;
    }

    /**
     * Appends a line under a file lock, which excludes other processes; the monitor excludes other
     * threads. The lock is on a separate file because each write replaces the key file.
     */
    private static synchronized void appendLine(final Path file, final String line)
            throws IOException {
        final Path target = file.toRealPath();
        final Path lockFile = target.resolveSibling("." + target.getFileName() + ".lock");
        try (FileChannel lock =
                FileChannel.open(
                        lockFile,
                        Set.of(
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE,
                                LinkOption.NOFOLLOW_LINKS),
                        OWNER_ONLY)) {
            lock.lock();
            // If root created the lock file, the key file's owner must still be able to open it.
            if (Files.getOwner(lockFile).getName().equals("root")) {
                Files.getFileAttributeView(
                                lockFile, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                        .setOwner(Files.getOwner(target));
            }
            final List<String> lines = new ArrayList<>(TextFile.lines(target, MAX_BYTES));
            lines.add(line);
            DurableFiles.write(target, lines);
        }
    }

    public Path file() {
        return file;
    }

    /** Returns the key with this ID, or null if there is none. */
    public AccessKey find(final String id) {
        return keys.get(id);
    }

    /** Returns all keys in file order. */
    public List<AccessKey> all() {
        return List.copyOf(keys.values());
    }

    /** Returns whether the last {@link #refresh} found an unreadable file or an invalid line. */
    public boolean isFaulty() {
        return problem != null;
    }

    /**
     * Reloads the file. Invalid lines are skipped and the rest take effect, so a typo can't keep a
     * deleted key valid. If the file is unreadable, the previous keys stay in use.
     */
    public synchronized void refresh(final Consumer<String> log) {
        final Map<String, AccessKey> before = keys;
        String found = null;
        try {
            final KeyLines read = read();
            keys = read.keys;
            if (!read.problems.isEmpty()) {
                found =
                        about(
                                read.problems.get(0)
                                        + "; only the "
                                        + keys.size()
                                        + " keys on valid lines are accepted");
            }
        } catch (final ConfigurationException ex) {
            found = ex.getMessage() + "; the previous keys stay in use";
        }
        if (!keys.equals(before) || !Objects.equals(found, problem)) {
            log.accept(found == null ? about(Integer.toString(keys.size())) : found);
        }
        problem = found;
    }

    private KeyLines read() {
        try {
            return new KeyLines(lines(file));
        } catch (final NoSuchFileException ex) {
            throw bad("there is no such file; 'berth front-end init' creates it");
        } catch (final IOException ex) {
            throw bad("it can't be read (" + ex.getMessage() + ")");
        }
    }

    private static List<String> lines(final Path file) throws IOException {
        try {
            return TextFile.lines(file, MAX_BYTES);
        } catch (final CharacterCodingException ex) {
            // Decode leniently, so that a byte that is not UTF-8 invalidates only its own line.
            return new String(Files.readAllBytes(file), UTF_8)
                    .replace("\uFEFF", "")
                    .lines()
                    .toList();
        }
    }

    private String about(final String what) {
        return "access keys in " + file + ": " + what;
    }

    private ConfigurationException bad(final String what) {
        return new ConfigurationException(about(what));
    }
}
