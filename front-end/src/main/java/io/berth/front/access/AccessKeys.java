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

/** A file of access keys, in the format of {@link KeyLines}. Safe from any thread. */
public final class AccessKeys {
    /** What commands call such a file. */
    public static final String FILE_NAME = "access.keys";

    private static final int MAX_BYTES = 1 << 20;
    private static final String HEADING = "# Access keys of Berth's front ends: ID = TENANT/SECRET";
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private final Path file;
    private volatile Map<String, AccessKey> keys;
    private volatile String problem;

    /**
     * @throws ConfigurationException with one line where the file can't be used.
     */
    public AccessKeys(final Path file) {
        this.file = file;
        final KeyLines read = read();
        if (!read.problems.isEmpty()) {
            throw bad(read.problems.get(0));
        }
        keys = read.keys;
    }

    /** The same; a file that is missing is made, without keys and for its owner alone. */
    public static AccessKeys loadOrMake(final Path file) throws IOException {
        if (!Files.exists(file)) {
            try {
                Files.createFile(file, OWNER_ONLY);
                DurableFiles.sync(
                        Files.writeString(file, HEADING + '\n', StandardOpenOption.APPEND));
                DurableFiles.syncName(file);
            } catch (final FileAlreadyExistsException ignored) {
                // Another command has just made it.
            }
        }
        return new AccessKeys(file);
    }

    /**
     * Reads a time with an offset, or a date, as the file has them. Returns null for other text.
     */
    public static Instant parseTime(final String text) {
        return KeyLines.parseTime(text);
    }

    /** Adds a key without restrictions. */
    public AccessKey add(final String tenant) throws IOException {
        return add(tenant, false, null);
    }

    /**
     * Makes a key and adds it to the file, which a running front end sees whole or not at all.
     *
     * @param expires null if the key does not expire.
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
     * The lock is on a second file, because the file of keys is replaced. It excludes other
     * processes, and the monitor excludes other threads.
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
            // If root has made the lock file, the owner of the keys must still be able to open it.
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

    /** Null where there is none. */
    public AccessKey find(final String id) {
        return keys.get(id);
    }

    /** In the order of the file. */
    public List<AccessKey> all() {
        return List.copyOf(keys.values());
    }

    /** Returns whether the last {@link #refresh} found something wrong. */
    public boolean isFaulty() {
        return problem != null;
    }

    /**
     * Reads the file again. Wrong lines are left out and the others count, so a typing error can't
     * keep a deleted key valid. While the file can't be read at all, the former keys stay.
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
            // A byte of another encoding spoils only its own line.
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
