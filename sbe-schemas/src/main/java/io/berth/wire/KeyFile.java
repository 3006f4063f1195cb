package io.berth.wire;

import io.berth.config.TextFile;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The pre-shared keys that authenticate placements, by worker name (rule 39). The file has one key
 * per line: {@code <worker name> <key id> <64 hex digits>}; {@code #} starts a comment. Nodes hold
 * the keys of all workers, and a worker only its own. During rotation a worker has two keys, and
 * the leader uses the one with the highest id.
 *
 * <p>Thread-safe; only {@link #refresh} changes the keys. Error messages never show a key.
 */
public final class KeyFile {
    /** The highest key id, because messages carry it in 32 bits. */
    public static final long MAX_KEY_ID = 0xFFFF_FFFFL;

    /** Longest worker name in UTF-8 bytes. */
    public static final int MAX_NAME_LENGTH = 64;

    private static final int MAX_FILE_LENGTH = 4 << 20;

    private final Path path;
    private volatile Map<String, WorkerKeys> keysByWorker;

    /** The file's time, size and identity when it was last read, and when it was last checked. */
    private String readStamp;

    private String seenStamp;

    private KeyFile(
            final Path path, final String stamp, final Map<String, WorkerKeys> keysByWorker) {
        this.path = path;
        this.readStamp = stamp;
        this.seenStamp = stamp;
        this.keysByWorker = keysByWorker;
    }

    /** Returns an in-memory instance with these entries. */
    public static KeyFile of(final List<Entry> entries) {
        final Map<String, WorkerKeys> keys = new HashMap<>();
        for (final Entry entry : entries) {
            keys.computeIfAbsent(entry.workerName, name -> new WorkerKeys()).add(entry);
        }
        return new KeyFile(null, "", keys);
    }

    /**
     * @throws IllegalArgumentException with one line if the file is unreadable or malformed.
     */
    public static KeyFile load(final Path path) {
        final String stamp = stamp(path);
        return new KeyFile(path, stamp, read(path));
    }

    /**
     * Reloads the file if it has changed and has been stable since the previous call.
     *
     * @return whether it was reloaded.
     * @throws IllegalArgumentException once per change that makes the file unreadable; the previous
     *     keys stay in use.
     */
    public synchronized boolean refresh() {
        if (path == null) {
            return false;
        }
        final String stamp = stamp(path);
        if (!stamp.equals(seenStamp)) {
            seenStamp = stamp;
            return false; // the file may still be being written
        }
        if (stamp.equals(readStamp)) {
            return false;
        }
        readStamp = stamp;
        keysByWorker = read(path);
        return true;
    }

    private static String stamp(final Path path) {
        try {
            final BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            return file.lastModifiedTime().to(TimeUnit.NANOSECONDS)
                    + " "
                    + file.size()
                    + " "
                    + file.fileKey();
        } catch (final IOException ex) {
            return "";
        }
    }

    private static Map<String, WorkerKeys> read(final Path path) {
        final Map<String, WorkerKeys> keys = new HashMap<>();
        int lineNumber = 0;
        for (final String line : readLines(path)) {
            lineNumber++;
            final int comment = line.indexOf('#');
            final String content = (comment < 0 ? line : line.substring(0, comment)).strip();
            if (!content.isEmpty()) {
                try {
                    final Entry entry = Entry.parse(content);
                    keys.computeIfAbsent(entry.workerName, name -> new WorkerKeys()).add(entry);
                } catch (final IllegalArgumentException ex) {
                    throw new IllegalArgumentException(
                            "key file " + path + ", line " + lineNumber + ": " + ex.getMessage());
                }
            }
        }
        return keys;
    }

    /**
     * Creates or replaces a key file that only its owner may read.
     *
     * @throws IllegalArgumentException with a one-line reason if it cannot be written.
     */
    public static void write(final Path path, final List<Entry> entries) {
        try {
            Files.deleteIfExists(path);
        } catch (final IOException ex) {
            throw notWritten(path, ex);
        }
        add(path, entries);
    }

    /**
     * Adds keys to a file, keeping its owner, permissions and other lines. A missing file is
     * created as by {@link #write}.
     *
     * @throws IllegalArgumentException with one line if the file is malformed or unwritable.
     */
    public static void add(final Path path, final List<Entry> entries) {
        final List<String> lines = new ArrayList<>();
        if (Files.exists(path)) {
            load(path);
            lines.addAll(readLines(path));
        } else {
            lines.add("# worker name, key id, key: keep secret");
        }
        for (final Entry entry : entries) {
            lines.add(
                    entry.workerName
                            + ' '
                            + entry.keyId
                            + ' '
                            + HexFormat.of().formatHex(entry.key));
        }
        try {
            Files.createDirectories(path.toAbsolutePath().getParent());
            if (!Files.exists(path)
                    && FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
                Files.createFile(
                        path,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
            }
            DurableFiles.write(path, lines);
        } catch (final IOException ex) {
            throw notWritten(path, ex);
        }
    }

    private static IllegalArgumentException notWritten(final Path path, final IOException ex) {
        return new IllegalArgumentException("key file " + path + " can't be written: " + ex, ex);
    }

    /** Returns the key, or null if there is none. The array is shared and must not be modified. */
    public byte[] key(final String workerName, final long keyId) {
        final WorkerKeys keys = keysByWorker.get(workerName);
        final Entry entry = keys == null ? null : keys.byId.get(keyId);
        return entry == null ? null : entry.key;
    }

    /** Returns the worker's key with the highest id, used for new placements, or null. */
    public Entry newest(final String workerName) {
        final WorkerKeys keys = keysByWorker.get(workerName);
        return keys == null ? null : keys.newest;
    }

    /** Returns the worker's highest key id, or 0 if it has no key. */
    public long newestKeyId(final String workerName) {
        final Entry newest = newest(workerName);
        return newest == null ? 0 : newest.keyId;
    }

    /** Returns at most {@code most} of the worker's keys, newest first. */
    public List<Entry> newest(final String workerName, final int most) {
        final WorkerKeys keys = keysByWorker.get(workerName);
        return keys == null
                ? List.of()
                : keys.byId.values().stream()
                        .sorted(Comparator.comparingLong(Entry::keyId).reversed())
                        .limit(most)
                        .toList();
    }

    /** Returns the number of workers that have a key. */
    public int workers() {
        return keysByWorker.size();
    }

    private static List<String> readLines(final Path path) {
        try {
            return TextFile.lines(path, MAX_FILE_LENGTH);
        } catch (final NoSuchFileException ex) {
            throw new IllegalArgumentException("key file " + path + " does not exist", ex);
        } catch (final CharacterCodingException ex) {
            throw new IllegalArgumentException("key file " + path + " is not UTF-8 text", ex);
        } catch (final IOException ex) {
            throw new IllegalArgumentException(
                    "key file " + path + " can't be read: " + ex.getMessage(), ex);
        }
    }

    private static final class WorkerKeys {
        private final Long2ObjectHashMap<Entry> byId = new Long2ObjectHashMap<>();
        private Entry newest;

        void add(final Entry entry) {
            if (byId.put(entry.keyId, entry) != null) {
                throw new IllegalArgumentException(
                        "key id " + entry.keyId + " twice for the same worker");
            }
            newest = newest == null || entry.keyId > newest.keyId ? entry : newest;
        }
    }

    /**
     * One line of a key file.
     *
     * @param workerName 1 to 64 bytes, without white space and {@code #}
     * @param keyId 1 to {@link #MAX_KEY_ID}
     * @param key 32 bytes
     */
    public record Entry(String workerName, long keyId, byte[] key) {
        private static final SecureRandom RANDOM = new SecureRandom();

        public Entry {
            final int nameLength = workerName.getBytes(StandardCharsets.UTF_8).length;
            if (nameLength < 1 || nameLength > MAX_NAME_LENGTH) {
                throw new IllegalArgumentException(
                        "worker name must have 1 to 64 bytes: has " + nameLength);
            }
            if (workerName.indexOf('#') >= 0
                    || workerName.chars().anyMatch(Character::isWhitespace)) {
                throw new IllegalArgumentException("worker name must not hold white space or #");
            }
            if (keyId < 1 || keyId > MAX_KEY_ID) {
                throw new IllegalArgumentException(
                        "key id must be from 1 to 4294967295: is " + keyId);
            }
            if (key.length != PlacementMac.KEY_LENGTH) {
                throw new IllegalArgumentException("key must have 32 bytes: has " + key.length);
            }
        }

        public static Entry random(final String workerName, final long keyId) {
            final byte[] key = new byte[PlacementMac.KEY_LENGTH];
            RANDOM.nextBytes(key);
            return new Entry(workerName, keyId, key);
        }

        static Entry parse(final String line) {
            final String[] words = line.split("\\s+");
            if (words.length != 3) {
                throw new IllegalArgumentException(
                        "expected <worker name> <key id> <64 hex digits>: found "
                                + words.length
                                + " words");
            }
            return new Entry(words[0], parseKeyId(words[1]), parseKey(words[2]));
        }

        private static long parseKeyId(final String word) {
            try {
                return Long.parseLong(word);
            } catch (final NumberFormatException ex) {
                throw new IllegalArgumentException(
                        "key id must be a number from 1 to 4294967295", ex);
            }
        }

        private static byte[] parseKey(final String word) {
            try {
                if (word.length() == 2 * PlacementMac.KEY_LENGTH) {
                    return HexFormat.of().parseHex(word);
                }
            } catch (final IllegalArgumentException ex) {
                throw new IllegalArgumentException(
                        "key must be 64 hex digits, but it contains another character");
            }
            throw new IllegalArgumentException(
                    "key must be 64 hex digits, but its length is " + word.length());
        }

        /** Shows the worker name and key id, but never the key. */
        @Override
        public String toString() {
            return "Entry[workerName=" + workerName + ", keyId=" + keyId + "]";
        }
    }
}
