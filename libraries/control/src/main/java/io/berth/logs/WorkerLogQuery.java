package io.berth.logs;

import java.util.List;
import java.util.Map;

/**
 * A {@link LogQuery} as forwarded to workers, which identify functions by ID instead of tenant.
 *
 * @param versions function IDs by published version number; 0 stands for $LATEST.
 */
public record WorkerLogQuery(
        String function, Map<Integer, Long> versions, String call, long afterMs, int lines) {
    /**
     * One worker's part of a {@link LogPage}.
     *
     * @param untilMs the worker's next cursor: lines logged later have newer timestamps.
     */
    public record Answer(List<LogLine> lines, boolean cut, long untilMs) {}
}
