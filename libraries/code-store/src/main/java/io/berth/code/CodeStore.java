package io.berth.code;

import io.berth.control.ControlException;
import io.berth.storage.DurableFiles;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The size-limited store of code on one node's disk. A file gets its final name once it is
 * complete, verified and synced, and never changes. The directory is created lazily. Thread-safe.
 */
public final class CodeStore {
    /** The name of the store's subdirectory in a node's directory and in a backup. */
    public static final String DIRECTORY = "code";

    /** How long unused code is kept. */
    public static final long GRACE_NS = TimeUnit.HOURS.toNanos(1);

    /** How long unused code is kept if space is short: enough for a deployment to refer to it. */
    public static final long SHORT_GRACE_NS = TimeUnit.MINUTES.toNanos(2);

    /** The maximum length of a file: a zip's unpacked limit, with room for names and headers. */
    public static final long MAX_FILE_BYTES = 300L << 20;

    /** The length of the parts of an image's layers. Changing it would store them a second time. */
    public static final int PART_BYTES = 16 << 20;

    /** Tells the description of an image from a zip and from all other documents. */
    private static final byte[] IMAGE_START = "{\"image\":".getBytes(StandardCharsets.US_ASCII);

    private static final long UPLOAD_SILENCE_NS = TimeUnit.MINUTES.toNanos(1);

    private static final int MAX_UPLOADS = 256;

    /** The minimum size charged for a file, which limits the file count and so the heap use. */
    private static final long LEAST_BYTES = 32 << 10;

    private static final String PARTIAL = ".partial-";

    private final Path directory;
    private final long mostBytes;
    private final LongSupplier spareBytes;
    private final LongSupplier clockNs;
    private final Consumer<String> log;

    // Guarded by this.
    private final Map<Long, Upload> uploads = new HashMap<>();
    private Map<String, Stored> files;

    /** The time of the last {@link #mark}. Files do not age between marks. */
    private long markedNs;

    /** The newest document of each tenant that {@link #mark} could read. */
    private volatile Map<String, CodeKey> readDocuments = Map.of();

    private final class Stored {
        private final Path path;
        private final long length;
        private long usedNs = clockNs.getAsLong();

        private boolean isOfSnapshot;
        private volatile boolean mayBeImage;

        /** The archives that this file refers to; null until the file has been read. */
        private volatile List<CodeKey> names;

        Stored(final Path path) throws IOException {
            this.path = path;
            length = Files.size(path);
            mayBeImage = length <= StoredDocument.MAX_BYTES;
        }
    }

    private record Upload(CodeKey key, long length, long heardNs) {}

    /**
     * @param spareBytes supplies how much more disk space the store may use now.
     * @param log receives one-line warnings for the operator.
     */
    public CodeStore(
            final Path directory,
            final long mostBytes,
            final LongSupplier spareBytes,
            final LongSupplier clockNs,
            final Consumer<String> log) {
        this.directory = directory;
        this.mostBytes = mostBytes;
        this.spareBytes = spareBytes;
        this.clockNs = clockNs;
        this.log = log;
        markedNs = clockNs.getAsLong();
    }

    /** Throws {@link BadCode.TooLarge} above {@link #MAX_FILE_BYTES}. */
    public static void checkLength(final long bytes) {
        if (bytes > MAX_FILE_BYTES) {
            throw new BadCode.TooLarge((MAX_FILE_BYTES >> 20) + " MB when zipped");
        }
    }

    /** Returns the completely stored code files in the directory of a node or a backup. */
    public static List<Path> filesOf(final Path nodeDir) throws IOException {
        return FileTrees.list(nodeDir.resolve(DIRECTORY)).stream()
                .filter(file -> CodeKey.isFileName(file.getFileName().toString()))
                .toList();
    }

    /**
     * Reserves space for a file and starts its upload.
     *
     * @return the upload id, or 0 if the file is already stored, which restarts its grace period.
     */
    public long offer(final CodeKey key, final long length) throws IOException {
        return offer(key, length, CodeQuota.NONE);
    }

    /** Like {@link #offer(CodeKey, long)}, but enforces the tenant's quota. */
    public long offer(final CodeKey key, final long length, final CodeQuota quota)
            throws IOException {
        if (length < 0) {
            throw new IOException("a length must not be negative");
        }
        checkLength(length);
        final Stored stored = use(key);
        return stored != null && check(stored) ? 0 : beginWithin(quota, key, length);
    }

    /** Writes a chunk, idempotently. Returns whether the file is now complete and synced. */
    public boolean write(final CodeKey key, final long id, final long offset, final byte[] piece)
            throws IOException {
        try {
            if (use(key) != null) {
                end(key, id);
                return true;
            }
            final long length = resume(key, id);
            if (offset < 0 || offset > length - piece.length) {
                throw new IOException("the chunk is outside the file");
            }
            try (FileChannel file = FileChannel.open(partial(id), StandardOpenOption.WRITE)) {
                Channels.newOutputStream(file.position(offset)).write(piece);
            }
            if (offset + piece.length < length) {
                return false;
            }
            // Rename the file so that further chunks cannot change it during verification.
            commit(key, Files.move(partial(id), partial(-id)));
            end(key, id);
            return true;
        } catch (final IOException e) {
            end(key, id);
            throw e;
        }
    }

    /** Downloads a missing file from the other nodes. */
    public void fetch(final CodeKey key, final CodeSource others) throws IOException {
        final long id = begin(key, 0);
        final Path file = partial(-id);
        try {
            others.download(key.tenant(), key.digest(), file);
            end(key, id);
            makeRoom(Files.size(file));
            commit(key, file);
        } finally {
            end(key, id);
            Files.deleteIfExists(file);
        }
    }

    public synchronized boolean isEmpty() throws IOException {
        return files().isEmpty();
    }

    public synchronized boolean has(final CodeKey key) throws IOException {
        final String name = key.fileName();
        if (files().containsKey(name) && !Files.exists(directory.resolve(name))) {
            files.remove(name);
        }
        return files.containsKey(name);
    }

    /** Copies a file to the stream, and deletes it if it is corrupt. The reader must verify it. */
    public void read(final CodeKey key, final OutputStream out) throws IOException {
        final Path file = directory.resolve(key.fileName());
        if (!PacedInput.copy(file, out).equals(key.digest())) {
            discard(file);
        }
    }

    /** Returns a manifest or another document; throws if it is missing, too long or damaged. */
    public byte[] readDocument(final CodeKey key) throws IOException {
        try (InputStream in = Files.newInputStream(directory.resolve(key.fileName()))) {
            final byte[] bytes = in.readNBytes(StoredDocument.MAX_BYTES);
            if (!Sha256.of(bytes).equals(key.digest())) {
                throw new IOException(key + " is not an intact document");
            }
            return bytes;
        }
    }

    /**
     * Marks the files that the replicated state refers to, and deletes long-unused files.
     *
     * @param ofFunctions manifests and other documents of functions.
     * @param ofTenants the documents of tenants.
     * @return the files that are in use but missing from this node.
     */
    public Set<CodeKey> mark(
            final Collection<CodeKey> ofFunctions, final Collection<CodeKey> ofTenants)
            throws IOException {
        final long startNs = clockNs.getAsLong();
        final Set<CodeKey> missing = new LinkedHashSet<>();
        for (final CodeKey root : ofFunctions) {
            mark(root, namedBy(root), missing);
        }
        final Map<String, CodeKey> read = new HashMap<>();
        for (final CodeKey root : ofTenants) {
            final List<CodeKey> named = namedByTenant(root);
            mark(root, named, missing);
            final CodeKey former = readDocuments.get(root.tenant());
            if (named != null) {
                read.put(root.tenant(), root);
            } else if (former != null) {
                // Until the new document arrives, the former one is the best list of its layers.
                mark(former, namedByTenant(former), new HashSet<>());
                read.put(root.tenant(), former);
            }
        }
        readDocuments = read;
        sweep(startNs);
        return missing;
    }

    private void mark(final CodeKey root, final List<CodeKey> named, final Set<CodeKey> missing)
            throws IOException {
        if (named == null) {
            missing.add(root);
            return;
        }
        for (final CodeKey archive : named) {
            markArchive(archive, missing);
        }
    }

    /** Restarts the grace period of an image and its parts, and returns whether all are stored. */
    public boolean hold(final CodeKey image) throws IOException {
        final Set<CodeKey> missing = new HashSet<>();
        markArchive(image, missing);
        return missing.isEmpty();
    }

    /** Marks a zip, or an image with its parts. The parts are too many to keep in memory. */
    private void markArchive(final CodeKey archive, final Set<CodeKey> missing) throws IOException {
        final Stored stored = use(archive);
        if (stored == null || stored.mayBeImage && !check(stored)) {
            missing.add(archive);
        } else if (stored.mayBeImage) {
            final List<CodeKey> parts = keysOf(archive, partsIn(contentOf(stored)));
            stored.mayBeImage = !parts.isEmpty();
            for (final CodeKey part : parts) {
                if (use(part) == null) {
                    missing.add(part);
                }
            }
        }
    }

    /** Returns the parts that a stored file names, or none if the file is no image. */
    private static Set<String> partsIn(final byte[] content) {
        return Arrays.mismatch(content, IMAGE_START) == IMAGE_START.length
                ? StoredDocument.archivesAnywhereIn(content)
                : Set.of();
    }

    /** Retains the files that a new snapshot may refer to until the next snapshot, for backups. */
    public synchronized void onSnapshot() throws IOException {
        for (final Stored stored : files().values()) {
            stored.isOfSnapshot = markedNs - stored.usedNs < SHORT_GRACE_NS;
        }
    }

    /**
     * Verifies every file and deletes corrupt ones.
     *
     * @param pace gets each file's length first, may block, and returns whether to continue.
     */
    public void scrub(final LongPredicate pace) throws IOException {
        final List<Stored> all;
        synchronized (this) {
            all = List.copyOf(files().values());
        }
        for (final Stored stored : all) {
            if (!pace.test(stored.length)) {
                return;
            }
            try {
                check(stored);
            } catch (final NoSuchFileException ignored) {
                // The file is no longer in use, or the next mark will report it as missing.
            }
        }
    }

    /** Returns the archives that a manifest refers to, or null if the root is missing. */
    private List<CodeKey> namedBy(final CodeKey root) throws IOException {
        final Stored stored = use(root);
        if (stored != null && stored.names == null && check(stored)) {
            stored.names = keysOf(root, StoredDocument.archivesIn(contentOf(stored)));
        }
        return stored == null ? null : stored.names;
    }

    /** Like {@link #namedBy}, but not cached: a tenant's document can name thousands of files. */
    private List<CodeKey> namedByTenant(final CodeKey root) throws IOException {
        final Stored stored = use(root);
        if (stored == null || stored.length <= StoredDocument.MAX_BYTES && !check(stored)) {
            return null;
        }
        return keysOf(root, StoredDocument.archivesAnywhereIn(contentOf(stored)));
    }

    /** Returns no bytes for a file that is too long to be a document. */
    private static byte[] contentOf(final Stored stored) throws IOException {
        return stored.length > StoredDocument.MAX_BYTES
                ? new byte[0]
                : Files.readAllBytes(stored.path);
    }

    private static List<CodeKey> keysOf(final CodeKey root, final Collection<String> digests) {
        return digests.stream().map(digest -> new CodeKey(root.tenant(), digest)).toList();
    }

    private synchronized Stored use(final CodeKey key) throws IOException {
        if (!has(key)) {
            return null;
        }
        final Stored stored = files.get(key.fileName());
        stored.usedNs = clockNs.getAsLong();
        return stored;
    }

    private boolean check(final Stored stored) throws IOException {
        final boolean isIntact =
                Files.exists(stored.path)
                        && CodeKey.isNamedAfter(stored.path, PacedInput.digestOf(stored.path));
        if (!isIntact) {
            discard(stored.path);
        }
        return isIntact;
    }

    private void discard(final Path file) throws IOException {
        log.accept(
                "warning: " + file + " is damaged; deleting it and fetching it from other nodes");
        delete(file);
    }

    private synchronized void delete(final Path file) throws IOException {
        Files.deleteIfExists(file);
        files().remove(file.getFileName().toString());
    }

    private synchronized void sweep(final long nowNs) throws IOException {
        markedNs = nowNs;
        for (final Stored stored : unusedFor(GRACE_NS)) {
            if (!stored.isOfSnapshot) {
                delete(stored.path);
            }
        }
        for (final Map.Entry<Long, Upload> upload : Map.copyOf(uploads).entrySet()) {
            if (nowNs - upload.getValue().heardNs() > UPLOAD_SILENCE_NS) {
                end(upload.getValue().key(), upload.getKey());
            }
        }
    }

    /** Returns the files unused for at least this long, least recently used first. */
    private List<Stored> unusedFor(final long ns) throws IOException {
        return files().values().stream()
                .filter(stored -> markedNs - stored.usedNs >= ns)
                .sorted(Comparator.comparingLong(stored -> stored.usedNs - markedNs))
                .toList();
    }

    private synchronized void makeRoom(final long length) throws IOException {
        final long coming =
                counted(length)
                        + uploads.values().stream()
                                .mapToLong(upload -> counted(upload.length()))
                                .sum();
        long held = files().values().stream().mapToLong(stored -> counted(stored.length)).sum();
        final Iterator<Stored> unused = unusedFor(SHORT_GRACE_NS).iterator();
        while (held + coming > mostBytes || coming > spareBytes.getAsLong()) {
            if (!unused.hasNext()) {
                throw new ControlException(
                        ControlException.FULL,
                        held + coming > mostBytes
                                ? "its store of %d MiB is full: delete functions, versions or layers and wait 2 minutes, or raise berth.code.max.size"
                                        .formatted(mostBytes >> 20)
                                : "its disk has too little space for both code and the Raft log: free disk"
                                        + " space");
            }
            final Stored stored = unused.next();
            delete(stored.path);
            held -= counted(stored.length);
        }
    }

    private synchronized long beginWithin(
            final CodeQuota quota, final CodeKey key, final long length) throws IOException {
        if (quota.megabytes() > 0) {
            makeRoomWithin(quota, key, length);
        }
        return begin(key, length);
    }

    /** Deletes the tenant's unused files if that lets the new one fit, and otherwise refuses it. */
    private void makeRoomWithin(final CodeQuota quota, final CodeKey key, final long length)
            throws IOException {
        final String prefix = key.tenantPrefix();
        final Predicate<Stored> isOwn =
                stored -> stored.path.getFileName().toString().startsWith(prefix);
        // A retried upload of the same file counts only once.
        long held =
                uploads.values().stream()
                                .filter(
                                        one ->
                                                one.key().tenant().equals(key.tenant())
                                                        && !one.key().equals(key))
                                .mapToLong(one -> counted(one.length()))
                                .sum()
                        + files().values().stream()
                                .filter(isOwn)
                                .mapToLong(stored -> counted(stored.length))
                                .sum();
        final List<Stored> unused = unusedFor(SHORT_GRACE_NS).stream().filter(isOwn).toList();
        final long inUse = held - unused.stream().mapToLong(stored -> counted(stored.length)).sum();
        if (!quota.allows(inUse + counted(length))) {
            throw quota.refusal(key.tenant(), inUse, counted(length));
        }
        for (int i = 0; !quota.allows(held + counted(length)); i++) {
            delete(unused.get(i).path);
            held -= counted(unused.get(i).length);
        }
    }

    private static long counted(final long length) {
        return Math.max(LEAST_BYTES, length);
    }

    private synchronized long begin(final CodeKey key, final long length) throws IOException {
        if (uploads.size() == MAX_UPLOADS) {
            throw new ControlException(
                    ControlException.BUSY,
                    "it accepts at most " + MAX_UPLOADS + " uploads at a time");
        }
        makeRoom(length);
        if (!Files.isDirectory(directory)) {
            // Restrict access, because manifests contain environment variables with secrets.
            Files.createDirectory(
                    directory,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
            DurableFiles.syncName(directory);
        }
        final long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        Files.createFile(partial(id));
        uploads.put(id, new Upload(key, length, clockNs.getAsLong()));
        return id;
    }

    /** Restarts the upload's idle timeout and returns the expected length of its file. */
    private synchronized long resume(final CodeKey key, final long id) throws IOException {
        if (!isOpen(key, id)) {
            throw new IOException(
                    "it was restarted, or the upload stalled for a minute: try again");
        }
        final long length = uploads.get(id).length();
        uploads.put(id, new Upload(key, length, clockNs.getAsLong()));
        return length;
    }

    private boolean isOpen(final CodeKey key, final long id) {
        return uploads.containsKey(id) && uploads.get(id).key().equals(key);
    }

    private synchronized void end(final CodeKey key, final long id) throws IOException {
        if (isOpen(key, id)) {
            uploads.remove(id);
            Files.deleteIfExists(partial(id));
        }
    }

    private void commit(final CodeKey key, final Path partial) throws IOException {
        try {
            if (!PacedInput.digestOf(partial).equals(key.digest())) {
                throw new IOException(
                        "the uploaded data has a different digest: did the file change?");
            }
            DurableFiles.sync(partial); // sync before taking the lock, to hold it only briefly
            synchronized (this) {
                final Path file = directory.resolve(key.fileName());
                DurableFiles.rename(partial, file);
                files().put(key.fileName(), new Stored(file));
            }
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private Path partial(final long id) {
        return directory.resolve(PARTIAL + Long.toHexString(id));
    }

    private Map<String, Stored> files() throws IOException {
        if (files == null) {
            final Map<String, Stored> found = new HashMap<>();
            for (final Path file : FileTrees.list(directory)) {
                final String name = file.getFileName().toString();
                if (CodeKey.isFileName(name)) {
                    found.put(name, new Stored(file));
                } else if (name.startsWith(PARTIAL)) {
                    Files.delete(file);
                }
            }
            files = found;
        }
        return files;
    }
}
