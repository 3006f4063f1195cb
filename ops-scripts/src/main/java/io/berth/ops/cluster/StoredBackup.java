package io.berth.ops.cluster;

import io.berth.code.CodeStore;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.node.disk.DamageException;
import io.berth.node.member.Membership;
import io.berth.node.repair.LogEnd;
import io.berth.node.repair.NodeRepair;
import io.berth.node.storage.BackupChecksums;
import io.berth.node.storage.BackupManifest;
import io.berth.node.storage.Checkpoints;
import io.berth.node.storage.EpochFiles;
import io.berth.ops.local.NodeFiles;
import io.berth.registry.restore.KeyCheck;
import io.berth.storage.DurableFiles;
import io.berth.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A complete backup in a local directory. */
record StoredBackup(Path directory, BackupManifest manifest) {
    static StoredBackup in(final Path from) {
        final Path directory = from.toAbsolutePath().normalize();
        final String none = "there is no complete backup in " + directory;
        try {
            final BackupManifest manifest = BackupManifest.read(directory);
            if (!NodeFiles.areIn(directory) || NodeFiles.bytes(directory) < manifest.bytes()) {
                throw new UserError(
                        none + ": " + whatIsMissing(directory, manifest) + "; copy it again");
            }
            return new StoredBackup(directory, manifest);
        } catch (final DamageException damage) {
            throw new UserError(none + ": " + damage.getMessage() + "; use another backup", damage);
        } catch (final AccessDeniedException ex) {
            throw new UserError("cannot read " + ex.getFile() + ": " + Errors.reason(ex), ex);
        } catch (final IOException ex) {
            throw new UserError(none + hint(directory), ex);
        }
    }

    /**
     * Verifies all files. Damaged code is only reported, because a node can start without it.
     *
     * @param lines receives a warning for each damaged code file, and one if checksums are absent.
     * @return the number of damaged or missing code files.
     * @throws Failure if the state is damaged.
     */
    int verify(final Consumer<String> lines) {
        try {
            if (!BackupChecksums.verifyState(directory)) {
                lines.accept(
                        "the backup comes from a release that wrote no checksums,"
                                + " so only its structure and its code were checked");
            }
            final List<Path> damaged = BackupChecksums.damagedCode(directory);
            damaged.forEach(
                    file ->
                            lines.accept(
                                    "warning: "
                                            + file
                                            + " is damaged: copy it from another backup, or deploy that function again"));
            if (manifest.missingCode() > 0) {
                lines.accept(
                        ("warning: the node lacked %d code files when it wrote this backup:"
                                        + " redeploy the functions that fail to start")
                                .formatted(manifest.missingCode()));
            }
            return damaged.size() + manifest.missingCode();
        } catch (final DamageException damage) {
            throw new Failure(damage.getMessage() + "; use another backup", damage);
        } catch (final IOException ex) {
            throw new UserError("cannot read " + directory + ": " + Errors.reason(ex), ex);
        }
    }

    private static String whatIsMissing(final Path directory, final BackupManifest manifest)
            throws IOException {
        String which;
        try {
            which =
                    BackupChecksums.verifyState(directory)
                            ? ", because files in "
                                    + directory.resolve(CodeStore.DIRECTORY)
                                    + " are missing or cut short"
                            : "";
        } catch (final DamageException damage) {
            which = ", because " + damage.getMessage();
        }
        final boolean hasParts =
                Stream.of("cluster", "archive")
                        .allMatch(part -> Files.isDirectory(directory.resolve(part)));
        return (hasParts
                        ? "it has %d of %d bytes"
                                .formatted(NodeFiles.bytes(directory), manifest.bytes())
                        : "it lacks a directory")
                + which;
    }

    /** Suggests a backup inside the directory, in case the user named the parent directory. */
    private static String hint(final Path directory) {
        try (Stream<Path> inner = Files.list(directory)) {
            return inner.filter(NodeFiles::areIn)
                    .max(Comparator.naturalOrder())
                    .map(last -> "; specify one of the backups in it, such as " + last)
                    .orElse("");
        } catch (final IOException ex) {
            return "";
        }
    }

    /** Returns whether this is a backup of the event store rather than of a node. */
    boolean isOfEvents() {
        return Files.isDirectory(directory.resolve(Checkpoints.DIRECTORY))
                || manifest.cluster().equals(EventBackup.SOURCE);
    }

    /** Returns the lowest epoch above both the backup's and the highest one already used. */
    int epochAfter(final int used) {
        final int epoch = Math.max(used, manifest.cellEpoch()) + 1;
        if (epoch > EpochFiles.MAX_EPOCH) {
            throw new UserError(
                    "cluster epochs are used up: " + EpochFiles.MAX_EPOCH + " is the last");
        }
        return epoch;
    }

    /** Replaces a stopped node's state and keeps the previous state next to it. */
    void putInto(final Path data, final int epoch, final KeyCheck keys) throws IOException {
        prepare(data);
        keys.leaveIn(data);
        // Write the restore mark first: without it, the node would reuse an old epoch.
        EpochFiles.markRestored(data, epoch);
        replace(data);
    }

    /** Like {@link #putInto}, for an event store member, which then starts paused. */
    void putIntoMember(final Path data) throws IOException {
        prepare(data);
        Checkpoints.markRestored(data, LogEnd.of(directory).position());
        replace(data);
    }

    private void prepare(final Path data) throws IOException {
        PrivateFiles.createDirectory(data);
        if (NodeFiles.isReplaced(data.toRealPath(), directory.toRealPath())) {
            throw new UserError(
                    "the backup in "
                            + directory
                            + " is inside the directory that it would replace: move it first");
        }
    }

    private void replace(final Path data) throws IOException {
        NodeFiles.putAside(data);
        NodeFiles.copy(directory, data);
        DurableFiles.delete(data.resolve(NodeRepair.MARKER));
        Files.deleteIfExists(data.resolve(Membership.RESIZE_LOCK));
    }
}
