package io.berth.registry.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.control.ControlException;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DepartureTest {
    private static final Departure HOST = Departure.of("10.0.0.1");

    private final AccessList list =
            AccessList.OPEN
                    .add(grant("operator-10.0.0.1", KeyRole.OPERATOR))
                    .add(grant("operator-10.0.0.1-ada", KeyRole.OPERATOR))
                    .add(grant("operator-10.0.0.11", KeyRole.OPERATOR))
                    .add(grant("worker-10.0.0.1", KeyRole.WORKER))
                    .add(grant("worker-10.0.0.11", KeyRole.WORKER))
                    .add(grant("front-end-10.0.0.1", KeyRole.OWNER))
                    .require(true);

    private static Grant grant(final String name, final KeyRole role) {
        final PublicKey key = Identity.generate().publicKey();
        return role == KeyRole.OWNER || role == KeyRole.CALLER
                ? Grant.of(name, key, role, Grant.ALL_TENANTS)
                : Grant.of(name, key, role);
    }

    private static void assertRefused(final String reason, final Executable step) {
        final String message = assertThrows(ControlException.class, step).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void shouldRevokeTheKeysOfTheHostAndOfItsUsersOnce() throws ControlException {
        final KeyPlan first = HOST.plan(list, null);
        HOST.requireJoined(first.result());

        assertEquals(
                new Departure.Keys(
                        List.of(
                                "worker-10.0.0.1",
                                "front-end-10.0.0.1",
                                "operator-10.0.0.1",
                                "operator-10.0.0.1-ada"),
                        List.of()),
                HOST.keysOf(first));
        assertEquals(List.of(), HOST.plan(first.result(), null).orders());
        assertEquals(
                List.of(true, false),
                List.of(HOST.hasFrontEnd(list), HOST.hasFrontEnd(first.result())));
    }

    @Test
    void shouldNameTheOperatorsThatTheCallerNeedsOrMayNotRevoke() throws ControlException {
        final String ada = "operator-10.0.0.1-ada";
        final Departure worker = Departure.ofKey(list.current("worker-10.0.0.1"));

        assertEquals(List.of(ada), HOST.keysOf(HOST.plan(list, list.current(ada).key())).kept());
        assertEquals(
                new Departure.Keys(List.of("worker-10.0.0.1"), List.of("operator-10.0.0.1", ada)),
                worker.keysOf(worker.plan(list, null)));
    }

    @Test
    void shouldNotRevokeTheLastOperator() {
        final AccessList alone =
                list.withdraw("operator-10.0.0.1-ada", false).withdraw("operator-10.0.0.11", false);

        assertRefused("no operator would have access", () -> HOST.plan(alone, null));
        assertRefused(
                "no operator would have access",
                () -> HOST.plan(alone, alone.current("operator-10.0.0.1").key()));
    }

    @Test
    void shouldRefuseAnUnknownHostAndTheHostOfANode() throws ControlException {
        HOST.requireNoNode("0=10.0.0.11:20110");

        assertRefused(
                "has joined from 10.0.0.2", () -> Departure.of("10.0.0.2").requireJoined(list));
        assertRefused(
                "one of the cluster's nodes",
                () -> HOST.requireNoNode("0=10.0.0.11:20110,1=10.0.0.1:20110"));
    }

    @ParameterizedTest
    @CsvSource({
        "worker-10.0.0.4, WORKER, 10.0.0.4, WORKER",
        "front-end-10.0.0.4, OWNER, 10.0.0.4, FRONT_END",
        "worker-fd00.0.0.0.0.0.0.4, WORKER, [fd00:0:0:0:0:0:0:4], WORKER"
    })
    void shouldLetAKeyEndOnlyItsOwnRole(
            final String name, final KeyRole role, final String host, final HostRole own)
            throws ControlException {
        assertEquals(new Departure(host, Set.of(own)), Departure.ofKey(grant(name, role)));
    }

    @ParameterizedTest
    @CsvSource({
        "front-end, OWNER",
        "worker-blue, WORKER",
        "worker-10.0.0.4, OWNER",
        "front-end-10.0.0.4, WORKER",
        "front-end-10.0.0.4, CALLER"
    })
    void shouldRefuseAKeyThatNoHostHasJoinedWith(final String name, final KeyRole role) {
        assertRefused("not one that 'berth join' gave", () -> Departure.ofKey(grant(name, role)));
    }
}
