package io.berth.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdentityTest {
    private static final Identity ONE = Identity.generate();
    private static final Identity OTHER = Identity.generate();
    private static final byte[] CHALLENGE = {1, 2, 3};

    @TempDir private Path directory;

    @Test
    void shouldBindASignatureToKeyPurposeAndChallenge() {
        final byte[] signature = ONE.sign("session", CHALLENGE);
        assertTrue(ONE.publicKey().hasSigned("session", CHALLENGE, signature));
        assertFalse(OTHER.publicKey().hasSigned("session", CHALLENGE, signature));
        assertFalse(ONE.publicKey().hasSigned("control", CHALLENGE, signature));
        assertFalse(ONE.publicKey().hasSigned("session", new byte[] {1, 2, 4}, signature));
        assertFalse(ONE.publicKey().hasSigned("session", CHALLENGE, new byte[3]));
    }

    @Test
    void shouldAgreeOnAKeyThatNoThirdComesTo() {
        final KeyFile.Entry key = ONE.agree(OTHER.publicKey(), "w");
        assertArrayEquals(key.key(), OTHER.agree(ONE.publicKey(), "w").key());
        assertEquals(key.keyId(), OTHER.agree(ONE.publicKey(), "w").keyId());
        assertFalse(
                Arrays.equals(key.key(), Identity.generate().agree(ONE.publicKey(), "w").key()));
    }

    @ParameterizedTest
    @ValueSource(bytes = {0, 1})
    void shouldAgreeOnNothingWithAPointOfSmallOrder(final byte y) {
        final PublicKey weak = PublicKey.of(Arrays.copyOf(new byte[] {y}, PublicKey.LENGTH));
        assertThrows(IllegalArgumentException.class, () -> ONE.agree(weak, "w"));
    }

    @Test
    void shouldKeepAPairForItsOwnerAloneAndReadItAsEditorsSaveIt() throws IOException {
        final Path file = directory.resolve("new/key");
        final PublicKey key = Identity.loadOrMake(file).publicKey();
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        Files.writeString(
                file, Files.readString(file).replace("\n", " \r\n "), StandardCharsets.UTF_16);
        assertTrue(key.hasSigned("p", CHALLENGE, Identity.loadOrMake(file).sign("p", CHALLENGE)));
    }

    @Test
    void shouldTakeAPastedKeyAndNoticeACutOne() {
        final String text = ONE.publicKey().toString();
        assertEquals(ONE.publicKey(), PublicKey.parse(" “" + text + "”\r\n"));
        assertEquals(
                "the key is truncated or mistyped: copy the whole key again",
                assertThrows(
                                IllegalArgumentException.class,
                                () -> PublicKey.parse(text.substring(0, text.length() - 1)))
                        .getMessage());
    }

    @Test
    void shouldNeverRepeatAPrivateKeyThatIsInTheWrongPlace() {
        final String word = "berth-private-SECRET";
        for (final Executable use :
                List.<Executable>of(
                        () -> PublicKey.parse(word), () -> Identity.load(Path.of(word)))) {
            assertFalse(
                    assertThrows(IllegalArgumentException.class, use)
                            .getMessage()
                            .contains("SECRET"));
        }
    }
}
