package io.berth.bench.latency;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The results of a side-by-side benchmark.
 *
 * @param settings a readable description of the run and of each subject.
 * @param results ordered by subject, then by load mode.
 * @param ratios comparisons of subjects that were measured in the same rounds.
 */
public record LatencyReport(
        Map<String, String> settings, List<ModeResults> results, List<ModeRatio> ratios) {
    private static final String ECHO = "echo";
    private static final String DECISION = "decision";
    private static final String INVOKE = "invoke";
    private static final String UDP = "udp";
    private static final String BOOKED = "booked";
    private static final List<String> OWN = List.of(UDP, ECHO, DECISION, INVOKE, BOOKED);

    /** Creates a report, and computes the ratios between comparable subjects. */
    static LatencyReport of(final Map<String, String> settings, final List<ModeResults> results) {
        final List<ModeRatio> ratios = new ArrayList<>();
        for (final ModeResults of : results) {
            for (final ModeResults to : results) {
                if (areCompared(of.subject(), to.subject())
                        && of.load().equals(to.load())
                        && of.turns() == to.turns()) {
                    ratios.add(ModeRatio.of(of, to));
                }
            }
        }
        return new LatencyReport(settings, List.copyOf(results), List.copyOf(ratios));
    }

    /**
     * Compares "decision" with "echo" and other systems, "invoke" with "decision", and "booked"
     * with "udp".
     */
    private static boolean areCompared(final String of, final String to) {
        return of.equals(DECISION) && (to.equals(ECHO) || !OWN.contains(to))
                || of.equals(INVOKE) && to.equals(DECISION)
                || of.equals(BOOKED) && to.equals(UDP);
    }

    /** Returns one subject's results in all modes. */
    public List<ModeResults> of(final String subject) {
        return results.stream().filter(result -> result.subject().equals(subject)).toList();
    }

    public Optional<ModeResults> find(final String subject, final Load load) {
        return of(subject).stream().filter(result -> result.load().equals(load)).findFirst();
    }

    /** Returns the JSON report's fields; "low" and "high" are the interval of the p50 ratio. */
    public Map<String, Object> toMap(final String machine) {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("machine", machine);
        map.put("settings", settings);
        map.put("results", results.stream().map(LatencyReport::toMap).toList());
        map.put("ratios", ratios.stream().map(LatencyReport::toMap).toList());
        return map;
    }

    private static Map<String, Object> toMap(final ModeResults result) {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("name", result.subject());
        map.put("mode", result.load().mode().label());
        map.put("ratePerS", result.load().ratePerS());
        map.put("p50Us", result.us(50));
        map.put("p99Us", result.us(99));
        map.put("p999Us", result.us(99.9));
        map.put("maxUs", result.maxUs());
        map.put("throughputPerS", result.throughputPerS());
        map.put("costs", result.costs());
        return map;
    }

    private static Map<String, Object> toMap(final ModeRatio ratio) {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("of", ratio.of());
        map.put("to", ratio.to());
        map.put("mode", ratio.load().mode().label());
        map.put("ratePerS", ratio.load().ratePerS());
        map.put("p50", ratio.p50().median());
        map.put("p99", ratio.p99().median());
        map.put("throughput", ratio.throughput().median());
        map.put("low", ratio.p50().low());
        map.put("high", ratio.p50().high());
        return map;
    }
}
