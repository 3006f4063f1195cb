package io.berth.ops.cluster;

import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.NodeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Restarts the nodes one at a time, followers first, without failing any invocation. Each node must
 * catch up and match the other nodes' digests before the next is stopped. No node is restarted
 * while a member is missing.
 */
public final class RollingRestart {
    private final ClusterNodes cluster;
    private final Limits limits;
    private final Consumer<String> progress;

    /**
     * The timeouts for restarting one node.
     *
     * @param stop the time to exit after SIGTERM; a local node is then killed.
     * @param catchUp the time from the start until the node is leader or follower with the full
     *     log.
     * @param digests the further time until all nodes have published equal digests.
     */
    public record Limits(Duration stop, Duration catchUp, Duration digests) {}

    public RollingRestart(
            final ClusterNodes cluster, final Limits limits, final Consumer<String> progress) {
        this.cluster = cluster;
        this.limits = limits;
        this.progress = progress;
    }

    /**
     * Restarts all nodes and returns a report with the timings.
     *
     * @throws UserError if a member is missing at the start; nothing is restarted then.
     */
    public Map<String, Object> run() {
        final long startNs = System.nanoTime();
        refuseWhenIncomplete();
        final List<Map<String, Object>> restarted = new ArrayList<>();
        final List<Integer> left = new ArrayList<>(cluster.ids());
        while (!left.isEmpty()) {
            if (!restarted.isEmpty()) {
                failWhenIncomplete();
            }
            final Integer node = next(left);
            restarted.add(restart(node, cluster.ids()));
            left.remove(node);
        }
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("nodes", restarted);
        report.put("totalMs", millisSince(startNs));
        return report;
    }

    /** Picks the next node, the leader last. Looks up the leader each time, as it may change. */
    private int next(final List<Integer> left) {
        final int leader = cluster.awaitLeader(limits.catchUp());
        return left.stream().filter(node -> node != leader).findFirst().orElse(leader);
    }

    /** Restarts one node, and compares the digests of the given nodes. */
    Map<String, Object> restart(final int node, final List<Integer> compared) {
        final String name = "node-" + node;
        final NodeView before = cluster.view(node);
        final String role = before.role();
        progress.accept("restarting " + name + " (" + role + ")");
        final long stopNs = System.nanoTime();
        cluster.restart(node, limits.stop(), progress);
        final long stopMs = millisSince(stopNs);
        final long committed = cluster.committed();
        final long startNs = System.nanoTime();
        await(
                limits.catchUp(),
                name + " to catch up",
                () -> {
                    cluster.failIfEnded(node);
                    return cluster.isCaughtUp(node, committed);
                });
        final long catchUpMs = millisSince(startNs);
        compareDigests(name, compared);
        progress.accept(
                "%s %s, has caught up after %s ms, and has the same state as the other nodes"
                        .formatted(
                                name,
                                before.running() ? "stopped after " + stopMs + " ms" : "was down",
                                catchUpMs));
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("node", node);
        map.put("role", role);
        map.put("stopMs", stopMs);
        map.put("catchUpMs", catchUpMs);
        return map;
    }

    private void compareDigests(final String name, final List<Integer> compared) {
        final boolean equal;
        try (AdminSession cell = AdminSession.connect(cluster.handle())) {
            equal = Digests.markAndCompare(cell, cluster, compared, limits.digests());
        }
        if (!equal) {
            throw new Failure(
                    ("stopped after %s: the nodes have not published equal digests within %s "
                                    + "ms; 'berth cluster status' shows them")
                            .formatted(name, limits.digests().toMillis()));
        }
    }

    private void refuseWhenIncomplete() {
        final String missing = missing();
        if (!missing.isEmpty()) {
            throw new UserError("not restarting anything: " + missing);
        }
        if (cluster.ids().size() == 1) {
            throw new UserError(
                    "not restarting anything: one node cannot be restarted without an outage");
        }
    }

    private void failWhenIncomplete() {
        // The counters of a node that has just rejoined may lag for a moment.
        cluster.await(limits.catchUp(), () -> missing().isEmpty());
        final String missing = missing();
        if (!missing.isEmpty()) {
            throw new Failure("stopped half-way: " + missing);
        }
    }

    /** Describes a missing node or leader, or returns an empty string if none is missing. */
    private String missing() {
        final OptionalInt leader = cluster.leader();
        for (final NodeView view : cluster.views()) {
            if (!view.running()) {
                return cluster.whyDown(view.node());
            }
            if (!view.isSettled()) {
                return "node "
                        + view.node()
                        + " is neither leader nor follower ("
                        + view.role()
                        + ")";
            }
        }
        return leader.isEmpty() ? "the cluster has no leader" : "";
    }

    private void await(final Duration limit, final String what, final BooleanSupplier condition) {
        if (!cluster.await(limit, condition)) {
            throw new Failure(
                    "stopped: waited %s ms for %s; no other node will be restarted"
                            .formatted(limit.toMillis(), what));
        }
    }

    private static long millisSince(final long ns) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - ns);
    }
}
