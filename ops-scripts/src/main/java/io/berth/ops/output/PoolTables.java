package io.berth.ops.output;

import io.berth.placement.view.PoolStatus;
import io.berth.text.PlainText;
import io.berth.wire.PoolSettings;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Shows the teams and the queues of pools. A table without rows has no lines. */
public final class PoolTables {
    private record Row<T>(String pool, T item) {}

    private PoolTables() {}

    private static <T> List<Row<T>> rowsOf(
            final List<PoolStatus> pools, final Function<PoolStatus, Stream<T>> items) {
        return pools.stream()
                .flatMap(
                        pool ->
                                items.apply(pool)
                                        .map(
                                                item ->
                                                        new Row<>(
                                                                pool.tenant()
                                                                        + '/'
                                                                        + pool.function(),
                                                                item)))
                .toList();
    }

    public static List<String> teams(final List<PoolStatus> pools) {
        final List<Row<PoolStatus.Team>> rows = rowsOf(pools, pool -> pool.teams().stream());
        return rows.isEmpty()
                ? List.of()
                : TextTable.of(rows)
                        .column("POOL", Row::pool)
                        .column("TEAM", row -> row.item.settings().name())
                        .column(
                                "PRIORITY",
                                row -> PoolSettings.PRIORITIES.get(row.item.settings().priority()))
                        .column("WEIGHT", row -> row.item.settings().weight())
                        .column(
                                "LIMIT",
                                row ->
                                        row.item.settings().slots() == 0
                                                ? "-"
                                                : row.item.settings().slots())
                        .column("SLOTS", row -> row.item.held())
                        .column("WAITING", row -> row.item.waiting())
                        .lines();
    }

    /** Returns who waits, for what and why. */
    public static List<String> queues(final List<PoolStatus> pools) {
        final List<Row<PoolStatus.Lane>> rows =
                rowsOf(pools, pool -> pool.lanes().stream().filter(lane -> lane.waiting() > 0));
        return rows.isEmpty()
                ? List.of()
                : TextTable.of(rows)
                        .column("QUEUE", Row::pool)
                        .column("TEAM", row -> textOf(row.item.team()))
                        .column("MODEL", row -> textOf(row.item.model()))
                        .column("WAITING", row -> row.item.waiting())
                        .column(
                                "LONGEST",
                                row -> PlainText.duration(Duration.ofMillis(row.item.longestMs())))
                        .column("WHY", row -> row.item.why())
                        .lines();
    }

    /** Returns a warning for each pool of which a silent front end holds slots. */
    public static List<String> problems(final List<PoolStatus> pools) {
        return pools.stream()
                .filter(pool -> pool.stranded() > 0)
                .map(
                        pool ->
                                "a silent front end holds %d slots of %s/%s; if it is dead, 'berth servers release' frees them"
                                        .formatted(pool.stranded(), pool.tenant(), pool.function()))
                .toList();
    }

    /** Prints the queues and the problems, after an empty line if there are any. */
    public static void printQueues(final List<PoolStatus> pools, final PrintStream out) {
        final List<String> lines =
                Stream.concat(queues(pools).stream(), problems(pools).stream()).toList();
        if (!lines.isEmpty()) {
            out.println();
        }
        lines.forEach(out::println);
    }

    private static String textOf(final String name) {
        return name.isEmpty() ? "-" : PlainText.printable(name);
    }

    public static List<Map<String, Object>> reports(final List<PoolStatus> pools) {
        return pools.stream()
                .map(
                        pool ->
                                (Map<String, Object>)
                                        new TreeMap<String, Object>(
                                                Map.of(
                                                        "tenant",
                                                        pool.tenant(),
                                                        "function",
                                                        pool.function(),
                                                        "strandedSlots",
                                                        pool.stranded(),
                                                        "teams",
                                                        pool.teams().stream()
                                                                .map(PoolTables::reportOf)
                                                                .toList(),
                                                        "queues",
                                                        pool.lanes().stream()
                                                                .map(PoolTables::reportOf)
                                                                .toList())))
                .toList();
    }

    private static Map<String, Object> reportOf(final PoolStatus.Team team) {
        final Map<String, Object> report =
                new TreeMap<>(
                        Map.of(
                                "name",
                                team.settings().name(),
                                "priority",
                                PoolSettings.PRIORITIES.get(team.settings().priority()),
                                "weight",
                                team.settings().weight(),
                                "slots",
                                team.held(),
                                "waiting",
                                team.waiting()));
        report.put("limit", team.settings().slots() == 0 ? null : team.settings().slots());
        return report;
    }

    private static Map<String, Object> reportOf(final PoolStatus.Lane lane) {
        return new TreeMap<>(
                Map.of(
                        "team",
                        lane.team(),
                        "model",
                        lane.model(),
                        "slots",
                        lane.held(),
                        "waiting",
                        lane.waiting(),
                        "longestMs",
                        lane.longestMs(),
                        "cause",
                        lane.cause().name(),
                        "why",
                        lane.why()));
    }
}
