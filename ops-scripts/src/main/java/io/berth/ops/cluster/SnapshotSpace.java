package io.berth.ops.cluster;

import io.berth.errors.Failure;
import io.berth.node.control.NodeControl;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.NodeView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Checks that every disk has space for a snapshot. A node exits if it runs out of space. */
final class SnapshotSpace {
    private final ClusterNodes cluster;

    SnapshotSpace(final ClusterNodes cluster) {
        this.cluster = cluster;
    }

    /** Throws {@link Failure} if any disk has too little space. */
    void check() {
        final Map<Integer, NodeControl.Disk> disks = new LinkedHashMap<>();
        final Map<String, List<Integer>> nodesByDisk = new LinkedHashMap<>();
        for (final NodeView view : cluster.views()) {
            if (view.hasData()) {
                final NodeControl.Disk disk = disk(view.node());
                disks.put(view.node(), disk);
                nodesByDisk.computeIfAbsent(disk.id(), id -> new ArrayList<>()).add(view.node());
            }
        }
        for (final List<Integer> nodes : nodesByDisk.values()) {
            final NodeControl.Disk disk = disks.get(nodes.get(0));
            check(
                    nodes,
                    disk.directory(),
                    disk.freeBytes(),
                    nodes.stream().mapToLong(node -> disks.get(node).wantedBytes()).sum());
        }
    }

    /** Checks one disk. {@code wanted} is the snapshot bytes of all nodes that share it. */
    static void check(
            final List<Integer> nodes, final String directory, final long free, final long wanted) {
        if (free < wanted) {
            throw new Failure(
                    ("no snapshot taken: the disk of %s has %s MiB free, a snapshot needs %s MiB:"
                                    + " free up space on the disk of %s")
                            .formatted(
                                    nodes.stream()
                                            .map(node -> "node " + node)
                                            .collect(Collectors.joining(", ")),
                                    free >> 20,
                                    wanted >> 20,
                                    directory));
        }
    }

    private NodeControl.Disk disk(final int node) {
        try {
            return cluster.control(node).disk();
        } catch (final IOException ex) {
            throw new Failure(
                    "node "
                            + node
                            + " did not report the size of its snapshots: "
                            + ex.getMessage(),
                    ex);
        }
    }
}
