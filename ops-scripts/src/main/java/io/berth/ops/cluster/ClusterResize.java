package io.berth.ops.cluster;

import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.metrics.HttpAddress;
import io.berth.node.member.NodeLocks;
import io.berth.node.member.NodeStartException;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.ClusterDescription;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalEventStore;
import io.berth.ops.local.LocalMasterKey;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.LocalSettings;
import io.berth.ops.local.NodeFiles;
import io.berth.ops.local.PropertiesFile;
import io.berth.ops.local.ResizeFiles;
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
import java.util.stream.IntStream;
import org.agrona.IoUtil;

/**
 * Changes the number of nodes and event store members of a local cluster by the steps of {@link
 * ResizeMember}. The plan is stored before the first node is locked, so an interrupted resize
 * continues when it is run again.
 */
public final class ClusterResize {
    private static final String SETTINGS = "node.properties";
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path directory;
    private final Path keyFile;
    private final int nodes;
    private final Integer eventMembers;
    private final Consumer<String> lines;

    /** Prepares a resize. With null for {@code eventMembers}, the remaining nodes keep theirs. */
    public ClusterResize(
            final LocalCluster cluster,
            final int nodes,
            final Integer eventMembers,
            final Consumer<String> lines) {
        directory = cluster.directory();
        keyFile = cluster.handle().keyFile();
        this.nodes = nodes;
        this.eventMembers = eventMembers;
        this.lines = lines;
    }

    /** Resizes the cluster and starts it. Returns the report. */
    public Map<String, Object> run() {
        final int before;
        try (FileChannel lock =
                FileChannel.open(
                        directory.resolve(ResizeFiles.LOCK),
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
        if (!cluster.eventMembers().isEmpty()) {
            cluster.awaitEventStore(LIMIT);
            lines.accept("the event store has " + cluster.eventMembers().size() + " member(s)");
        }
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("nodesBefore", before);
        report.put("nodes", nodes);
        report.put("eventMembers", cluster.eventMembers().size());
        report.put("ingress", cluster.ingress());
        return report;
    }

    /** Returns the previous number of nodes. */
    private int resize() throws IOException {
        final Path transferDir = directory.resolve(ResizeFiles.TRANSFER);
        final LocalCluster former = LocalCluster.open(directory).keyFile(keyFile);
        if (!ClusterDescription.isIn(transferDir)) {
            if (former.nodes().size() == nodes
                    && membersAfter(former) == former.eventMembers().size()) {
                return nodes;
            }
            plan(former);
        } else if (ResizeFiles.plannedNodes(directory) != nodes
                || eventMembers != null
                        && eventMembers
                                != ClusterDescription.read(transferDir).eventPorts().size()) {
            ResizeFiles.requireNone(directory);
        }
        former.stop();
        final ClusterDescription plan = ClusterDescription.read(transferDir);
        final ResizeTransfer transfer = new ResizeTransfer(transferDir);
        final ResizeTransfer events =
                new ResizeTransfer(transferDir.resolve(EventBackup.DIRECTORY));
        collect(former.nodes(), nodes, transfer, "node");
        collect(former.eventMembers(), plan.eventPorts().size(), events, "event store member");
        final int before = transfer.isComplete() ? transfer.members().size() : nodes;
        final LocalCluster resized = layOut(plan, before, events.members().size());
        install(resized.nodes(), transfer);
        install(resized.eventMembers(), events);
        for (int node = nodes; node < before; node++) {
            lines.accept(
                    "node %s is removed; you may delete %s"
                            .formatted(node, directory.resolve("node-" + node)));
        }
        ClusterDescription.remove(transferDir);
        DurableFiles.sync(transferDir);
        IoUtil.delete(transferDir.toFile(), true);
        return before;
    }

    private int membersAfter(final LocalCluster former) {
        return eventMembers == null ? Math.min(nodes, former.eventMembers().size()) : eventMembers;
    }

    /** Locks a Raft group and fills the transfer, which stays empty if the group keeps its size. */
    private void collect(
            final List<LocalProcess> group,
            final int size,
            final ResizeTransfer transfer,
            final String kind)
            throws IOException {
        if (!transfer.isComplete() && group.size() != size) {
            for (final LocalProcess process : group) {
                try (NodeLocks ignored = NodeLocks.ofData(NodeFiles.data(process))) {
                    member(group, process, size).collect(transfer);
                }
            }
        }
        if (transfer.isComplete()) {
            lines.accept(
                    "all %ss are locked; %<s %s has the longest Raft log, up to position %s"
                            .formatted(
                                    kind,
                                    transfer.greatest().node(),
                                    transfer.greatest().end().position()));
        }
    }

    private static void install(final List<LocalProcess> group, final ResizeTransfer transfer)
            throws IOException {
        if (!transfer.isComplete()) {
            return;
        }
        for (final LocalProcess process : group) {
            try (NodeLocks ignored = NodeLocks.ofData(NodeFiles.data(process))) {
                final ResizeMember member = member(group, process, group.size());
                if (!member.isFinished(transfer)) {
                    member.install(transfer);
                }
            }
        }
    }

    /** Throws unless all of a Raft group is running, and the directories to add are free. */
    private void requireReady(final List<LocalProcess> group, final String prefix, final int size) {
        for (int id = group.size(); id < size; id++) {
            if (!ResizeFiles.isRemovedNode(directory.resolve(prefix + id))) {
                ClusterDescription.requireNothingOf(directory, List.of(prefix + id));
            }
        }
        for (final LocalProcess process : group) {
            if (!process.isRunning()) {
                throw new UserError(
                        process.name()
                                + " is not running. A resize needs all nodes running: 'berth cluster start' starts them");
            }
        }
    }

    /** Stops a healthy cluster and stores the plan. No state changes before the plan is stored. */
    private void plan(final LocalCluster former) throws IOException {
        requireReady(former.nodes(), "node-", nodes);
        requireReady(former.eventMembers(), LocalEventStore.PREFIX, membersAfter(former));
        former.awaitEventStore(LIMIT);
        requireEqualDigests(former, "nothing was changed");
        lines.accept("stopping the cluster");
        former.stop();
        for (final List<LocalProcess> group : List.of(former.nodes(), former.eventMembers())) {
            for (final LocalProcess process : group) {
                final ResizeMember member = member(group, process, group.size());
                member.logEnd();
                member.sync();
            }
        }
        final Path transferDir = directory.resolve(ResizeFiles.TRANSFER);
        if (Files.exists(transferDir) && !isLeftOver(transferDir)) {
            ClusterDescription.requireNothingOf(directory, List.of(ResizeFiles.TRANSFER));
        }
        IoUtil.delete(transferDir.toFile(), false);
        Files.createDirectories(transferDir);
        ClusterDescription.read(directory)
                .withNodes(nodes)
                .withEventMembers(membersAfter(former))
                .write(transferDir);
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
                                        !name.matches(
                                                "events|member-\\d+|cluster\\.properties\\.new"));
        return others != null && others.length == 0;
    }

    /** Writes the settings for the new member list. An added node gets the settings of node 0. */
    private LocalCluster layOut(
            final ClusterDescription plan, final int before, final int membersBefore)
            throws IOException {
        plan.write(directory);
        final LocalCluster resized = LocalCluster.open(directory);
        copySettings(resized.nodes(), before, SETTINGS);
        copySettings(resized.eventMembers(), membersBefore, LocalEventStore.FILE);
        final LocalClusterContext context = context();
        context.takeUp(plan);
        new LocalSettings(resized, plan, context).write();
        LocalMasterKey.share(resized);
        for (final LocalProcess node : resized.nodes()) {
            DurableFiles.sync(node.directory().resolve(SETTINGS));
            DurableFiles.sync(node.directory());
        }
        DurableFiles.sync(directory.resolve("cluster.properties"));
        DurableFiles.sync(directory);
        return resized;
    }

    /** Copies nothing if {@code before} is 0, as for a group that keeps its size or is new. */
    private static void copySettings(
            final List<LocalProcess> group, final int before, final String file)
            throws IOException {
        for (int id = before; before > 0 && id < group.size(); id++) {
            final Map<String, String> first =
                    PropertiesFile.read(group.get(0).directory().resolve(file));
            first.remove(HttpAddress.KEY);
            PropertiesFile.write(group.get(id).directory().resolve(file), first);
        }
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

    private static ResizeMember member(
            final List<LocalProcess> group, final LocalProcess process, final int size) {
        return new ResizeMember(
                NodeFiles.data(process),
                group.indexOf(process),
                IntStream.range(0, group.size()).boxed().toList(),
                size);
    }

    private static void requireEqualDigests(final LocalCluster cluster, final String otherwise) {
        cluster.awaitLeader(LIMIT);
        try (AdminSession cell = AdminSession.connect(cluster.handle())) {
            if (!Digests.markAndCompare(cell, cluster, LIMIT)) {
                throw new Failure(Digests.describe(cluster.views()) + "; " + otherwise);
            }
        }
    }
}
