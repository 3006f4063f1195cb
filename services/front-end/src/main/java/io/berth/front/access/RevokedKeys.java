package io.berth.front.access;

import io.berth.config.ConfigurationException;
import io.berth.config.TextFile;
import io.berth.errors.Errors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A file with the IDs of access keys that this front end denies. It need not exist. Thread-safe.
 */
public final class RevokedKeys {
    /** The file's default name, next to the front end's settings. */
    public static final String FILE_NAME = "revoked.keys";

    private static final int MAX_BYTES = 1 << 20;

    private final Path file;
    private volatile Set<String> ids = Set.of();
    private volatile String problem;

    /** Loads the file. Throws {@link ConfigurationException} if it is unreadable. */
    public RevokedKeys(final Path file) {
        this.file = file;
        refresh(line -> {});
        if (problem != null) {
            throw new ConfigurationException(problem);
        }
    }

    boolean contains(final String id) {
        return ids.contains(id);
    }

    public boolean isFaulty() {
        return problem != null;
    }

    /** Reloads the file. If it is unreadable, the previous IDs stay revoked. */
    public synchronized void refresh(final Consumer<String> log) {
        try {
            final Set<String> read =
                    Files.notExists(file)
                            ? Set.of()
                            : TextFile.lines(file, MAX_BYTES).stream()
                                    .flatMap(
                                            line ->
                                                    Stream.of(
                                                            line.replaceFirst("#.*", "")
                                                                    .split("[^\\w-]+")))
                                    .filter(id -> !id.isEmpty())
                                    .collect(Collectors.toSet());
            if (!read.equals(ids) || problem != null) {
                ids = read;
                log.accept("revoked access keys in " + file + ": " + read.size());
            }
            problem = null;
        } catch (final IOException ex) {
            final String found =
                    "cannot read the revoked access keys in "
                            + file
                            + " ("
                            + Errors.reason(ex)
                            + "): it must be text that the front end's user can read";
            if (!found.equals(problem)) {
                log.accept(found);
            }
            problem = found;
        }
    }
}
