package io.berth.events.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.events.Broker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerLoginsTest {
    private static final Broker PLAIN =
            new Broker(
                    "stream",
                    Broker.Kind.KAFKA,
                    "localhost:1",
                    "",
                    List.of("shop"),
                    Map.of("password", "hush" + "ü\1".repeat(32_000)));

    @Test
    void shouldRefuseALoginThatItCannotEncryptAndKeepUsingStoredOnes(@TempDir final Path directory)
            throws IOException {
        final List<String> log = new ArrayList<>();
        final MasterKeyFile key = new MasterKeyFile(directory.resolve(MasterKeyFile.NAME));
        final BrokerLogins logins = new BrokerLogins(key, log::add);
        final Broker withoutLogin = PLAIN.withSecrets(Map.of());
        assertEquals(withoutLogin, logins.seal(withoutLogin));
        assertRefused(logins, "'berth node master-key'");
        key.create(MasterKey.generate());

        final Broker sealed = logins.seal(PLAIN);
        assertEquals(Set.of(Broker.SEALED), sealed.secrets().keySet());
        assertEquals(PLAIN, logins.open(sealed));
        assertThrows(IllegalArgumentException.class, () -> logins.seal(sealed));

        assertEquals(PLAIN, logins.open(logins.open(PLAIN)));
        assertEquals(
                List.of(
                        "warning: the login of broker stream is stored unencrypted: repeat its 'berth brokers add' with a new login"),
                log);
    }

    private static void assertRefused(final BrokerLogins logins, final String advice) {
        final String message =
                assertThrows(IllegalArgumentException.class, () -> logins.seal(PLAIN)).getMessage();
        assertTrue(message.contains(advice), message);
    }
}
