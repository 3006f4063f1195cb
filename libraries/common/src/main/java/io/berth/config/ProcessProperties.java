package io.berth.config;

import io.berth.text.DurationText;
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
import java.util.concurrent.TimeUnit;
import org.agrona.SystemUtil;

/**
 * Reads settings from a properties file. Environment variables (BERTH_NODE_ID for berth.node.id)
 * override the file, and system properties override both. Durations are a number with ns, us, ms,
 * s, m or h; sizes a number with an optional k, m or g. An invalid value throws a one-line {@link
 * ConfigurationException} with the key, the value and what is allowed. Settings with no effect, or
 * an unexpected one, appear in {@link #warnings}. Not thread-safe.
 */
public final class ProcessProperties {
    private static final long NS_PER_MS = 1_000_000L;
    private static final int MAX_FILE_LENGTH = 4 << 20;
    private static final String OUR_PREFIX = "berth.";
    private static final String OUR_ENVIRONMENT = "BERTH_";

    private final Map<String, SettingsFile.Entry> file;
    private final Map<String, String> environment;
    private final Properties system;
    private final Map<String, String> defaults = new TreeMap<>();
    private final Set<String> known = new TreeSet<>();
    private final Map<String, Setting> inForce = new TreeMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private Path source = Path.of("settings");

    /**
     * A value and its source.
     *
     * @param written the value without surrounding white space.
     * @param meant the value without quotes and trailing comment as well.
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

    /** Loads the file with these overrides instead of the process's environment and properties. */
    public static ProcessProperties load(
            final Path path, final Map<String, String> environment, final Properties system) {
        try {
            final SettingsFile settings = new SettingsFile(TextFile.lines(path, MAX_FILE_LENGTH));
            final ProcessProperties properties =
                    new ProcessProperties(settings.entries(), environment, system);
            properties.warnings.addAll(settings.warnings());
            properties.source = path;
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

    /** Returns the value without surrounding space, quotes and comment, or null if it is unset. */
    public String text(final String key) {
        final Setting setting = setting(key);
        return setting == null ? null : setting.meant;
    }

    /** Returns the value of highest precedence, or null. Skips empty values with a warning. */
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
        return setting == null ? setting(key, defaults.get(key), "defaults") : setting;
    }

    /** Sets the value that a key has if nothing else sets it, in place of its reader's default. */
    public ProcessProperties withDefault(final String key, final String value) {
        defaults.put(key, value);
        return this;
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
     * Returns a path with {@code ~} expanded, or null if it is unset. If a file exists under the
     * literal text, including quotes or comment, that file is used, because it may hold data.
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

    /** Like {@link #path(String)}, but throws a {@link ConfigurationException} if it is unset. */
    public Path requiredPath(final String key, final String what) {
        requiredText(key, what);
        return path(key);
    }

    /**
     * Returns an absolute path, by default that of the file with this name next to the settings.
     */
    public Path pathOrSibling(final String key, final String name) {
        final Path given = path(key);
        return (given == null ? source.resolveSibling(name) : given).toAbsolutePath().normalize();
    }

    /** Returns the file that was read. */
    public Path source() {
        return source;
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

    public long durationNs(
            final String key, final long defaultNs, final long minNs, final long maxNs) {
        final String value = text(key);
        final String allowed = format(minNs) + " to " + format(maxNs);
        return value == null
                ? defaultNs
                : inRange(
                        key,
                        value,
                        DurationText.parse(value.toLowerCase(Locale.ROOT))
                                .map(TimeUnit.NANOSECONDS::convert)
                                .orElseThrow(
                                        () ->
                                                bad(
                                                        key,
                                                        value,
                                                        "a duration such as 500ms or 2s, "
                                                                + allowed)),
                        minNs,
                        maxNs,
                        allowed);
    }

    /** Returns a size in bytes. */
    public long size(
            final String key, final long defaultBytes, final long minBytes, final long maxBytes) {
        final String value = text(key);
        final String allowed = formatSize(minBytes) + " to " + formatSize(maxBytes);
        return value == null
                ? defaultBytes
                : inRange(key, value, parseSize(key, value, allowed), minBytes, maxBytes, allowed);
    }

    /** Returns a size in bytes that must be a power of two, as Aeron's term buffers require. */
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
     * Throws for unknown keys in the file that have one of these prefixes, which are usually typos.
     * Other unknown keys, and those in the environment or system properties, only cause warnings.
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
            // Many BERTH_ variables are for other processes, so warn only about near misses.
            final String near =
                    name.startsWith(OUR_ENVIRONMENT) ? SettingText.nearest(name, known) : null;
            if (near != null && !name.equals(environmentName(near))) {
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

    /** Adds a line to {@link #warnings}. */
    public void warn(final String line) {
        warnings.add(line);
    }

    /** Returns one line for each setting that may not have its intended effect. */
    public Collection<String> warnings() {
        return warnings;
    }

    /** Returns all explicitly set values that are in effect, grouped by their source. */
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

    private static long parseSize(final String key, final String value, final String allowed) {
        try {
            return SystemUtil.parseSize(key, value.replaceFirst("\\s+(?=\\D$)", ""));
        } catch (final NumberFormatException | IndexOutOfBoundsException malformed) {
            throw bad(key, value, "a size such as 64k or 16m, " + allowed);
        }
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
