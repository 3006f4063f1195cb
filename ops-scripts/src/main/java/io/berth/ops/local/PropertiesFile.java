package io.berth.ops.local;

import io.berth.config.SettingsFile;
import io.berth.config.TextFile;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads and writes properties files that people also edit. It keeps the order, uses minimal
 * escaping and leaves unchanged lines as they are.
 */
public final class PropertiesFile {
    private PropertiesFile() {}

    /** Returns the file's properties, or an empty map if the file does not exist. */
    public static Map<String, String> read(final Path file) throws IOException {
        return new TreeMap<>(
                Files.isRegularFile(file)
                        ? SettingsFile.read(lines(file), warning -> {})
                        : Map.of());
    }

    /** Creates or overwrites the file. */
    public static void write(final Path file, final Map<String, String> properties)
            throws IOException {
        DurableFiles.createDirectories(file.getParent());
        DurableFiles.write(
                file,
                properties.entrySet().stream()
                        .map(one -> SettingsFile.line(one.getKey(), one.getValue()))
                        .toList());
    }

    /** Sets these properties in the file and keeps all other lines. */
    public static void update(final Path file, final Map<String, String> properties)
            throws IOException {
        final Map<String, String> stored = read(file);
        final Map<String, String> left = new LinkedHashMap<>(properties);
        left.entrySet().removeIf(entry -> entry.getValue().equals(stored.get(entry.getKey())));
        if (!left.isEmpty()) {
            DurableFiles.createDirectories(file.getParent());
            SettingsFile.set(file, left);
        }
    }

    /** Reads the file in any encoding that the process itself accepts. */
    private static List<String> lines(final Path file) throws IOException {
        try {
            return TextFile.lines(file, Integer.MAX_VALUE);
        } catch (final CharacterCodingException ex) {
            throw new IOException(file + " is not a properties file in UTF-8", ex);
        }
    }
}
