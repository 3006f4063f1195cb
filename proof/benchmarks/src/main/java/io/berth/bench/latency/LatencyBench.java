package io.berth.bench.latency;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Benchmarks several systems ({@link Subject}s) side by side. It starts and warms up all of them,
 * then gives each a short turn per load mode and round while the others are paused. Not
 * thread-safe, except for {@link #close()}, which a shutdown hook may call.
 */
public final class LatencyBench implements AutoCloseable {
    /** The subject whose peak throughput is the basis for the open-loop rates. */
    private static final String REFERENCE = "echo";

    private static final int OPEN_SHARE = 3;
    private static final double NS_PER_US = 1_000;

    private final LatencyPlan plan;
    private final List<SubjectProvider> providers;
    private final SubjectContext context;
    private final Consumer<String> progress;
    private final List<SubjectGroup> groups = new ArrayList<>();
    private final List<SubjectGroup> all = new CopyOnWriteArrayList<>();
    private final Map<String, String> settings = new LinkedHashMap<>();
    private volatile boolean closed;

    /**
     * Prepares a benchmark run.
     *
     * @param providers the subjects to measure, in turn order.
     * @param context the settings; each subject gets a subdirectory of its directory.
     * @param progress receives a line for each step.
     */
    public LatencyBench(
            final LatencyPlan plan,
            final List<SubjectProvider> providers,
            final SubjectContext context,
            final Consumer<String> progress) {
        this.plan = plan;
        this.providers = List.copyOf(providers);
        this.context = context;
        this.progress = progress;
    }

    /**
     * Runs the benchmark.
     *
     * @param beside providers, by name, for the subjects named by {@link Subject#beside}.
     * @throws IllegalStateException if a subject failed, lost an operation or held an election.
     */
    public LatencyReport run(final Map<String, SubjectProvider> beside) {
        for (final SubjectProvider provider : providers) {
            groups.add(start(provider, true));
        }
        for (final SubjectGroup group : List.copyOf(groups)) {
            final String needed = group.subject().beside();
            if (!needed.isEmpty() && find(needed) == null && beside.containsKey(needed)) {
                start(beside.get(needed), false);
            }
        }
        final double reference = warmUpWindows();
        final List<Load> loads = plan.loads(reference);
        warmUpOthers(loads);
        final List<Long> compilerNs = groups.stream().map(SubjectGroup::compilerNs).toList();
        final List<ModeResults> results = measure(loads);
        describeCompilers(compilerNs, loads.size());
        for (final SubjectGroup group : groups) {
            describe(group);
            turn(
                    group,
                    () -> {
                        group.subject().check();
                        return null;
                    });
        }
        return LatencyReport.of(settings, results);
    }

    /** Notes how busy each subject's compilers were in its turns, which explains long tails. */
    private void describeCompilers(final List<Long> beforeNs, final int modes) {
        final double turnsNs = (double) plan.rounds() * modes * (plan.runInNs() + plan.sliceNs());
        final List<String> shares = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            final long usedNs = Math.max(0, groups.get(i).compilerNs() - beforeNs.get(i));
            shares.add(groups.get(i).name() + " " + Math.round(100 * usedNs / turnsNs) + " %");
        }
        settings.put("share of one core for compiling during the turns", String.join(", ", shares));
    }

    private void describe(final SubjectGroup group) {
        final List<String> texts = new ArrayList<>();
        texts.add("durability: " + group.subject().durability());
        group.subject().settings().forEach((key, value) -> texts.add(key + ": " + value));
        settings.put(group.name(), String.join("; ", texts));
    }

    private SubjectGroup start(final SubjectProvider provider, final boolean withLoader) {
        progress.accept("starting " + provider.name());
        final Path directory = context.directory().resolve(provider.name());
        try {
            Files.createDirectories(directory);
        } catch (final IOException ex) {
            throw new IllegalStateException("cannot make " + directory, ex);
        }
        final SubjectGroup group =
                new SubjectGroup(
                        provider.create(
                                new SubjectContext(
                                        directory,
                                        context.sharedMemory(),
                                        context.fileSyncLevel(),
                                        context.profile())),
                        directory);
        all.add(group);
        if (closed) {
            throw new IllegalStateException("the benchmark is shutting down");
        }
        group.startServers();
        if (withLoader) {
            group.startLoader();
        }
        group.stop();
        return group;
    }

    private SubjectGroup find(final String name) {
        return all.stream().filter(group -> group.name().equals(name)).findFirst().orElse(null);
    }

    /** The work to do while a subject's processes are unpaused. */
    @FunctionalInterface
    private interface Turn<T> {
        T take();
    }

    private <T> T turn(final SubjectGroup group, final Turn<T> turn) {
        final SubjectGroup neighbour =
                group.subject().beside().isEmpty() ? null : find(group.subject().beside());
        if (neighbour != null) {
            neighbour.goOnServers();
        }
        group.goOn();
        try {
            return turn.take();
        } finally {
            group.stop();
            if (neighbour != null) {
                neighbour.stop();
            }
        }
    }

    /** Warms up each subject with a full window, and returns the reference's throughput. */
    private double warmUpWindows() {
        final Load window = Load.window(plan.window(), plan.sliceNs());
        double reference = 0;
        final List<String> times = new ArrayList<>();
        for (final SubjectGroup group : groups) {
            final WarmUp warmUp = turn(group, () -> warmUp(group, window));
            times.add(group.name() + " " + warmUp.describe());
            if (reference == 0 || group.name().equals(REFERENCE)) {
                reference = warmUp.throughputPerS();
                settings.put(
                        "rates are percents of",
                        String.format(Locale.ROOT, "%s: %.0f/s", group.name(), reference));
            }
        }
        settings.put("warm-up, window", String.join(", ", times));
        return reference;
    }

    private void warmUpOthers(final List<Load> loads) {
        for (final Load load : loads) {
            if (load.mode() != Load.Mode.WINDOW) {
                final List<String> times = new ArrayList<>();
                for (final SubjectGroup group : groups) {
                    final WarmUp warmUp = turn(group, () -> warmUp(group, load));
                    times.add(group.name() + " " + warmUp.describe());
                }
                settings.put(
                        "warm-up, " + new ModeResults("", load).label(), String.join(", ", times));
            }
        }
    }

    private WarmUp warmUp(final SubjectGroup group, final Load load) {
        // An open loop needs less warm-up: the window and closed loop have covered both extremes.
        final WarmUp warmUp =
                new WarmUp(
                        load.mode() == Load.Mode.OPEN
                                ? plan.longestWarmUpNs() / OPEN_SHARE
                                : plan.longestWarmUpNs());
        long compilerNs = group.compilerNs();
        do {
            final LoadResult result = group.run(load);
            final long beforeNs = compilerNs;
            compilerNs = group.compilerNs();
            warmUp.add(result, Math.max(0, compilerNs - beforeNs));
            progress.accept(
                    String.format(
                            "warming up %s, %s: p50 %s us, %s/s",
                            group.name(),
                            load.mode().label(),
                            Math.round(result.latencyNs().getValueAtPercentile(50) / NS_PER_US),
                            Math.round(result.throughputPerS())));
        } while (!warmUp.isDone());
        return warmUp;
    }

    private List<ModeResults> measure(final List<Load> loads) {
        final Map<SubjectGroup, List<ModeResults>> results = new LinkedHashMap<>();
        for (final SubjectGroup group : groups) {
            results.put(
                    group,
                    loads.stream().map(load -> new ModeResults(group.name(), load)).toList());
        }
        final RoundRunner runner = new RoundRunner(0, plan.rounds(), progress);
        for (int i = 0; i < loads.size(); i++) {
            final int mode = i;
            runner.run(
                    loads.get(mode).mode().label(),
                    groups,
                    group -> turn(group, () -> measured(group, results.get(group).get(mode))));
        }
        return results.values().stream().flatMap(List::stream).toList();
    }

    private LoadResult measured(final SubjectGroup group, final ModeResults results) {
        final Load load = results.load();
        if (plan.runInNs() >= TimeUnit.MILLISECONDS.toNanos(1)) {
            group.run(load.lasting(plan.runInNs()));
        }
        final ThreadTimes before = group.times();
        final long startMs = System.currentTimeMillis();
        final LoadResult result = group.run(load);
        results.addCosts(group.times().since(before, Math.max(1, result.sent())));
        results.add(result, startMs);
        return result;
    }

    /** Stops every process that was started. A second call does nothing. */
    @Override
    public void close() {
        closed = true;
        final List<SubjectGroup> toClose = new ArrayList<>(all);
        all.clear();
        // Close in parallel, because each graceful shutdown takes seconds.
        toClose.parallelStream().forEach(CloseHelper::quietClose);
    }
}
