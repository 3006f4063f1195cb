package io.berth.system;

import static io.berth.system.TestCluster.eventually;
import static io.berth.system.TestCluster.read;
import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.concurrent.Await;
import io.berth.ops.local.CounterFile;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.ProcessIdentity;
import io.berth.testing.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ctrl-C of a command that has started processes, at whatever moment, or its death: nothing of it
 * is left, no process, no shared memory, no file.
 */
@Tag("long")
@Timeout(180)
class InterruptedCommandTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final long SIGINT_MASK = 1L << 1;

    @TempDir private Path directory;
    private Process command;

    @AfterEach
    void endCommand() {
        if (command != null && command.isAlive()) {
            command.destroyForcibly();
        }
    }

    @Test
    void shouldLeaveNothingOfADrillThatIsInterruptedWhileItsClusterStarts() throws Exception {
        final LocalCluster cluster = start("drill leader-kill --rate 20");
        eventually("a node to run", () -> cluster.node(0).isRunning());

        interruptAndCheck(cluster);
    }

    @Test
    void shouldLeaveNothingOfAFailOverThatIsInterruptedUnderLoad() throws Exception {
        final LocalCluster cluster = start("failover --kills 100 --rate 20");
        eventually(
                "runs to end on a worker",
                () ->
                        cluster.workers().stream()
                                .anyMatch(worker -> worker.counter("berth-worker-begun") > 20));

        interruptAndCheck(cluster);
    }

    @Test
    void shouldLeaveNothingOfADemoThatIsKilled() throws Exception {
        final LocalCluster cluster = start("demo");
        eventually("a worker to run", () -> cluster.worker(0).isRunning());
        final List<ProcessIdentity> processes =
                cluster.processes().map(LocalProcess::identity).flatMap(Optional::stream).toList();

        command.destroyForcibly().waitFor();

        eventually(
                "all processes to end",
                () -> processes.stream().noneMatch(ProcessIdentity::isAlive));
        eventually("its files to go", () -> !Files.exists(cluster.directory()));
        final String id = cluster.node(0).aeronDirectory().getFileName().toString();
        final String prefix = id.replaceFirst("node-0$", "");
        eventually("its shared memory to go", () -> names(SHARED_MEMORY, prefix).isEmpty());
        final long pid = command.pid();
        eventually("its own driver to go", () -> driversOf(pid).isEmpty());
    }

    private LocalCluster start(final String words) throws IOException {
        final Path temporary = Files.createDirectory(directory.resolve("tmp"));
        command = BERTH.inChild(temporary, words).start(directory.resolve("command.log"));
        eventually("a process to be started", () -> laidOut(temporary).isPresent());
        return LocalCluster.open(laidOut(temporary).orElseThrow());
    }

    /** Its description is whole when the first process is started. */
    private static Optional<Path> laidOut(final Path temporary) {
        try (Stream<Path> files = Files.list(temporary)) {
            return files.filter(file -> Files.isRegularFile(file.resolve("node-0").resolve("pid")))
                    .findFirst();
        } catch (final IOException ex) {
            return Optional.empty();
        }
    }

    private void interruptAndCheck(final LocalCluster cluster) throws Exception {
        final List<ProcessIdentity> processes =
                cluster.processes().map(LocalProcess::identity).flatMap(Optional::stream).toList();
        Program.of("kill", isInterruptIgnored() ? "-TERM" : "-INT", command.pid()).ok();

        assertTrue(command.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS), this::said);
        final boolean gone =
                Await.until(
                        Duration.ofSeconds(5),
                        () -> processes.stream().noneMatch(ProcessIdentity::isAlive));
        assertTrue(gone, () -> processes + " still run; " + said());
        assertEquals(List.of(), names(directory.resolve("tmp"), ""), this::said);
        final String id = cluster.node(0).aeronDirectory().getFileName().toString();
        assertEquals(List.of(), names(SHARED_MEMORY, id.replaceFirst("node-0$", "")), this::said);
        assertEquals(List.of(), driversOf(command.pid()), this::said);
    }

    /** A shell without job control starts what it puts into the background that way. */
    private static boolean isInterruptIgnored() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("SigIgn:"))
                .map(line -> Long.parseUnsignedLong(line.substring(7).strip(), 16))
                .anyMatch(ignored -> (ignored & SIGINT_MASK) != 0);
    }

    private static List<String> driversOf(final long pid) {
        return names(SHARED_MEMORY, "").stream()
                .filter(
                        name ->
                                CounterFile.read(SHARED_MEMORY.resolve(name))
                                        .filter(driver -> driver.pid() == pid)
                                        .isPresent())
                .toList();
    }

    private static List<String> names(final Path parent, final String prefix) {
        try (Stream<Path> files = Files.list(parent)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(prefix))
                    .toList();
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private String said() {
        return read(directory.resolve("command.log"));
    }
}
