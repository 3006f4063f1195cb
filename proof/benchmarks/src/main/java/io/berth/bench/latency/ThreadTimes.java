package io.berth.bench.latency;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The CPU time and context switches that the living threads of some processes have had so far.
 * Their differences vary less than latencies do. A system without /proc reports no threads.
 */
public final class ThreadTimes {
    /** Follows the name of a process for its JIT compilers, which are counted apart. */
    public static final String COMPILERS = " compilers";

    private final Map<Path, Sample> threads = new HashMap<>();

    /** What one operation costs. */
    public record Cost(double cpuUs, double switches) {
        public static final Cost NONE = new Cost(0, 0);

        public Cost plus(final Cost other) {
            return new Cost(cpuUs + other.cpuUs, switches + other.switches);
        }
    }

    private record Sample(String name, long cpuNs, long switches) {}

    /** Reads a process's threads. Processes with the same name are added up. */
    public void add(final String name, final ProcessHandle process) {
        add(name, Path.of("/proc", Long.toString(process.pid())));
    }

    void add(final String name, final Path process) {
        try (Stream<Path> all = Files.list(process.resolve("task"))) {
            all.forEach(thread -> addThread(name, thread));
        } catch (final IOException | UncheckedIOException ignored) {
            // The process has exited.
        }
    }

    private void addThread(final String name, final Path thread) {
        try {
            final boolean compiles = Files.readString(thread.resolve("comm")).contains(" Compiler");
            final String[] fields =
                    Files.readString(thread.resolve("schedstat")).strip().split(" ");
            threads.put(
                    thread,
                    new Sample(
                            compiles ? name + COMPILERS : name,
                            Long.parseLong(fields[0]),
                            Long.parseLong(fields[2])));
        } catch (final IOException | NumberFormatException ignored) {
            // The thread has exited.
        }
    }

    long compilerNs() {
        return threads.values().stream()
                .filter(thread -> thread.name.endsWith(COMPILERS))
                .mapToLong(Sample::cpuNs)
                .sum();
    }

    /** Returns, by name, the cost of one of the operations since an earlier reading. */
    public Map<String, Cost> since(final ThreadTimes earlier, final double operations) {
        final Map<String, Cost> costs = new TreeMap<>();
        threads.forEach(
                (thread, now) -> {
                    final Sample before =
                            earlier.threads.getOrDefault(thread, new Sample(now.name, 0, 0));
                    costs.merge(
                            now.name,
                            new Cost(
                                    (now.cpuNs - before.cpuNs) / 1e3 / operations,
                                    (now.switches - before.switches) / operations),
                            Cost::plus);
                });
        return costs;
    }

    /** Returns the medians of several turns, by name. */
    public static Map<String, Cost> medians(final List<Map<String, Cost>> turns) {
        final Map<String, Cost> medians = new TreeMap<>();
        for (final String name :
                turns.stream().flatMap(turn -> turn.keySet().stream()).distinct().toList()) {
            final List<Cost> costs =
                    turns.stream().map(turn -> turn.getOrDefault(name, Cost.NONE)).toList();
            medians.put(
                    name,
                    new Cost(
                            PairedRatio.medianOf(costs.stream().mapToDouble(Cost::cpuUs)),
                            PairedRatio.medianOf(costs.stream().mapToDouble(Cost::switches))));
        }
        return medians;
    }
}
