package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.code.FileTrees;
import io.berth.config.ProcessProperties;
import io.berth.manifest.FunctionRuntime;
import io.berth.worker.runtime.HostPrograms;
import io.berth.worker.sandbox.HostDriver;
import io.berth.worker.sandbox.HostDriver.Box;
import io.berth.worker.sandbox.StartProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A worker whose host breaks and is repaired. Each test has a sandbox directory of its own. */
@Tag("long")
@Tag("concurrent")
class HostFaultTest extends RealProcesses {
    private static final String RECOVERED = "the host fault has cleared: sandboxes can start again";

    private final List<String> log = new CopyOnWriteArrayList<>();
    private Path sandboxes;
    private boolean isMounted;

    @BeforeEach
    void chooseDirectory(@TempDir final Path temporary) {
        sandboxes = temporary.resolve("sandboxes");
        log.clear();
    }

    @AfterEach
    void closeWorker() throws IOException {
        processes.close();
        if (isMounted) {
            isMounted = false;
            shell("umount -l \"$0\"");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cat /dev/zero >fill                              | rm fill               | No space left on device
                    i=0; while true >fill$i; do i=$((i + 1)); done   | rm fill*              | No space left on device
                    mount -o remount,ro .                            | mount -o remount,rw . | Read-only file system
                    """)
    void shouldNameADirectoryThatItCannotWriteAndRecover(
            final String damage, final String repair, final String cause) throws IOException {
        mount();
        openWorker("plain");
        shell("cd \"$0\"; " + damage);

        final StartProblem problem = startEcho("").problem();
        assertHas(problem.text(), "the worker cannot write to " + sandboxes, cause);
        assertFalse(problem.isFinal());
        assertHas(processes.fault(), cause);

        shell("cd \"$0\"; " + repair);
        assertRecovers("not ready: the worker cannot write to " + sandboxes);
    }

    @Test
    void shouldNoticeAFullDiskWithoutAStart() throws IOException {
        mount();
        shell("cat /dev/zero >\"$0/fill\"");
        openWorker("plain");
        driver.await(() -> processes.fault() != null);
        assertHas(processes.fault(), "No space left on device");
    }

    @Test
    void shouldDeleteOldCodeThatFillsTheDiskRatherThanStayFaulty() throws IOException {
        mount();
        final Path old = sandboxes.resolve("code/code-" + "0".repeat(36));
        Files.createDirectories(old);
        shell("cat /dev/zero >'" + old + "/fill'");
        openWorker("plain");
        driver.await(() -> !Files.exists(old));
        assertStarts();
        assertEquals(List.of(), faultLines());
    }

    @Test
    void shouldNotBeFaultyForCodeThatIsLargerThanTheDisk() throws IOException {
        mount();
        openWorker("plain");
        assertHas(
                startEcho("#".repeat(5 << 20)).problem().text(),
                "the worker cannot write the code to "
                        + sandboxes.resolve("code")
                        + ": No space left");
        assertNull(processes.fault());
    }

    @Test
    void shouldReportAnUnusableDirectoryAtItsStartAndStillRunInProcessFunctions()
            throws IOException {
        Files.createFile(sandboxes);
        openWorker("plain");
        assertHas(processes.fault(), "File exists");
        start(Probe.IN_WORKER, 1).close();
        assertHas(startEcho("").problem().text(), "cannot write to " + sandboxes + ": File exists");
        Files.delete(sandboxes);
        assertRecovers("not ready: the worker cannot write to " + sandboxes);
    }

    @Test
    void shouldBeFaultyWhileItsLauncherDoesNotOpen() throws IOException {
        final Path obstacle = Files.createFile(Files.createDirectory(sandboxes).resolve("guests"));
        openWorker("plain");
        assertHas(processes.fault(), obstacle.toString());
        startEcho("").problem();
        Files.delete(obstacle);
        assertRecovers("not ready: the worker cannot launch a sandbox: ");
    }

    @Test
    void shouldTellALauncherThatFailsFromAFunctionThatExits() throws IOException {
        openWorker("auto");
        assertTrue(
                start(FunctionRuntime.PROVIDED, "", "bootstrap", "#!/bin/sh\nexit 1")
                        .problem()
                        .isFinal());
        assertStarts();
        assertEquals(List.of(), faultLines());

        final Path filter = FileTrees.list(sandboxes.resolve("guests")).get(0).resolve("seccomp");
        assumeTrue(Files.exists(filter), "bubblewrap is not installed, or does not work here");
        Files.write(filter, new byte[(int) Files.size(filter)]);
        final StartProblem problem = startEcho("").problem();
        assertFalse(problem.isFinal());
        assertHas(problem.text(), "the worker cannot launch a sandbox");
        assertHas(processes.fault(), "the worker cannot launch a sandbox: bubblewrap fails");
    }

    @Test
    void shouldRebuildADirectoryThatWasDeleted() throws IOException {
        openWorker("auto");
        assertStarts();
        Files.move(sandboxes, sandboxes.resolveSibling("gone"));
        assertStarts();
        assertEquals(List.of(), faultLines());
    }

    private void assertRecovers(final String complaint) throws IOException {
        driver.await(() -> processes.fault() == null);
        assertStarts();
        assertEquals(2, faultLines().size(), log::toString);
        assertHas(faultLines().get(0), complaint);
        assertEquals(RECOVERED, faultLines().get(1));
    }

    private List<String> faultLines() {
        return log.stream().filter(line -> !line.startsWith("warning: ")).toList();
    }

    private void assertStarts() throws IOException {
        try (Box box = startEcho("").started()) {
            assertEquals("hello", box.call("hello").word());
        }
    }

    private Box startEcho(final String padding) throws IOException {
        return start(
                FunctionRuntime.PYTHON,
                "app.handler",
                "app.py",
                "handler = lambda event, context: event\n" + padding);
    }

    private void openWorker(final String launcher) {
        processes.close();
        final Properties file = new Properties();
        file.setProperty("berth.worker.isolation", launcher);
        // A spare would let one more function start after the launcher has broken.
        file.setProperty("berth.worker.spares", "0");
        final ProcessProperties properties =
                new ProcessProperties(file, Map.of(), new Properties());
        processes =
                new ProcessSandboxes(
                        ProcessSettings.read(properties, sandboxes),
                        () -> this,
                        new FakeSecrets(),
                        log::add,
                        null);
        processes.awaitTestSandbox();
        driver = new HostDriver(processes, null);
    }

    private void mount() throws IOException {
        Files.createDirectory(sandboxes);
        isMounted =
                shell("mount -t tmpfs -o size=4m,nr_inodes=200 test \"$0\" && echo done")
                        .equals("done\n");
        assumeTrue(isMounted, "this user cannot mount a file system");
    }

    private String shell(final String script) throws IOException {
        return HostPrograms.run("sh", "-c", script, sandboxes.toString());
    }
}
