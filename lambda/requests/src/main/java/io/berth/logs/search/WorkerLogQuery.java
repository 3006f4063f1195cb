package io.berth.logs.search;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.berth.logs.LogLine;
import java.util.List;
import java.util.Map;

/**
 * A {@link LogQuery} as forwarded to workers, which identify functions by ID instead of tenant.
 *
 * @param versions function IDs by published version number; 0 stands for $LATEST.
 */
public record WorkerLogQuery(
        String function,
        Map<Integer, Long> versions,
        String call,
        long afterMs,
        int lines,
        @JsonSetter(nulls = Nulls.AS_EMPTY) String text,
        @JsonSetter(nulls = Nulls.AS_EMPTY) String level) {
    /**
     * One worker's part of a {@link LogPage}.
     *
     * @param untilMs the worker's next cursor: lines logged later have newer timestamps.
     * @param filtered whether the worker has applied the selection. Readers of release 0.5
     *     otherwise repeat it.
     */
    public record Answer(List<LogLine> lines, boolean cut, long untilMs, boolean filtered) {}

    /** Returns the messages that are wanted. */
    public LogSelection selection() {
        return LogSelection.of(text, level);
    }
}
