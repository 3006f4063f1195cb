package io.berth.tls;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterTlsTest {
    private static final String REMOTE = "remote.invalid:20110";
    @TempDir Path config;

    @Test
    void shouldPreferTheFileOfAnyAddressOfTheClusterToTheVariable() throws IOException {
        Files.createFile(Files.createDirectory(config.resolve("ca")).resolve("fd00--5-20110.crt"));
        assertUses("fd00--5-20110.crt", REMOTE, "[fd00::5]:20110");
        assertUses("variable.crt", REMOTE);
        assertFalse(ClusterTls.find(List.of(REMOTE), config, null).isOn());
    }

    @Test
    void shouldFallBackDespiteTheVariableOnlyOnLoopback() {
        final IOException plain = TlsMismatch.ofPlainServer("no TLS");
        assertTrue(find("127.0.0.1:1", "localhost:2").fallsBackAfter(plain, "localhost:2"));
        assertFalse(find("127.0.0.1:1", REMOTE).fallsBackAfter(plain, REMOTE));
        assertFalse(find("127.0.0.1.invalid:1").fallsBackAfter(plain, "127.0.0.1.invalid:1"));
    }

    @Test
    void shouldRequireTlsOfOtherHostsThatALoopbackAddressLeadsTo() {
        final IOException plain = TlsMismatch.ofPlainServer("no TLS");
        assertFalse(find("127.0.0.1:1").fallsBackAfter(plain, REMOTE));
    }

    private ClusterTls find(final String... addresses) {
        return ClusterTls.find(List.of(addresses), config, config.resolve("variable.crt"));
    }

    private void assertUses(final String file, final String... addresses) {
        final String message =
                assertThrows(TlsMismatch.class, () -> find(addresses).client(ServerRole.NODE))
                        .getMessage();
        assertTrue(message.contains(file), message);
    }
}
