package io.berth.ops.runtimes;

import io.berth.code.FileTrees;
import io.berth.ops.layers.Installer;
import io.berth.ops.layers.ReadableFiles;
import io.berth.worker.runtime.InstalledRuntimes;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Changes a root of {@link InstalledRuntimes}, which it locks until it is closed. An installation
 * cannot be moved, so it is built in its final directory, and renaming a link then publishes it.
 */
final class RuntimeStore implements AutoCloseable {
    private static final String HOMES = ".installations";

    private final Path root;
    private final Path homes;
    private final FileChannel lock;

    /** Fills a new directory, and returns a line that describes it. */
    interface Build {
        String into(Path home) throws IOException;
    }

    /** Creates the root if necessary, and waits for other commands that change it. */
    RuntimeStore(final Path directory, final Consumer<String> progress) throws IOException {
        ReadableFiles.createDirectories(directory.toAbsolutePath().resolve(HOMES));
        root = directory.toRealPath();
        homes = root.resolve(HOMES).toRealPath();
        lock =
                FileChannel.open(
                        root.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            progress.accept("waiting for another command that changes " + root + " ...");
            lock.lock();
        }
    }

    /** Adds or replaces a runtime, and returns its description. A failure changes nothing. */
    String install(final String name, final Build build) throws IOException {
        sweep();
        final String unique = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        final Path home = homes.resolve(name + "-" + unique);
        try {
            final String description = build.into(home);
            Files.writeString(home.resolve(InstalledRuntimes.DESCRIPTION), description + "\n");
            ReadableFiles.openUp(home);
            // After a power loss, the link must not lead to empty files.
            new Installer(List.of("sync", "-f", home)).run("");
            Files.move(
                    Files.createSymbolicLink(home.resolveSibling("link"), root.relativize(home)),
                    root.resolve(name),
                    StandardCopyOption.ATOMIC_MOVE);
            return description;
        } catch (final IOException failed) {
            FileTrees.discard(home);
            throw failed;
        }
    }

    /** Withdraws a runtime from workers, and returns whether it was installed. */
    boolean remove(final String name) throws IOException {
        final Path link = root.resolve(name);
        return Files.isSymbolicLink(link) && Files.deleteIfExists(link);
    }

    /**
     * Deletes what was removed, replaced or left by an interrupted command.
     *
     * @return the directories that stay because sandboxes still run their programs.
     */
    List<Path> sweep() throws IOException {
        final List<Path> unlinked = new ArrayList<>(FileTrees.list(homes));
        for (final Path link : FileTrees.list(root)) {
            if (Files.isSymbolicLink(link) && Files.exists(link)) {
                unlinked.remove(link.toRealPath());
            }
        }
        final List<Path> kept = new ArrayList<>();
        for (final Path home : unlinked) {
            if (isInUse(home)) {
                kept.add(home);
            } else {
                FileTrees.delete(home);
            }
        }
        return kept;
    }

    private static boolean isInUse(final Path home) {
        return ProcessHandle.allProcesses()
                .flatMap(process -> process.info().command().stream())
                .anyMatch(program -> program.startsWith(home + "/"));
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
