package io.berth.ops.cluster;

import io.berth.client.CellStatus;
import io.berth.client.WorkerInfo;
import io.berth.node.repair.NodeRepair;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.Reports;
import io.berth.ops.admin.WorkerList;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeFiles;
import io.berth.ops.local.NodeView;
import io.berth.ops.output.TextTable;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;

/** Reports a cluster's health from each node's counters and the leader's responses. */
public final class StatusTool {
    private static final Duration DIGEST_LIMIT = Duration.ofSeconds(5);

    private final ClusterNodes cluster;

    public StatusTool(final ClusterNodes cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns the status as a JSON report, without the parts that could not be queried. The key
     * {@code ok} requires a leader, all processes running, equal digests and intact state.
     */
    public Map<String, Object> look() {
        final Map<String, Object> report = new LinkedHashMap<>();
        final boolean hasLeader = cluster.leader().isPresent();
        boolean digestsEqual = false;
        CellStatus status = null;
        Map<String, Object> epochs = null;
        List<WorkerInfo> workers = List.of();
        if (hasLeader) {
            try (AdminSession cell = AdminSession.connect(cluster.handle())) {
                digestsEqual = Digests.markAndCompare(cell, cluster, DIGEST_LIMIT);
                status = cell.status();
                epochs = Reports.of(cell.cellEpoch());
                workers = cell.listWorkers();
            }
        }
        final OptionalInt leader = cluster.leader();
        final List<NodeView> views = cluster.views();
        final LocalCluster local = cluster instanceof LocalCluster here ? here : null;
        final boolean allRun =
                local == null
                        ? views.stream().allMatch(NodeView::running)
                        : local.processes().allMatch(LocalProcess::isRunning);
        final String advice = epochs == null ? null : EpochTool.advice(epochs);
        final List<String> data = dataProblems(views, hasLeader);
        report.put(
                "ok",
                hasLeader
                        && allRun
                        && digestsEqual
                        && advice == null
                        && views.stream().noneMatch(view -> isDamaged(view.node())));
        report.put("dataProblems", data);
        report.put("advice", advice);
        report.put("directory", local == null ? null : local.directory().toString());
        report.put("ingress", cluster.ingress());
        if (local != null && !local.frontEnds().processes().isEmpty()) {
            report.put(
                    "frontEnd",
                    Map.of(
                            "url",
                            local.frontEnds().url(0),
                            "running",
                            local.frontEnds().processes().get(0).isRunning(),
                            "inWorker",
                            local.frontEnds().runsInWorker()));
        }
        report.put("leader", leader.isPresent() ? leader.getAsInt() : null);
        report.put("term", views.stream().mapToLong(NodeView::term).max().orElse(-1));
        report.put("digestsEqual", digestsEqual);
        report.put("digests", Digests.describe(views));
        final FeatureLevels levels = new FeatureLevels(views);
        report.put("featureLevel", levels.inForce());
        report.put("featureLevels", levels.describe());
        report.put("nodes", views.stream().map(this::node).toList());
        report.put("keysRequired", keysRequired(leader));
        report.put("backups", BackupStatus.of(cluster).describe(Instant.now()));
        if (status != null) {
            report.put("state", Reports.of(status));
            report.put("cellEpoch", epochs);
            report.put("workers", WorkerList.of(workers));
        }
        if (views.stream().anyMatch(NodeView::running)) {
            cluster.eventStore().ifPresent(endpoints -> addEventStore(endpoints, report));
        }
        return report;
    }

    private void addEventStore(final String endpoints, final Map<String, Object> report) {
        final Map<String, Object> store = EventStoreStatus.look(cluster, endpoints);
        report.put("eventStore", store);
        report.put("ok", (boolean) report.get("ok") && (boolean) store.get("ok"));
    }

    private List<String> dataProblems(final List<NodeView> views, final boolean hasLeader) {
        final List<String> lines = new ArrayList<>();
        int withoutData = 0;
        for (final NodeView view : views) {
            final boolean isDamaged = isDamaged(view.node());
            final long missing =
                    view.running()
                            ? cluster.counters(view.node()).labelled("berth-missing-code").orElse(0)
                            : 0;
            if (isDamaged) {
                lines.add(
                        "ALARM: the data of node "
                                + view.node()
                                + " is damaged; its log names the file");
            } else if (missing > 0) {
                lines.add(
                        "node %d still has to fetch code files: %d"
                                .formatted(view.node(), missing));
            }
            withoutData += isDamaged || "FETCHING".equals(view.role()) ? 1 : 0;
        }
        if (!hasLeader
                && 2 * withoutData >= views.size()
                && (withoutData < views.size() || !lines.isEmpty())) {
            lines.add("ALARM: " + NodeRepair.WITHOUT_MAJORITY);
        }
        return lines;
    }

    private boolean isDamaged(final int node) {
        return cluster.counters(node).labelled("berth-damaged").orElse(0) == 1
                || cluster instanceof LocalCluster local
                        && NodeRepair.reason(NodeFiles.data(local.node(node))) != null;
    }

    /** Returns whether the leader requires keys, or null if there is no leader. */
    private Boolean keysRequired(final OptionalInt leader) {
        return leader.isEmpty()
                ? null
                : cluster.counters(leader.getAsInt()).labelled("berth-keys-required").orElse(0)
                        == 1;
    }

    private Map<String, Object> node(final NodeView view) {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("node", view.node());
        map.put("running", view.running());
        map.put("role", view.role());
        map.put("whyDown", view.running() ? null : cluster.whyDown(view.node()));
        map.put("term", view.term());
        map.put("commitPositionBytes", view.commitPosition());
        map.put("digestPositionBytes", view.digestPosition());
        map.put("digestEntries", view.digestEntries());
        map.put("rollingDigest", Reports.hex(view.rollingDigest()));
        map.put("structuralDigest", Reports.hex(view.structuralDigest()));
        map.put("undecodable", view.undecodable());
        map.put("internalErrors", view.internalErrors());
        map.put("diskFreeBytes", view.diskFree() < 0 ? null : view.diskFree());
        map.put("diskShort", view.diskLevel() > 0);
        map.put("holdsCallsBack", view.diskLevel() > 1);
        map.put("newestFeatureLevel", view.newestFeatureLevel());
        return map;
    }

    /** Prints a report from {@link #look()} as text. */
    @SuppressWarnings("unchecked")
    public static void print(final Map<String, Object> report, final PrintStream out) {
        final Object leader = report.get("leader");
        out.println(
                leader == null
                        ? "no leader"
                        : "node " + leader + " leads, term " + report.get("term"));
        out.println("clients connect to " + report.get("ingress"));
        if (report.get("frontEnd") instanceof Map<?, ?> frontEnd) {
            final String place =
                    (boolean) frontEnd.get("inWorker") ? " (in the process of worker-0)" : "";

            out.println(
                    (boolean) frontEnd.get("running")
                            ? "front end: " + frontEnd.get("url") + place
                            : "the front end is not running; 'berth cluster start' starts it");
        }
        out.println();
        final List<Map<String, Object>> nodes = (List<Map<String, Object>>) report.get("nodes");
        TextTable.of(nodes)
                .column("NODE", node -> node.get("node"))
                .column("ROLE", node -> node.get("role"))
                .column("TERM", node -> node.get("term"))
                .column("COMMITTED", node -> node.get("commitPositionBytes"))
                .column("DIGESTS AT", node -> node.get("digestPositionBytes"))
                .column("DIGEST OF DECISIONS", node -> node.get("rollingDigest"))
                .column("DIGEST OF STATE", node -> node.get("structuralDigest"))
                .print(out);
        nodes.stream()
                .map(node -> node.get("whyDown"))
                .filter(Objects::nonNull)
                .forEach(out::println);
        printDisks(nodes, out);
        ((List<String>) report.get("dataProblems")).forEach(out::println);
        if (leader != null) {
            out.println(report.get("digests"));
        }
        out.println(report.get("featureLevels"));
        if (report.get("keysRequired") instanceof Boolean required) {
            out.println(
                    required
                            ? "keys: required"
                            : "keys: not required, so anyone who can connect has full access ('berth keys require'); a local cluster admits only your user and those of --allow-user");
        }
        out.println(report.get("backups"));
        if (report.get("eventStore") instanceof Map<?, ?> store) {
            EventStoreStatus.print(store, out);
        }
        if (report.get("state") instanceof Map<?, ?> state) {
            printState((Map<String, Object>) state, out);
            printEpoch((Map<String, Object>) report.get("cellEpoch"), out);
            WorkerList.print((List<Map<String, Object>>) report.get("workers"), out);
        }
    }

    private static void printDisks(final List<Map<String, Object>> nodes, final PrintStream out) {
        for (final Map<String, Object> node : nodes) {
            if (Boolean.TRUE.equals(node.get("diskShort"))) {
                out.printf(
                        "DISK: node %s has only %d MiB free%s: free up disk space%n",
                        node.get("node"),
                        (long) node.get("diskFreeBytes") >> 20,
                        Boolean.TRUE.equals(node.get("holdsCallsBack"))
                                ? ", so clients hold back new calls while it is the leader"
                                : "");
            }
        }
    }

    @SuppressWarnings("unchecked")
    private static void printState(final Map<String, Object> state, final PrintStream out) {
        out.println();
        out.printf(
                "invocations  queued %s, in flight %s, completed %s, rejected %s, lost %s%n",
                state.get("queued"),
                state.get("inFlight"),
                state.get("completed"),
                state.get("rejected"),
                state.get("lost"));
        out.printf(
                "placements   warm %s, cold %s, queued %s%n",
                state.get("warmPlacements"),
                state.get("coldPlacements"),
                state.get("queuedPlacements"));
        if (state.get("bookings") instanceof Map<?, ?> bookings) {
            out.printf(
                    "bookings     held %s, running %s; runs completed %s, failed %s%n             %s%n",
                    bookings.get("held"),
                    bookings.get("running"),
                    bookings.get("completed"),
                    bookings.get("failed"),
                    Reports.AS_LAST_TOLD);
        }
        out.printf(
                "sandboxes    idle %s, busy %s, starting %s, stopping %s, lost %s%n",
                state.get("sandboxesIdle"),
                state.get("sandboxesBusy"),
                state.get("sandboxesStarting"),
                state.get("sandboxesStopping"),
                state.get("sandboxesLost"));
        out.printf(
                "tables       functions %s, tenants %s, clients %s%nrecovered    %s differences from workers' reports repaired, %s late or repeated messages ignored%n",
                state.get("functions"),
                state.get("tenants"),
                state.get("clients"),
                state.get("repairs"),
                state.get("ignored"));
        if (state.get("sessions") instanceof Map<?, ?> sessions) {
            printSessions((Map<String, Object>) sessions, out);
        }
        out.println();
    }

    @SuppressWarnings("unchecked")
    private static void printSessions(final Map<String, Object> sessions, final PrintStream out) {
        out.printf(
                "sessions     %s open; limit %s for callers, %s for workers and operators%n",
                sessions.get("open"), sessions.get("mostForCallers"), sessions.get("most"));
        for (final Map<String, Object> host : (List<Map<String, Object>>) sessions.get("hosts")) {
            out.printf(
                    "             %s: callers %s, workers %s, operators %s, not known yet %s%n",
                    host.get("host"),
                    host.get("callers"),
                    host.get("workers"),
                    host.get("operators"),
                    host.get("unknown"));
        }
    }

    private static void printEpoch(final Map<String, Object> epochs, final PrintStream out) {
        out.printf(
                "epoch        %s, raised %s times: %s invocations and %s sandboxes abandoned%n",
                epochs.get("cellEpoch"),
                epochs.get("raises"),
                epochs.get("givenUpInvocations"),
                epochs.get("givenUpSandboxes"));
        final String advice = EpochTool.advice(epochs);
        if (advice != null) {
            out.println("ALARM: " + advice);
            out.printf(
                    "             highest epoch shown %s; highest token shown %s, newest issued %s%n",
                    epochs.get("highestEpochShown"),
                    epochs.get("highestTokenShown"),
                    epochs.get("newestToken"));
        }
        out.println();
    }
}
