package io.berth.ops.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.code.CodeStore;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.node.disk.DamageException;
import io.berth.node.disk.Recovery;
import io.berth.node.member.Membership;
import io.berth.node.repair.LogEnd;
import io.berth.node.repair.NodeRepair;
import io.berth.node.storage.EpochFiles;
import io.berth.ops.cluster.ResizeTransfer.Part;
import io.berth.ops.local.NodeFiles;
import io.berth.ops.local.PropertiesFile;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Performs the two idempotent steps of a resize on the data of one stopped node.
 *
 * <p>First, every old member is locked and adds its state to a {@link ResizeTransfer}. Only then
 * does each new member receive the most up-to-date log and get unlocked. So no node can vote under
 * the old member list once any can vote under the new one. A removed node stays locked.
 */
final class ResizeMember {
    /** The lock file's final name. One atomic rename unlocks the node and records the resize. */
    private static final String FINISHED = "resized";

    private static final String TOKEN = "token";
    private static final String NODES = "nodes";
    private static final String INSTALLING = "installing";

    private final Path data;
    private final int node;
    private final List<Integer> configured;
    private final int nodes;

    /**
     * @param configured the member IDs in the node's settings.
     * @param nodes the number of nodes after the resize.
     */
    ResizeMember(final Path data, final int node, final List<Integer> configured, final int nodes) {
        this.data = data;
        this.node = node;
        this.configured = configured.stream().sorted().toList();
        this.nodes = nodes;
    }

    /** Returns whether this transfer was installed on the node, which may have run since. */
    boolean isFinished(final ResizeTransfer transfer) throws IOException {
        return !isLocked() && transfer.knows(read(FINISHED).get(TOKEN));
    }

    /**
     * Returns where the log ends, or throws if the log cannot be used. A damaged log counts as
     * empty, so it is never copied to other nodes. Changes nothing.
     */
    LogEnd logEnd() {
        try {
            return isSound() ? LogEnd.of(data) : LogEnd.NONE;
        } catch (final IOException ex) {
            throw new UserError(
                    ("the log of node %s cannot be used: %s. Start the node, stop it, and run this"
                                    + " command again")
                            .formatted(node, Errors.reason(ex)),
                    ex);
        }
    }

    /** Locks a former member and adds its state to the transfer. */
    void collect(final ResizeTransfer transfer) throws IOException {
        final Map<String, String> lock = read(Membership.RESIZE_LOCK);
        if (transfer.knows(lock.get(TOKEN))) {
            return;
        }
        final List<Integer> members = Membership.recorded(data).orElse(configured);
        if (transfer.partOf(node).isPresent() || lock.containsKey(INSTALLING)) {
            throw foreign(transfer);
        }
        if (isLocked() && !Integer.toString(nodes).equals(lock.get(NODES))) {
            throw new UserError(
                    "node %s is locked for a resize to %s node(s). Finish that resize first"
                            .formatted(node, lock.get(NODES)));
        }
        if (members.size() == nodes) {
            throw new UserError(
                    transfer.parts().isEmpty()
                            ? "node %s already belongs to a cluster of %s node(s)"
                                    .formatted(node, nodes)
                            : ("node %s has the new member list already. First run this command"
                                            + " on the hosts of nodes %s, with their former settings")
                                    .formatted(node, ResizeTransfer.join(transfer.missing())));
        }
        transfer.requireSameResize(members, nodes);
        final LogEnd end = logEnd();
        final int restoredEpoch = EpochFiles.restored(data);
        // Check that the transfer directory is writable before locking the node.
        Files.createDirectories(transfer.directory());
        Files.delete(Files.createTempFile(transfer.directory(), "probe", ""));
        final String token = lock.getOrDefault(TOKEN, UUID.randomUUID().toString());
        lock(token, false);
        transfer.add(new Part(node, members, nodes, token, end, restoredEpoch), data);
    }

    /** Throws unless a complete transfer may replace this node's state. */
    void requirePartOf(final ResizeTransfer transfer) throws IOException {
        transfer.requireSameResize(transfer.members(), nodes);
        if (transfer.knows(read(Membership.RESIZE_LOCK).get(TOKEN))) {
            return;
        }
        // An added node is empty, or was removed by an earlier resize and is still locked.
        if (transfer.members().contains(node) || !isLocked() && NodeFiles.hasLog(data)) {
            throw foreign(transfer);
        }
    }

    /** Gives a member of the new cluster the state of a complete transfer, and unlocks it. */
    void install(final ResizeTransfer transfer) throws IOException {
        if (!transfer.isComplete() || configured.size() != nodes) {
            throw new IllegalStateException("the resize is not ready for node " + node);
        }
        requirePartOf(transfer);
        transfer.verify();
        final Path source = transfer.home(transfer.greatest());
        lock(transfer.jointToken(), true);
        NodeFiles.putAside(data);
        NodeFiles.copy(source, data);
        for (final Part part : transfer.parts()) {
            NodeFiles.addCode(transfer.home(part), data);
            if (part.restoredEpoch() > EpochFiles.restored(data)) {
                EpochFiles.markRestored(data, part.restoredEpoch());
            }
        }
        for (final String name : ResizeTransfer.SIDE_FILES) {
            if (Files.exists(source.resolve(name))) {
                DurableFiles.write(data.resolve(name), Files.readAllBytes(source.resolve(name)));
                Files.setOwner(data.resolve(name), Files.getOwner(data));
            }
        }
        DurableFiles.delete(data.resolve(NodeRepair.MARKER));
        Membership.record(data, configured);
        NodeFiles.giveToOwner(data);
        sync();
        DurableFiles.rename(data.resolve(Membership.RESIZE_LOCK), data.resolve(FINISHED));
    }

    /** Forces the node's state to the disk. */
    void sync() throws IOException {
        for (final String part : List.of("cluster", "archive", CodeStore.DIRECTORY)) {
            DurableFiles.syncTree(data.resolve(part));
        }
        DurableFiles.sync(data);
    }

    private boolean isSound() throws IOException {
        if (NodeRepair.reason(data) != null || !NodeFiles.hasLog(data)) {
            return false;
        }
        try {
            Recovery.verify(data);
            return true;
        } catch (final DamageException damage) {
            return false;
        }
    }

    private boolean isLocked() {
        return Files.exists(data.resolve(Membership.RESIZE_LOCK));
    }

    private void lock(final String token, final boolean isInstalling) throws IOException {
        final String text =
                "%s=%s\n%s=%s\n".formatted(TOKEN, token, NODES, nodes)
                        + (isInstalling ? INSTALLING + "=true\n" : "");
        DurableFiles.write(data.resolve(Membership.RESIZE_LOCK), text.getBytes(UTF_8));
    }

    private Map<String, String> read(final String name) throws IOException {
        return PropertiesFile.read(data.resolve(name));
    }

    private UserError foreign(final ResizeTransfer transfer) {
        return new UserError(
                ("%s does not match the data of node %s in %s. Use the directory of the resize"
                                + " that is under way, or a new one to begin a resize. A node that"
                                + " is added needs an empty data directory")
                        .formatted(transfer.directory(), node, data));
    }
}
