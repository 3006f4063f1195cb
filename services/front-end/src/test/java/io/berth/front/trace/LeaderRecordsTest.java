package io.berth.front.trace;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.CallId;
import io.berth.client.ExplainedCall;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.front.http.LambdaError;
import io.berth.schemas.protocol.PlacementKind;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaderRecordsTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final LeaderRecords records = new LeaderRecords(this::respond, () -> this.nowNs);
    private long nowNs;
    private long responseNs;
    private boolean isDown;
    private int questions;

    private ExplainedCall respond(final CallId id) {
        questions++;
        nowNs += responseNs;
        if (isDown) {
            throw LambdaError.service("no leader");
        }
        return null;
    }

    private int questionsAboutManyCalls(final PlacementKind kind) {
        questions = 0;
        for (int i = 0; i < 100; i++) {
            records.find(
                    CallFacts.of(
                            0,
                            TracedRoutes.result(ClientEnd.RAN, EndReason.NONE, kind, SECOND_NS)));
        }
        return questions;
    }

    @Test
    void shouldAskOnlyAboutAFewCallsThatWaitedInTheBalancer() {
        assertEquals(0, questionsAboutManyCalls(PlacementKind.WARM));
        assertEquals(LeaderRecords.MAX_A_SECOND, questionsAboutManyCalls(PlacementKind.COLD));
        nowNs += SECOND_NS;
        assertEquals(LeaderRecords.MAX_A_SECOND, questionsAboutManyCalls(PlacementKind.QUEUED));
    }

    @Test
    void shouldNotLetASlowOrAbsentLeaderHoldUpEveryCall() {
        responseNs = 2 * SECOND_NS;
        assertEquals(1, questionsAboutManyCalls(PlacementKind.COLD));
        nowNs += SECOND_NS;
        isDown = true;
        assertEquals(1, questionsAboutManyCalls(PlacementKind.COLD));
        nowNs += 29 * SECOND_NS;
        assertEquals(0, questionsAboutManyCalls(PlacementKind.COLD));
        nowNs += SECOND_NS;
        assertEquals(1, questionsAboutManyCalls(PlacementKind.COLD));
    }
}
