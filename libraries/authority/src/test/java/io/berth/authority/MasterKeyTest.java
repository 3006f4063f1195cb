package io.berth.authority;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.tls.CertificateMarks;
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
                        CertificateMarks.NONE,
                        Duration.ofHours(1));

        issued.verify(key.authority().getPublicKey());
        issued.checkValidity();
        assertEquals(-1, issued.getBasicConstraints());
        assertEquals(
                List.of(List.of(7, "10.0.0.1"), List.of(2, "*.example.com")),
                List.copyOf(issued.getSubjectAlternativeNames()));
    }

    private static MasterKey withNextDataKey(final MasterKey key) throws IOException {
        return MasterKey.parse(
                key.advance(RotationPhase.KEY_ADDED)
                        .advance(RotationPhase.KEY_IN_USE)
                        .advance(RotationPhase.STEADY)
                        .text());
    }

    @Test
    void shouldLetNodesInNeighbouringPhasesReadEachOthersValues() throws IOException {
        final MasterKey steady = MasterKey.generate();
        final MasterKey added = steady.advance(RotationPhase.KEY_ADDED);
        final MasterKey inUse = added.advance(RotationPhase.KEY_IN_USE);

        assertEquals("v", steady.open("p", added.seal("p", "v")));
        assertEquals("v", added.open("p", inUse.seal("p", "v")));
        assertEquals("v", inUse.open("p", added.seal("p", "v")));
        assertThrows(IOException.class, () -> steady.open("p", inUse.seal("p", "v")));
        assertThrows(IllegalArgumentException.class, () -> added.advance(RotationPhase.STEADY));
    }

    @Test
    void shouldReadButNotObeyThePreviousKeyAndNameAnOlderOne() throws IOException {
        final MasterKey first = MasterKey.generate();
        final String sealed = first.seal("p", "v");
        final MasterKey second = withNextDataKey(first);

        assertEquals("v", second.open("p", sealed));
        assertThrows(IOException.class, () -> second.openCurrent("p", sealed));
        assertTrue(
                assertThrows(IOException.class, () -> withNextDataKey(second).open("p", sealed))
                        .getMessage()
                        .contains(first.id()));
    }

    @Test
    void shouldRefuseARotatedKeyThatIsCutOffAnywhere() throws IOException {
        final String text =
                withNextDataKey(MasterKey.generate())
                        .advance(RotationPhase.CA_ANNOUNCED)
                        .advance(RotationPhase.CA_SWITCHED)
                        .text();
        assertEquals(text, MasterKey.parse(text.replace("\n", "\r\n")).text());
        for (int length = 0; length < text.length() - 1; length++) {
            final String part = text.substring(0, length);
            assertThrows(IOException.class, () -> MasterKey.parse(part));
        }
    }

    @Test
    void shouldCompleteAWriteThatWasTorn(@TempDir final Path home) throws IOException {
        final MasterKey first = MasterKey.generate();
        final MasterKey next = first.advance(RotationPhase.KEY_ADDED);
        final Path file =
                Files.writeString(
                        home.resolve(MasterKeyFile.NAME),
                        next.text().substring(0, 512) + first.text().substring(512));
        final Path journal = Files.writeString(home.resolve(MasterKeyFile.JOURNAL), next.text());

        new MasterKeyFile(file).recover(journal);

        assertEquals(next.text(), Files.readString(file));
        assertFalse(Files.exists(journal));
    }

    @Test
    void shouldSayThatAFileIsNotText(@TempDir final Path home) throws IOException {
        final Path file =
                Files.write(home.resolve("master.key"), new byte[] {'a', (byte) 0xff, 0, 0, 0});

        assertHas(
                assertThrows(IOException.class, new MasterKeyFile(file)::get).getMessage(),
                "it is not text in UTF-8");
    }
}
