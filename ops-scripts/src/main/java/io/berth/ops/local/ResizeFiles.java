package io.berth.ops.local;

import io.berth.errors.UserError;
import io.berth.node.member.Membership;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.agrona.IoUtil;

/** The files that a resize keeps in a local cluster's directory. */
public final class ResizeFiles {
    public static final String TRANSFER = "resize";
    public static final String LOCK = "resize.lock";
    public static final int MAX_NODES = 7;

    private ResizeFiles() {}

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
            for (final String prefix : List.of("node-", LocalEventStore.PREFIX)) {
                final Path home = directory.resolve(prefix + node);
                if (isRemovedNode(home)) {
                    IoUtil.delete(home.toFile(), true);
                }
            }
        }
    }

    public static boolean isRemovedNode(final Path home) {
        return Files.exists(home.resolve("data").resolve(Membership.RESIZE_LOCK));
    }

    public static int plannedNodes(final Path directory) {
        return ClusterDescription.read(directory.resolve(TRANSFER)).nodePorts().size();
    }
}
