package io.berth.front.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.config.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessKeysTest {
    private static final AccessKey KEY = new AccessKey("ID1", "shop", "0123456789/abcde+f=");

    @TempDir Path directory;

    private Path file(final String text) throws IOException {
        return Files.writeString(directory.resolve("keys"), text.formatted(KEY.secret()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ID1=shop/%s",
                "\uFEFF# keys\r\n\r\n ID1 = \"shop/%s\" \r\n",
                "ID1: shop / %s # Ann's"
            })
    void shouldReadAKeyAsPeopleWriteIt(final String text) throws IOException {
        assertEquals(List.of(KEY), new AccessKeys(file(text)).all());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"%s", "ID1 = %s", "ID1 = shop/short", "[default]", "A=a/%1$s\nA=b/%1$s"})
    void shouldKeepItsKeysAndSayOnceWhatIsWrongWithoutASecret(final String wrong)
            throws IOException {
        final AccessKeys keys = new AccessKeys(file("ID1=shop/%s"));
        final List<String> log = new ArrayList<>();
        file(wrong);
        keys.refresh(log::add);
        keys.refresh(log::add);

        assertEquals(List.of(KEY), keys.all());
        assertEquals(1, log.size());
        assertFalse(log.get(0).contains("abcde"), log::toString);
        assertThrows(ConfigurationException.class, () -> new AccessKeys(keys.file()));
    }

    @Test
    void shouldAddKeysOfAnyTenantToAFileThatOthersCannotRead() throws IOException {
        final AccessKeys keys = AccessKeys.loadOrMake(directory.resolve("new"));
        final List<AccessKey> added = List.of(keys.add("shop"), keys.add("Müller's #1 \\ a=b"));

        assertThrows(ConfigurationException.class, () -> keys.add("a/b"));
        assertEquals(added, new AccessKeys(keys.file()).all());
        assertEquals(
                "rw-------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(keys.file())));
    }
}
