package io.berth.logs;

import java.util.List;
import java.util.Map;

/**
 * A {@link LogQuery} as a node passes it on. Workers know no tenants: ids tell functions apart.
 *
 * @param versions ids by the number of the published version; 0 is the function itself.
 */
public record WorkerLogQuery(
        String function, Map<Integer, Long> versions, String call, long afterMs, int lines) {
    /**
     * One worker's part of a {@link LogPage}.
     *
     * @param untilMs all later lines are younger than this.
     */
    public record Answer(List<LogLine> lines, boolean cut, long untilMs) {}
}
