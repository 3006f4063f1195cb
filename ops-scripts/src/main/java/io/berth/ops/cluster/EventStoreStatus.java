package io.berth.ops.cluster;

import io.berth.events.EventClient;
import io.berth.events.EventStoreException;
import io.berth.events.StoreInfo;
import io.berth.events.state.StoredFormat;
import io.berth.ops.admin.Reports;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.NodeView;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reports on the event store, for {@code berth cluster status} and {@code berth events list}. */
public final class EventStoreStatus {
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(5);

    private EventStoreStatus() {}

    /** Returns the report of the whole store. */
    public static Map<String, Object> of(final StoreInfo store) {
        final Map<String, Object> report = Reports.fields(store);
        report.put("limits", Reports.fields(store.limits()));
        report.put("counts", Reports.fields(store.counts()));
        return report;
    }

    /** Describes the whole store in one line. */
    public static String summary(final StoreInfo store) {
        return "%s waiting, %s running, %s failed; %s of %s MB used%s"
                .formatted(
                        store.counts().waiting(),
                        store.counts().running(),
                        store.counts().failed(),
                        store.bytes() >> 20,
                        store.limits().storeBytes() >> 20,
                        store.paused() ? "; PAUSED until 'berth events resume --all'" : "");
    }

    /** Returns the report, whose key {@code ok} requires a leader and all members. */
    static Map<String, Object> look(final ClusterNodes cluster, final String endpoints) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("endpoints", endpoints);
        try {
            final StoreInfo store = new EventClient(cluster.handle(), LEADER_LIMIT).status();
            report.putAll(of(store));
            report.put("summary", summary(store));
        } catch (final EventStoreException ex) {
            report.put("summary", "ALARM: " + ex.getMessage());
        }
        final List<NodeView> views =
                RemoteCluster.ofEventStore(endpoints, cluster.handle()).views();
        final Map<Integer, String> roles = new LinkedHashMap<>();
        views.forEach(view -> roles.put(view.node(), view.role()));
        report.put("members", roles);
        // A member of release 0.3 reports no level.
        final long level =
                views.stream()
                        .mapToLong(NodeView::featureLevel)
                        .reduce(StoredFormat.FIRST_LEVEL, Math::max);
        if (views.stream().anyMatch(NodeView::isSettled)) {
            report.put("featureLevel", level);
        }
        report.put(
                "olderMembers",
                views.stream()
                        .filter(
                                view ->
                                        view.isSettled()
                                                && view.newestFeatureLevel()
                                                        < StoredFormat.NEWEST_LEVEL)
                        .map(NodeView::node)
                        .toList());
        report.put(
                "ok", report.containsKey("leader") && views.stream().allMatch(NodeView::running));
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
        if (report.get("featureLevel") instanceof Long level && level < StoredFormat.NEWEST_LEVEL) {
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
