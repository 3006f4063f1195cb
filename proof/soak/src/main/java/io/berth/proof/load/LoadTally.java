package io.berth.proof.load;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.ops.output.TextTable;
import io.berth.proof.load.LoadCall.Route;
import io.berth.schemas.protocol.PlacementKind;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Counts and latencies of a load. Latencies count from the intended start, and total latencies
 * include the run time. Not thread safe.
 */
public final class LoadTally implements Consumer<LoadCall> {
    private static final List<PlacementKind> KINDS =
            List.of(PlacementKind.WARM, PlacementKind.COLD, PlacementKind.QUEUED);

    private final Map<EndReason, Integer> rejections = new EnumMap<>(EndReason.class);
    private final Map<PlacementKind, LatencySummary> totals = new EnumMap<>(PlacementKind.class);
    private final Map<PlacementKind, LatencySummary> placements =
            new EnumMap<>(PlacementKind.class);
    private final Map<Route, LatencySummary> totalsByRoute = new EnumMap<>(Route.class);
    private final Map<Route, LatencySummary> placementsByRoute = new EnumMap<>(Route.class);
    private final LatencySummary decision = new LatencySummary();
    private final LatencySummary total = new LatencySummary();
    private final LatencySummary placement = new LatencySummary();
    private int ended;
    private int completed;
    private int functionErrors;
    private int lostEnds;
    private int placed;

    @Override
    public void accept(final LoadCall call) {
        ended++;
        if (call.isPlaced()) {
            placed++;
            placement.record(call.placedNs() - call.startNs());
            of(placements, call.kind()).record(call.placedNs() - call.startNs());
            of(placementsByRoute, call.route()).record(call.placedNs() - call.startNs());
            if (call.route() == Route.LOGGED && call.kind() == PlacementKind.WARM) {
                decision.record(call.placedNs() - call.startNs());
            }
        }
        if (call.isOk()) {
            completed++;
            total.record(call.lengthNs());
            of(totals, call.kind()).record(call.lengthNs());
            of(totalsByRoute, call.route()).record(call.lengthNs());
        } else if (call.end() == ClientEnd.UNKNOWN || call.reason() == EndReason.WORKER_LOST) {
            lostEnds++;
        } else if (call.end() == ClientEnd.RAN) {
            functionErrors++;
        } else {
            rejections.merge(call.reason(), 1, Integer::sum);
        }
    }

    private static <K> LatencySummary of(final Map<K, LatencySummary> map, final K kind) {
        return map.computeIfAbsent(kind, unused -> new LatencySummary());
    }

    /** Returns the number of invocations with any outcome. */
    public int ended() {
        return ended;
    }

    /** Invocations whose function returned and whose result came. */
    public int completed() {
        return completed;
    }

    /** Returns the number of invocations that ran but failed, timed out or were cancelled. */
    public int functionErrors() {
        return functionErrors;
    }

    /** Returns the number of invocations with an unknown outcome or a lost worker. */
    public int lostEnds() {
        return lostEnds;
    }

    /** Invocations that certainly did not run. */
    public int rejected() {
        return rejections.values().stream().mapToInt(Integer::intValue).sum();
    }

    public Map<String, Integer> rejectedByReason() {
        final Map<String, Integer> map = new LinkedHashMap<>();
        rejections.forEach((reason, count) -> map.put(reason.name(), count));
        return map;
    }

    /** Invocations placed at least once. */
    public int placed() {
        return placed;
    }

    /** Invocations whose last placement was of this kind. */
    public long placed(final PlacementKind kind) {
        return of(placements, kind).count();
    }

    /** Returns the fraction of placements that found an idle sandbox, or 0 without placements. */
    public double warmRate() {
        return placed == 0 ? 0 : (double) placed(PlacementKind.WARM) / placed;
    }

    /** Returns the latencies from intended start to result, of all completed invocations. */
    public LatencySummary total() {
        return total;
    }

    /** Returns {@link #total()} for the invocations with this kind of placement. */
    public LatencySummary total(final PlacementKind kind) {
        return of(totals, kind);
    }

    /** Returns the latencies from intended start to the arrival of the first placement. */
    public LatencySummary placement() {
        return placement;
    }

    /** Returns {@link #placement()} for the invocations with this kind of placement. */
    public LatencySummary placement(final PlacementKind kind) {
        return of(placements, kind);
    }

    /** Returns {@link #total()} for the invocations that took this route. */
    public LatencySummary total(final Route route) {
        return of(totalsByRoute, route);
    }

    /** Returns {@link #placement()} for the invocations that took this route. */
    public LatencySummary placement(final Route route) {
        return of(placementsByRoute, route);
    }

    /**
     * Returns the time to placement of the logged calls that waited for consensus, but for no
     * sandbox.
     */
    public LatencySummary decision() {
        return decision;
    }

    /** Returns the routes to report: both, or none if the calls' routes are unknown. */
    private List<Route> routes() {
        return placement(Route.UNKNOWN).count() == placed
                ? List.of()
                : List.of(Route.BOOKED, Route.LOGGED);
    }

    /** Returns the latencies for a JSON report, overall and by kind of placement. */
    public Map<String, Object> latencies() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("latencyUs", total.toMap());
        map.put("placementLatencyUs", placement.toMap());
        for (final Latencies row : rows(0)) {
            final Map<String, Object> part = new LinkedHashMap<>();
            part.put("count", row.count);
            part.put("latencyUs", row.total.toMap());
            part.put("placementLatencyUs", row.placement.toMap());
            map.put(row.name, part);
        }
        if (!routes().isEmpty()) {
            map.put("decisionLatencyUs", decision.toMap());
        }
        return map;
    }

    /**
     * Returns a row for each route, and for each kind of placement with at least {@code least}
     * calls.
     */
    private List<Latencies> rows(final int least) {
        final List<Latencies> rows = new ArrayList<>();
        KINDS.stream()
                .filter(kind -> placed(kind) >= least)
                .forEach(
                        kind ->
                                rows.add(
                                        new Latencies(
                                                nameOf(kind),
                                                placed(kind),
                                                placement(kind),
                                                total(kind))));
        routes().forEach(
                        route ->
                                rows.add(
                                        new Latencies(
                                                route.label(),
                                                placement(route).count(),
                                                placement(route),
                                                total(route))));
        return rows;
    }

    private static String nameOf(final PlacementKind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    /** Prints a latency table, omitting placement kinds with fewer than {@code least} calls. */
    public void printLatencies(final PrintStream out, final int least) {
        final List<Latencies> rows = new ArrayList<>();
        rows.add(new Latencies("all", placed, placement, total));
        rows.addAll(rows(least));
        TextTable.of(rows)
                .column("PLACED", Latencies::name)
                .column("COUNT", Latencies::count)
                .column("PLACEMENT p50/p99/p99.9/max", row -> row.placement.toText())
                .column("TOTAL p50/p99/p99.9/max", row -> row.total.toText())
                .print(out);
        if (!routes().isEmpty()) {
            out.printf(
                    Locale.ROOT,
                    "%.1f %% of the calls were booked, and bypassed the Raft log; %s%n",
                    100.0 * placement(Route.BOOKED).count() / placed,
                    decision.count() == 0
                            ? "to measure replicated decisions, add --no-bookings"
                            : "a replicated decision took "
                                    + decision.toText()
                                    + " in "
                                    + decision.count()
                                    + " warm logged calls");
        }
    }

    private record Latencies(
            String name, long count, LatencySummary placement, LatencySummary total) {}

    /** Writes total latencies to {@code file}, and the other distributions to sibling files. */
    public void writeHistograms(final Path file) {
        HistogramFile.write(file, total);
        HistogramFile.write(HistogramFile.beside(file, "placement"), placement);
        for (final Latencies row : rows(0)) {
            if (row.total.count() > 0) {
                HistogramFile.write(HistogramFile.beside(file, row.name), row.total);
            }
        }
    }
}
