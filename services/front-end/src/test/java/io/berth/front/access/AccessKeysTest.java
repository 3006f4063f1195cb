package io.berth.front.access;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.config.ConfigurationException;
import io.berth.config.SettingsFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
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
            strings = {
                "%s",
                "ID1 = %s",
                "ID1 = shop/short",
                "[default]",
                "A=a/%1$s\nA=b/%1$s",
                "A=a/%1$s\n!restricted(invoke-only) A=a/%1$s",
                "A=a/%s invoke-only",
                "!restricted() A=a/%s",
                "!restricted(read-only) A=a/%s",
                "!restricted(expires=soon) A=a/%s"
            })
    void shouldWithdrawAKeyBesideAWrongLineAndSayOnceWhatIsWrongWithoutASecret(final String wrong)
            throws IOException {
        final AccessKeys keys = new AccessKeys(file("ID1=shop/%s\nGONE=shop/%1$s"));
        final List<String> log = new ArrayList<>();
        file(wrong + "\nID1=shop/%1$s");
        keys.refresh(log::add);
        keys.refresh(log::add);

        assertEquals(List.of(KEY), keys.all());
        assertTrue(keys.isFaulty());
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

    @Test
    void shouldWithdrawAKeyBesideAByteOfAnotherEncodingAndKeepKeysWithoutAFile()
            throws IOException {
        final AccessKeys keys = new AccessKeys(file("GONE=shop/%s"));
        Files.writeString(
                keys.file(), "# Müller\nID1=shop/" + KEY.secret(), StandardCharsets.ISO_8859_1);
        keys.refresh(line -> {});
        assertEquals(List.of(KEY), keys.all());
        assertFalse(keys.isFaulty());

        Files.delete(keys.file());
        keys.refresh(line -> {});
        assertEquals(List.of(KEY), keys.all());
        assertTrue(keys.isFaulty());
    }

    @Test
    void shouldHideRestrictedKeysFromTheReaderOfVersion02() throws IOException {
        final AccessKeys keys = AccessKeys.loadOrMake(directory.resolve("new"));
        final Instant end = Instant.parse("2030-01-31T12:00:00Z");
        final List<AccessKey> added =
                List.of(
                        keys.add("shop"),
                        keys.add("a #1", true, null),
                        keys.add("shop", false, end),
                        keys.add("shop", true, end));

        assertEquals(added, new AccessKeys(keys.file()).all());
        assertEquals(
                Set.of(added.get(0).id()), SettingsFile.read(keys.file(), line -> {}).keySet());
    }

    @Test
    void shouldLoseNoKeyThatIsAddedAtTheSameTime() throws IOException {
        final Path file = directory.resolve("new");
        final Callable<AccessKey> add = () -> AccessKeys.loadOrMake(file).add("shop");
        final List<FutureTask<AccessKey>> tasks =
                Stream.generate(() -> new FutureTask<>(add)).limit(8).toList();
        tasks.forEach(task -> new Thread(task).start());
        final Set<AccessKey> added = new HashSet<>();
        tasks.forEach(task -> added.add(assertDoesNotThrow(() -> task.get(30, TimeUnit.SECONDS))));

        assertEquals(added, Set.copyOf(new AccessKeys(file).all()));
    }
}
