package io.berth.node;

import io.berth.cluster.ServiceCounters;
import io.berth.cluster.ServiceWindow;
import io.berth.metrics.CounterMetrics;
import io.berth.metrics.Monitored;
import io.berth.metrics.Samples;
import io.berth.node.control.MemberHealth;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStatus;
import io.berth.node.repair.NodeIntegrity;
import io.berth.node.repair.NodeRepair;
import io.berth.node.storage.CodeKeeper;
import io.berth.placement.view.ClusterOverview;
import io.berth.placement.view.ServerStatus;
import io.berth.transport.NetworkMetrics;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reports a node's metrics and health from its counters and its service. Thread-safe. */
final class NodeMonitor implements Monitored {

    private static final String COUNTERS =
            """
            berth-entries berth_node_log_entries_total Raft log entries applied
            berth-snapshots-taken berth_node_snapshots_total Snapshots taken
            berth-disk-free berth_node_disk_free_bytes Disk space available to the node
            berth-disk-level berth_node_disk_level 0 ample, 1 short, 2 calls are held back
            berth-internal-errors berth_node_internal_errors_total Internal errors
            berth-skipped-entries berth_node_skipped_entries_total Raft log entries skipped by an operator
            berth-undecodable berth_node_undecodable_total Malformed messages from clients and workers
            berth-not-allowed berth_node_not_allowed_total Messages that their key did not allow
            berth-keys-missing berth_node_keys_missing_total Placements for whose worker there was no key
            berth-outbox-waiting berth_node_outbox_waiting Responses queued for slow clients and workers
            berth-outbox-dropped berth_node_outbox_dropped_total Responses dropped for slow clients and workers
            berth-proven-back berth_node_state_went_back State regressions that clients or workers have reported
            berth-cell-held berth_node_cell_held 1 while the cluster waits for raise-epoch
            berth-cell-epoch berth_node_cell_epoch Current cluster epoch
            berth-feature-level berth_node_feature_level Current feature level
            berth-backup-time berth_node_backup_timestamp_seconds Time of the newest backup, 0 without one
            berth-backup-interval berth_node_backup_interval_seconds Time between backups, 0 if they are off
            berth-backup-failures berth_node_backup_failures_total Backups that failed
            berth-missing-code berth_node_missing_code_files Code files that the node still has to fetch
            berth-collections berth_node_garbage_collections_total Garbage collections
            """;

    private final NodeConfiguration configuration;
    private volatile ServiceWindow service;
    private volatile NodeIntegrity integrity;
    private volatile CodeKeeper code;

    NodeMonitor(final NodeConfiguration configuration) {
        this.configuration = configuration;
    }

    /**
     * Sets the service to monitor, or null while the node is stopped and its counters are stale.
     */
    void watch(final ServiceWindow window) {
        service = window;
    }

    /** Must be called before {@link #watch(ServiceWindow)}. */
    void watch(final NodeIntegrity ofData, final CodeKeeper ofCode) {
        integrity = ofData;
        code = ofCode;
    }

    @Override
    public String whyNotLive() {
        return MemberHealth.whyNotLive(service);
    }

    @Override
    public String whyNotReady() {
        final String ofLog = MemberHealth.whyNotReady(configuration, service);
        return ofLog != null || code == null || code.hasFetched()
                ? ofLog
                : "it has not fetched the code of all functions yet";
    }

    /** Returns the cluster overview, or null if it is unavailable. */
    private ClusterOverview overview() {
        final ServiceWindow window = service;
        return window == null ? null : window.overview();
    }

    @Override
    public void collect(final Samples samples) {
        NetworkMetrics.addTo(samples::add);
        samples.add(
                "berth_node_ready",
                "1 if the node is the leader, or a follower without lag",
                whyNotReady() == null ? 1 : 0);
        samples.add(
                "berth_node_members", "Configured number of nodes", configuration.members().size());
        collectIntegrity(samples);
        final ClusterOverview cell = overview();
        final ServiceWindow window = service;
        if (window == null) {
            return;
        }
        final Map<String, Long> counters = new HashMap<>();
        final NodeStatus status;
        try (NodeOperations node = NodeOperations.open(configuration.aeronDir())) {
            status = node.status();
            for (final ServiceCounters.Kind kind : ServiceCounters.Kind.values()) {
                counters.put(kind.label(), node.counter(kind));
            }
        }
        CounterMetrics.add(samples, COUNTERS, counters);
        samples.add("berth_node_leader", "1 if the node is the leader", status.isLeader() ? 1 : 0);
        samples.add("berth_node_term", "Leadership term", status.leadershipTermId());
        samples.add(
                "berth_node_elections_total",
                "Elections that the node took part in",
                status.elections());
        samples.add(
                "berth_node_commit_position_bytes",
                "Commit position of the Raft log",
                status.commitPosition());
        if (cell != null) {
            ClusterMetrics.addCounts(samples, cell);
            if (status.isLeader()) {
                ServerMetrics.add(samples, window.servers());
                window.pools().forEach(pool -> PoolMetrics.add(samples, pool));
                ClusterMetrics.addState(samples, cell);
                ClusterMetrics.addLoad(samples, cell);
                ClusterMetrics.addNeed(samples, cell.need());
            }
        }
    }

    private void collectIntegrity(final Samples samples) {
        final Path nodeDir = configuration.nodeDir();
        final boolean isDamaged =
                NodeRepair.reason(nodeDir) != null
                        || integrity != null && integrity.damage() != null;
        samples.add(
                "berth_node_damaged", "1 while the data of the node is damaged", isDamaged ? 1 : 0);
        samples.add(
                "berth_node_repair_timestamp_seconds",
                "When the node last set damaged data aside, 0 if it never did",
                NodeRepair.lastRepairS(nodeDir));
        if (integrity != null) {
            samples.add(
                    "berth_node_synced_position_bytes",
                    "Position up to which the Raft log is synced to disk",
                    integrity.syncedPosition());
            samples.add(
                    "berth_node_scrub_timestamp_seconds",
                    "When the last scrub found the Raft log and snapshots intact, 0 before the"
                            + " first",
                    integrity.lastScrubS());
        }
    }

    /** Converts the servers of functions to metrics, which only the leader reports. */
    private static final class ServerMetrics {
        private ServerMetrics() {}

        static void add(final Samples samples, final List<ServerStatus> servers) {
            for (final ServerStatus one : servers) {
                final String[] labels = {
                    "tenant", one.tenant(), "function", one.function(), "server", one.address()
                };
                samples.add(
                        "berth_server_slots",
                        "Calls that a server takes at once",
                        one.slots(),
                        labels);
                samples.add(
                        "berth_server_busy_slots",
                        "Slots of a server that calls and bookings hold",
                        one.busy(),
                        labels);
                samples.add(
                        "berth_server_calls_total",
                        "Calls that have ended on a server",
                        one.calls(),
                        labels);
                samples.add(
                        "berth_server_state",
                        "1 for the state that a server is in",
                        1,
                        "tenant",
                        one.tenant(),
                        "function",
                        one.function(),
                        "server",
                        one.address(),
                        "state",
                        one.state().word());
            }
        }
    }
}
