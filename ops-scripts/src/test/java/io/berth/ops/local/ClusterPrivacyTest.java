package io.berth.ops.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterPrivacyTest {
    @TempDir private Path project;

    @Test
    void shouldHideANewClusterAndDeleteItCompletely() throws IOException {
        final LocalCluster cluster = create(project.resolve(".berth"));

        assertEquals("", offeredByGit());
        assertPrivate(cluster.directory());
        cluster.delete();
        assertFalse(Files.exists(cluster.directory()));
    }

    @Test
    void shouldHideTheClusterOfAnEarlierReleaseWhenItIsOpened() throws IOException {
        final Path directory = create(project.resolve(".berth")).directory();
        Files.delete(directory.resolve(".gitignore"));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));

        LocalCluster.open(directory);

        assertEquals("", offeredByGit());
        assertPrivate(directory);
    }

    @Test
    void shouldNotHideTheUsersFilesInTheSameDirectory() throws IOException {
        Files.createFile(project.resolve("app.py"));

        final LocalCluster cluster = create(project);

        assertEquals("app.py\ncluster.properties\n", offeredByGit());
        assertPrivate(project.resolve("keys"));
        for (final LocalProcess process : cluster.processes().toList()) {
            assertPrivate(process.directory());
        }
    }

    private static LocalCluster create(final Path directory) {
        return LocalCluster.create(
                new LocalClusterContext().directory(directory).nodes(1).workers(1));
    }

    private static void assertPrivate(final Path directory) throws IOException {
        assertEquals(
                "rwx------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));
    }

    private String offeredByGit() {
        Program.require("git");
        return Program.of(
                        "sh -c",
                        "git init -q && git ls-files --others --exclude-per-directory=.gitignore")
                .in(project)
                .environment(
                        variables -> variables.keySet().removeIf(name -> name.startsWith("GIT_")))
                .ok();
    }
}
