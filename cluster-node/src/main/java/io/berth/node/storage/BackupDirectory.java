package io.berth.node.storage;

import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** A directory that a backup is written to. Closed before it is complete, it keeps none of it. */
public final class BackupDirectory implements SnapshotBackup.Target, AutoCloseable {
    private static final Pattern SEGMENT = Pattern.compile("archive/\\d{1,19}-\\d{1,19}\\.rec");
    private static final String CODE = CodeStore.DIRECTORY + '/';
    private static final Set<String> OTHERS =
            Set.of(SnapshotBackup.CATALOG, SnapshotBackup.RECORDING_LOG, BackupManifest.FILE);

    private final Path directory;
    private final List<Path> made = new ArrayList<>();

    public BackupDirectory(final Path directory) throws IOException {
        this.directory =
                Files.isDirectory(directory) ? directory : Files.createDirectories(directory);
    }

    @Override
    public void put(final String name, final SnapshotBackup.Content content) throws IOException {
        final Path file = place(name);
        made.add(Files.createFile(file));
        try (OutputStream out = Files.newOutputStream(file)) {
            content.writeTo(out);
        }
    }

    /** Eight backups would else hold the same code eight times. */
    @Override
    public void putFixed(final String name, final Path file) throws IOException {
        try {
            made.add(Files.createLink(place(name), file));
        } catch (final FileSystemException onAnotherDisk) {
            SnapshotBackup.Target.super.putFixed(name, file);
        }
    }

    /** Names may come from the network: only those of a backup are taken. */
    private Path place(final String name) throws IOException {
        final boolean isCode =
                name.startsWith(CODE) && CodeKey.isFileName(name.substring(CODE.length()));
        if (!isCode && !OTHERS.contains(name) && !SEGMENT.matcher(name).matches()) {
            throw new IOException("it has a file that belongs to no backup");
        }
        final Path file = directory.resolve(name);
        if (!Files.isDirectory(file.getParent())) {
            // The state holds the secrets by which clients resume.
            made.add(
                    Files.createDirectory(
                            file.getParent(),
                            PosixFilePermissions.asFileAttribute(
                                    PosixFilePermissions.fromString("rwx------"))));
        }
        return file;
    }

    /** Checks the backup, adds its checksums and syncs it. */
    public BackupManifest complete() throws IOException {
        if (!OTHERS.stream().map(directory::resolve).allMatch(made::contains)) {
            throw new EOFException("it was cut off");
        }
        final BackupManifest manifest = BackupManifest.read(directory);
        manifest.write(directory);
        made.clear();
        return manifest;
    }

    @Override
    public void close() throws IOException {
        for (int i = made.size() - 1; i >= 0; i--) {
            Files.deleteIfExists(made.get(i));
        }
    }
}
