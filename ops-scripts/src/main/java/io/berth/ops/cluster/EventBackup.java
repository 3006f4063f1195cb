package io.berth.ops.cluster;

import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.node.repair.LogEnd;
import io.berth.node.storage.BackupManifest;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeFiles;
import io.berth.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.agrona.IoUtil;

/** Adds the event store's backup to the cluster's, as a subdirectory. */
final class EventBackup {
    /** The store's subdirectory in a backup, and in the transfer directory of a resize. */
    static final String DIRECTORY = "events";

    /** Identifies the copy of a stopped member, which may have no checkpoint yet. */
    static final String SOURCE = "event store";

    private EventBackup() {}

    /** Returns how to back up the cluster's store, unless it has none or that has never run. */
    static Optional<ClusterBackup.Source> sourceOf(final ClusterNodes cluster) {
        if (cluster instanceof LocalCluster local
                && local.eventMembers().stream().noneMatch(LocalProcess::isRunning)) {
            final List<Path> members = local.eventMembers().stream().map(NodeFiles::data).toList();
            return members.stream().noneMatch(NodeFiles::hasLog)
                    ? Optional.empty()
                    : Optional.of(target -> copyLongestLog(members, target));
        }
        return cluster.eventStore()
                .map(endpoints -> RemoteCluster.ofEventStore(endpoints, cluster.handle()))
                .map(store -> new ClusterBackup(store, line -> {})::write);
    }

    /** Copies the data of a stopped member. */
    static BackupManifest copy(final int member, final Path data, final Path target)
            throws IOException {
        return ClusterBackup.copy(SOURCE, member, 0, data, target);
    }

    /** Writes the store's part of a backup and adds it to the report. The nodes' part is kept. */
    static void add(
            final Path backup,
            final ClusterBackup.Source source,
            final Map<String, Object> report,
            final Consumer<String> lines) {
        final Path target = backup.toAbsolutePath().normalize().resolve(DIRECTORY);
        try {
            final BackupManifest manifest = source.writeTo(PrivateFiles.createDirectory(target));
            lines.accept(
                    "backup of event store member %s, %s MiB, is in %s"
                            .formatted(
                                    manifest.node(), Math.max(1, manifest.bytes() >> 20), target));
            report.put("eventStore", Map.of("member", manifest.node(), "bytes", manifest.bytes()));
        } catch (final IOException | UserError | Failure ex) {
            IoUtil.delete(target.toFile(), true);
            throw new Failure(
                    "the backup has the nodes' state, but NO events or schedules. The event store failed: "
                            + Errors.reason(ex),
                    ex);
        }
    }

    /** Only the longest log of a majority is certain to hold every accepted event. */
    private static BackupManifest copyLongestLog(final List<Path> members, final Path target)
            throws IOException {
        final List<LogEnd> ends = members.stream().map(EventBackup::logEnd).toList();
        if (members.size() > 1 && 2 * Collections.frequency(ends, LogEnd.NONE) >= members.size()) {
            throw new IOException(
                    "no majority of its members was stopped cleanly; start the cluster, then back it up");
        }
        final int longest = ends.indexOf(Collections.max(ends));
        return copy(longest, members.get(longest), target);
    }

    private static LogEnd logEnd(final Path data) {
        try {
            return LogEnd.of(data);
        } catch (final IOException unusable) {
            return LogEnd.NONE;
        }
    }
}
