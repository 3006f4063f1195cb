package io.berth.ops.local;

import io.berth.code.FileTrees;
import io.berth.concurrent.Await;
import io.berth.transport.DriverDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Stops a cluster whose parent command was killed, for example by SIGKILL. A shell waits for a line
 * from the command, and runs {@link #main} if the pipe closes without one.
 */
final class OrphanWatch implements AutoCloseable {
    private static final Duration AFTER_KILL = Duration.ofSeconds(5);

    private final Process shell;

    private OrphanWatch(final Process shell) {
        this.shell = shell;
    }

    /** Starts watching. If {@code temporary} is true, the cleanup also deletes the directory. */
    static OrphanWatch over(final Path directory, final boolean temporary) throws IOException {
        final List<String> command = new ArrayList<>(JavaCommand.inSessionOfItsOwn());
        command.addAll(List.of("/bin/sh", "-c", "read -r word || exec \"$@\"", "berth-watch"));
        command.addAll(
                JavaCommand.of(
                        directory,
                        List.of("-Xmx64m", "-XX:TieredStopAtLevel=1"),
                        OrphanWatch.class.getName(),
                        directory.toString()));
        if (temporary) {
            command.add("--delete");
        }
        return new OrphanWatch(
                new ProcessBuilder(command)
                        .directory(Path.of("/").toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start());
    }

    /** Dismisses the watching shell, because the command stops the cluster itself. */
    @Override
    public void close() {
        try (var line = shell.getOutputStream()) {
            line.write('\n');
        } catch (final IOException ex) {
            // The shell has already exited.
        }
    }

    /** Takes the cluster's directory and an optional {@code --delete}. */
    public static void main(final String[] args) throws IOException {
        final Path directory = Path.of(args[0]);
        if (ClusterDescription.isIn(directory)) {
            final LocalCluster cluster = LocalCluster.open(directory);
            cluster.findClients();
            cluster.stop();
            cluster.processes().map(LocalProcess::directory).forEach(OrphanWatch::endUnknown);
            cluster.stop();
        }
        if (args.length > 1 && Files.isDirectory(directory)) {
            FileTrees.delete(directory);
        }
        // Also remove the directory of the killed command's own media driver.
        DriverDirectory.clearAbandoned();
    }

    /** Kills processes for which the command died before it could write a pid file. */
    private static void endUnknown(final Path home) {
        final List<ProcessHandle> unknown =
                ProcessHandle.allProcesses()
                        .filter(it -> isOf(home, Path.of("/proc", Long.toString(it.pid()))))
                        .toList();
        unknown.forEach(ProcessHandle::destroyForcibly);
        Await.until(AFTER_KILL, () -> unknown.stream().noneMatch(ProcessHandle::isAlive));
    }

    private static boolean isOf(final Path home, final Path process) {
        try {
            return Files.isSameFile(process.resolve("cwd"), home)
                    && Files.readString(process.resolve("cmdline"))
                            .matches("(?s).*\\Q" + home + "\\E/\\w+\\.properties\0.*");
        } catch (final IOException ex) {
            return false;
        }
    }
}
