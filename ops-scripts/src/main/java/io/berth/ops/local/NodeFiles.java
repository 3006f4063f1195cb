package io.berth.ops.local;

import io.berth.authority.MasterKeyFile;
import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.code.FileTrees;
import io.berth.node.member.NodeAccess;
import io.berth.node.storage.BackupManifest;
import io.berth.node.storage.Checkpoints;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.IoUtil;

/**
 * Copies and moves a stopped node's state: the consensus module's files, the archive, and function
 * code or an event store member's checkpoints. Mark, lock and link files of the node's process are
 * skipped, and so is a master key.
 */
public final class NodeFiles {

    private static final List<String> PARTS = List.of("cluster", "archive");
    private static final List<String> ALL_PARTS =
            List.of("cluster", "archive", CodeStore.DIRECTORY, Checkpoints.DIRECTORY);
    private static final String REPLACED = "replaced";
    private static final String COPY_MARK = "restored-mark.dat";

    private NodeFiles() {}

    public static Path data(final LocalProcess node) {
        return node.directory().resolve("data");
    }

    /** Returns whether the directory holds a recording log and an archive. */
    public static boolean areIn(final Path directory) {
        return PARTS.stream().allMatch(part -> Files.isDirectory(directory.resolve(part)))
                && Files.isRegularFile(directory.resolve("cluster").resolve("recording.log"));
    }

    /** Returns whether a node has written a log in the directory. */
    public static boolean hasLog(final Path data) {
        return data.resolve("cluster").resolve("recording.log").toFile().length() > 0;
    }

    /** Returns whether a process has run on the log in the directory. */
    public static boolean hasUsedLog(final Path data) throws IOException {
        return hasLog(data) && !isUnusedCopy(data.resolve("cluster"));
    }

    /** Returns the relative paths of the directories that hold state other than code. */
    private static List<String> parts(final Path data) throws IOException {
        final List<String> parts = new ArrayList<>(PARTS);
        for (final Path checkpoint : FileTrees.list(data.resolve(Checkpoints.DIRECTORY))) {
            if (Files.isDirectory(checkpoint)) {
                parts.add(data.relativize(checkpoint).toString());
            }
        }
        return parts;
    }

    /** Copies the state into a directory that has none, and returns the bytes copied. */
    public static long copy(final Path from, final Path to) throws IOException {
        long bytes = 0;
        for (final String part : parts(from)) {
            bytes += copyFlat(from.resolve(part), to.resolve(part));
        }
        bytes += addCode(from, to);
        for (final String part : ALL_PARTS) {
            DurableFiles.syncTree(to.resolve(part));
        }
        DurableFiles.sync(to);
        return bytes;
    }

    /** Copies a backup with its manifest, and with the event store's part if it has one. */
    public static void copyBackup(final Path from, final Path to) throws IOException {
        copy(from, to);
        Files.copy(from.resolve(BackupManifest.FILE), to.resolve(BackupManifest.FILE));
        if (BackupManifest.isIn(from.resolve("events"))) {
            copyBackup(from.resolve("events"), to.resolve("events"));
        }
    }

    /** Copies the code files that the target lacks, and returns the bytes copied. */
    public static long addCode(final Path from, final Path to) throws IOException {
        long bytes = 0;
        for (final Path file : CodeStore.filesOf(from)) {
            final Path copy =
                    makeForOwner(to.resolve(CodeStore.DIRECTORY)).resolve(file.getFileName());
            if (!Files.exists(copy)) {
                bytes += Files.size(Files.copy(file, copy));
            }
        }
        return bytes;
    }

    /** Returns the total size of the state, including code. */
    public static long bytes(final Path directory) throws IOException {
        long bytes =
                CodeStore.filesOf(directory).stream()
                        .mapToLong(file -> file.toFile().length())
                        .sum();
        for (final String part : parts(directory)) {
            try (Stream<Path> files = Files.list(directory.resolve(part))) {
                bytes +=
                        files.filter(NodeFiles::isState)
                                .mapToLong(file -> file.toFile().length())
                                .sum();
            }
        }
        return bytes;
    }

    /** Returns whether {@link #putAside} would move or delete the directory's files. */
    public static boolean isReplaced(final Path data, final Path directory) {
        return directory.equals(data)
                || directory.startsWith(data.resolve(REPLACED))
                || ALL_PARTS.stream().anyMatch(part -> directory.startsWith(data.resolve(part)));
    }

    /** Gives a node's files to the data directory's owner, as root may have restored them. */
    public static void giveToOwner(final Path data) throws IOException {
        final PosixFileAttributes wanted = Files.readAttributes(data, PosixFileAttributes.class);
        for (final Path directory :
                Stream.concat(Stream.of(data), ALL_PARTS.stream().map(data::resolve)).toList()) {
            if (!directory.equals(data)
                    && !Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                continue;
            }
            try (Stream<Path> files = Files.list(directory)) {
                give(files.filter(NodeFiles::isOwnKind).toList(), wanted);
            }
        }
        if (Files.isDirectory(data.resolve(Checkpoints.DIRECTORY))) {
            try (Stream<Path> files = Files.walk(data.resolve(Checkpoints.DIRECTORY))) {
                give(files.toList(), wanted);
            }
        }
    }

    private static void give(final List<Path> files, final PosixFileAttributes wanted)
            throws IOException {
        for (final Path file : files) {
            final PosixFileAttributeView view =
                    Files.getFileAttributeView(
                            file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            if (!view.getOwner().equals(wanted.owner())) {
                view.setGroup(wanted.group());
                view.setOwner(wanted.owner());
            }
        }
    }

    /** Matches only files that a node writes, and not settings, keys or lost+found. */
    private static boolean isOwnKind(final Path file) {
        final String name = file.getFileName().toString();
        return CodeKey.isFileName(name)
                || name.matches(
                        "cluster|archive|synced|code|replaced|restored-(epoch|position)|logins-held|(revocations|valid-keys)\\.json|known\\.keys|resizing|resized|node\\.lock|recording\\.log|.*\\.(rec|catalog|dat)");
    }

    /**
     * Clears the way for a restored copy. State that the node has run on moves to {@code
     * replaced/}, so a mistake can be undone. An earlier copy that the node never ran on is
     * deleted.
     */
    public static void putAside(final Path data) throws IOException {
        final Path aside = data.resolve(REPLACED);
        final Path cluster = data.resolve("cluster");
        if (isUnusedCopy(cluster)) {
            IoUtil.delete(data.resolve("archive").toFile(), false);
            IoUtil.delete(data.resolve(CodeStore.DIRECTORY).toFile(), false);
            IoUtil.delete(data.resolve(Checkpoints.DIRECTORY).toFile(), false);
            IoUtil.delete(cluster.toFile(), false);
        } else if (Files.isDirectory(cluster)) {
            IoUtil.delete(aside.toFile(), true);
        }
        Files.createDirectories(aside);
        for (final String part : ALL_PARTS) {
            if (Files.isDirectory(data.resolve(part))) {
                IoUtil.delete(aside.resolve(part).toFile(), true);
                Files.move(data.resolve(part), aside.resolve(part));
            }
        }
        Files.createFile(makeForOwner(cluster).resolve(COPY_MARK));
    }

    /** Removes a restored state on which the node has never run. */
    public static void discardRestore(final Path data) throws IOException {
        if (isUnusedCopy(data.resolve("cluster"))) {
            for (final String part :
                    List.of(
                            "restored-epoch",
                            "restored-position",
                            "revocations.json",
                            NodeAccess.HOLD_FILE,
                            NodeAccess.KNOWN_FILE,
                            "archive",
                            CodeStore.DIRECTORY,
                            Checkpoints.DIRECTORY,
                            "cluster")) {
                FileTrees.delete(data.resolve(part));
            }
        }
    }

    /** Detects a copy that no node has started on: Aeron would have left a mark file. */
    private static boolean isUnusedCopy(final Path cluster) throws IOException {
        if (!Files.exists(cluster.resolve(COPY_MARK))) {
            return false;
        }
        try (Stream<Path> files = Files.list(cluster)) {
            return files.map(file -> file.getFileName().toString())
                    .noneMatch(name -> name.startsWith("cluster-mark"));
        }
    }

    /** Creates a private directory, because the state holds the clients' resume secrets. */
    private static Path makeForOwner(final Path directory) throws IOException {
        return Files.createDirectories(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    private static long copyFlat(final Path from, final Path to) throws IOException {
        makeForOwner(to);
        long bytes = 0;
        try (Stream<Path> files = Files.list(from)) {
            for (final Path file : files.filter(NodeFiles::isState).toList()) {
                Files.copy(
                        file, to.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
                bytes += Files.size(file);
            }
        } catch (final UncheckedIOException ex) {
            throw ex.getCause();
        }
        return bytes;
    }

    private static boolean isState(final Path file) {
        final String name = file.getFileName().toString();
        return Files.isRegularFile(file)
                && !name.endsWith(".lnk")
                && !name.endsWith(".lck")
                && !name.contains("-mark")
                && !MasterKeyFile.resembles(file);
    }
}
