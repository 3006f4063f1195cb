package io.berth.ops.cluster;

import io.berth.ops.CheckFailed;
import io.berth.ops.UserError;
import io.berth.ops.cell.AdminSession;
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
 * Restarts every node of a running cell, one after the other, followers first and the leader last,
 * without a failed invocation: each is ended, started again, and has caught up, with the same state
 * as all others, before the next one is touched. Nothing is touched while a member is missing.
 */
public final class RollingRestart {
    private final ClusterNodes cluster;
    private final Limits limits;
    private final Consumer<String> progress;

    /**
     * How long each step of each node may take.
     *
     * @param stop from SIGTERM to its end; a node that takes longer is ended with SIGKILL.
     * @param catchUp from its start until it leads or follows with all of the log.
     * @param digests from there until all nodes have published the same digests.
     */
    public record Limits(Duration stop, Duration catchUp, Duration digests) {}

    /**
     * @param progress hears each step as a line.
     */
    public RollingRestart(
            final ClusterNodes cluster, final Limits limits, final Consumer<String> progress) {
        this.cluster = cluster;
        this.limits = limits;
        this.progress = progress;
    }

    /**
     * Restarts all nodes. @return what was done, as {@code nodes:[{node, role, stopMs, catchUpMs}]}
     * and {@code totalMs}. @throws UserError when a member is missing: nothing was touched.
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
            restarted.add(restart(node));
            left.remove(node);
        }
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("nodes", restarted);
        report.put("totalMs", millisSince(startNs));
        return report;
    }

    /** The leader only when it is the last one: leadership may have moved meanwhile. */
    private int next(final List<Integer> left) {
        final int leader = cluster.awaitLeader(limits.catchUp());
        return left.stream().filter(node -> node != leader).findFirst().orElse(leader);
    }

    private Map<String, Object> restart(final int node) {
        final String name = "node-" + node;
        final String role = cluster.view(node).role();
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
        compareDigests(name);
        progress.accept(
                "%s stopped after %s ms, has caught up after %s ms, and has the same state as the other nodes"
                        .formatted(name, stopMs, catchUpMs));
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("node", node);
        map.put("role", role);
        map.put("stopMs", stopMs);
        map.put("catchUpMs", catchUpMs);
        return map;
    }

    private void compareDigests(final String name) {
        final boolean equal;
        try (AdminSession cell = AdminSession.connect(cluster.handle())) {
            equal = Digests.markAndCompare(cell, cluster, limits.digests());
        }
        if (!equal) {
            throw new CheckFailed(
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
        // A node that has just joined may take a moment until its counters say so.
        cluster.await(limits.catchUp(), () -> missing().isEmpty());
        final String missing = missing();
        if (!missing.isEmpty()) {
            throw new CheckFailed("stopped half-way: " + missing);
        }
    }

    /** What is missing of the cluster, empty: nothing. */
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
            throw new CheckFailed(
                    "stopped: waited %s ms for %s; no other node will be restarted"
                            .formatted(limit.toMillis(), what));
        }
    }

    private static long millisSince(final long ns) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - ns);
    }
}
