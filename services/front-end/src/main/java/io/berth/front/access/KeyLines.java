package io.berth.front.access;

import io.berth.config.SettingsFile;
import io.berth.wire.NameText;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats the lines of an access key file. Each line is parsed separately, so an invalid
 * line grants nothing and does not affect other lines.
 *
 * <p>A restricted key's line starts with {@code !restricted(…)}.
 */
final class KeyLines {
    private static final Pattern ID = Pattern.compile("[\\w-]{1,128}");
    private static final Pattern VALUE = Pattern.compile("([^/\uFFFD]+?) */ *([!-~]{16,128})");
    private static final Pattern RESTRICTED =
            Pattern.compile("(?i)!restricted\\s*\\(([^)]*)\\)(.*)");
    private static final String INVOKE_ONLY = "invoke-only";
    private static final String EXPIRES = "expires=";

    /** The valid keys by ID, in file order. */
    final Map<String, AccessKey> keys = new LinkedHashMap<>();

    /** Error messages for invalid lines. They never quote the line, which may contain a secret. */
    final List<String> problems = new ArrayList<>();

    private final Set<String> ambiguous = new HashSet<>();

    KeyLines(final List<String> lines) {
        for (int i = 0; i < lines.size(); i++) {
            final int number = i + 1;
            final String line = lines.get(i).strip();
            final Matcher restricted = RESTRICTED.matcher(line);
            if (restricted.matches()) {
                addRestricted(number, restricted.group(1), restricted.group(2));
            } else if (!line.startsWith("#") && !line.startsWith("!")) {
                while (isContinued(lines.get(i)) && i + 1 < lines.size()) {
                    i++;
                }
                add(number, lines.subList(number - 1, i + 1), false, null);
            }
        }
        keys.keySet().removeAll(ambiguous);
    }

    private static boolean isContinued(final String line) {
        return line.strip().replace("\\\\", "").endsWith("\\");
    }

    private void addRestricted(final int number, final String restrictions, final String setting) {
        boolean isInvokeOnly = false;
        Instant expires = null;
        for (final String written : restrictions.split(",", -1)) {
            final String restriction = written.replaceAll("\\s", "").toLowerCase(Locale.ROOT);
            if (restriction.equals(INVOKE_ONLY)) {
                isInvokeOnly = true;
                continue;
            }
            expires =
                    restriction.startsWith(EXPIRES)
                            ? parseTime(restriction.substring(EXPIRES.length()))
                            : null;
            if (expires == null) {
                problems.add(
                        "line "
                                + number
                                + " has a restriction other than 'invoke-only' or 'expires=2030-01-31T12:00:00Z'");
                return;
            }
        }
        add(number, List.of(setting), isInvokeOnly, expires);
    }

    /** Parses a time with an offset, or a date as midnight UTC. Returns null for other text. */
    static Instant parseTime(final String text) {
        try {
            return text.contains(":")
                    ? OffsetDateTime.parse(text).toInstant()
                    : LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant();
        } catch (final DateTimeParseException ex) {
            return null;
        }
    }

    private void add(
            final int number,
            final List<String> setting,
            final boolean isInvokeOnly,
            final Instant expires) {
        for (final Map.Entry<String, String> entry :
                SettingsFile.read(setting, twice -> {}).entrySet()) {
            final String id = entry.getKey();
            final Matcher value = VALUE.matcher(entry.getValue());
            if (!ID.matcher(id).matches()
                    || !value.matches()
                    || !NameText.isPossible(value.group(1))) {
                problems.add(
                        "line "
                                + number
                                + " is not 'ID = TENANT/SECRET' with a secret of 16 to 128 characters");
                continue;
            }
            final AccessKey key =
                    new AccessKey(id, value.group(1), value.group(2), isInvokeOnly, expires);
            final AccessKey former = keys.put(id, key);
            if (former != null && !former.equals(key)) {
                ambiguous.add(id);
                problems.add("line " + number + " repeats an ID; each ID must be unique");
            }
        }
    }

    static String format(final AccessKey key) {
        final StringJoiner restrictions =
                new StringJoiner(", ", "!restricted(", ") ").setEmptyValue("");
        if (key.isInvokeOnly()) {
            restrictions.add(INVOKE_ONLY);
        }
        if (key.expires() != null) {
            restrictions.add(EXPIRES + key.expires());
        }
        final String value = key.tenant().replace("\\", "\\\\") + '/' + key.secret();
        return restrictions
                + key.id()
                + " = "
                + (ID.matcher(key.tenant()).matches() ? value : '"' + value + '"');
    }
}
