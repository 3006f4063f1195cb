package io.berth.packaging;

import io.berth.code.BadCode;
import io.berth.code.CodeStore;
import io.berth.code.FileTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.commons.compress.archivers.zip.UnixStat;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;

/**
 * The directory or single file that forms a function's code. Its zip is reproducible: it depends
 * only on names, content and executable bits, not on times, owners or directory order.
 */
public final class SourceTree {
    /** The file by which the cache of builds is known. */
    public static final String BUILD_CACHE_MARK = ".berth-build-cache";

    private final Path root;
    private final SortedMap<String, Source> sources = new TreeMap<>();
    private final Set<String> skipped;
    private long bytes;

    /** A file to pack. {@code link} is a symbolic link's target, or null for other files. */
    private record Source(Path path, int mode, String link, long size, FileTime modified) {}

    /** Scans the files without reading them. Throws {@link BadCode} if they are not valid code. */
    public SourceTree(final Path path) throws IOException {
        this(path, Set.of());
    }

    /**
     * Takes files that the caller has selected, by their names in the zip.
     *
     * @param links the names that stay symbolic links, within {@code directory}. Other links are
     *     followed.
     */
    public SourceTree(final Path directory, final Map<String, Path> files, final Set<String> links)
            throws IOException {
        skipped = Set.of();
        root = directory.toRealPath();
        for (final Map.Entry<String, Path> file : files.entrySet()) {
            add(file.getValue().toRealPath(), file.getKey());
        }
        for (final String link : links) {
            add(root.resolve(Utf8Paths.of(link)), link);
        }
    }

    /** Scans all files but those with a name in {@code skipped}, at any depth. */
    public SourceTree(final Path path, final Set<String> skipped) throws IOException {
        this.skipped = skipped;
        root = path.toRealPath();
        if (Files.isDirectory(root)) {
            addAll(root, "");
        } else {
            add(root, Utf8Paths.text(path.getFileName()));
        }
    }

    /** Whether both scans found the same files with the same sizes and modification times. */
    @Override
    public boolean equals(final Object other) {
        return other instanceof SourceTree tree && sources.equals(tree.sources);
    }

    @Override
    public int hashCode() {
        return sources.hashCode();
    }

    private void addAll(final Path directory, final String prefix) throws IOException {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            for (final Path child : children) {
                final String name = Utf8Paths.text(child.getFileName());
                if (skipped.contains(name) || isLeftOut(child)) {
                    continue;
                }
                if (name.equals(Bytecode.DIRECTORY)) {
                    addAll(child, prefix + name + '/');
                } else {
                    add(child, prefix + name);
                }
            }
        }
    }

    /**
     * Returns whether an entry of a directory is no part of the code. Bytecode is a part only if it
     * was compiled for deployment. The usual kind depends on file times, and appears whenever the
     * code runs locally, which must not change the zip.
     */
    public static boolean isLeftOut(final Path entry) throws IOException {
        if (entry.getParent().endsWith(Bytecode.DIRECTORY)) {
            return !Files.isReadable(entry) || !Bytecode.isCheckedByHash(entry);
        }
        if (entry.endsWith(Bytecode.DIRECTORY)) {
            return !Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) || !Files.isReadable(entry);
        }
        return FileTrees.isLeftByATool(entry)
                || Files.isDirectory(entry) && belongsToThisMachine(entry);
    }

    private void add(final Path path, final String name) throws IOException {
        final PosixFileAttributes file =
                Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);

        if (file.isRegularFile()) {
            final int mode =
                    file.permissions().contains(PosixFilePermission.OWNER_EXECUTE)
                            ? UnixStat.DEFAULT_DIR_PERM
                            : UnixStat.DEFAULT_FILE_PERM;
            sources.put(
                    name,
                    new Source(
                            path,
                            UnixStat.FILE_FLAG | mode,
                            null,
                            file.size(),
                            file.lastModifiedTime()));
            bytes += file.size();
        } else if (file.isSymbolicLink() && Files.exists(path)) {
            final Path target = path.toRealPath();
            if (!target.startsWith(root)) {
                throw ZipLayout.linkLeadsOut(name, target);
            }

            final String link = "./" + Utf8Paths.text(path.getParent().relativize(target));
            sources.put(
                    name,
                    new Source(
                            path, UnixStat.LINK_FLAG | UnixStat.DEFAULT_LINK_PERM, link, 0, null));
        } else if (file.isDirectory()) {
            sources.put(
                    name + '/',
                    new Source(path, UnixStat.DIR_FLAG | UnixStat.DEFAULT_DIR_PERM, null, 0, null));
            addAll(path, name + '/');
        }
        Archive.checkUnpacked(bytes);
        Archive.checkEntries(sources.size());
    }

    /**
     * Whether the directory is a Python virtual environment, the cache of builds, or a local
     * cluster with its keys.
     */
    private static boolean belongsToThisMachine(final Path directory) {
        return Files.exists(directory.resolve("pyvenv.cfg"))
                || Files.exists(directory.resolve(BUILD_CACHE_MARK))
                || Files.exists(directory.resolve("cluster.properties"))
                        && Files.isDirectory(directory.resolve("node-0"));
    }

    /** Returns the files and links by their names in the zip. */
    public Map<String, Path> files() {
        final Map<String, Path> files = new TreeMap<>();
        sources.forEach((name, source) -> files.put(name, source.path()));
        files.keySet().removeIf(name -> name.endsWith("/"));
        return files;
    }

    /**
     * * Removes the entries with these names from this tree. A directory's name ends with a slash.
     */
    public SourceTree without(final Predicate<String> isExcluded) {
        sources.keySet().removeIf(isExcluded);
        return this;
    }

    /** Adds a symbolic link, or replaces a file with one. {@code target} is relative to it. */
    public void link(final String name, final String target) {
        sources.put(
                name,
                new Source(root, UnixStat.LINK_FLAG | UnixStat.DEFAULT_LINK_PERM, target, 0, null));
    }

    /** Writes the reproducible zip. */
    public Archive pack(final Path zip) throws IOException {
        return pack(zip, false);
    }

    /** Writes a zip that also has the files' times, for files that came out of a zip. */
    public Archive packWithTimes(final Path zip) throws IOException {
        return pack(zip, true);
    }

    private Archive pack(final Path zip, final boolean keepsTimes) throws IOException {
        try (ZipArchiveOutputStream out = new ZipArchiveOutputStream(zip)) {
            for (final Map.Entry<String, Source> named : sources.entrySet()) {
                final Source source = named.getValue();
                final ZipArchiveEntry entry = new ZipArchiveEntry(named.getKey());
                ZipTimes.clear(entry);
                if (keepsTimes && source.modified() != null) {
                    ZipTimes.setExact(entry, source.modified());
                }
                entry.setUnixMode(source.mode());
                entry.setSize(source.size());
                out.putArchiveEntry(entry);
                if (source.link() != null) {
                    out.write(source.link().getBytes(StandardCharsets.UTF_8));
                } else if (source.size() > 0) {
                    Files.copy(source.path(), out);
                }
                out.closeArchiveEntry();
                CodeStore.checkLength(out.getBytesWritten());
            }
        }
        return Archive.of(zip);
    }
}
