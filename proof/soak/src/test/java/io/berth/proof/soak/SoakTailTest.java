package io.berth.proof.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadCall;
import io.berth.schemas.protocol.PlacementKind;
import java.time.Duration;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SoakTailTest {
    private static final long MS = 1_000_000;

    private final SoakTail tail = new SoakTail(Duration.ofMillis(50));
    private final LatencySummary all = new LatencySummary();

    @BeforeEach
    void addUsualCalls() {
        for (int i = 0; i < 100; i++) {
            call(PlacementKind.WARM, 10_000 + i, 0, 10);
        }
    }

    private void call(
            final PlacementKind kind,
            final long startMs,
            final long placementMs,
            final long lengthMs) {
        all.record(lengthMs * MS);
        tail.add(
                new LoadCall(
                        0,
                        ClientEnd.RAN,
                        EndReason.NONE,
                        kind,
                        startMs * MS,
                        (startMs + placementMs) * MS,
                        (startMs + lengthMs) * MS,
                        0,
                        0,
                        1));
    }

    private void pause(final TailCause cause, final long fromMs, final long toMs) {
        tail.pauses.add(cause, fromMs * MS, toMs * MS);
    }

    private String causes() {
        return tail.rows(all).stream()
                .map(row -> row.cause() + " " + row.calls())
                .collect(Collectors.joining(", "));
    }

    @Test
    void shouldNameOnlyACauseOfHalfTheDelay() {
        pause(TailCause.SNAPSHOT, 0, 49);
        call(PlacementKind.WARM, 0, 100, 110);
        pause(TailCause.STALL, 1_000, 1_025);
        pause(TailCause.STALL, 1_050, 1_075);
        call(PlacementKind.WARM, 1_000, 100, 110);
        call(PlacementKind.COLD, 2_000, 50, 110);
        call(PlacementKind.QUEUED, 3_000, 50, 110);
        call(PlacementKind.QUEUED, 4_000, 49, 110);

        assertEquals("STALL 1, COLD_START 1, QUEUE 1, UNKNOWN 2", causes());
    }

    @Test
    void shouldCountThePausesOfSeveralProcessesOnce() {
        pause(TailCause.COLLECTION, 0, 30);
        pause(TailCause.COLLECTION, 5, 35);
        call(PlacementKind.WARM, 0, 100, 110);

        assertEquals("UNKNOWN 1", causes());
    }

    @Test
    void shouldBlameAnElectionForItsBacklogButNotForLaterCalls() {
        pause(TailCause.ELECTION, 0, 200);
        call(PlacementKind.COLD, 10, 250, 260);
        call(PlacementKind.WARM, 220, 60, 70);
        call(PlacementKind.WARM, 280, 60, 70);

        assertEquals("ELECTION 2, UNKNOWN 1", causes());
    }

    @Test
    void shouldCountAllSlowCallsAlthoughItKeepsOnlyTheSlowest() {
        for (int i = 0; i < 12_000; i++) {
            call(PlacementKind.WARM, i, 0, 60);
        }

        assertEquals("UNKNOWN 10000", causes());
        assertEquals(12_000L, tail.toMap(all).get("calls"));
    }
}
