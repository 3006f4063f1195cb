package io.berth.bench;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The results of the state machine benchmarks.
 *
 * @param results the time per operation of each JMH benchmark.
 * @param storms the time per log entry in each {@link Storm}.
 * @param stateSizes the state's memory use: one element, or none if it was not measured.
 */
public record HeartReport(
        BenchSettings settings,
        List<BenchResult> results,
        List<StormResult> storms,
        List<StateSizes> stateSizes) {

    /** Returns the fields for the JSON report. */
    public Map<String, Object> toMap(final String machine) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("machine", machine);
        report.put("jvmOptions", BenchJvm.options(settings.hugePages()));
        report.put("stormJvmOptions", BenchJvm.stormOptions(settings.hugePages()));
        report.put("sizes", settings.sizes());
        report.put("warmUpIterations", settings.warmUpIterations());
        report.put("iterations", settings.iterations());
        report.put("iterationMs", settings.iterationMs());
        report.put("repetitions", settings.repetitions());
        report.put("targets", Targets.of(this).stream().map(Target::toMap).toList());
        report.put("results", results.stream().map(BenchResult::toMap).toList());
        report.put("longestEntries", storms.stream().map(StormResult::toMap).toList());
        report.put("stateSizes", stateSizes.stream().map(StateSizes::toMap).toList());
        return report;
    }

    /** Returns the result of a benchmark at a fleet size, or null if there is none. */
    BenchResult find(final String name, final String access, final int sandboxes) {
        for (final BenchResult result : results) {
            if (result.name().equals(name)
                    && result.access().equals(access)
                    && result.sandboxes() == sandboxes) {
                return result;
            }
        }
        return null;
    }
}
