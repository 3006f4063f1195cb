package io.berth.config;

import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Parses a properties file like {@link Properties}, but forgives two common mistakes: Windows paths
 * keep their backslashes, and a trailing backslash does not swallow the next line's setting.
 */
public final class SettingsFile {
    private static final Pattern SETTING = Pattern.compile("\\s*berth\\.[\\w.]+\\s*[=:].*");
    private static final Pattern WINDOWS_PATH =
            Pattern.compile("[^=:]*[=:]\\s*[\"']?(?:[A-Za-z]:\\\\|\\\\\\\\)(?!\\\\).*");

    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final List<String> warnings = new ArrayList<>();

    /** A value and its line number, counted from 1. */
    public record Entry(String value, int line) {}

    SettingsFile(final List<String> lines) {
        for (int i = 0; i < lines.size(); i++) {
            final int first = i;
            final StringBuilder text = new StringBuilder(SettingText.strip(lines.get(i)));
            if (text.isEmpty() || text.charAt(0) == '#' || text.charAt(0) == '!') {
                continue;
            }
            while (endsOpen(text) && i + 1 < lines.size() && !isSetting(lines.get(i + 1))) {
                text.setLength(text.length() - 1);
                text.append(SettingText.strip(lines.get(++i)));
            }
            add(text.toString(), first + 1);
        }
    }

    /** Reads a file of {@code name = value} lines in order, and reports suspicious lines. */
    public static Map<String, String> read(final Path path, final Consumer<String> warnings)
            throws IOException {
        return read(TextFile.lines(path, 1 << 20), warnings);
    }

    /** Like {@link #read(Path, Consumer)}, for lines that have been read already. */
    public static Map<String, String> read(
            final List<String> lines, final Consumer<String> warnings) {
        final SettingsFile file = new SettingsFile(lines);
        file.warnings.forEach(warnings);
        final Map<String, String> values = new LinkedHashMap<>();
        file.entries.forEach(
                (key, entry) -> values.put(SettingText.meant(key), SettingText.meant(entry.value)));
        return values;
    }

    /** Replaces a setting, or removes it if the value is null. */
    public static void set(final Path path, final String key, final String value)
            throws IOException {
        set(path, Collections.singletonMap(key, value));
    }

    /** Does so for several settings at once, keeps all other lines, and creates a missing file. */
    public static void set(final Path path, final Map<String, String> settings) throws IOException {
        final List<String> kept = new ArrayList<>();
        boolean continues = false;
        for (final String line :
                Files.exists(path) ? TextFile.lines(path, Integer.MAX_VALUE) : List.<String>of()) {
            final boolean isOfKey =
                    continues && !isSetting(line)
                            || settings.containsKey(line.strip().split("[=:\\s]", 2)[0]);
            continues = isOfKey && endsOpen(line.strip());
            if (!isOfKey) {
                kept.add(line);
            }
        }
        settings.forEach(
                (key, value) -> {
                    if (value != null) {
                        kept.add(line(key, value));
                    }
                });
        DurableFiles.write(path, kept);
    }

    /** Returns a setting as a line of a file. */
    public static String line(final String key, final String value) {
        return key + '=' + value.replace("\\", "\\\\");
    }

    /** Returns the entries by key, in file order. */
    Map<String, Entry> entries() {
        return entries;
    }

    /** Returns one warning for each setting that a later line overrides. */
    List<String> warnings() {
        return warnings;
    }

    private void add(final String text, final int line) {
        final boolean isLiteral = endsOpen(text) || WINDOWS_PATH.matcher(text).matches();
        Properties one = parse(isLiteral ? text.replace("\\", "\\\\") : text);
        if (one == null) {
            one = parse(text.replace("\\", "\\\\"));
        }
        for (final String key : one.stringPropertyNames()) {
            final Entry entry = new Entry(one.getProperty(key), line);
            final Entry former = entries.put(key, entry);
            if (former != null && !former.value.equals(entry.value)) {
                warnings.add(
                        "line "
                                + line
                                + ": "
                                + key
                                + " is set again; line "
                                + former.line
                                + " is ignored");
            }
        }
    }

    private static Properties parse(final String text) {
        final Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
            return properties;
        } catch (final IOException | IllegalArgumentException ex) {
            return null;
        }
    }

    private static boolean isSetting(final String line) {
        return SETTING.matcher(line).matches();
    }

    /** Whether the text ends with an unescaped backslash. */
    private static boolean endsOpen(final CharSequence text) {
        int backslashes = 0;
        while (backslashes < text.length()
                && text.charAt(text.length() - 1 - backslashes) == '\\') {
            backslashes++;
        }
        return (backslashes & 1) == 1;
    }
}
