package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.kernel.KernelFiles;
import io.berth.programs.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code -Dberth.starts=10000} for more starts. */
@Tag("long")
class NothingLeftTest {
    private static final int STARTS = Integer.getInteger("berth.starts", 300);
    private static final String STUBBORN =
            "trap '' TERM HUP; touch $TMPDIR/file; sleep 200 & " + Scripts.ASK_WORKER + "; wait";

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"BUBBLEWRAP,1", "RUNC,20", "PLAIN,10"})
    @Timeout(3_600)
    void shouldLeaveNothingOfManyStarts(final LauncherKind kind, final int fewer)
            throws IOException {
        Scripts.assumeCgroups();
        final List<ProcessHandle> processes;
        final Path workspace;
        try (Scripts scripts = Scripts.of(kind, directory)) {
            workspace = scripts.workspace();
            awaitOnlyTheNextGuest(workspace);
            final int descriptors = descriptors();
            for (int start = 0; start < STARTS / fewer; start++) {
                startAndEnd(scripts, start);
            }
            awaitOnlyTheNextGuest(workspace);
            // Jars that were opened since.
            assertEquals(descriptors, descriptors(), 10);
            processes = ProcessHandle.current().descendants().toList();
        }
        awaitNothing(workspace, processes);
    }

    @Test
    void shouldLeaveNothingOfSpares() throws IOException {
        Scripts.assumeCgroups();
        final List<ProcessHandle> processes;
        final Path workspace;
        try (Scripts scripts = Scripts.of(LauncherKind.BUBBLEWRAP, directory)) {
            workspace = scripts.workspace();
            final GuestSpec spec = scripts.spec(STUBBORN, Map.of());
            final List<Scripts.Waiting> spares = new ArrayList<>();
            for (int count = 0; count < 4; count++) {
                spares.add(scripts.spareFor(spec));
            }
            final List<ProcessHandle> helpers = Scripts.processesWith("$pivot_root");
            assertEquals(4, helpers.size());
            spares.get(0).spare().guest().freeze();
            assertEquals("worker", Scripts.nextLine(spares.get(1).run(spec).output()));
            // This one is killed while it moves to the cgroup of the previous one's function.
            spares.get(2).run(spec);
            spares.forEach(waiting -> waiting.spare().guest().kill());

            spares.forEach(waiting -> Scripts.endOf(waiting.spare().guest()));
            Scripts.awaitGone(helpers);
            awaitOnlyTheNextGuest(workspace);
            assertEquals(List.of(), scripts.warnings);
            scripts.spareFor(spec);
            processes = ProcessHandle.current().descendants().toList();
        }
        awaitNothing(workspace, processes);
    }

    private static void startAndEnd(final Scripts scripts, final int start) throws IOException {
        if (start % 3 == 0) {
            assertEquals("worker", scripts.run("sleep 200 & " + Scripts.ASK_WORKER));
            return;
        }
        final Guest guest = scripts.start(STUBBORN);
        if (start % 3 == 1) {
            assertEquals("worker", Scripts.nextLine(guest.output()));
            guest.freeze();
        }
        assertEquals(GuestEnd.Cause.KILLED, Scripts.stop(guest).cause());
    }

    @ParameterizedTest
    @CsvSource({
        "BUBBLEWRAP,true,false",
        "BUBBLEWRAP,true,true",
        "BUBBLEWRAP,false,false",
        "RUNC,false,true",
        "PLAIN,false,false",
        "PLAIN,false,true"
    })
    void shouldLeaveNothingOfAKilledWorker(
            final LauncherKind kind, final boolean cgroups, final boolean sweeperDiesToo)
            throws IOException {
        Scripts.assumeHostCan(kind);
        Scripts.assumeCgroups();
        final Path state = directory.resolve("worker/sandboxes");
        final Process worker =
                new ProcessBuilder(
                                Scripts.java(
                                        NothingLeftTest.class,
                                        directory.toString(),
                                        kind.name(),
                                        "" + cgroups))
                        .start();
        try {
            assertEquals("worker", Scripts.nextLine(worker.getInputStream()));
            final Path workspace = Path.of(Scripts.nextLine(worker.getInputStream()));
            Launchers.cleanUp(state);
            assertTrue(Files.exists(workspace), "that of a living worker stays");
            final List<ProcessHandle> processes = worker.descendants().toList();
            if (sweeperDiesToo) {
                final List<ProcessHandle> sweeper =
                        Scripts.processesWith("berth-sweeper " + workspace);
                sweeper.forEach(ProcessHandle::destroyForcibly);
                Scripts.awaitGone(sweeper);
            }
            worker.destroyForcibly().onExit().join();
            if (sweeperDiesToo) {
                assertTrue(Files.exists(workspace));
                Launchers.cleanUp(state);
            }
            awaitNothing(workspace, processes);
        } finally {
            worker.destroyForcibly().onExit().join();
            Launchers.cleanUp(state);
        }
    }

    @Test
    void shouldSpareAProcessThatHasGotTheNumberOfAGuest() throws IOException {
        final Process other = new ProcessBuilder("cat").start();
        try {
            final PidFile old =
                    PidFile.in(Files.createDirectories(directory.resolve("berth-sandboxes-1/1")));
            old.write(other.pid());
            assertTrue(old.file().toFile().setLastModified(1_000));
            Launchers.cleanUp(directory);
            assertEquals(List.of(), KernelFiles.list(directory));
        } finally {
            Subprocess.send(other, "");
        }
        assertEquals(0, other.onExit().join().exitValue());
    }

    /** A worker with a running and a frozen guest, and a spare if it can have one. */
    public static void main(final String[] arguments) throws IOException {
        final Scripts scripts =
                new Scripts(
                        LauncherKind.valueOf(arguments[1]),
                        Path.of(arguments[0]),
                        Boolean.parseBoolean(arguments[2]));
        System.out.println(Scripts.nextLine(scripts.start(STUBBORN).output()));
        final Guest idle = scripts.start(STUBBORN);
        Scripts.nextLine(idle.output());
        idle.freeze();
        final GuestSpec spec = scripts.spec("", Map.of());
        if (scripts.launcher.canUseSpare(spec)) {
            scripts.spareFor(spec);
        }
        System.out.println(scripts.workspace());
        System.in.read();
    }

    /** A cgroup can't go while it has a process, and a mount namespace goes with its last one. */
    private static void awaitOnlyTheNextGuest(final Path workspace) throws IOException {
        for (final Path parent : madeFor(workspace)) {
            // On v1 the next guest has no group in the hierarchy of cpu yet.
            final int expected = Files.exists(parent.resolve("cpu.shares")) ? 0 : 1;
            Programs.await(
                    "only the next guest in " + parent,
                    () ->
                            KernelFiles.list(parent).stream()
                                            .filter(
                                                    path ->
                                                            path.getFileName()
                                                                    .toString()
                                                                    .matches("(tenant-)?\\d+"))
                                            .count()
                                    == expected);
        }
        for (final ProcessHandle router : Scripts.processesWith("rp_filter")) {
            Programs.await(
                    "one link",
                    () ->
                            KernelFiles.words(Path.of("/proc/" + router.pid(), "net/dev")).stream()
                                            .filter(word -> word.matches("g\\d+:.*"))
                                            .count()
                                    == 1);
        }
    }

    private void awaitNothing(final Path workspace, final List<ProcessHandle> processes)
            throws IOException {
        Scripts.awaitGone(processes);
        for (final Path path : madeFor(workspace)) {
            Programs.await("the removal of " + path, () -> !Files.exists(path));
        }
        assertFalse(
                KernelFiles.read(Path.of("/proc/self/mountinfo")).contains(directory.toString()));
        Programs.await(
                "the release of the loop devices",
                () ->
                        KernelFiles.list(Path.of("/sys/block")).stream()
                                .map(
                                        device ->
                                                KernelFiles.read(
                                                        device.resolve("loop/backing_file")))
                                .noneMatch(
                                        image ->
                                                image.contains(
                                                        workspace.getFileName().toString())));
    }

    private static List<Path> madeFor(final Path workspace) {
        return Stream.concat(
                        Stream.of(workspace),
                        Scripts.assumeCgroups().directories().stream()
                                .map(own -> own.resolve(workspace.getFileName())))
                .toList();
    }

    private static int descriptors() {
        return KernelFiles.list(Path.of("/proc/self/fd")).size();
    }
}
