package io.berth.proof.demo;

import io.berth.proof.load.CallLog;
import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadCall;
import io.berth.schemas.protocol.PlacementKind;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * How long the replay's calls waited for a new sandbox. The replay begins in the middle of a day on
 * a cluster without any sandbox, so its first starts queue, and are reported apart.
 */
public record ColdStarts(LatencySummary opening, LatencySummary later) {
    static final int OPENING_S = 5;

    static ColdStarts of(final CallLog calls, final long startNs) {
        final ColdStarts starts = new ColdStarts(new LatencySummary(), new LatencySummary());
        for (final LoadCall call :
                calls.where(one -> one.isPlaced() && one.kind() == PlacementKind.COLD)) {
            final boolean isOpening =
                    call.startNs() - startNs < TimeUnit.SECONDS.toNanos(OPENING_S);
            (isOpening ? starts.opening : starts.later).record(call.placedNs() - call.startNs());
        }
        return starts;
    }

    Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("opening", opening.count());
        map.put("openingWaitUs", opening.toMap());
        map.put("later", later.count());
        map.put("laterWaitUs", later.toMap());
        return map;
    }
}
