package io.berth.config;

import java.util.Collection;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Cleans up hand-written setting values, and suggests names for misspelt keys. */
final class SettingText {
    private static final Pattern COMMENT = Pattern.compile("^(.*?)\\s+(?:#|//|;).*$");
    private static final Pattern QUOTED =
            Pattern.compile("^(?:\"([^\"]*)\"|'([^']*)'|[“”„]([^“”„]*)[“”])(?:\\s+(?:#|//|;).*)?$");
    private static final Pattern AROUND =
            Pattern.compile("^[\\s\\u00A0\\u200B\\uFEFF]+|[\\s\\u00A0\\u200B\\uFEFF]+$");

    /** Tolerates one typo per five letters, because two typos turn a short word into another. */
    private static final int LETTERS_PER_MISTAKE = 5;

    private SettingText() {}

    /** Strips surrounding white space, including invisible characters from editors and the web. */
    static String strip(final String text) {
        return AROUND.matcher(text).replaceAll("");
    }

    /** Strips surrounding quotes and a trailing comment. */
    static String meant(final String text) {
        final String stripped = strip(text);
        final Matcher quoted = QUOTED.matcher(stripped);
        if (quoted.matches()) {
            for (int group = 1; group <= quoted.groupCount(); group++) {
                if (quoted.group(group) != null) {
                    return strip(quoted.group(group));
                }
            }
        }
        final Matcher comment = COMMENT.matcher(' ' + stripped);
        return comment.matches() ? strip(comment.group(1)) : stripped;
    }

    /** Returns the most similar name, or null if none is similar enough. */
    static String nearest(final String written, final Collection<String> names) {
        final String plain = plain(written);
        String nearest = null;
        int least = plain.length() / LETTERS_PER_MISTAKE + 1;
        for (final String name : names) {
            final int distance = distance(plain, plain(name));
            if (distance < least) {
                least = distance;
                nearest = name;
            }
        }
        return nearest;
    }

    /** Removes case, separators and the "berth" prefix, where most mistakes occur. */
    private static String plain(final String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "").replaceFirst("^berth", "");
    }

    /** Returns the Levenshtein distance. */
    private static int distance(final String a, final String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            final int[] next = new int[b.length() + 1];
            next[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                final int change = row[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                next[j] = Math.min(change, Math.min(row[j], next[j - 1]) + 1);
            }
            row = next;
        }
        return row[b.length()];
    }
}
