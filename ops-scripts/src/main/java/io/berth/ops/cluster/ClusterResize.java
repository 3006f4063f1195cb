package io.berth.ops.cluster;

import io.berth.metrics.HttpAddress;
import io.berth.node.Membership;
import io.berth.node.NodeLocks;
import io.berth.node.NodeStartException;
import io.berth.ops.CheckFailed;
import io.berth.ops.UserError;
import io.berth.ops.cell.AdminSession;
import io.berth.ops.local.ClusterDescription;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.ProcessSettings;
import io.berth.ops.output.Errors;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.IoUtil;

/**
 * Changes the number of nodes of a local cluster by the steps of {@link ResizeMember}. The plan is
 * stored before the first node is locked, so an interrupted resize continues when it is run again.
 */
public final class ClusterResize {
    private static final String TRANSFER = "resize";
    private static final String LOCK = "resize.lock";
    private static final String SETTINGS = "node.properties";
    private static final int MAX_NODES = 7;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path directory;
    private final Path keyFile;
    private final int nodes;
    private final Consumer<String> lines;

    /** Prepares a resize to {@code nodes} nodes. {@code lines} receives progress messages. */
    public ClusterResize(
            final LocalCluster cluster, final int nodes, final Consumer<String> lines) {
        directory = cluster.directory();
        keyFile = cluster.handle().keyFile();
        this.nodes = nodes;
        this.lines = lines;
    }

    /** Throws if the cluster in this directory has an unfinished resize. */
    public static void requireNone(final Path directory) {
        if (ClusterDescription.isIn(directory.resolve(TRANSFER))) {
            throw new UserError(
                    "the cluster in %s is being resized. Finish that with 'berth cluster resize --nodes %s'"
                            .formatted(directory, plannedNodes(directory)));
        }
    }

    /** Deletes the files that resizes left behind. Called when the cluster is deleted. */
    public static void deleteRemains(final Path directory) {
        IoUtil.delete(directory.resolve(TRANSFER).toFile(), true);
        IoUtil.delete(directory.resolve(LOCK).toFile(), true);
        for (int node = 0; node < MAX_NODES; node++) {
            final Path home = directory.resolve("node-" + node);
            if (isRemovedNode(home)) {
                IoUtil.delete(home.toFile(), true);
            }
        }
    }

    /** Resizes the cluster and starts it. Returns the report. */
    public Map<String, Object> run() {
        final int before;
        try (FileChannel lock =
                FileChannel.open(
                        directory.resolve(LOCK),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                throw new UserError("another command is resizing the cluster in " + directory);
            }
            before = resize();
        } catch (final IOException | NodeStartException ex) {
            throw new UserError(
                    "cannot resize the cluster in %s: %s. Remove the cause and run the command again"
                            .formatted(directory, Errors.reason(ex)),
                    ex);
        }
        final LocalCluster cluster = start();
        requireEqualDigests(cluster, "'berth cluster status' shows the nodes");
        lines.accept("the cluster has %s node(s); ingress: %s".formatted(nodes, cluster.ingress()));
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("nodesBefore", before);
        report.put("nodes", nodes);
        report.put("ingress", cluster.ingress());
        return report;
    }

    /** Returns the previous number of nodes. */
    private int resize() throws IOException {
        final Path transferDir = directory.resolve(TRANSFER);
        final LocalCluster former = LocalCluster.open(directory).keyFile(keyFile);
        if (!ClusterDescription.isIn(transferDir)) {
            if (former.nodes().size() == nodes) {
                return nodes;
            }
            plan(former);
        } else if (plannedNodes(directory) != nodes) {
            requireNone(directory);
        }
        former.stop();
        final ResizeTransfer transfer = new ResizeTransfer(transferDir);
        if (!transfer.isComplete()) {
            for (final int node : former.ids()) {
                try (NodeLocks ignored = NodeLocks.ofData(NodeFiles.data(former.node(node)))) {
                    member(former, node).collect(transfer);
                }
            }
        }
        lines.accept(
                "all nodes are locked; node %s has the longest Raft log, up to position %s"
                        .formatted(
                                transfer.greatest().node(), transfer.greatest().end().position()));
        final LocalCluster resized =
                layOut(ClusterDescription.read(transferDir), transfer.members().size());
        for (final int node : resized.ids()) {
            try (NodeLocks ignored = NodeLocks.ofData(NodeFiles.data(resized.node(node)))) {
                if (!member(resized, node).isFinished(transfer)) {
                    member(resized, node).install(transfer);
                }
            }
        }
        for (int node = nodes; node < transfer.members().size(); node++) {
            lines.accept(
                    "node %s is removed; you may delete %s"
                            .formatted(node, directory.resolve("node-" + node)));
        }
        ClusterDescription.remove(transferDir);
        DurableFiles.sync(transferDir);
        IoUtil.delete(transferDir.toFile(), true);
        return transfer.members().size();
    }

    /** Stops a healthy cluster and stores the plan. No state changes before the plan is stored. */
    private void plan(final LocalCluster former) throws IOException {
        for (int node = former.nodes().size(); node < nodes; node++) {
            if (!isRemovedNode(directory.resolve("node-" + node))) {
                ClusterDescription.requireNothingOf(directory, List.of("node-" + node));
            }
        }
        for (final LocalProcess node : former.nodes()) {
            if (!node.isRunning()) {
                throw new UserError(
                        node.name()
                                + " is not running. A resize needs all nodes running: 'berth cluster start' starts them");
            }
        }
        requireEqualDigests(former, "nothing was changed");
        lines.accept("stopping the cluster");
        former.stop();
        for (final int node : former.ids()) {
            member(former, node).logEnd();
            member(former, node).sync();
        }
        final Path transferDir = directory.resolve(TRANSFER);
        if (Files.exists(transferDir) && !isLeftOver(transferDir)) {
            ClusterDescription.requireNothingOf(directory, List.of(TRANSFER));
        }
        IoUtil.delete(transferDir.toFile(), false);
        Files.createDirectories(transferDir);
        ClusterDescription.read(directory).withNodes(nodes).write(transferDir);
        DurableFiles.syncTree(transferDir);
        DurableFiles.sync(directory);
    }

    /** Returns whether the directory holds only leftovers of an earlier resize. */
    private static boolean isLeftOver(final Path transferDir) {
        final String[] others =
                transferDir
                        .toFile()
                        .list(
                                (dir, name) ->
                                        !name.matches("member-\\d+|cluster\\.properties\\.new"));
        return others != null && others.length == 0;
    }

    /** Writes the settings for the new member list. An added node gets the settings of node 0. */
    private LocalCluster layOut(final ClusterDescription plan, final int before)
            throws IOException {
        plan.write(directory);
        final LocalCluster resized = LocalCluster.open(directory);
        final Map<String, String> first =
                PropertiesFile.read(resized.node(0).directory().resolve(SETTINGS));
        first.remove(HttpAddress.KEY);
        for (int node = before; node < nodes; node++) {
            PropertiesFile.write(resized.node(node).directory().resolve(SETTINGS), first);
        }
        final LocalClusterContext context = context();
        context.takeUp(plan);
        new ProcessSettings(resized, plan, context).write();
        for (final LocalProcess node : resized.nodes()) {
            DurableFiles.sync(node.directory().resolve(SETTINGS));
            DurableFiles.sync(node.directory());
        }
        DurableFiles.sync(directory.resolve("cluster.properties"));
        DurableFiles.sync(directory);
        return resized;
    }

    private LocalCluster start() {
        final LocalCluster found = LocalCluster.open(directory).keyFile(keyFile);
        if (found.processes().allMatch(LocalProcess::isRunning)) {
            return found;
        }
        final LocalCluster cluster = LocalCluster.create(context()).keyFile(keyFile);
        new ClusterStarter(cluster, lines).start();
        return cluster;
    }

    private LocalClusterContext context() {
        return new LocalClusterContext().stays().directory(directory);
    }

    private ResizeMember member(final LocalCluster cluster, final int node) {
        return new ResizeMember(NodeFiles.data(cluster.node(node)), node, cluster.ids(), nodes);
    }

    private static void requireEqualDigests(final LocalCluster cluster, final String otherwise) {
        cluster.awaitLeader(LIMIT);
        try (AdminSession cell = AdminSession.connect(cluster.handle())) {
            if (!Digests.markAndCompare(cell, cluster, LIMIT)) {
                throw new CheckFailed(Digests.describe(cluster.views()) + "; " + otherwise);
            }
        }
    }

    private static boolean isRemovedNode(final Path home) {
        return Files.exists(home.resolve("data").resolve(Membership.RESIZE_LOCK));
    }

    private static int plannedNodes(final Path directory) {
        return ClusterDescription.read(directory.resolve(TRANSFER)).nodePorts().size();
    }
}
