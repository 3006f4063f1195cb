package io.berth.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.protocol.KeyRole;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class AccessListTest {
    private static final Grant OPERATOR = Grant.of("ann", key(1), KeyRole.OPERATOR);
    private static final AccessList CLOSED =
            AccessList.OPEN
                    .add(OPERATOR)
                    .add(Grant.of("shop", key(2), KeyRole.CALLER, "a"))
                    .require(true);

    private static PublicKey key(final int number) {
        return PublicKey.of(ByteBuffer.allocate(PublicKey.LENGTH).putInt(number).array());
    }

    private static void refused(final String why, final Executable change) {
        final String said = assertThrows(IllegalArgumentException.class, change).getMessage();
        assertTrue(said.contains(why), said);
    }

    @Test
    void shouldNeverLockTheLastOperatorOut() {
        refused("no operator", () -> AccessList.OPEN.enrol(0, key(9)).require(true));
        refused("no operator", () -> CLOSED.withdraw("ann", false));
        refused("no operator", () -> CLOSED.add(Grant.of("ann", key(1), KeyRole.WORKER)));
    }

    @Test
    void shouldCountAReplacedKeyUntilItIsWithdrawnAndNeverAgain() {
        final AccessList rotated = CLOSED.rotate("shop", key(3));
        assertNull(rotated.refusal(key(2)));
        final AccessList after = rotated.withdraw("shop", true);
        assertEquals(Grant.of("shop", key(3), KeyRole.CALLER, "a"), after.current("shop"));
        assertEquals(Refusal.WITHDRAWN_KEY, after.require(false).refusal(key(2)));
        refused("revoked", () -> after.rotate("shop", key(2)));
    }

    @Test
    void shouldChangeNothingByARepeat() {
        for (final KeyOrder order :
                List.of(
                        KeyOrder.add(Grant.of("w", key(4), KeyRole.WORKER)),
                        KeyOrder.rotate("shop", key(3)),
                        KeyOrder.withdraw("shop", false))) {
            final AccessList once = order.applyTo(CLOSED);
            assertNotEquals(CLOSED.grants(), once.grants());
            assertEquals(once.grants(), order.applyTo(once).grants());
        }
    }

    @Test
    void shouldKeepHoldersAndNodesApart() {
        refused("another key", () -> CLOSED.add(Grant.of("ann", key(5), KeyRole.OPERATOR)));
        refused("belongs to ann", () -> CLOSED.add(Grant.of("bob", key(1), KeyRole.OPERATOR)));
        refused("nodes", () -> CLOSED.add(Grant.of("n", key(5), KeyRole.NODE)));
        assertEquals(Refusal.UNKNOWN_KEY, CLOSED.enrol(0, key(5)).enrol(0, key(6)).refusal(key(5)));
    }

    @Test
    void shouldMakeRoomByForgettingAWithdrawnKey() {
        final AccessList full =
                new AccessList(
                        IntStream.range(10, 10 + AccessList.MAX_KEYS)
                                .mapToObj(i -> Grant.of("w" + i, key(i), KeyRole.WORKER))
                                .toList(),
                        false);
        refused("at most", () -> full.add(OPERATOR));
        assertEquals(
                AccessList.MAX_KEYS, full.withdraw("w10", false).add(OPERATOR).grants().size());
    }

    @Test
    void shouldComeBackFromPagesOfAtMostOneKib() {
        AccessList list = CLOSED;
        for (int i = 10; i < 40; i++) {
            list =
                    list.add(
                            Grant.of(
                                    "é".repeat(31) + i,
                                    key(i),
                                    KeyRole.OWNER,
                                    IntStream.rangeClosed(0, i % 8)
                                            .mapToObj(t -> "ü".repeat(31) + t)
                                            .toArray(String[]::new)));
        }
        AccessList read = AccessList.OPEN;
        for (final byte[] page : KeyPages.of(list)) {
            assertTrue(page.length <= 1024);
            read = KeyPages.append(read, KeyPages.decoder(new UnsafeBuffer(page), 0));
        }
        assertEquals(list.grants(), read.grants());
        assertTrue(read.isRequired());
    }
}
