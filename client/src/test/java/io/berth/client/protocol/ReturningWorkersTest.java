package io.berth.client.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.RejectReason;
import java.util.List;
import org.junit.jupiter.api.Test;

/** After a restart of all nodes, a client may open its new session before any worker does. */
class ReturningWorkersTest {
    private static final int MAX_ATTEMPTS = ClientSettings.defaults().maxAttempts();
    private static final int PAUSE_MS = 400;

    private final ClientWorld world = new ClientWorld().connect().welcome(1);
    private long sequence = 1;

    @Test
    void shouldRunACallOnceTheWorkersAreBack() {
        replaceSession();
        world.invoke("a");
        for (int i = 0; i < 2 * MAX_ATTEMPTS; i++) {
            reject(0);
        }
        assertEquals(List.of(), world.out.ends);
        world.placed(0, sequence, 100);
        world.result(0, sequence, 100, RunEnd.COMPLETED, "done");
        assertEquals(ClientEnd.RAN, world.onlyEnd().end());
    }

    @Test
    void shouldRejectACallIfNoWorkerReturnsWithinFiveSeconds() {
        replaceSession();
        world.invoke("a");
        assertEquals(5_000 / PAUSE_MS + 1 + MAX_ATTEMPTS, rejectionsUntilTheEnd(0));
    }

    @Test
    void shouldNotWaitForWorkersIfOneHasFreeMemory() {
        replaceSession();
        world.invoke("a");
        assertEquals(MAX_ATTEMPTS, rejectionsUntilTheEnd(64));
    }

    @Test
    void shouldNotWaitForWorkersInTheFirstSession() {
        world.invoke("a");
        assertEquals(MAX_ATTEMPTS, rejectionsUntilTheEnd(0));
    }

    private void replaceSession() {
        world.protocol.onSessionLost(world.now);
        world.term++;
        world.connect().welcome(1);
    }

    private long rejectionsUntilTheEnd(final int freeMb) {
        while (world.out.ends.isEmpty()) {
            reject(freeMb);
        }
        assertEquals(EndReason.NO_CAPACITY, world.onlyEnd().reason());
        return sequence - 1;
    }

    private void reject(final int freeMb) {
        world.peers.onRejected(
                world.now,
                world.term,
                world.egress++,
                world.clientId,
                0,
                sequence++,
                100 * ClientWorld.MS,
                RejectReason.NO_CAPACITY,
                RejectReason.NONE,
                0,
                128,
                freeMb);
        world.pass(PAUSE_MS);
    }
}
