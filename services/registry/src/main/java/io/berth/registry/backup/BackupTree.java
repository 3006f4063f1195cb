package io.berth.registry.backup;

import io.berth.code.CodeStore;
import io.berth.node.storage.BackupDirectory;
import io.berth.node.storage.SnapshotBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A directory that receives the backup of the nodes together with that of the event store. Closing
 * it before {@link #complete} deletes the files.
 */
public final class BackupTree implements SnapshotBackup.Target, AutoCloseable {
    private final Path directory;
    private final BackupDirectory ofNodes;
    private BackupDirectory ofEvents;

    public BackupTree(final Path directory) throws IOException {
        this.directory = directory;
        ofNodes = new BackupDirectory(directory);
    }

    static boolean isCode(final String name) {
        return name.startsWith(CodeStore.DIRECTORY + '/');
    }

    /** Passes the files of a backup's directory to a target. */
    public static void copy(final Path directory, final SnapshotBackup.Target target)
            throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (final Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                final String name = directory.relativize(file).toString();
                if (isCode(name)) {
                    target.putFixed(name, file);
                } else {
                    target.put(name, out -> Files.copy(file, out));
                }
            }
        }
    }

    @Override
    public void put(final String name, final SnapshotBackup.Content content) throws IOException {
        if (!name.startsWith(BackupIndex.EVENTS)) {
            ofNodes.put(name, content);
            return;
        }
        if (ofEvents == null) {
            ofEvents = new BackupDirectory(directory.resolve(BackupIndex.EVENTS));
        }
        ofEvents.put(name.substring(BackupIndex.EVENTS.length()), content);
    }

    public void complete() throws IOException {
        if (ofEvents != null) {
            ofEvents.complete();
        }
        ofNodes.complete();
    }

    @Override
    public void close() throws IOException {
        try (ofNodes) {
            if (ofEvents != null) {
                ofEvents.close();
            }
        }
    }
}
