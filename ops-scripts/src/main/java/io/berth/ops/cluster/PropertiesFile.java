package io.berth.ops.cluster;

import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * Writes properties files that people read and change: in order, without escapes that a person
 * would not write. Lines that need no other value stay as they are.
 */
public final class PropertiesFile {
    private PropertiesFile() {}

    /** What a file has; nothing where there is none. */
    static Map<String, String> read(final Path file) throws IOException {
        final Map<String, String> values = new TreeMap<>();
        if (Files.isRegularFile(file)) {
            final Properties properties = new Properties();
            try (Reader reader = Files.newBufferedReader(file)) {
                properties.load(reader);
            } catch (final IllegalArgumentException ex) {
                throw new IOException(file + " is not a properties file: " + ex.getMessage(), ex);
            }
            properties.stringPropertyNames().forEach(k -> values.put(k, properties.getProperty(k)));
        }
        return values;
    }

    /** Makes a file anew. */
    static void write(final Path file, final Map<String, String> properties) throws IOException {
        DurableFiles.createDirectories(file.getParent());
        DurableFiles.write(file, properties.entrySet().stream().map(PropertiesFile::line).toList());
    }

    /** Has a file say these values, beside all else that it says. */
    public static void update(final Path file, final Map<String, String> properties)
            throws IOException {
        final Map<String, String> stored = read(file);
        final Map<String, String> left = new LinkedHashMap<>(properties);
        left.entrySet().removeIf(entry -> entry.getValue().equals(stored.get(entry.getKey())));
        if (left.isEmpty()) {
            return;
        }
        final List<String> lines = new ArrayList<>();
        if (Files.isRegularFile(file)) {
            lines.addAll(Files.readAllLines(file));
            lines.removeIf(line -> left.containsKey(line.strip().split("[=:\\s]", 2)[0]));
        }
        left.entrySet().forEach(entry -> lines.add(line(entry)));
        DurableFiles.createDirectories(file.getParent());
        DurableFiles.write(file, lines);
    }

    private static String line(final Map.Entry<String, String> entry) {
        return entry.getKey() + "=" + entry.getValue().replace("\\", "\\\\");
    }
}
