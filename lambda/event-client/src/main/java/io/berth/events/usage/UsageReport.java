package io.berth.events.usage;

import io.berth.events.wire.Ranges;
import java.util.List;
import java.util.UUID;

/**
 * Running totals of a meter, which counts the calls of one worker's or front end's process in one
 * hour. The store adds only what exceeds the totals that it has, so reports may be lost, repeated
 * or reordered.
 *
 * @param hourMs the start of the hour, in milliseconds since 1970.
 * @param takenMs when the worker took the totals.
 * @param totals only those that the store has not acknowledged yet.
 */
public record UsageReport(
        UUID meter, String worker, long hourMs, long takenMs, End end, List<Total> totals) {
    public static final int MAX_TOTALS = 500;

    /** What a front end calls itself. The store puts the name of the front end's key there. */
    public static final String FRONT_END = "front-end";

    /** A worker without calls reports this often, which shows that it is alive. */
    public static final long HEARTBEAT_MS = 30_000;

    /** The store forgets a meter after this time, and must then refuse its reports. */
    public static final long MAX_AGE_MS = 48 * UsageRow.HOUR_MS;

    /** Whether more reports of the meter will follow. */
    public enum End {
        RUNNING,
        /** The hour is over or the worker has stopped, and all calls are counted. */
        COMPLETE,
        /** The worker was killed, and its successor found the report on disk. */
        KILLED
    }

    /** The running total of all versions of a function. */
    public record Total(String tenant, String function, Usage usage) {
        public Total {
            Ranges.name("tenant", tenant, 1);
            Ranges.name("function", function, 1);
        }

        /** Returns an upper bound on its encoded size. */
        public int mostBytes() {
            return 160 + 3 * (tenant.length() + function.length());
        }
    }

    public UsageReport {
        Ranges.name("worker", worker, 1);
        if (hourMs < 0 || hourMs != UsageRow.hourOf(hourMs) || totals.size() > MAX_TOTALS) {
            throw new IllegalArgumentException(
                    "a usage report must have a whole hour and at most " + MAX_TOTALS + " totals");
        }
        totals = List.copyOf(totals);
    }

    public UsageReport with(final End newEnd, final List<Total> newTotals) {
        return new UsageReport(meter, worker, hourMs, takenMs, newEnd, newTotals);
    }
}
