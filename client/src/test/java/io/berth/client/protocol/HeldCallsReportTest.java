package io.berth.client.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.schemas.payload.RunEnd;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldCallsReportTest {
    private final ClientWorld world = ClientWorld.booking(4);

    @Test
    void shouldSayNothingWhileNoCallIsHeld() {
        world.book();
        world.invoke("runs");
        world.invoke("has a request");
        world.pass(5_000);
        assertEquals(List.of(), world.out.heldCalls);
    }

    @Test
    void shouldTellOnceASecondAndOnceThatNoneIsLeft() {
        world.book();
        world.invoke("runs");
        world.invoke("b");
        world.waiting(2, 1);
        world.result(1, 2, 100, RunEnd.COMPLETED, "");
        final long held = world.invoke("held");
        world.pass(3_500);
        assertEquals(List.of(1L, 1L, 1L), world.out.heldCalls);

        world.protocol.cancel(world.now, held);
        world.pass(5_000);
        assertEquals(List.of(1L, 1L, 1L, 0L), world.out.heldCalls);
    }
}
