package io.berth.node.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.control.ControlException;
import io.berth.requests.SecretSource.Document;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretVaultTest {
    private static final String JSON =
            "{\"user\": \"hush $1\", \"port\": 1.10, \"inner\": {\"a\": 1}, \"zero\": \"\\u0000\", \"next\": \"{{berth-secret:db}}\"}";
    private static final byte[] DOCUMENT =
            "{\"secrets\": {\"db\": {\"archive\": \"%s\"}, \"copy\": {\"archive\": \"%<s\"}}}"
                    .formatted("a".repeat(64))
                    .getBytes(UTF_8);

    private Path keyFile;
    private SecretVault vault;
    private byte[] stored;

    @BeforeEach
    void seal(@TempDir final Path directory) throws IOException {
        keyFile = directory.resolve(MasterKeyFile.NAME);
        new MasterKeyFile(keyFile).create(MasterKey.generate());
        vault =
                new SecretVault(
                        new MasterKeyFile(keyFile),
                        (tenant, digest) -> digest.equals("document") ? DOCUMENT : stored);
        stored = vault.seal("shop", "db", JSON);
    }

    private String open(final String tenant, final String text) throws IOException {
        return vault.open(new Document(tenant, "document"), 1, Map.of("V", text))
                .variables()
                .get("V");
    }

    private void assertRefused(final String tenant, final String text, final String reason) {
        final String message =
                assertThrows(ControlException.class, () -> open(tenant, text)).getMessage();
        assertTrue(message.contains(reason) && !message.contains("hush"), message);
    }

    @Test
    void shouldInsertValuesAndKeysAsTheyAreWritten() throws IOException {
        assertEquals(JSON, open("shop", "{{berth-secret:db}}"));
        assertEquals(
                "hush $1:1.10/{{berth-secret:db}}",
                open(
                        "shop",
                        "{{berth-secret:db:user}}:{{berth-secret:db:port}}/{{berth-secret:db:next}}"));
    }

    @Test
    void shouldNotDecryptACopyUnderAnotherTenantOrName() {
        assertRefused("bank", "{{berth-secret:db}}", "cannot be decrypted");
        assertRefused("shop", "{{berth-secret:copy}}", "cannot be decrypted");
    }

    @Test
    void shouldSayWhatIsWrongWithoutShowingTheValue() throws IOException {
        assertRefused("shop", "{{berth-secret:other}}", "berth secrets set --tenant shop other");
        for (final String key : List.of("a", "inner", "zero")) {
            assertRefused("shop", "{{berth-secret:db:" + key + "}}", "under the key " + key);
        }
        stored = vault.seal("shop", "db", "hush".repeat(16 << 10));
        assertRefused("shop", "{{berth-secret:db:user}}", "is not a JSON object");
        assertRefused("shop", "{{berth-secret:db}}".repeat(2), "at most 96 KiB");
        Files.delete(keyFile);
        assertRefused("shop", "{{berth-secret:db}}", "has no master key");
    }
}
