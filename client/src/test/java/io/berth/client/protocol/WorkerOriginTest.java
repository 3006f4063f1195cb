package io.berth.client.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.RunEnd;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A worker that guesses the numbers of another worker's run has no effect on it. */
class WorkerOriginTest {
    private static final WorkerOrigin PLACED = (endpoint, name) -> endpoint.equals("10.0.0.1:9000");
    private static final WorkerOrigin OTHER = (endpoint, name) -> endpoint.equals("10.0.0.2:9000");

    @Test
    void shouldTakeAnOutcomeOnlyFromThePlacedWorker() {
        final ClientWorld world = ClientWorld.ready();
        world.invokePlaced("a");

        world.peers.arriveOn(OTHER);
        world.refused(0, 1, 100, RefuseReason.REVOKED);
        world.result(0, 1, 100, RunEnd.FAILED, "forged");
        assertEquals(List.of(), world.out.ends);
        assertEquals(List.of(), world.out.take());

        world.peers.arriveOn(PLACED);
        world.result(0, 1, 100, RunEnd.COMPLETED, "done");
        world.assertEnd(ClientEnd.RAN, EndReason.NONE);
    }

    @Test
    void shouldNotRunACallAgainBecauseAnotherWorkerRefusesItsBooking() {
        final ClientWorld world = ClientWorld.booking(4);
        world.book();
        world.invoke("b");
        world.out.take();

        world.peers.arriveOn(OTHER);
        world.bookingRefused(1, 2, 100, 1);
        world.protocol.poll(world.now);

        assertEquals(List.of(), world.out.take());
    }
}
