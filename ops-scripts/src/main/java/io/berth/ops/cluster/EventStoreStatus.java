package io.berth.ops.cluster;

import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.install.EventStoreTools;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.NodeView;
import io.berth.placement.state.FeatureLevel;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Reports on the event store, for {@code berth cluster status}. */
final class EventStoreStatus {
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(5);

    private EventStoreStatus() {}

    /** Returns the report, whose key {@code ok} requires a leader and all members. */
    static Map<String, Object> look(final ClusterNodes cluster, final String endpoints) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("endpoints", endpoints);
        final Optional<EventStoreTools> tools = EventStoreTools.INSTALLED;
        try {
            report.putAll(
                    tools.map(store -> store.status(cluster.handle(), LEADER_LIMIT))
                            .orElse(Map.of("summary", Errors.needsPlatform("its summary"))));
        } catch (final Failure ex) {
            report.put("summary", "ALARM: " + ex.getMessage());
        }
        final RemoteCluster members = RemoteCluster.ofEventStore(endpoints, cluster.handle());
        final List<NodeView> views = members.views();
        final Map<Integer, String> roles = new LinkedHashMap<>();
        views.forEach(view -> roles.put(view.node(), view.role()));
        report.put("members", roles);

        final long level = views.stream().mapToLong(NodeView::featureLevel).max().orElse(0);
        if (views.stream().anyMatch(NodeView::isSettled)) {
            report.put("featureLevel", level);
        }
        report.put(
                "olderMembers",
                views.stream()
                        .filter(
                                view ->
                                        view.isSettled()
                                                && view.newestFeatureLevel() < FeatureLevel.NEWEST)
                        .map(NodeView::node)
                        .toList());
        final boolean hasLeader =
                tools.isPresent() ? report.containsKey("leader") : members.leader().isPresent();
        report.put("ok", hasLeader && views.stream().allMatch(NodeView::running));
        return report;
    }

    static void print(final Map<?, ?> report, final PrintStream out) {
        final List<String> members = new ArrayList<>();
        ((Map<?, ?>) report.get("members"))
                .forEach(
                        (id, role) ->
                                members.add(id + " " + role.toString().toLowerCase(Locale.ROOT)));
        out.println("event store: " + report.get("summary"));
        out.println("event store members: " + String.join(", ", members));
        if (report.get("featureLevel") instanceof Long level && level < FeatureLevel.NEWEST) {
            final List<?> older = (List<?>) report.get("olderMembers");
            out.println(
                    "event store feature level "
                            + level
                            + "; "
                            + (older.isEmpty()
                                    ? "it follows the level of the nodes while all members run"
                                    : "member " + older.get(0) + " runs an older version"));
        }
    }
}
