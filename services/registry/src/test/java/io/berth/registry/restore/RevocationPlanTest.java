package io.berth.registry.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.registry.join.Restoration;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import io.berth.wire.Refusal;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RevocationPlanTest {
    private static final Grant ANN = Grant.of("ann", newKey(), KeyRole.OPERATOR);
    private static final Grant BOB = Grant.of("bob", newKey(), KeyRole.OPERATOR);
    private static final Grant SHOP = Grant.of("shop", newKey(), KeyRole.OWNER, "blog", "shop");
    private static final AccessList BACKUP = AccessList.OPEN.add(ANN).add(SHOP).require(true);

    private static PublicKey newKey() {
        return Identity.generate().publicKey();
    }

    /** Also checks that a second node, or a repetition after a crash, finds nothing to do. */
    private static AccessList restore(
            final AccessList backup, final AccessList replaced, final String... revoked) {
        final AccessList result = new RevocationPlan(backup, replaced, Set.of(revoked)).result();
        assertEquals(List.of(), new RevocationPlan(result, replaced, Set.of(revoked)).orders());
        return result;
    }

    @Test
    void shouldKeepNeitherARevokedKeyNorOneThatWasAddedLater() {
        final AccessList list = restore(BACKUP, BACKUP.add(BOB).withdraw("shop", false));

        assertEquals(Refusal.WITHDRAWN_KEY, list.refusal(SHOP.key()));
        assertEquals(Refusal.UNKNOWN_KEY, list.refusal(BOB.key()));
        assertEquals(ANN, list.current("ann"));
    }

    @Test
    void shouldGiveAHolderTheKeyThatReplacedItsRevokedOne() {
        final PublicKey between = newKey();
        final PublicKey latest = newKey();

        final AccessList list =
                restore(
                        BACKUP,
                        BACKUP.rotate("ann", between).rotate("ann", latest).withdraw("ann", true));

        assertEquals(latest, list.current("ann").key());
        assertEquals(Refusal.WITHDRAWN_KEY, list.refusal(ANN.key()));
        assertEquals(Refusal.WITHDRAWN_KEY, list.refusal(between));
    }

    @Test
    void shouldNarrowRightsButNotWidenThem() {
        final Grant narrow = Grant.of("shop", SHOP.key(), KeyRole.CALLER, "shop");
        final Grant wide = Grant.of("shop", SHOP.key(), KeyRole.OWNER, Grant.ALL_TENANTS);

        assertEquals(narrow, restore(BACKUP, BACKUP.add(narrow)).current("shop"));
        assertEquals(SHOP, restore(BACKUP, BACKUP.add(wide)).current("shop"));
    }

    @Test
    void shouldAdmitTheNewerOperatorsIfNoneOfTheBackupIsLeft() {
        final Grant demoted = Grant.of("ann", ANN.key(), KeyRole.CALLER, "shop");

        assertEquals(BOB, restore(BACKUP, BACKUP.add(BOB).withdraw("ann", false)).current("bob"));
        assertEquals(
                List.of(demoted, SHOP, BOB),
                restore(BACKUP, BACKUP.add(BOB).add(demoted)).grants());
    }

    @Test
    void shouldRevokeEvenTheLastOperatorAndAReplacedNode() {
        final PublicKey node = newKey();

        final AccessList list =
                restore(
                        BACKUP.enrol(2, node),
                        AccessList.OPEN,
                        ANN.key().toString(),
                        node.toString());

        assertEquals(Refusal.WITHDRAWN_KEY, list.refusal(ANN.key()));
        assertNull(list.find(node));
        assertNotNull(list.current(Restoration.PLACEHOLDER));
    }

    @Test
    void shouldStillRequireKeysAndKeepThoseThatAreThenNeeded() {
        final AccessList list = restore(AccessList.OPEN, BACKUP);

        assertTrue(list.isRequired());
        assertEquals(List.of(ANN, SHOP), list.grants());
    }
}
