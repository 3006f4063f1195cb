package io.berth.node.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.control.ControlException;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuditRouteTest {
    private static final PublicKey KEY = Identity.generate().publicKey();

    @Test
    void shouldShowAnOwnerOnlyItsTenantsAndCallersAndWorkersNothing() throws ControlException {
        final Grant owner = Grant.of("bob", KEY, KeyRole.OWNER, "shop", "mill");
        assertEquals(List.of("mill", "shop"), seen(owner, ""));
        assertEquals(List.of("shop"), seen(owner, "shop"));
        assertThrows(ControlException.class, () -> seen(owner, "bank"));
        assertThrows(
                ControlException.class,
                () -> seen(Grant.of("c", KEY, KeyRole.CALLER, "shop"), "shop"));
        assertThrows(ControlException.class, () -> seen(Grant.of("w", KEY, KeyRole.WORKER), ""));
        assertEquals(
                List.of("", "bank", "mill", "shop"),
                seen(Grant.of("ann", KEY, KeyRole.OPERATOR), ""));
    }

    private static List<String> seen(final Grant reader, final String asked)
            throws ControlException {
        return Stream.of("", "bank", "mill", "shop")
                .filter(AuditRoute.visible(reader, asked))
                .toList();
    }
}
