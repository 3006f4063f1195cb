package io.berth.build;

import io.berth.code.BadCode;
import io.berth.code.FileTrees;
import io.berth.image.ImageArchive;
import io.berth.image.ResolvedImage;
import io.berth.packaging.Archive;
import io.berth.packaging.SourceTree;
import io.berth.packaging.StoredImage;
import io.berth.storage.PrivateFiles;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/** The directory with the results of builds, by the digest of their inputs, and the workspaces. */
final class BuildCache {
    static final long MAX_RESULT_BYTES = 2L << 30;
    static final int MAX_WORKSPACES = 30;
    private static final long MAX_IMAGE_BYTES = 2 * StoredImage.MAX_BYTES;

    private static final String WARNINGS = ".txt";
    private static final Duration KEPT = Duration.ofDays(30);

    /** Another command may still use what is this new. */
    private static final Duration IN_USE = Duration.ofHours(3);

    /** The user may have named a directory that has other files too. */
    private static final Pattern OWN_NAME =
            Pattern.compile("[0-9a-f]{16,}(\\.(zip|tar|txt|partial))?");

    final Path directory;

    BuildCache(final Path directory) {
        this.directory = directory;
    }

    /** Returns a stored result. A damaged one, as after a power loss, counts as missing. */
    Optional<Archive> find(final String key) {
        final Path file = fileOf(key, ".zip");
        try {
            final Archive archive = Archive.of(file);
            touch(file);
            touch(fileOf(key, WARNINGS));
            return Optional.of(archive);
        } catch (final IOException | BadCode missing) {
            return Optional.empty();
        }
    }

    /** Returns the warnings of the build that has made a stored result. */
    List<String> warningsOf(final String key) throws IOException {
        return SourceIndex.text(fileOf(key, WARNINGS)).lines().distinct().toList();
    }

    Archive store(final String key, final Product product, final List<String> warnings)
            throws IOException {
        final Path file = fileOf(key, ".zip");
        final Path partial = Files.createTempFile(part("results"), key, ".partial");
        try {
            final Archive archive = product.pack(partial);
            Files.write(fileOf(key, WARNINGS), warnings);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            return archive.movedTo(file);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private Path fileOf(final String key, final String ending) {
        return directory.resolve("results").resolve(key + ending);
    }

    Optional<ResolvedImage> findImage(final String key, final String architecture) {
        try {
            touch(basesOf(key));
            return Optional.of(ImageArchive.resolve(touch(imageOf(key)), "", architecture));
        } catch (final IOException | BadCode missing) {
            return Optional.empty();
        }
    }

    /**
     * Images are large, so each replaces the former result of its build. A reader keeps that open.
     */
    Path storeImage(final String key, final Path archive, final String formerKey)
            throws IOException {
        part("images");
        part("results");
        // Finding an image does not read its layers, so a power loss must not leave holes in them.
        try (FileChannel written = FileChannel.open(archive)) {
            written.force(false);
        }
        if (Sha256.isDigest(formerKey)) {
            Files.deleteIfExists(imageOf(formerKey));
            Files.deleteIfExists(basesOf(formerKey));
        }
        return Files.move(archive, imageOf(key), StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Returns the file with the tool that has built an image, and then the IDs of its base images.
     */
    Path basesOf(final String key) {
        return fileOf(key, ".txt");
    }

    private Path imageOf(final String key) {
        return directory.resolve("images").resolve(key + ".tar");
    }

    Path workspace(final String name) throws IOException {
        return touch(Files.createDirectories(part("workspaces").resolve(name)));
    }

    /** Sources can hold secrets, so only their owner may read the copies. */
    private Path part(final String name) throws IOException {
        final Path part =
                Files.createDirectories(PrivateFiles.createDirectory(directory).resolve(name));
        // The cache may lie within a project, as some CI systems demand, and must not be packed.
        Files.write(directory.resolve(SourceTree.BUILD_CACHE_MARK), new byte[0]);
        return part;
    }

    private static Path touch(final Path path) throws IOException {
        return Files.setLastModifiedTime(path, FileTime.from(Instant.now()));
    }

    /** Deletes what is old or above the limits, the least recently used first. */
    void trim() throws IOException {
        trim("results", MAX_RESULT_BYTES, file -> file.toFile().length());
        trim("images", MAX_IMAGE_BYTES, file -> file.toFile().length());
        trim("workspaces", MAX_WORKSPACES, any -> 1);
    }

    private void trim(final String name, final long limit, final ToLongFunction<Path> size)
            throws IOException {
        record Entry(Path path, long usedMs) {}
        final List<Entry> newestFirst =
                FileTrees.list(directory.resolve(name)).stream()
                        .filter(one -> OWN_NAME.matcher(one.getFileName().toString()).matches())
                        .map(one -> new Entry(one, one.toFile().lastModified()))
                        .sorted(Comparator.comparing(Entry::usedMs).reversed())
                        .toList();
        long total = 0;
        for (final Entry entry : newestFirst) {
            total += size.applyAsLong(entry.path());
            final Instant used = Instant.ofEpochMilli(entry.usedMs());
            if (used.plus(total > limit ? IN_USE : KEPT).isBefore(Instant.now())) {
                if (Files.isDirectory(entry.path())) {
                    BuildWorkspace.forgetSteps(entry.path());
                }
                FileTrees.discard(entry.path());
            }
        }
    }
}
