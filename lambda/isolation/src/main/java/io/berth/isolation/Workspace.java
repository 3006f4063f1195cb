package io.berth.isolation;

import io.berth.kernel.KernelFiles;
import io.berth.programs.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A launcher's directory, which records every resource that the launcher has created. A sweeper
 * script waits for the worker to exit and then removes them. If the sweeper was killed too, the
 * next worker process runs it.
 */
final class Workspace implements AutoCloseable {
    private static final String PREFIX = "berth-sandboxes-";
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final Path directory;
    private final List<String> cgroups;
    private final Process sweeper;

    /**
     * @param ownCgroups cgroups in which the launcher may create a child named like this workspace.
     */
    Workspace(final Path parent, final Collection<Path> ownCgroups) throws IOException {
        Files.createDirectories(parent);
        directory = Files.createTempDirectory(parent.toRealPath(), PREFIX);
        cgroups = ownCgroups.stream().map(cgroup -> cgroup.resolve(name()).toString()).toList();
        describe();
        sweeper = startSweeper(directory);
    }

    private void describe() throws IOException {
        owner(directory).write(ProcessHandle.current().pid());
        Files.write(directory.resolve("cgroups"), cgroups);
    }

    /** Creates a directory in the workspace, and the workspace too if somebody has deleted it. */
    synchronized Path createPart(final String name) throws IOException {
        if (owner(directory).file().toFile().length() == 0) {
            Files.createDirectories(directory, OWNER_ONLY);
            describe();
        }
        return Files.createDirectory(directory.resolve(name));
    }

    /** Cleans up the workspaces of workers that have exited. */
    static void sweepAbandoned(final Path parent) throws IOException {
        for (final Path directory : KernelFiles.list(parent)) {
            if (directory.getFileName().toString().startsWith(PREFIX)
                    && isOurs(directory)
                    && owner(directory).process().isEmpty()) {
                for (final Path part : KernelFiles.list(directory)) {
                    if (Files.isDirectory(part) && PidFile.in(part).process().isEmpty()) {
                        Files.deleteIfExists(PidFile.in(part).file());
                    }
                }
                finish(startSweeper(directory));
            }
        }
    }

    /** Checks the owner, since another user's PID files must not decide what gets killed. */
    private static boolean isOurs(final Path directory) throws IOException {
        try {
            return Files.getAttribute(directory, "unix:uid", LinkOption.NOFOLLOW_LINKS)
                    .toString()
                    .equals(Programs.run(List.of("id", "-u"), ""));
        } catch (final NoSuchFileException swept) {
            return false;
        }
    }

    private static PidFile owner(final Path directory) {
        return new PidFile(directory.resolve("owner"));
    }

    private static Process startSweeper(final Path directory) throws IOException {

        final ProcessBuilder builder =
                Programs.builder(
                        List.of(
                                Programs.SHELL,
                                "-c",
                                "eval \"$SWEEP\"",
                                "berth-sweeper",
                                directory.toAbsolutePath().toString()));
        builder.environment().put("SWEEP", Programs.resource("sweep.sh"));
        return builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    }

    private static void finish(final Process sweeper) {
        Subprocess.send(sweeper, "");
        Programs.awaitExit(sweeper, TimeUnit.SECONDS.toMillis(Programs.PATIENCE_SECONDS));
    }

    /** Removes a directory tree, whatever depth and permissions a function has left it with. */
    static void remove(final Path part) throws IOException {
        try {
            for (final Path entry : KernelFiles.list(part)) {
                Files.delete(entry);
            }
            Files.deleteIfExists(part);
        } catch (final IOException notFlat) {
            Programs.run(
                    List.of(
                            Programs.SHELL,
                            "-c",
                            "chmod -R u+rwX \"$0\"; rm -rf \"$0\"",
                            part.toString()),
                    "");
        }
    }

    Path directory() {
        return directory;
    }

    /** Returns the workspace's name, which is unique on the host. */
    String name() {
        return directory.getFileName().toString();
    }

    @Override
    public void close() {
        finish(sweeper);
        try {
            if (Files.exists(directory)) {
                finish(startSweeper(directory));
            }
        } catch (final IOException ignored) {
            // The next worker process removes the directory.
        }
    }
}
