package io.berth.proof.replay;

import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadSchedule;
import io.berth.proof.load.LoadTally;
import io.berth.schemas.protocol.PlacementKind;
import java.util.function.Consumer;

/** Collects the counts and latencies of a replay. Not thread safe. */
final class ReplayTally implements Consumer<LoadCall> {
    private final LoadSchedule schedule;
    private final ReplayMinutes minutes;
    private final LoadTally ends = new LoadTally();
    private final LatencySummary overhead = new LatencySummary();

    ReplayTally(final LoadSchedule schedule, final ReplayMinutes minutes) {
        this.schedule = schedule;
        this.minutes = minutes;
    }

    @Override
    public void accept(final LoadCall call) {
        ends.accept(call);
        if (call.isPlaced()) {
            minutes.placed(call.placedNs() - call.startNs(), call.kind() == PlacementKind.COLD);
        }
        if (call.isOk()) {
            overhead.record(call.lengthNs() - schedule.runNs(call.index()));
        }
        minutes.ended(call.isOk());
    }

    LoadTally ends() {
        return ends;
    }

    /**
     * Returns the total latencies minus the planned run times. Waits for sandboxes are included.
     */
    LatencySummary overhead() {
        return overhead;
    }

    ReplayMinutes minutes() {
        return minutes;
    }
}
