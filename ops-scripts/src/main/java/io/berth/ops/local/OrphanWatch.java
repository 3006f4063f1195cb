package io.berth.ops.local;

import io.berth.ops.Await;
import io.berth.transport.DriverDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.agrona.IoUtil;

/**
 * Ends a cluster whose command was killed and could not do so itself (SIGKILL, no memory). A shell
 * waits for a word of the command; where the line to it breaks off instead, it starts {@link
 * #main}.
 */
final class OrphanWatch implements AutoCloseable {
    private static final Duration AFTER_KILL = Duration.ofSeconds(5);

    private final Process shell;

    private OrphanWatch(final Process shell) {
        this.shell = shell;
    }

    /**
     * Watches from now on.
     *
     * @param temporary whether the directory goes as well.
     */
    static OrphanWatch over(final Path directory, final boolean temporary) throws IOException {
        final List<String> command = new ArrayList<>(JavaCommand.inSessionOfItsOwn());
        command.addAll(List.of("/bin/sh", "-c", "read -r word || exec \"$@\"", "berth-watch"));
        command.addAll(
                JavaCommand.of(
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

    /** Says that the command ends its cluster itself. */
    @Override
    public void close() {
        try (var line = shell.getOutputStream()) {
            line.write('\n');
        } catch (final IOException ex) {
            // The shell is gone: nothing waits for the word.
        }
    }

    /** Arguments: the directory of the cluster, {@code --delete}. */
    public static void main(final String[] args) {
        final Path directory = Path.of(args[0]);
        if (ClusterDescription.isIn(directory)) {
            final LocalCluster cluster = LocalCluster.open(directory);
            cluster.findClients();
            cluster.stop();
            cluster.processes().map(LocalProcess::directory).forEach(OrphanWatch::endUnknown);
            cluster.stop();
        }
        if (args.length > 1 && Files.isDirectory(directory)) {
            IoUtil.delete(directory.toFile(), true);
        }
        // The command had a driver of its own.
        DriverDirectory.clearAbandoned();
    }

    /** The command may have died before it had written down what it had started. */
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
                            .matches("(?s).*\\Q" + home + "\\E/\\w+\\.properties\0");
        } catch (final IOException ex) {
            return false;
        }
    }
}
