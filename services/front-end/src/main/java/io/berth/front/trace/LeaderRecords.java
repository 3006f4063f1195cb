package io.berth.front.trace;

import io.berth.client.CallId;
import io.berth.client.ExplainedCall;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Asks the leader why traced calls waited. Each question is an entry in the Raft log, so there are
 * few of them, and none for a while after a failure. Not thread-safe.
 */
final class LeaderRecords {
    static final int MAX_A_SECOND = 20;

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long AFTER_FAILURE_NS = TimeUnit.SECONDS.toNanos(30);

    private final Function<CallId, ExplainedCall> leader;
    private final LongSupplier clock;
    private long nextPeriodNs;
    private int left;

    LeaderRecords(final Function<CallId, ExplainedCall> leader, final LongSupplier clock) {
        this.leader = leader;
        this.clock = clock;
        nextPeriodNs = clock.getAsLong();
    }

    /** Returns the call's record, or null if it is not needed or not available. May block. */
    ExplainedCall find(final CallFacts facts) {
        if (facts == null || !facts.waitedInBalancer()) {
            return null;
        }
        final long askedNs = clock.getAsLong();
        if (askedNs - nextPeriodNs >= 0) {
            nextPeriodNs = askedNs + SECOND_NS;
            left = MAX_A_SECOND;
        }
        if (left == 0) {
            return null;
        }
        left--;
        try {
            final ExplainedCall record = leader.apply(CallId.of(facts.invocationId()));
            // A slow leader gets no more questions now, since each of them holds up the export.
            if (clock.getAsLong() - nextPeriodNs >= 0) {
                rest(SECOND_NS);
            }
            return record;
        } catch (final RuntimeException unreachable) {
            rest(AFTER_FAILURE_NS);
            return null;
        }
    }

    private void rest(final long durationNs) {
        left = 0;
        nextPeriodNs = clock.getAsLong() + durationNs;
    }
}
