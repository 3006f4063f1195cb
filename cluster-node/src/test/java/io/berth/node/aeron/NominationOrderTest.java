package io.berth.node.aeron;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class NominationOrderTest {
    @Test
    void shouldKeepTheWaitsOfTwoNodesApart() {
        for (int members = 3; members <= 7; members += 2) {
            for (int place = 0; place < members; place++) {
                final NominationOrder order = new NominationOrder(place, members);
                for (int i = 0; i < 1_000; i++) {
                    final double share = order.nextDouble() * members;
                    assertTrue(share >= place && share < place + 0.25, share + " of " + place);
                }
            }
        }
    }

    @Test
    void shouldNotWaitForAMemberThatHasEnded() {
        final NominationOrder order = new NominationOrder(1, 3);

        order.onExit(2);
        assertTrue(order.nextDouble() * 3 >= 1);
        order.onExit(0);
        assertTrue(order.nextDouble() * 3 < 0.25);
    }
}
