package io.berth.ops.cluster;

import io.berth.errors.UserError;
import io.berth.node.member.NodeConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Performs the pending resize step on one stopped node, and prints the next step. */
final class HostResize {
    private final NodeConfiguration node;
    private final int nodes;
    private final Consumer<String> lines;

    HostResize(final NodeConfiguration node, final int nodes, final Consumer<String> lines) {
        this.node = node;
        this.nodes = nodes;
        this.lines = lines;
    }

    /** Also takes the step for the node's event store member. Both then have the same next step. */
    Map<String, Object> step(final Path directory, final NodeConfiguration member)
            throws IOException {
        final Path events = directory.resolve(EventBackup.DIRECTORY);
        final List<String> next = new ArrayList<>();
        final Map<String, Object> report = new HostResize(node, nodes, next::add).step(directory);
        final Map<String, Object> store;
        try {
            store = new HostResize(member, nodes, line -> {}).step(events);
        } catch (final UserError ex) {
            throw new UserError(
                    "the node has taken its step, but its event store member has not: "
                            + ex.getMessage(),
                    ex);
        }
        final List<Integer> missing = new ResizeTransfer(events).missing();
        if (!new ResizeTransfer(directory).missing().containsAll(missing)) {
            throw new UserError(
                    ("the event store's members %s are not locked yet. Copy %s to their hosts, and run this command"
                                    + " there with their former settings")
                            .formatted(ResizeTransfer.join(missing), directory));
        }
        final boolean isFinished = (boolean) store.get("finished");
        if ((boolean) report.get("finished") && !isFinished) {
            throw new UserError(
                    "the event store member still has the former member list. Run 'berth events init --update',"
                            + " and then this command again");
        }
        lines.accept(
                isFinished
                        ? "The event store member has the store's state. Start it with the node (systemctl start berth-events)."
                        : "The event store member is locked.");
        next.forEach(lines);
        report.put("eventStore", store);
        return report;
    }

    Map<String, Object> step(final Path directory) throws IOException {
        final ResizeTransfer transfer = new ResizeTransfer(directory);
        final ResizeMember member =
                new ResizeMember(node.nodeDir(), node.nodeId(), node.memberIds(), nodes);
        if (member.isFinished(transfer)) {
            return finished(transfer);
        }
        if (!transfer.isComplete()) {
            member.collect(transfer);
        }
        if (!transfer.isComplete()) {
            lines.accept(
                    ("Node %s is locked. Next, copy %s to the host of one of the nodes %s, and run"
                                    + " this command there.")
                            .formatted(
                                    node.nodeId(),
                                    transfer.directory(),
                                    ResizeTransfer.join(transfer.missing())));
            return report(transfer, false);
        }
        member.requirePartOf(transfer);
        if (node.memberIds().size() != nodes) {
            lines.accept(
                    "All former nodes are locked, and %s holds their state."
                            .formatted(transfer.directory()));
            lines.accept(
                    ("Next, on each of the %s host(s) of the new cluster: copy that directory"
                                    + " there, run 'berth node init --update' with the new --nodes, and"
                                    + " run this command again. Leave removed nodes stopped.")
                            .formatted(nodes));
            return report(transfer, false);
        }
        member.install(transfer);
        return finished(transfer);
    }

    private Map<String, Object> finished(final ResizeTransfer transfer) {
        lines.accept(
                "Node %s has the state of the cluster and is one of %s node(s)."
                        .formatted(node.nodeId(), nodes));
        lines.accept(
                ("Once every node of the new cluster has printed this message,"
                                + " start them (systemctl start berth-node) and delete all copies of %s.")
                        .formatted(transfer.directory()));
        lines.accept("Then give workers, front ends and clients the addresses " + node.ingress());
        return report(transfer, true);
    }

    private Map<String, Object> report(final ResizeTransfer transfer, final boolean isFinished) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("node", node.nodeId());
        report.put("nodesBefore", transfer.members().size());
        report.put("nodes", nodes);
        report.put("notLocked", transfer.missing());
        report.put("finished", isFinished);
        return report;
    }
}
