package io.berth.node;

import io.berth.cluster.FailedEntry;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;

/**
 * A file that records the entry at which the node last stopped (rule 32), so that operators can
 * compare nodes. It does not affect the node's behaviour.
 */
public final class FailedEntryFile {
    private static final String NAME = "failed-entry";
    private static final int HEXADECIMAL = 16;

    private final Path file;

    public FailedEntryFile(final Path nodeDir) {
        file = nodeDir.resolve(NAME);
    }

    /** Replaces the file. A write failure is only logged. */
    void write(final FailedEntry failed, final Consumer<String> log) {
        final Properties properties = new Properties();
        properties.setProperty("position", Long.toString(failed.position()));
        properties.setProperty("digest.before", Long.toHexString(failed.digestBefore()));
        properties.setProperty("entry", failed.entry());
        properties.setProperty("failure", failed.failure());
        try {
            final Writer text = new StringWriter();
            properties.store(text, "The entry of the log at which this node stopped last");
            DurableFiles.write(file, text.toString().lines().toList());
        } catch (final IOException e) {
            log.accept("cannot write " + file + ": " + e.getMessage());
        }
    }

    public void remove() throws IOException {
        Files.deleteIfExists(file);
    }

    /** Returns the recorded entry, or empty if the file is missing or unreadable. */
    public Optional<FailedEntry> read() {
        final Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
            return Optional.of(
                    new FailedEntry(
                            Long.parseLong(properties.getProperty("position", "")),
                            Long.parseUnsignedLong(
                                    properties.getProperty("digest.before", ""), HEXADECIMAL),
                            properties.getProperty("entry", ""),
                            properties.getProperty("failure", "")));
        } catch (final IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
