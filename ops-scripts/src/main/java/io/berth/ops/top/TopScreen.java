package io.berth.ops.top;

import static io.berth.text.PlainText.number;

import io.berth.control.activity.CallStats;
import io.berth.control.activity.VersionActivity;
import io.berth.ops.cluster.ClusterSurvey;
import io.berth.ops.output.LoadText;
import io.berth.ops.output.PoolTables;
import io.berth.ops.output.TextTable;
import io.berth.placement.view.ClusterOverview;
import io.berth.placement.view.ClusterOverview.TenantUse;
import io.berth.placement.view.ClusterOverview.WorkerUse;
import io.berth.placement.view.PoolStatus;
import io.berth.schemas.protocol.WorkerState;
import io.berth.text.PlainText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders the lines of {@code berth top} from recent samples of the cluster's status. */
public final class TopScreen {
    static final String WRONG = "WARN      ";

    /** The window for rates. It must be long, as workers report booked runs only once a second. */
    private static final Duration WINDOW = Duration.ofSeconds(10);

    private static final int MAX_PROBLEMS = 4;

    /** The width of the widest table, without its name column. */
    private static final int NUMBERS_WIDTH = 56;

    private static final int SLOTS_WIDTH = 8;
    private static final int ERRORS_WIDTH = 7;

    /** The width of the columns that only a wide terminal gets. */
    private static final int DETAIL_WIDTH = 34;

    private static final int MIN_NAME_WIDTH = 23;

    /** A function gets a warning if this percentage of its calls fails. */
    private static final int ERROR_PERCENT = 5;

    /** The width that the load columns of the worker table add to {@link #NUMBERS_WIDTH}. */
    private static final int LOAD_WIDTH = 12;

    private final Deque<ClusterSurvey> looks = new ArrayDeque<>();
    private final String cellName;

    /** The workers' figures for the last 10 s, by the name that the function table shows. */
    private final Map<String, CallStats> recent = new TreeMap<>();

    private List<PoolStatus> pools = List.of();

    public TopScreen(final String cellName) {
        this.cellName = cellName;
    }

    /** Adds a sample. A new term discards older samples, because each leader counts separately. */
    public void add(final ClusterSurvey look) {
        looks.removeIf(
                old ->
                        old.cell() == null
                                || look.cell() == null
                                || old.leader().term() != look.leader().term());
        looks.add(look);
        while (looks.size() > 2 && looks.getFirst().time().plus(WINDOW).isBefore(look.time())) {
            looks.removeFirst();
        }
    }

    /** Replaces the workers' figures. */
    public void show(final List<VersionActivity> versions) {
        recent.clear();
        for (final VersionActivity one : versions) {
            recent.put(
                    one.tenant()
                            + "/"
                            + one.function()
                            + (one.version() == 0 ? "" : ":" + one.version()),
                    one.recent());
        }
    }

    public void showPools(final List<PoolStatus> all) {
        pools = all;
    }

    /** Renders at most {@code rows} lines, and truncates names to fit {@code columns}. */
    public List<String> lines(final int rows, final int columns) {
        final ClusterSurvey look = looks.getLast();
        final ClusterOverview cell = look.cell();
        final Rates rates = new Rates(looks.getFirst().cell(), cell);
        final List<String> lines = new ArrayList<>();
        lines.add("berth top " + look.time().truncatedTo(ChronoUnit.SECONDS) + "  " + cellName);
        lines.add(
                "nodes     "
                        + look.nodes().stream()
                                .map(node -> node.node() + " " + node.role())
                                .collect(Collectors.joining(", "))
                        + (look.leader() == null ? "" : "; term " + look.leader().term()));
        final List<String> problems = new ArrayList<>(look.problems());
        if (cell != null) {
            addProblems(cell, rates, problems);
            addErrors(problems);
            problems.addAll(PoolTables.problems(pools));
        }
        cut(problems, Math.max(MAX_PROBLEMS, rows / 6)).forEach(line -> lines.add(WRONG + line));
        if (problems.isEmpty()) {
            lines.add("warnings  none");
        }
        if (cell != null) {
            addSummary(cell, rates, lines);
            final int width = Math.max(16, columns - NUMBERS_WIDTH);
            addTables(
                    Stream.of(
                                    functions(rates, width),
                                    PoolTables.queues(pools),
                                    PoolTables.teams(pools),
                                    tenants(cell, width),
                                    workers(cell, width))
                            .toList(),
                    rows,
                    lines);
        }
        return lines.stream().limit(rows).map(PlainText::printable).toList();
    }

    private static void addProblems(
            final ClusterOverview cell, final Rates rates, final List<String> problems) {
        if (cell.workerStates().getOrDefault("active", 0L) == 0) {
            problems.add("no worker accepts calls");
        }
        for (final WorkerUse one : cell.workers()) {
            if (one.cpu().faulty()) {
                problems.add(
                        "worker "
                                + one.name()
                                + " is FAULTY: see its log for the problem on its host");
            }
        }
        if (!rates.of(ClusterOverview::refusals).isEmpty()) {
            problems.add(
                    "refused/s "
                            + parts(rates.of(ClusterOverview::refusals))
                            + ": 'berth explain FUNCTION'");
        }
        if (rates.of(ClusterOverview::ends).containsKey("lost")) {
            problems.add("calls were lost with their worker");
        }
        if (cell.sandboxStates().getOrDefault("stuck", 0L) > 0) {
            problems.add("sandboxes are stuck: invocations keep running past their timeout");
        }
        for (final WorkerUse one : cell.workers()) {
            if (one.state() == WorkerState.DEAD || one.state() == WorkerState.DISCONNECTED) {
                problems.add("worker " + one.name() + " is " + one.state());
            } else if (one.suspect() && !one.cpu().faulty()) {
                problems.add("worker " + one.name() + " is avoided: sandboxes fail to start there");
            }
        }
        for (final TenantUse one : cell.tenants()) {
            if (one.queued() > 0 && one.inFlight() >= one.limit()) {
                problems.add("calls wait at the limit of tenant " + one.name());
            }
        }
        for (final Rates.OfFunction one : rates.functions()) {
            if (one.now().failedStarts() > 0) {
                problems.add(
                        "sandboxes of "
                                + one.name()
                                + " fail to start: see 'berth functions describe'");
            } else if (one.now().queued() > 0
                    && one.now().reserved() >= 0
                    && one.now().inFlight() >= one.now().reserved()) {
                problems.add("calls wait at the limit of " + one.name());
            }
        }
    }

    private void addErrors(final List<String> problems) {
        recent.forEach(
                (name, stats) -> {
                    if (stats.errors() > 0
                            && 100 * stats.errors() >= ERROR_PERCENT * stats.invocations()) {
                        problems.add(
                                "%s of %s calls of %s failed: see 'berth logs'"
                                        .formatted(stats.errors(), stats.invocations(), name));
                    }
                });
    }

    private static void addSummary(
            final ClusterOverview cell, final Rates rates, final List<String> lines) {
        lines.add("placed/s  " + parts(rates.of(ClusterOverview::placements)));
        lines.add("ended/s   " + parts(rates.of(ClusterOverview::ends)));
        lines.add("median    " + latencies(rates, 0.5));
        lines.add("p99       " + latencies(rates, 0.99));
        lines.add(
                "now       in flight %s, queued %s, clients %s, memory %s of %s MB"
                        .formatted(
                                cell.inFlight(),
                                cell.queued(),
                                cell.clients(),
                                cell.usedMb(),
                                cell.totalMb()));
        lines.add(
                "fleet     workers "
                        + parts(cell.workerStates())
                        + ", sandboxes "
                        + parts(cell.sandboxStates()));
        addLoad(cell, lines);
    }

    private static void addLoad(final ClusterOverview cell, final List<String> lines) {
        final ClusterOverview.FleetLoad load = cell.load();
        if (load.available() > 0) {
            final boolean knowsHosts = load.hostAvailable() > 0;
            final long available = knowsHosts ? load.hostAvailable() : load.available();
            lines.add(
                    "cpu       load %s: demand %s, available %s of %s cores"
                            .formatted(
                                    LoadText.load((double) load.demand() / available),
                                    LoadText.cores(load.demand()),
                                    LoadText.cores(available),
                                    LoadText.cores(knowsHosts ? load.hostCores() : load.cores())));
        }
        if (load.queuedForCpu() + load.queuedForStartSlot() > 0) {
            lines.add(
                    "waiting   "
                            + parts(
                                    Map.of(
                                            "for CPU",
                                            load.queuedForCpu(),
                                            "for a start slot",
                                            load.queuedForStartSlot())));
        }
    }

    private static String latencies(final Rates rates, final double share) {
        return "wait %s, run %s, start %s"
                .formatted(
                        rates.percentile(ClusterOverview::waits, share),
                        rates.percentile(ClusterOverview::runs, share),
                        rates.percentile(ClusterOverview::starts, share));
    }

    /** Formats the total, followed by its parts in descending order. */
    private static String parts(final Map<String, ? extends Number> values) {
        final String parts =
                values.entrySet().stream()
                        .filter(part -> part.getValue().doubleValue() > 0)
                        .sorted(Comparator.comparingDouble(part -> -part.getValue().doubleValue()))
                        .map(part -> part.getKey() + " " + number(part.getValue().doubleValue()))
                        .collect(Collectors.joining(", "));
        return parts.isEmpty()
                ? "0"
                : number(values.values().stream().mapToDouble(Number::doubleValue).sum())
                        + " ("
                        + parts
                        + ")";
    }

    private List<String> functions(final Rates rates, final int width) {
        final boolean isWide = width >= MIN_NAME_WIDTH + ERRORS_WIDTH + DETAIL_WIDTH;
        final boolean showsErrors =
                isWide || recent.values().stream().anyMatch(stats -> stats.errors() > 0);
        final boolean isAnyShared =
                rates.functions().stream().anyMatch(one -> one.now().perSandbox() > 1);
        final int queuedWidth =
                rates.functions().stream()
                        .mapToInt(one -> queued(one.now()).length())
                        .max()
                        .orElse(0);
        final int nameWidth =
                width
                        - (showsErrors ? ERRORS_WIDTH : 0)
                        - (isWide ? DETAIL_WIDTH : 0)
                        - (isAnyShared ? SLOTS_WIDTH : 0)
                        - Math.max(0, queuedWidth - "QUEUED".length());
        final TextTable<Rates.OfFunction> table =
                TextTable.of(rates.functions())
                        .column("FUNCTION", one -> shorten(one.name(), Math.max(2, nameWidth)))
                        .column("RUNS/S", one -> number(one.runs()))
                        .column("RUN MS", one -> one.runNs() < 0 ? "-" : number(one.runNs() / 1e6))
                        .column("COLD/S", one -> number(one.cold()))
                        .column("REFUSED/S", one -> number(one.refused()))
                        .column("BUSY", one -> one.now().inFlight())
                        .column(
                                "LIMIT",
                                one -> one.now().reserved() < 0 ? "-" : one.now().reserved())
                        .column("QUEUED", one -> queued(one.now()));
        if (isAnyShared) {
            table.column("SLOTS", one -> one.now().sandboxes() + "x" + one.now().perSandbox());
        }
        if (showsErrors) {
            table.column(
                    "ERR %",
                    one -> ofRecent(one, stats -> 100.0 * stats.errors() / stats.invocations()));
        }
        if (isWide) {
            table.column("P99 MS", one -> ofRecent(one, stats -> stats.quantileNs(0.99) / 1e6))
                    .column("TIMEOUTS", one -> ofRecent(one, CallStats::timeouts))
                    .column(
                            "CORES",
                            one ->
                                    ofRecent(
                                            one,
                                            stats ->
                                                    stats.cpuNs()
                                                            / 1e6
                                                            / VersionActivity.RECENT_MS))
                    .column(
                            "PEAK MB",
                            one -> ofRecent(one, stats -> stats.peakMemoryBytes() >> 20));
        }
        return table.lines();
    }

    private String ofRecent(
            final Rates.OfFunction function, final ToDoubleFunction<CallStats> figure) {
        final CallStats stats = recent.getOrDefault(function.name(), CallStats.ZERO);
        return stats.invocations() == 0 ? "-" : number(figure.applyAsDouble(stats));
    }

    private static String queued(final ClusterOverview.FunctionUse function) {
        if (function.queuedForCpu() > 0) {
            return function.queued() + " cpu";
        }
        return function.queued() + (function.queuedForStartSlot() > 0 ? " start" : "");
    }

    private static List<String> tenants(final ClusterOverview cell, final int width) {
        return TextTable.of(
                        mostFirst(
                                cell.tenants(),
                                one ->
                                        1_000L
                                                * (one.inFlight() + one.queued())
                                                / Math.max(1, one.limit())))
                .column("TENANT", one -> shorten(one.name(), width))
                .column("BUSY", TenantUse::inFlight)
                .column("LIMIT", TenantUse::limit)
                .column("QUEUED", TenantUse::queued)
                .lines();
    }

    private static List<String> workers(final ClusterOverview cell, final int width) {
        final boolean hasLoad = cell.workers().stream().anyMatch(one -> one.cpu().cores() > 0);
        final List<WorkerUse> workers =
                cell.workers().stream()
                        .sorted(
                                Comparator.comparing(
                                                (WorkerUse one) ->
                                                        one.state() != WorkerState.ACTIVE
                                                                || one.cpu().faulty())
                                        .thenComparingLong(one -> one.cpu().loadPermille())
                                        .thenComparingInt(WorkerUse::sandboxes)
                                        .reversed())
                        .toList();
        final TextTable<WorkerUse> table =
                TextTable.of(workers)
                        .column(
                                "WORKER",
                                one -> shorten(one.name(), hasLoad ? width - LOAD_WIDTH : width))
                        .column("STATE", TopScreen::stateOf)
                        .column("ZONE", WorkerUse::zone)
                        .column("SANDBOXES", WorkerUse::sandboxes)
                        .column("BUSY", WorkerUse::busy)
                        .column("STARTING", WorkerUse::starting)
                        .column("MEM %", one -> 100L * one.usedMb() / Math.max(1, one.memoryMb()));
        if (hasLoad) {
            table.column(
                            "CORES",
                            one ->
                                    one.cpu().cores() == 0
                                            ? "-"
                                            : LoadText.cores(one.cpu().available())
                                                    + "/"
                                                    + LoadText.cores(one.cpu().cores()))
                    .column(
                            "LOAD",
                            one ->
                                    one.cpu().cores() == 0
                                            ? "-"
                                            : LoadText.load(one.cpu().loadPermille() / 1e3));
        }
        return table.lines();
    }

    private static String stateOf(final WorkerUse worker) {
        if (worker.cpu().faulty()) {
            return "FAULTY";
        }
        return worker.state() == WorkerState.ACTIVE && worker.cpu().slow()
                ? "SLOW"
                : worker.state().name();
    }

    private static <T> List<T> mostFirst(final List<T> all, final ToLongFunction<T> size) {
        return all.stream().sorted(Comparator.comparingLong(size).reversed()).toList();
    }

    private static String shorten(final String name, final int width) {
        return name.codePointCount(0, name.length()) <= width
                ? name
                : name.substring(0, name.offsetByCodePoints(0, width - 1)) + "~";
    }

    /** Adds the tables, and truncates the longest until all fit. */
    private static void addTables(
            final List<List<String>> all, final int rows, final List<String> lines) {
        final List<List<String>> tables = all.stream().filter(table -> table.size() > 1).toList();
        int most = tables.stream().mapToInt(List::size).max().orElse(0);
        while (most > 3 && lines.size() + height(tables, most) > rows) {
            most--;
        }
        for (final List<String> table : tables) {
            lines.add("");
            lines.addAll(cut(table, most));
        }
    }

    private static int height(final List<List<String>> tables, final int most) {
        return tables.stream().mapToInt(table -> 1 + Math.min(most, table.size())).sum();
    }

    private static List<String> cut(final List<String> lines, final int most) {
        return lines.size() <= most
                ? lines
                : Stream.concat(
                                lines.stream().limit(most - 1),
                                Stream.of("and " + (lines.size() - most + 1) + " more"))
                        .toList();
    }
}
