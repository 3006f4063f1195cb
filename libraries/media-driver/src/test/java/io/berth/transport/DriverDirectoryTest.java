package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class DriverDirectoryTest {
    private static final String KEY = "berth.aeron.dir";

    @TempDir private Path root;
    private Path directory;

    @BeforeEach
    void setUp() {
        directory = root.resolve("driver");
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "x/node", "x/node/../../x", "link", "link/node", "./x/."})
    void shouldRefuseADirectoryThatHoldsWhatLastsUnderWhateverName(final String name)
            throws IOException {
        Files.createDirectories(root.resolve("x"));
        Files.createSymbolicLink(root.resolve("link"), root.resolve("x"));
        final String line =
                assertThrows(IllegalArgumentException.class, () -> requireApart(name, "x/node"))
                        .getMessage();
        assertTrue(line.startsWith(KEY + "=" + root.resolve(name) + " is not allowed: "), line);
        assertTrue(line.contains("berth.node.dir=" + root.resolve("x/node")), line);
    }

    @Test
    void shouldAllowADirectoryBesideOrBelowWhatLasts() {
        assertDoesNotThrow(() -> requireApart("x/driver", "x/node"));
        assertDoesNotThrow(() -> requireApart("x/node/driver", "x/node"));
        assertDoesNotThrow(() -> requireApart("x/nod", "x/node"));
    }

    private void requireApart(final String driver, final String lasting) {
        DriverDirectory.requireApart(
                KEY, root.resolve(driver), Map.of("berth.node.dir", root.resolve(lasting)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"notes.txt", "publications/notes.txt", "images/a/b.logbuffer"})
    void shouldRefuseADirectoryWithWhatNoDriverMade(final String name) throws IOException {
        final Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "mine");

        final String line = refusal();

        assertTrue(line.startsWith(KEY + "=" + directory + " holds " + directory), line);
        assertEquals("mine", Files.readString(file));
        assertFalse(Files.exists(lockFile()), "nothing is made beside it");
    }

    @Test
    void shouldNotFollowLinksOutOfADirectory() throws IOException {
        final Path kept = Files.createDirectory(root.resolve("kept"));
        final Path file = Files.writeString(kept.resolve("1.logbuffer"), "mine");
        Files.createDirectory(directory);
        Files.createSymbolicLink(directory.resolve("images"), kept);

        assertTrue(refusal().contains("holds " + directory.resolve("images")));
        DriverFiles.delete(directory);

        assertEquals("mine", Files.readString(file));
    }

    @Test
    void shouldRefuseTheDirectoryOfAnotherProgramsDriver() {
        try (MediaDriver driver = launch(new MediaDriver.Context().dirDeleteOnShutdown(true))) {
            final String line = refusal();
            assertTrue(line.contains("a media driver that Berth did not start"), line);
            assertTrue(Files.exists(directory.resolve("cnc.dat")), driver.aeronDirectoryName());
        }
    }

    @Test
    void shouldTakeOverWhatADeadOneLeftAndLeaveNothing() throws IOException {
        // Its lock goes with a dead process; the file beside its directory stays.
        launch(new MediaDriver.Context()).close();
        assertTrue(Files.exists(directory.resolve("cnc.dat")));
        Files.createFile(lockFile());

        try (DriverDirectory taken = take()) {
            assertFalse(Files.exists(directory), "cleared");
            assertTrue(refusal().endsWith(" is in use by another worker"));
            taken.launch(smallContext(), 0);
            assertTrue(Files.exists(directory.resolve("cnc.dat")));
        }

        try (var left = Files.list(root)) {
            assertEquals(0, left.count());
        }
        take().close();
    }

    @Test
    void shouldTakeADirectoryInWhichAReaderRecreatedAnEmptyFile() throws IOException {
        Files.createFile(Files.createDirectory(directory).resolve("cnc.dat"));

        take().close();

        assertFalse(Files.exists(directory));
    }

    @Test
    void shouldDeleteNothingThatCameWhileADriverRan() throws IOException {
        final Path file = directory.resolve("notes.txt");
        try (DriverDirectory taken = take()) {
            taken.launch(smallContext(), 0);
            Files.writeString(file, "mine");
        }
        try (var left = Files.walk(directory)) {
            assertEquals(2, left.count());
        }
        assertTrue(Files.exists(file));
    }

    @Test
    void shouldClearWhatDeadProcessesLeftAndNothingElse() throws IOException {
        final Path dead = Files.createDirectory(root.resolve("berth-client-1"));
        Files.writeString(dead.resolve("cnc.dat"), "left");
        Files.createFile(root.resolve("berth-client-1.lock"));
        final Path strange = Files.createDirectory(root.resolve("aeron-somebody"));
        Files.writeString(strange.resolve("cnc.dat"), "not ours");
        final Path alive = root.resolve("berth-client-2");
        try (DriverDirectory taken = DriverDirectory.take(KEY, alive, "another")) {
            taken.launch(smallContext(), 0);
            DriverDirectory.clearAbandoned(root);

            assertFalse(Files.exists(dead));
            assertTrue(Files.exists(strange.resolve("cnc.dat")));
            assertTrue(Files.exists(alive.resolve("cnc.dat")));
        }
    }

    @Test
    void shouldSayInOneLineThatThereIsTooLittleRoom() {
        try (DriverDirectory taken = take()) {
            final String line =
                    assertThrows(
                                    IllegalStateException.class,
                                    () -> taken.launch(smallContext(), Long.MAX_VALUE / 2))
                            .getMessage();
            assertTrue(line.matches(".* has \\d+ MiB free, and \\d+ MiB are needed"), line);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"INVOKER", "SHARED"})
    void shouldTakeLessThan8MegabytesBeforeTheFirstStream(final ThreadingMode mode)
            throws Exception {
        try (DriverDirectory taken = take()) {
            taken.launch(smallContext().threadingMode(mode), 0);
            final String kilobytes = Program.of("du -sk", directory).run().out();
            assertTrue(Integer.parseInt(kilobytes.split("\\s")[0]) < 7_800, kilobytes);
        }
    }

    private static MediaDriver.Context smallContext() {
        return DriverSetup.withCountersFor(DriverSetup.newContext(), 1_000)
                .threadingMode(ThreadingMode.INVOKER);
    }

    private MediaDriver launch(final MediaDriver.Context context) {
        return MediaDriver.launch(
                DriverSetup.withCountersFor(context, 0)
                        .aeronDirectoryName(directory.toString())
                        .threadingMode(ThreadingMode.INVOKER));
    }

    private DriverDirectory take() {
        return DriverDirectory.take(KEY, directory, "another worker");
    }

    private String refusal() {
        return assertThrows(IllegalStateException.class, this::take).getMessage();
    }

    private Path lockFile() {
        return root.resolve("driver.lock");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCloseItsDirectoryAndLockToOtherUsers(final boolean exists) throws IOException {
        if (exists) {
            Files.setPosixFilePermissions(
                    Files.createDirectory(directory), PosixFilePermissions.fromString("rwxrwxrwx"));
        }
        try (DriverDirectory taken = DriverDirectory.take(KEY, directory, "another test")) {
            taken.launch(new MediaDriver.Context().threadingMode(ThreadingMode.INVOKER), 0);

            assertEquals(
                    "rwx------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(lockFile())));
        }
    }
}
