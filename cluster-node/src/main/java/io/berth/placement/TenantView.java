package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.CellOverview.Latency;
import io.berth.placement.FunctionTallies.Tally;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.IndexList;
import io.berth.placement.state.IntColumn;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.RecordTable;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Copies what is one tenant's out of the state. Holds until the next entry. */
public final class TenantView {
    private static final int MOST_ROWS = 256;
    private static final int MOST_NAMES = 16;

    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final FunctionTallies tallies;
    private final String name;
    private final int tenant;

    TenantView(final PlacementCore core, final FunctionTallies tallies, final String name) {
        this.core = core;
        this.tallies = tallies;
        this.name = name;
        state = core.state;
        functions = state.functions;
        tenant = core.functionService.findTenant(name);
    }

    /**
     * @param function a name for all its versions, or {@code NAME:QUALIFIER} for those it leads to.
     */
    public Optional<FunctionIds> idsOf(final String function) {
        final int named = core.functionService.find(name, function);
        if (named != NONE) {
            return ids(
                    functions.baseOf(named),
                    number ->
                            !functions.isVersion(named) || number == state.versions.number(named));
        }
        final int colon = function.lastIndexOf(':');
        final int base =
                colon < 0 ? NONE : core.functionService.find(name, function.substring(0, colon));
        if (base == NONE || functions.isVersion(base)) {
            return Optional.empty();
        }
        final String qualifier = function.substring(colon + 1);
        final int alias = state.versions.findAlias(base, qualifier);
        if (alias == NONE && !qualifier.equals(Qualifier.LATEST)) {
            return Optional.empty();
        }
        final Route route = alias == NONE ? Route.to(0) : core.aliases.describe(alias).route();
        return ids(base, number -> number == route.version() || route.names(number));
    }

    private Optional<FunctionIds> ids(final int base, final IntPredicate isWanted) {
        final Map<Integer, Long> ids = new TreeMap<>();
        withVersions(base)
                .forEach(one -> ids.put(state.versions.number(one), state.functionId(one)));
        ids.keySet().removeIf(number -> !isWanted.test(number));
        return Optional.of(new FunctionIds(functions.get(base, FunctionTable.NAME), ids));
    }

    /** Takes time in proportion to the functions and sandboxes of the cell. */
    public TenantOverview overview() {
        final int[] own =
                rows(functions)
                        .filter(one -> isOwn(one) && !functions.isVersion(one))
                        .filter(one -> functions.get(one, FunctionTable.DELETED) == 0)
                        .toArray();
        final int[] workers = rows(state.workers).toArray();
        final TenantTable table = state.tenants;
        final boolean isKnown = tenant != NONE;
        return new TenantOverview(
                name,
                isKnown ? table.get(tenant, TenantTable.IN_FLIGHT) : 0,
                isKnown ? table.get(tenant, TenantTable.CONCURRENCY_LIMIT) : -1,
                isKnown ? table.get(tenant, TenantTable.RESERVED) : 0,
                isKnown ? table.get(tenant, TenantTable.QUEUED) : 0,
                IntStream.range(0, Latency.BUCKETS - 1).mapToLong(Latency::boundNs).toArray(),
                own.length,
                choose(own, one -> !talliesOf(one).isEmpty()).mapToObj(this::function).toList(),
                workers.length,
                choose(workers, one -> sandboxesOn(one).findAny().isPresent())
                        .mapToObj(this::worker)
                        .toList());
    }

    private static IntStream choose(final int[] rows, final IntPredicate comesFirst) {
        return IntStream.concat(IntStream.of(rows).filter(comesFirst), IntStream.of(rows))
                .distinct()
                .limit(MOST_ROWS);
    }

    private TenantOverview.Function function(final int base) {
        return new TenantOverview.Function(
                functions.get(base, FunctionTable.NAME),
                SandboxKind.get((short) functions.get(base, FunctionTable.KIND)),
                functions.get(base, FunctionTable.MEMORY_MB),
                functions.get(base, FunctionTable.TIMEOUT_NS),
                functions.isReserved(base)
                        ? functions.get(base, FunctionTable.RESERVED_CONCURRENCY)
                        : -1,
                sum(base, FunctionTable.PROVISIONED),
                functions.perSandbox(base),
                functions.get(base, FunctionTable.MAX_QUEUED),
                sum(base, FunctionTable.IN_FLIGHT),
                sum(base, FunctionTable.QUEUED),
                sum(base, FunctionTable.SANDBOXES),
                sum(base, FunctionTable.FAILED_STARTS),
                withVersions(base).skip(1).mapToObj(state.versions::number).toList(),
                items(state.versions.aliasesOf, base).mapToObj(core.aliases::describe).toList(),
                counts(talliesOf(base)));
    }

    private static TenantOverview.Counts counts(final List<Tally> all) {
        final long[] buckets = new long[Latency.BUCKETS];
        all.forEach(tally -> Arrays.setAll(buckets, i -> buckets[i] + tally.runBuckets[i]));
        return new TenantOverview.Counts(
                all.stream().mapToLong(tally -> tally.runs).sum(),
                all.stream().mapToLong(tally -> tally.runNs).sum(),
                buckets,
                all.stream().mapToLong(tally -> tally.waitNs).sum(),
                all.stream().mapToLong(tally -> tally.cold).sum(),
                all.stream().mapToLong(tally -> tally.refused).sum());
    }

    private TenantOverview.Worker worker(final int worker) {
        final SandboxTable sandboxes = state.sandboxes;
        final Map<SandboxState, Integer> byState = new TreeMap<>();
        final Map<String, Integer> byName = new TreeMap<>();
        int usedMb = 0;
        for (final int sandbox : sandboxesOn(worker).toArray()) {
            usedMb += sandboxes.get(sandbox, SandboxTable.MEMORY_MB);
            byState.merge(
                    SandboxState.get((short) sandboxes.get(sandbox, SandboxTable.STATE)),
                    1,
                    Integer::sum);
            final String function =
                    functions.get(
                            sandboxes.get(sandbox, SandboxTable.FUNCTION), FunctionTable.NAME);
            if (byName.size() < MOST_NAMES || byName.containsKey(function)) {
                byName.merge(function, 1, Integer::sum);
            }
        }
        final WorkerTable table = state.workers;
        return new TenantOverview.Worker(
                table.get(worker, WorkerTable.NAME),
                WorkerState.get((short) table.get(worker, WorkerTable.STATE)),
                table.get(worker, WorkerTable.ZONE),
                table.get(worker, WorkerTable.MEMORY_MB),
                usedMb,
                byState,
                byName);
    }

    private IntStream sandboxesOn(final int worker) {
        return items(state.workerSandboxes, worker)
                .filter(sandbox -> isOwn(state.sandboxes.get(sandbox, SandboxTable.FUNCTION)));
    }

    private boolean isOwn(final int function) {
        return functions.isLive(function)
                && functions.get(function, FunctionTable.TENANT) == tenant;
    }

    private List<Tally> talliesOf(final int base) {
        return withVersions(base)
                .mapToObj(one -> tallies.find(state.functionId(one)))
                .filter(Objects::nonNull)
                .toList();
    }

    private int sum(final int base, final IntColumn column) {
        return withVersions(base).map(one -> functions.get(one, column)).sum();
    }

    private IntStream withVersions(final int base) {
        return IntStream.iterate(base, one -> one != NONE, state.versions::nextLive);
    }

    private static IntStream items(final IndexList list, final int owner) {
        return IntStream.iterate(list.first(owner), one -> one != NONE, list::next);
    }

    private static IntStream rows(final RecordTable table) {
        return IntStream.range(0, table.highWater()).filter(table::isLive);
    }
}
