package io.berth.registry.join;

import static io.berth.registry.join.TokenLedgerTest.host;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.control.ControlException;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.KeyOrder;
import io.berth.wire.NameText;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyPlanTest {
    private final Applicant first = host("10.0.0.1", "", HostRole.NODE);

    private AccessList founded() throws ControlException {
        return new KeyPlan(AccessList.OPEN).admit(first, false).result().require(true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "10.0.0.9", "[fd00:0:0:0:0:0:0:9]"})
    void shouldLeaveOnlyTheNewKeysWhereverAReplacementWasInterrupted(final String address)
            throws ControlException {
        final Applicant next = host(address, "10.0.0.1", HostRole.NODE);
        AccessList list = founded();
        for (final KeyOrder order : new KeyPlan(list).admit(next, true).orders()) {
            list = order.applyTo(list);
            final KeyPlan repeat = new KeyPlan(list).admit(next, true);

            assertEquals(
                    next.grants(),
                    repeat.result().grants().stream()
                            .filter(grant -> !grant.isWithdrawn())
                            .toList());
            assertEquals(address, repeat.frontEnd(Set.of()));
        }
        final KeyPlan end = new KeyPlan(list);
        assertTrue(
                assertThrows(ControlException.class, () -> end.admit(first, false))
                        .getMessage()
                        .contains("was revoked"));
    }

    @Test
    void shouldPreferAConnectedFrontEndToTheOneThatJoinedLast() throws ControlException {
        final KeyPlan plan =
                new KeyPlan(founded()).admit(host("10.0.0.2", "", HostRole.FRONT_END), false);

        assertEquals("10.0.0.2", plan.frontEnd(Set.of()));
        assertEquals("10.0.0.1", plan.frontEnd(Set.of("front-end-10.0.0.1")));
    }

    @Test
    void shouldNotLetAHostTakeTheNameOfAnother() throws ControlException {
        final KeyPlan plan = new KeyPlan(founded());

        assertTrue(
                assertThrows(
                                ControlException.class,
                                () -> plan.admit(host("10.0.0.1", "", HostRole.WORKER), false))
                        .getMessage()
                        .contains("berth keys withdraw worker-10.0.0.1"));
        assertEquals(List.of(), plan.admit(first, false).orders());
    }

    @Test
    void shouldGiveAFrontEndEveryTenantButNotTheClustersDocument() throws ControlException {
        final Grant frontEnd = founded().current("front-end-10.0.0.1");

        assertTrue(frontEnd.covers("shop"));
        assertFalse(frontEnd.covers(NameText.CLUSTER_TENANT));
        assertFalse(frontEnd.mayDoEverything());
    }
}
