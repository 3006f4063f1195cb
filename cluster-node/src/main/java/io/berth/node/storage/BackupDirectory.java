package io.berth.node.storage;

import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.storage.DurableFiles;
import io.berth.storage.PrivateFiles;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The target directory of a backup. Closing it before {@link #complete} deletes the files. */
public final class BackupDirectory implements SnapshotBackup.Target, AutoCloseable {
    private static final Pattern SEGMENT = Pattern.compile("archive/\\d{1,19}-\\d{1,19}\\.rec");
    private static final Pattern CHECKPOINT =
            Pattern.compile(Checkpoints.DIRECTORY + "/\\d{1,18}/" + Checkpoint.NAME);
    private static final String CODE = CodeStore.DIRECTORY + '/';
    private static final Set<String> OTHERS =
            Set.of(SnapshotBackup.CATALOG, SnapshotBackup.RECORDING_LOG, BackupManifest.FILE);

    private final Path directory;
    private final List<Path> made = new ArrayList<>();

    public BackupDirectory(final Path directory) throws IOException {
        this.directory = PrivateFiles.createDirectory(directory);
    }

    @Override
    public void put(final String name, final SnapshotBackup.Content content) throws IOException {
        final Path file = place(name);
        made.add(Files.createFile(file));
        try (OutputStream out = Files.newOutputStream(file)) {
            content.writeTo(out);
        }
        if (CHECKPOINT.matcher(name).matches()) {
            // Writing back a whole backlog at the end would stall the syncs of the Raft log.
            DurableFiles.sync(file);
        }
    }

    /** Hard-links the file if possible, so that backups share one copy of the code. */
    @Override
    public void putFixed(final String name, final Path file) throws IOException {
        try {
            made.add(Files.createLink(place(name), file));
        } catch (final FileSystemException onAnotherDisk) {
            SnapshotBackup.Target.super.putFixed(name, file);
        }
    }

    /** Returns a file's path. Names may come from the network, so unexpected ones are rejected. */
    private Path place(final String name) throws IOException {
        final boolean isCode =
                name.startsWith(CODE) && CodeKey.isFileName(name.substring(CODE.length()));
        if (!isCode
                && !OTHERS.contains(name)
                && !SEGMENT.matcher(name).matches()
                && !CHECKPOINT.matcher(name).matches()) {
            throw new IOException("the backup contains an unexpected file");
        }
        final Path file = directory.resolve(name);
        make(file.getParent());
        return file;
    }

    private void make(final Path subdirectory) throws IOException {
        if (!Files.isDirectory(subdirectory)) {
            make(subdirectory.getParent());
            // Restrict access, because the state holds the clients' resume secrets.
            made.add(PrivateFiles.createDirectory(subdirectory));
        }
    }

    /** Checks the backup, adds its checksums and syncs it. */
    public BackupManifest complete() throws IOException {
        if (!OTHERS.stream().map(directory::resolve).allMatch(made::contains)) {
            throw new EOFException("the backup is incomplete");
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
