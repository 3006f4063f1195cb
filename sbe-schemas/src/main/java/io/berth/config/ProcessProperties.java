package io.berth.config;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Values of a properties file, overridden by environment (BERTH_NODE_ID for berth.node.id) and that
 * by system properties. Durations are a number and ns, us, ms, s, m or h; sizes a number and k, m,
 * g or nothing. Every complaint is a {@link ConfigurationException} of one line that names the key,
 * the value and what is allowed. What has no effect, or another one than it seems, is told by
 * {@link #warnings}. Not thread safe.
 */
public final class ProcessProperties {
    private static final long NS_PER_MS = 1_000_000L;
    private static final int MAX_FILE_LENGTH = 4 << 20;
    private static final String OUR_PREFIX = "berth.";
    private static final String OUR_ENVIRONMENT = "BERTH_";

    private final Map<String, SettingsFile.Entry> file;
    private final Map<String, String> environment;
    private final Properties system;
    private final Set<String> known = new TreeSet<>();
    private final Map<String, Setting> inForce = new TreeMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    /**
     * A value and where it is from.
     *
     * @param written without the space around it.
     * @param meant without quotes and comment as well.
     */
    private record Setting(String written, String meant, String origin) {}

    public ProcessProperties(
            final Properties file, final Map<String, String> environment, final Properties system) {
        this(entries(file), environment, system);
    }

    private ProcessProperties(
            final Map<String, SettingsFile.Entry> file,
            final Map<String, String> environment,
            final Properties system) {
        this.file = file;
        this.environment = environment;
        this.system = system;
    }

    public static ProcessProperties load(final Path path) {
        return load(path, System.getenv(), System.getProperties());
    }

    /** With these overrides in place of those of this process. */
    public static ProcessProperties load(
            final Path path, final Map<String, String> environment, final Properties system) {
        try {
            final SettingsFile settings = new SettingsFile(TextFile.lines(path, MAX_FILE_LENGTH));
            final ProcessProperties properties =
                    new ProcessProperties(settings.entries(), environment, system);
            properties.warnings.addAll(settings.warnings());
            return properties;
        } catch (final NoSuchFileException e) {
            throw new ConfigurationException("configuration file " + path + " does not exist");
        } catch (final CharacterCodingException e) {
            throw new ConfigurationException(
                    "configuration file " + path + " is not a properties file in UTF-8");
        } catch (final IOException e) {
            throw new ConfigurationException(
                    "configuration file " + path + " can't be read: " + e.getMessage());
        }
    }

    private static Map<String, SettingsFile.Entry> entries(final Properties file) {
        final Map<String, SettingsFile.Entry> entries = new LinkedHashMap<>();
        file.stringPropertyNames()
                .forEach(key -> entries.put(key, new SettingsFile.Entry(file.getProperty(key), 0)));
        return entries;
    }

    static String environmentName(final String key) {
        return key.toUpperCase(Locale.ROOT).replace('.', '_');
    }

    /**
     * @return the value without surrounding space, quotes and comment, or null where there is none.
     */
    public String text(final String key) {
        final Setting setting = setting(key);
        return setting == null ? null : setting.meant;
    }

    /** The first that has a value: an empty one counts as none, and is told. */
    private Setting setting(final String key) {
        known.add(key);
        final String variable = environmentName(key);
        final SettingsFile.Entry entry = file.get(key);
        Setting setting = setting(key, system.getProperty(key), "-D" + key);
        if (setting == null) {
            setting = setting(key, environment.get(variable), "environment " + variable);
        }
        if (setting == null && entry != null) {
            setting =
                    setting(
                            key,
                            entry.value(),
                            "file" + (entry.line() > 0 ? ", line " + entry.line() : ""));
        }
        return setting;
    }

    private Setting setting(final String key, final String value, final String origin) {
        if (value == null) {
            return null;
        }
        final String meant = SettingText.meant(value);
        if (meant.isEmpty()) {
            warnings.add(origin + ": " + key + " is empty there, which counts as not set");
            return null;
        }
        final Setting setting = new Setting(SettingText.strip(value), meant, origin);
        inForce.put(key, setting);
        return setting;
    }

    /**
     * A path, where {@code ~} is the home directory. What is there under the name as it was written
     * to the letter, quotes or comment included, goes on to be used: it may hold data.
     *
     * @return null where there is none.
     */
    public Path path(final String key) {
        final Setting setting = setting(key);
        if (setting == null) {
            return null;
        }
        try {
            final String home = System.getProperty("user.home");
            final String meant =
                    setting.meant.equals("~") || setting.meant.startsWith("~/")
                            ? home + setting.meant.substring(1)
                            : setting.meant;
            if (!meant.equals(setting.written) && isThere(setting.written)) {
                warnings.add(
                        setting.origin
                                + ": "
                                + key
                                + " is taken literally, because '"
                                + setting.written
                                + "' exists; move it to "
                                + meant
                                + " and write that");
                return Path.of(setting.written);
            }
            if (meant.indexOf('$') >= 0) {
                warnings.add(
                        setting.origin
                                + ": "
                                + key
                                + "="
                                + meant
                                + " is taken literally: write the path without variables");
            }
            return Path.of(meant);
        } catch (final InvalidPathException e) {
            throw bad(key, setting.meant, "a path");
        }
    }

    private static boolean isThere(final String written) {
        try {
            return Files.exists(Path.of(written));
        } catch (final InvalidPathException e) {
            return false;
        }
    }

    /** As {@link #path(String)}. @throws ConfigurationException where there is none. */
    public Path requiredPath(final String key, final String what) {
        requiredText(key, what);
        return path(key);
    }

    public String text(final String key, final String defaultValue) {
        final String value = text(key);
        return value == null ? defaultValue : value;
    }

    public String requiredText(final String key, final String what) {
        final String value = text(key);
        if (value == null) {
            final String near = SettingText.nearest(key, file.keySet());
            throw new ConfigurationException(
                    key
                            + " is missing: "
                            + what
                            + (near == null ? "" : "; the file has '" + near + "'"));
        }
        return value;
    }

    public int number(final String key, final int defaultValue, final int min, final int max) {
        final String value = text(key);
        if (value == null) {
            return defaultValue;
        }
        try {
            return (int) inRange(key, value, Long.parseLong(value), min, max, min + " to " + max);
        } catch (final NumberFormatException e) {
            throw bad(key, value, "a whole number from " + min + " to " + max);
        }
    }

    /**
     * @return nanoseconds.
     */
    public long durationNs(
            final String key, final long defaultNs, final long minNs, final long maxNs) {
        final String value = text(key);
        final String allowed = format(minNs) + " to " + format(maxNs);
        return value == null
                ? defaultNs
                : inRange(
                        key,
                        value,
                        parse(key, value, DURATION, "a duration such as 500ms or 2s", allowed),
                        minNs,
                        maxNs,
                        allowed);
    }

    /**
     * @return bytes.
     */
    public long size(
            final String key, final long defaultBytes, final long minBytes, final long maxBytes) {
        final String value = text(key);
        final String allowed = formatSize(minBytes) + " to " + formatSize(maxBytes);
        return value == null
                ? defaultBytes
                : inRange(
                        key,
                        value,
                        parse(key, value, SIZE, "a size such as 64k or 16m", allowed),
                        minBytes,
                        maxBytes,
                        allowed);
    }

    /**
     * @return bytes, a power of two as transports want their buffers.
     */
    public int termLength(
            final String key, final int defaultBytes, final int minBytes, final int maxBytes) {
        final long bytes = size(key, defaultBytes, minBytes, maxBytes);
        if (Long.bitCount(bytes) != 1) {
            throw bad(
                    key,
                    text(key),
                    "a power of two from " + formatSize(minBytes) + " to " + formatSize(maxBytes));
        }
        return (int) bytes;
    }

    public <E extends Enum<E>> E choice(
            final String key, final Class<E> type, final E defaultValue) {
        final String value = text(key);
        if (value == null) {
            return defaultValue;
        }
        final StringBuilder allowed = new StringBuilder();
        for (final E constant : type.getEnumConstants()) {
            final String name = constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
            if (name.equals(value.toLowerCase(Locale.ROOT).replace('_', '-'))) {
                return constant;
            }
            allowed.append(allowed.isEmpty() ? "" : " or ").append(name);
        }
        throw bad(key, value, allowed.toString());
    }

    /**
     * Refuses keys of the file that start like ours and that nobody asked for: most are spelling
     * mistakes. What looks less like ours, or is set elsewhere, is told.
     */
    public void refuseUnknown(final String... prefixes) {
        for (final Map.Entry<String, SettingsFile.Entry> entry : file.entrySet()) {
            final String key = entry.getKey();
            if (known.contains(key)) {
                continue;
            }
            for (final String prefix : prefixes) {
                if (key.startsWith(prefix)) {
                    throw new ConfigurationException(key + " is not a known key" + near(key));
                }
            }
            warnings.add(
                    "file, line "
                            + entry.getValue().line()
                            + ": '"
                            + key
                            + "' is not a known setting and has no effect"
                            + near(key));
        }
        for (final String key : new TreeSet<>(system.stringPropertyNames())) {
            if (key.startsWith(OUR_PREFIX) && !known.contains(key)) {
                warnings.add("-D" + key + " is not a known setting and has no effect" + near(key));
            }
        }
        for (final String name : new TreeSet<>(environment.keySet())) {
            // Much begins so that is for other processes; only what is nearly a key is told.
            final String near = SettingText.nearest(name, known);
            if (name.startsWith(OUR_ENVIRONMENT)
                    && near != null
                    && !name.equals(environmentName(near))) {
                warnings.add(
                        "environment "
                                + name
                                + " has no effect: did you mean "
                                + environmentName(near)
                                + "?");
            }
        }
    }

    private String near(final String key) {
        final String near = SettingText.nearest(key, known);
        return near == null ? "" : ": did you mean " + near + "?";
    }

    /** Adds a line to {@link #warnings}: a value does not do what it seems to. */
    public void warn(final String line) {
        warnings.add(line);
    }

    /** What was not understood as it may be meant, a line each. */
    public Collection<String> warnings() {
        return warnings;
    }

    /** Every value that is in force and was not left to its default, by where it is from. */
    public String inForce() {
        final Map<String, StringBuilder> byOrigin = new TreeMap<>();
        inForce.forEach(
                (key, setting) -> {
                    final StringBuilder text =
                            byOrigin.computeIfAbsent(
                                    setting.origin.replaceFirst(",.*", ""),
                                    origin -> new StringBuilder());
                    text.append(text.isEmpty() ? "" : ", ").append(key);
                    text.append('=').append(setting.meant);
                });
        final StringBuilder all = new StringBuilder();
        byOrigin.forEach(
                (origin, text) ->
                        all.append(all.isEmpty() ? "" : "; ")
                                .append("from ")
                                .append(origin)
                                .append(": ")
                                .append(text));
        return all.toString();
    }

    public static ConfigurationException bad(
            final String key, final String value, final String allowed) {
        return new ConfigurationException(
                key + "=" + value + " is not allowed: expected " + allowed);
    }

    private static long inRange(
            final String key,
            final String text,
            final long value,
            final long min,
            final long max,
            final String allowed) {
        if (value < min || value > max) {
            throw bad(key, text, allowed);
        }
        return value;
    }

    private static final String[] DURATION = {"ns", "us", "ms", "s", "m", "h"};
    private static final long[] DURATION_FACTOR = {
        1, 1_000, NS_PER_MS, 1_000 * NS_PER_MS, 60_000 * NS_PER_MS, 3_600_000 * NS_PER_MS
    };
    private static final String[] SIZE = {"", "k", "m", "g"};

    private static long parse(
            final String key,
            final String value,
            final String[] units,
            final String example,
            final String allowed) {
        int digits = 0;
        while (digits < value.length() && Character.isDigit(value.charAt(digits))) {
            digits++;
        }
        final String unit = value.substring(digits).trim().toLowerCase(Locale.ROOT);
        for (int i = 0; i < units.length; i++) {
            if (digits > 0 && digits <= 15 && units[i].equals(unit)) {
                final long number = Long.parseLong(value.substring(0, digits));
                final long factor = units == DURATION ? DURATION_FACTOR[i] : 1L << (10 * i);
                return number > Long.MAX_VALUE / factor ? Long.MAX_VALUE : number * factor;
            }
        }
        throw bad(key, value, example + ", " + allowed);
    }

    private static String format(final long ns) {
        for (int i = DURATION.length - 1; i > 0; i--) {
            if (ns >= DURATION_FACTOR[i] && ns % DURATION_FACTOR[i] == 0) {
                return ns / DURATION_FACTOR[i] + DURATION[i];
            }
        }
        return ns + "ns";
    }

    static String formatSize(final long bytes) {
        for (int i = SIZE.length - 1; i > 0; i--) {
            if (bytes >= 1L << (10 * i) && bytes % (1L << (10 * i)) == 0) {
                return (bytes >> (10 * i)) + SIZE[i];
            }
        }
        return Long.toString(bytes);
    }
}
