package io.berth.node.storage;

import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.code.FileTrees;
import io.berth.control.Fields;
import io.berth.node.disk.DamageException;
import io.berth.node.disk.Recovery;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The SHA-256 digests in a backup's manifest, which cover the backup's files and the manifest
 * itself. Code files are named by their digests. The oldest backups have none.
 */
public final class BackupChecksums {
    private static final String FILES = "files";
    private static final String DIGEST = "sha256.";

    private BackupChecksums() {}

    /** Adds the digests of the files now in the directory to the manifest's fields. */
    static Fields addTo(final Fields fields, final BackupManifest manifest, final Path directory)
            throws IOException {
        final List<String> names = new ArrayList<>();
        for (final String part : List.of("cluster", "archive")) {
            for (final Path file : FileTrees.list(directory.resolve(part))) {
                final String name = directory.relativize(file).toString();
                fields.with(DIGEST + name, Sha256.of(file));
                names.add(name);
            }
        }
        final String files = String.join(",", names);
        return fields.with(FILES, files)
                .with(DIGEST + BackupManifest.FILE, ofValues(manifest, files));
    }

    private static String ofValues(final BackupManifest manifest, final String files) {
        final String values =
                List.of(
                                manifest.node(),
                                manifest.cellEpoch(),
                                manifest.bytes(),
                                manifest.takenAt(),
                                files)
                        .toString();
        return Sha256.of(values.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Checks the state in a backup: the digests of its files, and that a node could start from it.
     *
     * @return false if the backup has no digests, so that only its structure was checked.
     */
    public static boolean verifyState(final Path directory) throws IOException {
        final Path file = directory.resolve(BackupManifest.FILE);
        final Fields fields = BackupManifest.fieldsIn(directory);
        final String files = fields.text(FILES);
        final String ownDigest = fields.text(DIGEST + BackupManifest.FILE);
        final boolean hasDigests = !files.isEmpty() || !ownDigest.isEmpty();
        if (hasDigests && !ownDigest.equals(ofValues(BackupManifest.read(directory), files))) {
            throw new DamageException(file, "it has a wrong checksum");
        }
        for (final String name : hasDigests ? files.split(",") : new String[0]) {
            final Path stored = directory.resolve(name);
            if (!Files.isRegularFile(stored)) {
                throw new DamageException(stored, "it is missing");
            }
            if (!Sha256.of(stored).equals(fields.text(DIGEST + name))) {
                throw new DamageException(stored, "it has a wrong checksum");
            }
        }
        Recovery.verify(directory);
        verifyCheckpoint(directory);
        return hasDigests;
    }

    /** A checkpoint lists its own checksums, which date from when its files were written. */
    static void verifyCheckpoint(final Path directory) throws IOException {
        if (Files.exists(directory.resolve(Checkpoints.DIRECTORY))) {
            for (final long position :
                    NodeLog.snapshots(directory.resolve("cluster")).stream().limit(1).toList()) {
                final Checkpoint checkpoint = Checkpoint.read(Checkpoints.at(directory, position));
                for (final Checkpoint.Part part : checkpoint.parts()) {
                    checkpoint.verify(part, () -> {});
                }
            }
        }
    }

    /** Returns the backup's code files whose content does not match the digest in their name. */
    public static List<Path> damagedCode(final Path directory) throws IOException {
        final List<Path> damaged = new ArrayList<>();
        for (final Path file : CodeStore.filesOf(directory)) {
            if (!CodeKey.isIntact(file)) {
                damaged.add(file);
            }
        }
        return damaged;
    }
}
