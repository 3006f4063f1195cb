package io.berth.client.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.berth.tls.ClusterTls;
import io.berth.tls.Nonces;
import io.berth.wire.Identity;
import io.berth.wire.SessionCredentials;
import org.junit.jupiter.api.Test;

class LoginTest {
    private final Identity key = Identity.generate();
    private final Login login = Login.ofOperator(() -> key);

    @Test
    void shouldNotSignTheChallengeOfAnotherCluster() {
        login.limitTo(ClusterTls.pinned(new byte[32]));

        final byte[] response =
                login.onChallenge(SessionCredentials.challenge(Nonces.generate(new byte[] {1})));

        assertEquals(0, response.length);
        assertEquals(Nonces.RELAYED, login.refusal());
    }

    @Test
    void shouldSignAChallengeThatNamesNoCluster() {
        login.limitTo(ClusterTls.pinned(new byte[32]));
        final byte[] nonce = Nonces.generate(null);

        final byte[] response = login.onChallenge(SessionCredentials.challenge(nonce));

        assertNotNull(SessionCredentials.verify(key.publicKey(), nonce, response));
        assertEquals("", login.refusal());
    }
}
