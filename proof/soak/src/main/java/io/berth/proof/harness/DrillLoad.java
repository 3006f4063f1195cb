package io.berth.proof.harness;

import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.CallLog;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadSchedule;
import io.berth.proof.load.LoadTally;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A background load that keeps every finished call for later queries. */
public final class DrillLoad extends BackgroundLoad {
    private final CallLog calls;

    DrillLoad(
            final LoadSchedule schedule,
            final ClientLoadTarget target,
            final Duration deadline,
            final CallLog calls) {
        super(schedule, target, deadline, calls);
        this.calls = calls;
    }

    /** Waits until {@code count} more calls finish, or throws {@link Failure} on timeout. */
    public void awaitMoreEnds(final int count) {
        awaitMoreEnds(count, Harness.LIMIT);
    }

    /** The calls that have ended. */
    public CallLog calls() {
        return calls;
    }

    /** Returns the counts and latencies of all finished calls. */
    public LoadTally tally() {
        return calls.tally(call -> true);
    }

    /** Returns the tally of finished calls that were due in a {@link System#nanoTime()} window. */
    public LoadTally tally(final long fromNs, final long toNs) {
        return calls.tally(call -> call.startedIn(fromNs, toNs));
    }

    public long longestGapMs(final long fromNs, final long toNs) {
        return calls.longestGapMs(fromNs, toNs);
    }

    /** The longest time from the intended start of a call to its end, in milliseconds. */
    public long longestCallMs() {
        return TimeUnit.NANOSECONDS.toMillis(
                calls.all().stream().mapToLong(LoadCall::lengthNs).max().orElse(0));
    }
}
