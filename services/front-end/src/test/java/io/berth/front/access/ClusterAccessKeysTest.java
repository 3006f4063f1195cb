package io.berth.front.access;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.protocol.LeaderContact;
import io.berth.control.front.SharedAccess;
import io.berth.control.front.SharedKey;
import io.berth.errors.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterAccessKeysTest {
    private static final long S = 1_000_000_000L;
    private static final SharedKey KEY =
            new SharedKey("A", "shop", "a-secret-of-the-shop", false, "", 1, true);

    @TempDir private Path dir;
    private long nowNs;
    private final AccessLease lease = new AccessLease(() -> nowNs);
    private RevokedKeys revoked;
    private ClusterAccessKeys keys;

    @BeforeEach
    void createKeys() throws IOException {
        revoked = new RevokedKeys(dir.resolve("revoked"));
        keys =
                new ClusterAccessKeys(
                        lease,
                        new AccessKeys(
                                Files.writeString(
                                        dir.resolve("keys"), "F = shop/a-secret-of-the-file")),
                        revoked);
    }

    @Test
    void shouldAcceptOnlyTheKeysOfTheFileBeforeTheFirstCopy() {
        assertNull(keys.find("A"));
        assertTrue(keys.isInDoubt("A"));
        assertNotNull(keys.find("F"));
        copy(300, KEY);
        assertEquals(KEY.secret(), keys.find("A").secret());
        assertFalse(keys.isInDoubt("B"));
    }

    @Test
    void shouldKeepKeysForTheOutagePolicyAfterTheLastPulse() {
        copy(300, KEY);
        nowNs = 100 * S;
        lease.onContact(pulse(300, 1, 500));
        assertLastsUntil(400);
    }

    @Test
    void shouldKeepKeysThroughAnElectionIfThePolicyIsOff() {
        copy(0, KEY);
        assertLastsUntil(30);
    }

    @Test
    void shouldNotExtendKeysByResponsesOfADeposedLeader() {
        final LeaderContact last = pulse(300, 1, 500);
        copy(300, KEY);
        nowNs = 200 * S;
        lease.onCopy(last, 600);
        assertLastsUntil(300);
    }

    @Test
    void shouldNotExtendKeysThatLackAChangeOrAreOfAnotherEpoch() {
        copy(300, KEY);
        nowNs = 200 * S;
        lease.onContact(pulse(300, 1, 601));
        lease.onContact(pulse(300, 2, 100));
        assertLastsUntil(300);
    }

    @Test
    void shouldAcceptAnOlderCopyOnlyIfALeaderShowsThatTheLogIsShorter() {
        final LeaderContact last = pulse(300, 1, 500);
        copy(300, KEY);
        assertEquals(700, lease.neededPosition(pulse(300, 1, 700)));
        assertEquals(100, lease.neededPosition(pulse(300, 2, 100)));
        nowNs = 1_000 * S;
        assertEquals(600, lease.neededPosition(last));
        assertEquals(100, lease.neededPosition(pulse(300, 1, 100)));
    }

    @Test
    void shouldDenyTheKeysInTheLocalListEvenIfItBecomesUnreadable() throws IOException {
        copy(300, KEY);
        Files.writeString(dir.resolve("revoked"), "A # leaked, unlike F\n");
        revoked.refresh(line -> {});
        Files.write(dir.resolve("revoked"), new byte[] {(byte) 0xC3, 0x28});
        revoked.refresh(line -> {});
        assertTrue(revoked.isFaulty());
        assertNull(keys.find("A"));
        assertNotNull(keys.find("F"));
    }

    @Test
    void shouldDenyAKeyOfTheFileThatTheClusterHasRevoked() {
        keys.replace(new SharedAccess(List.of(), Map.of("F", "shop"), Map.of()));
        assertNull(keys.find("F"));
        assertFalse(keys.isInDoubt("F"));
    }

    @Test
    void shouldStillDenyARevokedKeyOfTheFileAfterARestartWithoutALeader() throws IOException {
        keys.replace(new SharedAccess(List.of(), Map.of("F", "shop"), Map.of()));
        createKeys();
        assertNull(keys.find("F"));
    }

    @Test
    void shouldNotConfirmARevocationThatItCannotStore() throws IOException {
        Files.createDirectories(dir.resolve("keys.revoked/occupied"));
        final SharedAccess access = new SharedAccess(List.of(), Map.of("F", "shop"), Map.of());

        assertHas(
                assertThrows(Failure.class, () -> keys.replace(access)).getMessage(),
                "delete the revoked keys F from");
        assertNull(keys.find("F"));
    }

    @Test
    void shouldKeepSecretsThatANewLeaderCannotDecryptUntilTheyAreRevoked() {
        copy(300, KEY);
        copy(300, KEY.withSecret(""));
        assertEquals(KEY.secret(), keys.find("A").secret());
        copy(300);
        assertNull(keys.find("A"));
        copy(300, KEY.withSecret(""));
        assertNull(keys.find("A"));
        assertTrue(keys.isInDoubt("A"));
    }

    private LeaderContact pulse(final long outageS, final long epoch, final long lastChange) {
        return new LeaderContact(nowNs, 1, outageS * S, epoch, lastChange);
    }

    private void copy(final long outageS, final SharedKey... all) {
        keys.replace(SharedAccess.NONE.withKeys(List.of(all)));
        lease.onCopy(pulse(outageS, 1, 500), 600);
    }

    private void assertLastsUntil(final long second) {
        nowNs = second * S - 1;
        assertNotNull(keys.find("A"));
        nowNs++;
        assertNull(keys.find("A"));
        assertTrue(keys.isInDoubt("A"));
    }
}
