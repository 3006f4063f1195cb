package io.berth.registry.backup;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.authority.MasterKey;
import io.berth.authority.RotationPhase;
import io.berth.code.CodeKey;
import io.berth.storage.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupRepositoryTest {
    private static final BackupIndex.Origin ORIGIN =
            new BackupIndex.Origin("apps.example", false, "required", "");

    @TempDir private Path store;
    @TempDir private Path node;
    private MasterKey master;
    private Path code;
    private Instant time = Instant.parse("2030-01-31T06:00:00Z");
    private long sentBytes;

    @BeforeEach
    void createCode() throws IOException {
        master = MasterKey.generate();
        repository().probe();
        final byte[] content = new byte[BackupUpload.PIECE_BYTES + 1_000];
        new Random(1).nextBytes(content);
        code =
                Files.write(
                        node.resolve(new CodeKey("shop", Sha256.of(content)).fileName()), content);
    }

    private BackupRepository repository() {
        return new BackupRepository(
                new BackupLocation(store.toString(), "", "none"),
                BackupLocation.Login.NONE,
                master);
    }

    private String send(final String state) throws IOException {
        final BackupUpload upload = new BackupUpload(repository());
        upload.put("state", out -> out.write(state.getBytes(UTF_8)));
        upload.putFixed("code/" + code.getFileName(), code);
        sentBytes = upload.sentBytes();
        time = time.plusSeconds(1);
        return upload.complete(time, ORIGIN);
    }

    private String stateOf(final String name) throws IOException {
        final Map<String, ByteArrayOutputStream> files = new HashMap<>();
        repository()
                .copy(
                        name,
                        (file, content) ->
                                content.writeTo(
                                        files.computeIfAbsent(
                                                file, any -> new ByteArrayOutputStream())));
        assertArrayEquals(
                Files.readAllBytes(code), files.get("code/" + code.getFileName()).toByteArray());
        return files.get("state").toString(UTF_8);
    }

    private List<Path> objects() throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private void rotate() throws IOException {
        master =
                master.advance(RotationPhase.KEY_ADDED)
                        .advance(RotationPhase.KEY_IN_USE)
                        .advance(RotationPhase.STEADY);
    }

    @Test
    void shouldSendOnlyWhatHasChangedAndNothingInClearText() throws IOException {
        final String first = send("marked one");
        final String second = send("marked two");

        assertEquals(10, sentBytes);
        assertEquals(List.of("marked one", "marked two"), List.of(stateOf(first), stateOf(second)));
        assertEquals(second, repository().find(null));
        for (final Path object : objects()) {
            assertFalse(
                    (object + Files.readString(object, ISO_8859_1))
                            .matches("(?s).*(marked|apps.example|" + code.getFileName() + ").*"));
        }
    }

    @Test
    void shouldRefuseEveryObjectThatIsTruncatedAlteredSwappedOrMissingByName() throws IOException {
        final String name = send("state");
        final List<Path> objects = objects();
        for (final Path object : objects) {
            final byte[] intact = Files.readAllBytes(object);
            final byte[] altered = intact.clone();
            altered[altered.length / 2] ^= 1;
            final byte[] other =
                    Files.readAllBytes(objects.get((objects.indexOf(object) + 1) % objects.size()));
            for (final byte[] damaged :
                    Arrays.asList(
                            Arrays.copyOf(intact, intact.length - 1),
                            new byte[0],
                            altered,
                            other,
                            null)) {
                Files.delete(object);
                if (damaged != null) {
                    Files.write(object, damaged);
                }
                assertHas(
                        assertThrows(IOException.class, () -> stateOf(name)).getMessage(),
                        "the backup " + name + " is damaged",
                        store.relativize(object).toString());
            }
            Files.write(object, intact);
        }
    }

    @Test
    void shouldSendATruncatedPieceAgainButNoDamagedCode() throws IOException {
        final String first = send("state");
        final Path largest =
                Collections.max(
                        objects(), Comparator.comparingLong(file -> file.toFile().length()));
        Files.write(largest, new byte[100]);
        send("state");
        assertEquals("state", stateOf(first));

        Files.delete(largest);
        Files.write(code, new byte[(int) Files.size(code)]);
        assertHas(
                assertThrows(IOException.class, () -> send("state")).getMessage(),
                code.getFileName() + " is damaged");
    }

    @Test
    void shouldKeepTheNewestWithAllTheirPiecesAndLeaveOtherClustersAlone() throws IOException {
        final MasterKey own = master;
        master = MasterKey.generate();
        final String foreign = send("foreign");
        master = own;
        send("one");
        final String second = send("two");
        time = time.minusSeconds(3_600);
        final String afterClockWasSet = send("three");

        repository().prune(afterClockWasSet, 2, Set.of(own.id()));

        assertEquals(List.of(afterClockWasSet, foreign, second), repository().names());
        assertEquals(List.of("two", "three"), List.of(stateOf(second), stateOf(afterClockWasSet)));
        assertEquals(4 + 6, objects().size());
    }

    @Test
    void shouldNameTheKeyOfAnOlderBackupAndDeleteItsPiecesWithIt() throws IOException {
        final MasterKey first = master;
        final String oldest = send("one");
        rotate();
        assertEquals("one", stateOf(oldest));
        rotate();
        final String newest = send("two");
        final Set<String> ids = Set.of(first.id(), master.id());

        assertHas(
                assertThrows(IOException.class, () -> stateOf(oldest)).getMessage(),
                "needs the master key with the ID " + first.id());
        repository().prune(newest, 2, ids);
        assertEquals(8, objects().size());
        repository().prune(newest, 1, ids);
        assertEquals(4, objects().size());
        master = first;
        assertThrows(IOException.class, () -> stateOf(newest));
    }

    @Test
    void shouldDeleteNoPieceWhileAnIndexIsUnreadable() throws IOException {
        Files.write(store.resolve("backups/" + send("one")), new byte[99]);
        final String newest = send("two");
        assertThrows(IOException.class, () -> repository().prune(newest, 2, Set.of(master.id())));
        assertEquals(6, objects().size());
    }

    @Test
    void shouldNotCreateADirectoryThatMayBeUnmounted() throws IOException {
        store = store.resolve("mount");
        assertHas(
                assertThrows(IOException.class, repository()::probe).getMessage(),
                "mount or create it");
        assertFalse(Files.exists(store));
    }

    @Test
    void shouldSendNothingToAMountPointWithoutItsDisk() throws IOException {
        store = Files.createDirectory(store.resolve("mount"));

        assertHas(
                assertThrows(IOException.class, () -> send("state")).getMessage(),
                "mount the same one on every node's host");
        assertEquals(List.of(), objects());
    }

    @ParameterizedTest
    @CsvSource({"s3://b, ''", "S3://b/, ''", "s3://b/one, one/", "s3://b//one//two/, one/two/"})
    void shouldFindTheSameObjectsHoweverTheLocationIsTyped(final String to, final String prefix) {
        final BackupLocation location = new BackupLocation(to, "", "us-east-1");
        assertEquals(List.of("b", prefix), List.of(location.bucket(), location.prefix()));
    }
}
