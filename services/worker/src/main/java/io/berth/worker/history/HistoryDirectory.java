package io.berth.worker.history;

import io.berth.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The history of one test run: a directory with one file per process start. A file's name consists
 * of the process's name, PID and start time.
 */
public final class HistoryDirectory {
    public static final String SUFFIX = ".history";

    private final Path directory;

    public HistoryDirectory(final Path directory) {
        this.directory = directory;
    }

    public Path path() {
        return directory;
    }

    /**
     * Creates a new history file for this process.
     *
     * @param name the process's name; characters such as / are replaced in the file name.
     * @param log receives one line if records have to be dropped.
     */
    public HistoryWriter open(
            final SourceKind kind, final String name, final Consumer<String> log) {
        try {
            PrivateFiles.createDirectory(directory);
        } catch (final IOException ex) {
            throw new HistoryException(
                    "cannot create directory " + directory + ": " + HistoryException.reasonOf(ex),
                    ex);
        }
        return HistoryWriter.create(newFile(directory, name), kind, name, log);
    }

    /** Returns a unique path for a new history file of this process. */
    public static Path newFile(final Path directory, final String name) {
        return directory.resolve(
                name.replaceAll("[^A-Za-z0-9._-]", "_")
                        + "-"
                        + ProcessHandle.current().pid()
                        + "-"
                        + System.nanoTime()
                        + SUFFIX);
    }

    /** Returns all history files, sorted by name. */
    public List<Path> files() {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(path -> path.getFileName().toString().endsWith(SUFFIX))
                    .sorted()
                    .toList();
        } catch (final IOException ex) {
            throw new HistoryException(
                    "cannot read directory " + directory + ": " + HistoryException.reasonOf(ex),
                    ex);
        }
    }
}
