package io.berth.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.tls.IssuedCertificate;
import io.berth.tls.ServerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MasterKeyTest {
    @TempDir Path directory;

    @Test
    void shouldDecryptOnlyWithTheSameKeyAndPurpose() throws IOException {
        final MasterKey key = MasterKey.generate();
        final String sealed = key.seal("shop", "pä$$word");

        assertEquals("pä$$word", MasterKey.parse(key.text()).open("shop", sealed));
        assertNotEquals(sealed, key.seal("shop", "pä$$word"));
        assertThrows(IOException.class, () -> key.open("bank", sealed));
        assertThrows(IOException.class, () -> MasterKey.generate().open("shop", sealed));
        for (int length = 0; length < sealed.length() - 2; length++) {
            final String truncated = sealed.substring(0, length);
            assertThrows(IOException.class, () -> key.open("shop", truncated));
        }
    }

    @Test
    void shouldWriteAPrivateFileAndNeverReplaceAnotherKey() throws IOException {
        final Path path = directory.resolve(MasterKeyFile.NAME);
        final MasterKeyFile file = new MasterKeyFile(path);
        final MasterKey key = MasterKey.generate();
        assertThrows(IOException.class, file::get);

        file.create(key);
        file.create(key);

        assertThrows(IOException.class, () -> file.create(MasterKey.generate()));
        assertEquals(key.text(), Files.readString(path));
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
    }

    @Test
    void shouldReadACopyFromAnEditorButNoTruncatedOne() throws IOException {
        final String text = MasterKey.generate().text();
        final Path copy =
                Files.writeString(
                        directory.resolve("copy"), '\uFEFF' + text.replace("\n", " \r\n"));

        assertEquals(text, new MasterKeyFile(copy).get().text());
        for (int length = 0; length < text.length() - 1; length += 7) {
            final String truncated = text.substring(0, length);
            assertEquals(
                    "it is truncated, or is not a master key",
                    assertThrows(IOException.class, () -> MasterKey.parse(truncated)).getMessage());
        }
    }

    @Test
    void shouldIssueCertificatesThatCannotSignOthers() throws Exception {
        final MasterKey key = MasterKey.generate();

        final X509Certificate issued =
                Issuer.issue(
                        key,
                        ServerRole.FRONT_END,
                        IssuedCertificate.newKeyPair().getPublic(),
                        List.of("10.0.0.1", "*.example.com"),
                        Duration.ofHours(1));

        issued.verify(key.authority().getPublicKey());
        issued.checkValidity();
        assertEquals(-1, issued.getBasicConstraints());
        assertEquals(
                List.of(List.of(7, "10.0.0.1"), List.of(2, "*.example.com")),
                List.copyOf(issued.getSubjectAlternativeNames()));
    }
}
