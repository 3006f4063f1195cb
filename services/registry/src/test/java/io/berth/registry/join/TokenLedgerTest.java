package io.berth.registry.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.json.Json;
import io.berth.registry.join.JoinMessages.Application;
import io.berth.wire.Identity;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TokenLedgerTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final Instant END = NOW.plusSeconds(60);

    private final ObjectNode section = Json.object();
    private final TokenLedger ledger = new TokenLedger(section, NOW);

    static Applicant host(final String address, final String replaces, final HostRole role) {
        return Applicant.of(
                address,
                "",
                replaces,
                role.granted().stream()
                        .collect(Collectors.toMap(one -> one, one -> Identity.generate())));
    }

    private static JoinToken token() {
        return JoinToken.create(HostRole.WORKER, "00".repeat(32), "10.0.0.1:20110");
    }

    private String add(final int uses) throws IOException {
        final JoinToken token = token();
        ledger.add(token.stored(END, uses));
        return token.secret();
    }

    private void assertRefused(
            final String cause, final Instant time, final String secret, final Applicant host) {
        final ObjectNode before = section.deepCopy();
        final String reason =
                assertThrows(
                                ControlException.class,
                                () -> new TokenLedger(section, time).spend(secret, host))
                        .getMessage();
        assertTrue(reason.contains(cause), reason);
        assertEquals(before, section);
    }

    @Test
    void shouldRefuseWithTheCauseAndChangeNothing() throws IOException {
        final String secret = add(1);
        final Applicant worker = host("10.0.0.4", "", HostRole.WORKER);

        assertRefused("does not know the token", NOW, token().secret(), worker);
        assertRefused("expired at 2030-01-01T00:01:00Z", END, secret, worker);
        for (final HostRole role : List.of(HostRole.NODE, HostRole.FRONT_END, HostRole.OPERATOR)) {
            assertRefused("has only the role worker", NOW, secret, host("10.0.0.4", "", role));
        }
        ledger.spend(secret, worker);
        assertRefused("is used up", NOW, secret, host("10.0.0.4", "", HostRole.WORKER));
        assertRefused("is used up", NOW, secret, new Applicant("10.0.0.5", "", "", worker.keys()));
        assertFalse(section.toString().contains(secret));
    }

    @Test
    void shouldLetAHostRepeatUntilTheTokenIsDeleted() throws IOException {
        final String secret = add(2);
        final Applicant worker = host("10.0.0.4", "", HostRole.WORKER);
        final StoredToken unused = ledger.all().get(0);
        assertNotNull(ledger.spend(secret, worker));
        ledger.add(unused);

        assertNull(new TokenLedger(section, END).spend(secret, worker));
        assertEquals(List.of(worker.id()), ledger.all().get(0).usedBy());
        assertTrue(ledger.delete(unused.id()));
        assertRefused("was deleted", NOW, secret, worker);
    }

    @Test
    void shouldMakeRoomOnlyByForgettingExpiredTokens() throws IOException {
        add(1_000);
        add(1_000);
        assertEquals(
                ControlException.FULL, assertThrows(ControlException.class, () -> add(1)).status());

        new TokenLedger(section, END.plusSeconds(1)).add(token().stored(END.plusSeconds(60), 1));

        assertEquals(List.of(1_000, 1), ledger.all().stream().map(StoredToken::uses).toList());
    }

    @Test
    void shouldRefuseARepeatBySomeoneWhoKnowsOnlyThePublicKeys() throws IOException {
        final Map<HostRole, Identity> keys = Map.of(HostRole.FRONT_END, Identity.generate());
        final Applicant host = Applicant.of("10.0.0.4", "", "", keys);

        ControlJson.read(Json.bytes(Application.of(token(), host, keys)), Application.class)
                .verify();
        assertThrows(
                ControlException.class,
                Application.of(token(), host, Map.of(HostRole.FRONT_END, Identity.generate()))
                        ::verify);
        assertThrows(ControlException.class, Application.of(token(), host, Map.of())::verify);
    }
}
