package io.berth.bench;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * One benchmark's result at one fleet size, as medians over the iterations.
 *
 * @param sandboxes the size of the fleet.
 * @param access the distribution of calls over functions, such as {@code uniform} or {@code zipf}.
 * @param leastNsPerOp the time per operation in the fastest iteration.
 * @param cpuNsPerOp the CPU time per operation, which other processes do not inflate; NaN if an
 *     iteration is a single operation, too short for the CPU clock.
 * @param bytesPerOp the bytes allocated per operation.
 */
public record BenchResult(
        String name,
        int sandboxes,
        String access,
        double nsPerOp,
        double leastNsPerOp,
        double cpuNsPerOp,
        double bytesPerOp) {
    private static final double TENTH = 10.0;
    private static final double HUNDREDTH = 100.0;

    /** Returns the fields for the JSON report. */
    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("name", name);
        map.put("sandboxes", sandboxes);
        map.put("access", access);
        map.put("nsPerOp", Math.round(nsPerOp * TENTH) / TENTH);
        map.put("leastNsPerOp", Math.round(leastNsPerOp * TENTH) / TENTH);
        map.put(
                "cpuNsPerOp",
                Double.isNaN(cpuNsPerOp) ? null : Math.round(cpuNsPerOp * TENTH) / TENTH);
        map.put("bytesPerOp", Math.round(bytesPerOp * HUNDREDTH) / HUNDREDTH);
        return map;
    }
}
