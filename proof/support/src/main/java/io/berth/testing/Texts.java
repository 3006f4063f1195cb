package io.berth.testing;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Assertions about text, which show the whole text when they fail. */
public final class Texts {
    private Texts() {}

    public static void assertHas(final String text, final String... parts) {
        for (final String part : parts) {
            assertTrue(text.contains(part), () -> "'" + part + "' is missing from:\n" + text);
        }
    }

    public static void assertLacks(final String text, final String... parts) {
        for (final String part : parts) {
            assertFalse(text.contains(part), () -> "'" + part + "' is in:\n" + text);
        }
    }

    /** Like {@link #assertHas}, but ignores the spaces that align the columns of a table. */
    public static void assertHasRow(final String table, final String... parts) {
        assertHas(table.replaceAll(" +", " "), parts);
    }

    /** Asserts that each regular expression matches a part of the text. */
    public static void assertFinds(final String text, final String... patterns) {
        for (final String pattern : patterns) {
            find(text, pattern);
        }
    }

    /** Returns the first match of a regular expression, which must exist. */
    public static String find(final String text, final String pattern) {
        final Matcher match = Pattern.compile(pattern).matcher(text);
        assertTrue(match.find(), () -> "nothing matches " + pattern + " in:\n" + text);
        return match.group();
    }
}
