package io.berth.client.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.client.protocol.RequestSlot.Phase;
import org.junit.jupiter.api.Test;

class RequestSlotTest {
    @Test
    void shouldRefuseToRunARequestThatHasNoPlacement() {
        final RequestSlot slot = new RequestSlot(0);
        assertThrows(AssertionError.class, () -> slot.enter(Phase.PLACED));
        slot.enter(Phase.SENT);

        assertThrows(AssertionError.class, () -> slot.enter(Phase.RUN_SENT));

        assertEquals(Phase.SENT, slot.phase());
    }
}
