package io.berth.proof.soak;

import io.berth.ops.output.TextTable;
import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadCall;
import io.berth.schemas.protocol.PlacementKind;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.stream.Stream;

/** Keeps the slowest calls of a soak test, and names their causes. Not thread safe. */
public final class SoakTail {
    private static final int KEPT = 10_000;
    private static final double NS_PER_MS = 1e6;

    final Pauses pauses = new Pauses();

    private final PriorityQueue<LoadCall> slowest =
            new PriorityQueue<>(Comparator.comparingLong(LoadCall::lengthNs));

    /** Null for the run's p99. */
    private final Duration slow;

    private int over;

    /** The slow calls of one cause. */
    record Row(TailCause cause, long calls, long longestNs) {}

    SoakTail(final Duration slow) {
        this.slow = slow;
    }

    void add(final LoadCall call) {
        over += slow != null && call.lengthNs() > slow.toNanos() ? 1 : 0;
        if (slowest.size() < KEPT || call.lengthNs() > slowest.element().lengthNs()) {
            slowest.add(call);
        }
        if (slowest.size() > KEPT) {
            slowest.remove();
        }
    }

    private long limitNs(final LatencySummary all) {
        return slow == null ? all.percentileUs(99) * 1_000 : slow.toNanos();
    }

    /** Returns a row for each cause that a slow call has. */
    List<Row> rows(final LatencySummary all) {
        final Map<TailCause, NavigableMap<Long, Long>> times = new EnumMap<>(TailCause.class);
        Stream.of(TailCause.values()).forEach(cause -> times.put(cause, pauses.of(cause)));
        final long limitNs = limitNs(all);
        final long usualNs = all.percentileUs(50) * 1_000;
        final Map<TailCause, Row> rows = new EnumMap<>(TailCause.class);
        TailCause backlog = TailCause.UNKNOWN;
        long backlogEndNs = Long.MIN_VALUE;
        for (final LoadCall call :
                slowest.stream()
                        .filter(one -> one.lengthNs() > limitNs)
                        .sorted(Comparator.comparingLong(LoadCall::startNs))
                        .toList()) {
            TailCause cause = causeOf(call, call.lengthNs() - usualNs, times);
            if (cause.compareTo(TailCause.COLD_START) < 0 && call.endNs() > backlogEndNs) {
                backlog = cause;
                backlogEndNs = call.endNs();
            } else if (cause == TailCause.UNKNOWN && call.startNs() < backlogEndNs) {
                // It has waited behind the calls that a pause has held up.
                cause = backlog;
            }
            rows.merge(
                    cause,
                    new Row(cause, 1, call.lengthNs()),
                    (one, other) ->
                            new Row(
                                    one.cause,
                                    one.calls + 1,
                                    Math.max(one.longestNs, other.longestNs)));
        }
        return List.copyOf(rows.values());
    }

    /** Returns the first cause that accounts for half of the call's delay. */
    private static TailCause causeOf(
            final LoadCall call,
            final long delayNs,
            final Map<TailCause, NavigableMap<Long, Long>> times) {
        for (final TailCause cause : TailCause.values()) {
            final boolean hasWaited =
                    cause == TailCause.COLD_START && call.kind() == PlacementKind.COLD
                            || cause == TailCause.QUEUE && call.kind() == PlacementKind.QUEUED;
            final long heldNs =
                    hasWaited && call.isPlaced()
                            ? call.placedNs() - call.startNs()
                            : overlapNs(call, times.get(cause));
            if (heldNs > 0 && 2 * heldNs >= delayNs) {
                return cause;
            }
        }
        return TailCause.UNKNOWN;
    }

    private static long overlapNs(final LoadCall call, final NavigableMap<Long, Long> ends) {
        long sum = 0;
        for (final Map.Entry<Long, Long> pause :
                ends.headMap(call.endNs(), false).descendingMap().entrySet()) {
            if (pause.getValue() <= call.startNs()) {
                break;
            }
            sum +=
                    Math.min(pause.getValue(), call.endNs())
                            - Math.max(pause.getKey(), call.startNs());
        }
        return sum;
    }

    Map<String, Object> toMap(final LatencySummary all) {
        final List<Row> rows = rows(all);
        final Map<String, Object> causes = new LinkedHashMap<>();
        rows.forEach(
                row ->
                        causes.put(
                                row.cause.name(),
                                Map.of("calls", row.calls, "longestUs", row.longestNs / 1_000)));
        return Map.of(
                "overUs",
                limitNs(all) / 1_000,
                "calls",
                Math.max(over, callsIn(rows)),
                "causes",
                causes);
    }

    private static long callsIn(final List<Row> rows) {
        return rows.stream().mapToLong(Row::calls).sum();
    }

    void print(final LatencySummary all, final PrintStream out) {
        final List<Row> rows = rows(all);
        out.printf(
                Locale.ROOT,
                "%s%d calls took over %.2f ms%s%n",
                slow == null && callsIn(rows) == KEPT ? "at least " : "",
                Math.max(over, callsIn(rows)),
                limitNs(all) / NS_PER_MS,
                over > KEPT ? "; the causes are those of the slowest " + KEPT : "");
        if (!rows.isEmpty()) {
            TextTable.of(rows)
                    .column("CAUSE", row -> row.cause.text)
                    .column("CALLS", Row::calls)
                    .column(
                            "LONGEST",
                            row -> String.format(Locale.ROOT, "%.2f ms", row.longestNs / NS_PER_MS))
                    .print(out);
        }
    }
}
