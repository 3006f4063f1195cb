package io.berth.ops.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.testing.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.BitUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link ClassArchive} with real JVMs. */
class ClusterArchiveTest {
    private static final String WORKER = "io/berth/worker/WorkerAgent id: 7\n";

    private final List<String> progress = new ArrayList<>();

    @TempDir private Path directory;
    private Path file;
    private ClassArchive archive;

    @BeforeEach
    void nameTheArchive() {
        file = directory.resolve("cluster.jsa");
        archive = new ClassArchive(file);
    }

    @Test
    void shouldArchiveTheClassesThatAnEarlierJvmHasListed() throws Exception {
        final List<String> jars = List.of(jarOf(BitUtil.class));
        assertEquals(0, runJava(jars));
        assertEquals(1, names().size());
        list(1, WORKER + "java/lang/Object i");

        archive.makeIfListed(jars, progress::add);

        assertEquals(List.of("cluster.jsa"), names());
        assertEquals(1, progress.size());
        assertTrue(archive.options().contains("-XX:SharedArchiveFile=" + file));
        assertEquals(0, runJava(jars), "-Xshare:on fails if the JVM cannot use the archive");
    }

    @Test
    void shouldListAgainAfterAClusterWithoutAWorker() throws IOException {
        list(1, "java/lang/Object id: 0\n");

        archive.makeIfListed(List.of(), progress::add);

        assertEquals(List.of(), names());
        assertTrue(archive.options().get(0).startsWith("-XX:DumpLoadedClassList="));
    }

    @Test
    void shouldNotTryAgainAfterAFailure() throws IOException {
        list(1, WORKER + "java/lang/Object unknown: 1\n");

        archive.makeIfListed(List.of(), progress::add);
        list(2, WORKER);
        archive.makeIfListed(List.of(), progress::add);

        assertEquals(1, progress.size());
        assertEquals(List.of(), archive.options());
        assertEquals(List.of("cluster.jsa"), names());
    }

    @Test
    void shouldDeleteOnlyTheDraftsOfCommandsThatHaveEnded() throws IOException {
        final String running = "cluster.jsa." + ProcessHandle.current().pid() + ".part";
        for (final String name :
                List.of(running, "cluster.jsa.999999999.part", "cluster.jsa.999999999.list")) {
            Files.createFile(directory.resolve(name));
        }

        archive.makeIfListed(List.of(), progress::add);

        assertEquals(List.of(running), names());
    }

    @Test
    void shouldTryAgainLaterIfTheDiskIsNearlyFull() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "mounting needs root");
        Program.of("mount -t tmpfs -o size=1m tmpfs", directory).ok();
        try {
            list(1, WORKER);

            archive.makeIfListed(List.of(), progress::add);

            assertEquals(List.of(), names());
            assertTrue(archive.options().get(0).startsWith("-XX:DumpLoadedClassList="));
        } finally {
            Program.of("umount", directory).ok();
        }
    }

    @Test
    void shouldStopListingWhenAProcessKeepsRestarting() throws IOException {
        for (int pid = 0; pid < 16; pid++) {
            list(pid, WORKER);
        }

        assertEquals(List.of(), archive.options());
    }

    private void list(final int pid, final String text) throws IOException {
        Files.writeString(Path.of(file + ".pid" + pid + ".classes"), text);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(one -> one.getFileName().toString()).toList();
        }
    }

    private int runJava(final List<String> jars) throws Exception {
        final List<String> command = new ArrayList<>(JavaCommand.withModuleOptions());
        command.addAll(archive.options());
        command.add(Files.exists(file) ? "-Xshare:on" : "-Xshare:auto");
        command.addAll(List.of("-cp", String.join(File.pathSeparator, jars), "-version"));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    private static String jarOf(final Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    }
}
