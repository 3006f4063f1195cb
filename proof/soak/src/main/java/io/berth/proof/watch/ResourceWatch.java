package io.berth.proof.watch;

import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Samples processes and reports which resources keep growing. Each start of a process is tested
 * separately, excluding its warm-up. Thread safe.
 */
public final class ResourceWatch {
    private static final double CHANCE = 0.01;
    private static final int SETTLE_PART = 4;

    /** The number of early purges to ignore. They free nothing, since two snapshots are kept. */
    private static final int PURGES_TO_SETTLE = 3;

    private static final int LEAST_PURGES = 4;
    private static final double MB = 1 << 20;
    private static final double NS_PER_MS = 1e6;
    private static final long HOUR_NS = Duration.ofHours(1).toNanos();

    private final List<ProcessWatch> processes;
    private final Duration settle;
    private final Duration purgeEvery;
    private final Map<WatchedResource, Long> limits = new EnumMap<>(WatchedResource.class);
    private long startNs = Long.MIN_VALUE;

    /** Null if no sandboxes are watched. */
    private SandboxWatch sandboxes;

    /**
     * @param settle the minimum warm-up; a quarter of a process's time is used if that is longer.
     * @param purgeEvery the time between log purges, or null if the log may grow without limit.
     */
    public ResourceWatch(
            final List<WatchedProcess> watched, final Duration settle, final Duration purgeEvery) {
        processes = watched.stream().map(ProcessWatch::new).toList();
        this.settle = settle;
        this.purgeEvery = purgeEvery;
        for (final WatchedResource resource : WatchedResource.values()) {
            if (resource != WatchedResource.LOG || purgeEvery != null) {
                limits.put(resource, resource.limitPerHour());
            }
        }
    }

    /** Also watches the processes of sandboxes, which {@code running} lists for each sample. */
    public synchronized void watchSandboxes(final Supplier<List<ProcessHandle>> running) {
        sandboxes = new SandboxWatch(running, settle);
    }

    /** Samples every process. {@code nowNs} comes from a monotonic clock. */
    public synchronized void look(final long nowNs) {
        if (startNs == Long.MIN_VALUE) {
            startNs = nowNs;
        }
        processes.forEach(process -> process.look(nowNs));
        if (sandboxes != null) {
            sandboxes.look(nowNs);
        }
    }

    /**
     * Pauses the named JVMs for a full collection. Call it before the first sample and after the
     * last one, so that dead objects in their heaps do not count as growth.
     */
    public synchronized void measureLiveHeaps(final Predicate<String> names) {
        processes.stream()
                .filter(process -> names.test(process.name()))
                .forEach(ProcessWatch::measureLiveHeap);
    }

    /** Returns the total resident bytes of all processes in their latest samples. */
    public synchronized long rss() {
        long sum = sandboxes == null ? 0 : sandboxes.rss();
        // A worker and a front end may share a process.
        final Set<Long> counted = new HashSet<>();
        for (final ProcessWatch process : processes) {
            final ResourceSeries last = last(process);
            sum += isSeen(last) && counted.add(last.pid()) ? last.rss(last.size() - 1) : 0;
        }
        return sum;
    }

    private static ResourceSeries last(final ProcessWatch process) {
        final List<ResourceSeries> starts = process.starts();
        return starts.isEmpty() ? null : starts.get(starts.size() - 1);
    }

    private static boolean isSeen(final ResourceSeries series) {
        return series != null && series.size() > 0;
    }

    // ---- leak detection

    /** Returns the resources that keep growing. */
    public synchronized List<Growth> growing() {
        // Bonferroni correction: keep the chance of any false alarm small across all series.
        final double chance = CHANCE / Math.max(1, limits.size() * starts());
        final List<Growth> growing = new ArrayList<>();
        for (final ProcessWatch process : processes) {
            for (final WatchedResource resource : limits.keySet()) {
                judged(process, resource)
                        .map(known -> judge(process, known, resource, chance))
                        .filter(Objects::nonNull)
                        .forEach(growing::add);
            }
        }
        if (sandboxes != null) {
            growing.addAll(sandboxes.growing());
        }
        return growing;
    }

    /** Returns the series to test: one per process start, but a single series for the Raft log. */
    private Stream<ResourceSeries.Known> judged(
            final ProcessWatch process, final WatchedResource resource) {
        final List<ResourceSeries> starts =
                process.starts().stream().filter(series -> series.size() > 0).toList();
        if (resource != WatchedResource.LOG) {
            return starts.stream().map(series -> series.knownFrom(resource, settledNs(series)));
        }
        if (starts.isEmpty()) {
            return Stream.empty();
        }
        final long fromNs =
                starts.get(0).atNs(0)
                        + Math.max(settle.toNanos(), PURGES_TO_SETTLE * purgeEvery.toNanos());
        final ResourceSeries.Known known =
                ResourceSeries.Known.of(
                        starts.stream().map(series -> series.knownFrom(resource, fromNs)).toList());
        return known.lengthNs() < LEAST_PURGES * purgeEvery.toNanos()
                ? Stream.empty()
                : Stream.of(known);
    }

    private int starts() {
        return processes.stream().mapToInt(process -> process.starts().size()).sum();
    }

    private long settledNs(final ResourceSeries series) {
        return series.atNs(0) + Math.max(settle.toNanos(), series.lengthNs() / SETTLE_PART);
    }

    /** Returns the growth, or null if the resource does not grow or has too few samples. */
    private Growth judge(
            final ProcessWatch process,
            final ResourceSeries.Known known,
            final WatchedResource resource,
            final double chance) {
        final TrendTest.Trend trend = TrendTest.of(known.atNs(), known.values());
        final long limit = limits.get(resource);
        // Growth that has levelled off in the second half does not count.
        if (trend == null
                || trend.p() > chance
                || trend.grown() < resource.leastGrowth()
                || Math.min(trend.perHour(), 2 * trend.latePerHour()) < limit) {
            return null;
        }
        final double leastLeak =
                Math.max(resource.leastGrowth(), (double) limit * known.lengthNs() / HOUR_NS);
        if (resource == WatchedResource.HEAP && process.hasLiveHeapGrownLessThan(leastLeak)) {
            return null;
        }
        final double[] values = known.values();
        return new Growth(
                process.name(),
                resource,
                trend.perHour(),
                values[0],
                values[values.length - 1],
                trend.p());
    }

    /** Returns the processes that never ran long enough to be tested for growth. */
    public synchronized List<String> notJudged() {
        return processes.stream()
                .filter(process -> process.starts().stream().noneMatch(this::isLongEnough))
                .map(ProcessWatch::name)
                .toList();
    }

    private boolean isLongEnough(final ResourceSeries series) {
        return series.size() > 0
                && series.knownFrom(WatchedResource.THREADS, settledNs(series)).values().length
                        >= TrendTest.BLOCKS;
    }

    /** Returns a line for each fault counter that has risen. */
    public synchronized List<String> faults() {
        final List<String> lines = new ArrayList<>();
        for (final ProcessWatch process : processes) {
            process.faults()
                    .forEach(
                            (label, count) ->
                                    lines.add(process.name() + ": " + label + " rose by " + count));
        }
        return lines;
    }

    /** Sums the garbage collections in the GC logs of the processes with this name prefix. */
    public synchronized int collections(final String prefix) {
        return processes.stream()
                .filter(process -> process.name().startsWith(prefix) && process.gcLog() != null)
                .mapToInt(process -> process.gcLog().collections())
                .sum();
    }

    /** Returns whether every process with this name prefix has a GC log. */
    public synchronized boolean knowsCollections(final String prefix) {
        return processes.stream()
                .filter(process -> process.name().startsWith(prefix))
                .allMatch(process -> process.gcLog() != null);
    }

    // ---- reports

    /** Returns each process's resident memory for plots, as {seconds, megabytes} points. */
    public synchronized Map<String, List<double[]>> memoryMb() {
        return points(ResourceSeries::rss, 1 / MB);
    }

    /** Returns each process's use of a resource for plots, with bytes converted to megabytes. */
    public synchronized Map<String, List<double[]>> held(final WatchedResource resource) {
        return points((series, i) -> series.value(resource, i), resource.isBytes() ? 1 / MB : 1);
    }

    @FunctionalInterface
    private interface Reader {
        long read(ResourceSeries series, int i);
    }

    private Map<String, List<double[]>> points(final Reader reader, final double unit) {
        final Map<String, List<double[]>> points = new LinkedHashMap<>();
        for (final ProcessWatch process : processes) {
            final List<double[]> own = new ArrayList<>();
            for (final ResourceSeries series : process.starts()) {
                for (int i = 0; i < series.size(); i++) {
                    final long value = reader.read(series, i);
                    if (value >= 0) {
                        own.add(new double[] {(series.atNs(i) - startNs) / 1e9, value * unit});
                    }
                }
            }
            if (!own.isEmpty()) {
                points.put(process.name(), own);
            }
        }
        return points;
    }

    /** Returns a process's Raft log growth in bytes per hour, from its first and last samples. */
    public synchronized double logPerHour(final String name) {
        for (final ProcessWatch process : processes) {
            if (process.name().equals(name) && !process.starts().isEmpty()) {
                final ResourceSeries first = process.starts().get(0);
                final ResourceSeries last = last(process);
                if (first.size() > 0 && last.size() > 0) {
                    final long ns = last.atNs(last.size() - 1) - first.atNs(0);
                    final long grown =
                            last.last(WatchedResource.LOG) - first.value(WatchedResource.LOG, 0);
                    return ns <= 0 ? 0 : (double) grown * HOUR_NS / ns;
                }
            }
        }
        return 0;
    }

    /** Prints each process's resource use, and then the resources that keep growing. */
    public synchronized void print(final PrintStream out) {
        TextTable.of(processes.stream().filter(process -> isSeen(last(process))).toList())
                .column("PROCESS", ProcessWatch::name)
                .column("STARTS", process -> process.starts().size())
                .column("MEMORY MB first", process -> mb(process.starts().get(0).rss(0)))
                .column("last", process -> mb(last(process).rss(last(process).size() - 1)))
                .column("OFF-HEAP MB", process -> mb(last(process, WatchedResource.OFF_HEAP)))
                .column("HEAP MB", process -> mb(last(process, WatchedResource.HEAP)))
                .column("HANDLES", process -> count(last(process, WatchedResource.FILE_HANDLES)))
                .column("THREADS", process -> count(last(process, WatchedResource.THREADS)))
                .column("SHM MB", process -> mb(last(process, WatchedResource.SHARED_MEMORY)))
                .column("COUNTERS", process -> count(last(process, WatchedResource.COUNTERS)))
                .column("LOG MB", process -> mb(last(process, WatchedResource.LOG)))
                .column("ERRORS", ProcessWatch::errors)
                .column("COLLECTIONS", process -> ofGc(process, GcLog::collections))
                .column(
                        "MAX GC PAUSE ms",
                        process ->
                                ofGc(
                                        process,
                                        gc -> ReportText.tenths(gc.longestPauseNs() / NS_PER_MS)))
                .print(out);
        if (sandboxes != null) {
            sandboxes.print(out);
        }
        final List<String> unjudged = notJudged();
        if (!unjudged.isEmpty()) {
            out.println("run too short to assess resource growth: " + String.join(", ", unjudged));
        }
        growing().forEach(growth -> out.println("GROWS: " + growth));
        faults().forEach(fault -> out.println("FAULT: " + fault));
    }

    private static long last(final ProcessWatch process, final WatchedResource resource) {
        return last(process).last(resource);
    }

    private static Object ofGc(final ProcessWatch process, final Function<GcLog, ?> value) {
        return process.gcLog() == null ? "-" : value.apply(process.gcLog());
    }

    private static String mb(final long bytes) {
        return bytes < 0 ? "-" : ReportText.tenths(bytes / MB);
    }

    private static String count(final long value) {
        return value < 0 ? "-" : Long.toString(value);
    }

    public synchronized Map<String, Object> toMap() {
        final Map<String, Object> all = new TreeMap<>();
        for (final ProcessWatch process : processes) {
            final ResourceSeries last = last(process);
            if (isSeen(last)) {
                all.put(process.name(), toMap(process, last));
            }
        }
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("processes", all);
        if (sandboxes != null) {
            map.put("sandboxes", sandboxes.toMap());
        }
        map.put("growing", growing().stream().map(Growth::toMap).toList());
        map.put("notJudged", notJudged());
        map.put("faults", faults());
        return map;
    }

    private static Map<String, Object> toMap(
            final ProcessWatch process, final ResourceSeries last) {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("starts", process.starts().size());
        map.put("rssBytes", last.rss(last.size() - 1));
        for (final WatchedResource resource : WatchedResource.values()) {
            final long value = last.last(resource);
            map.put(resource.key(), value < 0 ? null : value);
        }
        map.put("errors", process.errors());
        final GcLog gc = process.gcLog();
        map.put("collections", gc == null ? null : gc.collections());
        map.put("gcPauseUs", gc == null ? null : gc.pauseNs() / 1_000);
        map.put("gcLongestPauseUs", gc == null ? null : gc.longestPauseNs() / 1_000);
        return map;
    }
}
