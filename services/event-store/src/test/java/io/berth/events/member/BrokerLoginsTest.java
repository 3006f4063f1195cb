package io.berth.events.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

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
    void shouldSealOnlyWithAKeyAtLevel4AndKeepUsingPlainLogins(@TempDir final Path directory)
            throws IOException {
        final List<String> log = new ArrayList<>();
        final MasterKeyFile key = new MasterKeyFile(directory.resolve(MasterKeyFile.NAME));
        final BrokerLogins logins = new BrokerLogins(key, log::add);
        assertEquals(PLAIN, logins.seal(PLAIN, 4));
        key.create(MasterKey.generate());
        assertEquals(PLAIN, logins.seal(PLAIN, 3));

        final Broker sealed = logins.seal(PLAIN, 4);
        assertEquals(Set.of(Broker.SEALED), sealed.secrets().keySet());
        assertEquals(PLAIN, logins.open(sealed));
        assertThrows(IllegalArgumentException.class, () -> logins.seal(sealed, 3));

        assertEquals(PLAIN, logins.open(logins.open(PLAIN)));
        assertEquals(
                List.of(
                        "warning: the login of broker stream is stored unencrypted: at feature level 4, repeat its 'berth brokers add' to encrypt it"),
                log);
    }
}
