package io.berth.node.repair;

import io.berth.cluster.NodeStorage;
import io.berth.code.FileTrees;
import io.berth.node.disk.DamageException;
import io.berth.node.disk.Recovery;
import io.berth.node.member.MemberContext;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeStartException;
import io.berth.node.storage.Checkpoints;
import io.berth.storage.DiskFaults;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Takes a damaged node out of the cluster. The node writes a marker file and restarts, and {@link
 * NodeRejoin} sets its data aside and fetches a copy. The marker stays until the copy is complete,
 * so that meanwhile the node neither votes nor looks like a node of a new cluster.
 */
public final class NodeRepair {
    /** A file in the node's directory that marks the node as damaged and holds the reason. */
    public static final String MARKER = "damaged";

    /** The subdirectory that holds the node's data from before its last repair. */
    public static final String SET_ASIDE = "damaged-data";

    /** The advice to operators for when no leader can be elected. */
    public static final String WITHOUT_MAJORITY =
            "if a majority of the nodes has lost its data, stop all nodes and run 'berth"
                    + " cluster restore' with a backup of a healthy node, or else the newest backup";

    private static final String UNKNOWN_REASON = "its data is damaged";

    private final NodeConfiguration configuration;
    private final Consumer<String> log;
    private final Runnable restart;
    private final NodeStorage storage;

    NodeRepair(final MemberContext ctx) {
        configuration = ctx.configuration();
        log = ctx.log();
        restart = ctx.restartHook();
        storage = ctx.storage();
    }

    String damage() {
        return storage.damage();
    }

    /** Reports damage but keeps the node running, because no other node can repair it now. */
    synchronized void alarm(final String reason, final String remedy) {
        if (!reason.equals(damage())) {
            log.accept("ALARM: " + reason + "; " + remedy);
        }
        storage.damage(reason);
    }

    void clearAlarm() {
        storage.damage(null);
    }

    /** Restarts the node to fetch its data again. A single node only raises the alarm. */
    void request(final String reason) {
        // No backup can be taken of a damaged checkpoint.
        final boolean isCheckpoint =
                reason.startsWith(
                        configuration.nodeDir().resolve(Checkpoints.DIRECTORY).toString());
        request(
                reason,
                isCheckpoint
                        ? "check the disk. The member replaces a .blob file by itself; otherwise "
                                + restoreAdvice(configuration)
                        : "take a backup while the node runs, check the disk, and restore the backup");
    }

    /** Does the same for damage that has stopped the service. */
    void requestAfterStop(final String reason) {
        request(reason, "check the disk, and " + restoreAdvice(configuration));
    }

    private static String restoreAdvice(final NodeConfiguration configuration) {
        return "run 'berth cluster restore' with the newest backup in "
                + configuration.backup().directory();
    }

    private synchronized void request(final String reason, final String remedyIfAlone) {
        if (configuration.members().size() == 1) {
            alarm(reason, remedyIfAlone);
            return;
        }
        storage.damage(reason);
        try {
            mark(configuration.nodeDir(), reason);
        } catch (final IOException failure) {
            log.accept(
                    "ALARM: "
                            + reason
                            + ", and the node cannot record that: "
                            + DiskFaults.describe(failure));
        }
        restart.run();
    }

    /**
     * Checks a stopped node's data and recovers it from a power loss.
     *
     * @return false if the node is marked as damaged.
     * @throws NodeStartException if the only node of a cluster is damaged.
     */
    public static boolean recover(final NodeConfiguration configuration, final Consumer<String> log)
            throws IOException {
        final Path nodeDir = configuration.nodeDir();
        final boolean isOnlyNode = configuration.members().size() == 1;
        try {
            if (reason(nodeDir) == null) {
                if (Recovery.run(nodeDir, isOnlyNode, log)) {
                    EpochRaiser.noteCrash(nodeDir);
                }
                return true;
            }
        } catch (final DamageException found) {
            if (isOnlyNode) {
                throw withoutCopy(configuration, found.getMessage());
            }
            mark(nodeDir, found.getMessage());
        }
        if (isOnlyNode) {
            throw withoutCopy(configuration, reason(nodeDir));
        }
        return false;
    }

    /** Returns the start failure for an I/O error during recovery. */
    public static NodeStartException notRecovered(final Path nodeDir, final IOException failure) {
        return NodeStartException.badEnvironment(
                "the data in "
                        + nodeDir
                        + " cannot be recovered: "
                        + DiskFaults.describe(failure)
                        + ", and start the node again");
    }

    private static NodeStartException withoutCopy(
            final NodeConfiguration configuration, final String reason) {
        return NodeStartException.badEnvironment(
                reason + "; no other node has a copy, so " + restoreAdvice(configuration));
    }

    /** Marks the node as damaged, and deletes the data that an earlier repair set aside. */
    private static void mark(final Path nodeDir, final String reason) throws IOException {
        if (reason(nodeDir) == null) {
            FileTrees.delete(nodeDir.resolve(SET_ASIDE));
            try {
                DurableFiles.write(nodeDir.resolve(MARKER), List.of(reason));
            } catch (final IOException failure) {
                // An empty file still fits on a full disk, and keeps the node from voting.
                DurableFiles.write(nodeDir.resolve(MARKER), new byte[0]);
            }
        }
    }

    /** Returns why the node in this directory is marked as damaged, or null. */
    public static String reason(final Path nodeDir) {
        try {
            final String text =
                    new String(Files.readAllBytes(nodeDir.resolve(MARKER)), StandardCharsets.UTF_8);
            return text.isBlank() ? UNKNOWN_REASON : text.strip();
        } catch (final IOException unreadable) {
            return Files.exists(nodeDir.resolve(MARKER)) ? UNKNOWN_REASON : null;
        }
    }

    /** Moves the damaged data aside, or deletes a partial fetch if that was already done. */
    public static void setAside(final Path nodeDir) throws IOException {
        final Path aside = DurableFiles.createDirectories(nodeDir.resolve(SET_ASIDE));
        for (final String part : partsIn(nodeDir)) {
            if (Files.exists(aside.resolve(part))) {
                FileTrees.delete(nodeDir.resolve(part));
            } else {
                DurableFiles.rename(
                        Files.createDirectories(nodeDir.resolve(part)), aside.resolve(part));
            }
        }
    }

    /** Returns the subdirectories that hold a member's log and snapshots. */
    public static List<String> partsIn(final Path nodeDir) {
        return Files.exists(nodeDir.resolve(Checkpoints.DIRECTORY))
                ? List.of("cluster", "archive", Checkpoints.DIRECTORY)
                : List.of("cluster", "archive");
    }

    /** Returns when data was last set aside, in seconds since 1970, or 0. */
    public static long lastRepairS(final Path nodeDir) {
        return TimeUnit.MILLISECONDS.toSeconds(nodeDir.resolve(SET_ASIDE).toFile().lastModified());
    }
}
