package io.berth.proof.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.schemas.protocol.PlacementKind;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LoadTallyTest {
    private static final long MS = 1_000_000L;

    private final LoadTally tally = new LoadTally();

    @Test
    void shouldTellTheEndsApart() {
        end(ClientEnd.RAN, EndReason.NONE);
        end(ClientEnd.RAN, EndReason.TIMED_OUT);
        end(ClientEnd.NOT_RUN, EndReason.QUEUE_FULL);
        end(ClientEnd.NOT_RUN, EndReason.QUEUE_FULL);
        end(ClientEnd.NOT_RUN, EndReason.DEADLINE);
        end(ClientEnd.NOT_RUN, EndReason.WORKER_LOST);
        end(ClientEnd.UNKNOWN, EndReason.DEADLINE);

        assertEquals(7, tally.ended());
        assertEquals(1, tally.completed());
        assertEquals(1, tally.functionErrors());
        assertEquals(2, tally.lostEnds());
        assertEquals(3, tally.rejected());
        assertEquals(Map.of("QUEUE_FULL", 2, "DEADLINE", 1), tally.rejectedByReason());
    }

    @Test
    void shouldKeepWarmAndColdApart() {
        ran(0, PlacementKind.WARM, MS, 3 * MS);
        ran(1, PlacementKind.WARM, MS, 3 * MS);
        ran(2, PlacementKind.WARM, MS, 3 * MS);
        ran(3, PlacementKind.COLD, 40 * MS, 50 * MS);

        assertEquals(0.75, tally.warmRate());
        assertEquals(1, tally.placed(PlacementKind.COLD));
        assertEquals(3_000, tally.total(PlacementKind.WARM).maxUs(), 3);
        assertEquals(50_000, tally.total(PlacementKind.COLD).maxUs(), 50);
        assertEquals(40_000, tally.placement().maxUs(), 40);
        assertEquals(50_000, tally.total().maxUs(), 50);
    }

    private void ran(
            final int index, final PlacementKind kind, final long placedNs, final long endedNs) {
        tally.accept(
                new LoadCall(
                        index, ClientEnd.RAN, EndReason.NONE, kind, 0, placedNs, endedNs, 0, 0, 1));
    }

    private void end(final ClientEnd end, final EndReason reason) {
        tally.accept(
                new LoadCall(0, end, reason, PlacementKind.NONE, 0, LoadCall.NEVER, MS, 0, 0, 1));
    }
}
