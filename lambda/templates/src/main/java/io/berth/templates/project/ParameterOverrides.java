package io.berth.templates.project;

import io.berth.errors.UserError;
import io.berth.text.PlainText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses parameter values as SAM's command line and settings have them. No error shows a value. */
public final class ParameterOverrides {
    private static final String VALUE = "ParameterValue";
    private static final Pattern LONG_FORM =
            Pattern.compile(
                    "(?s)ParameterKey=([^,=]+),\\s*(?:ParameterValue=(.*)|UsePreviousValue=true)");

    private ParameterOverrides() {}

    /** Parses {@code NAME=VALUE}, whose value is taken as it is. */
    public static Map<String, String> parseOne(final String text) {
        final String[] parts = text.split("=", 2);
        check(
                parts.length == 2 && !parts[0].isBlank(),
                "a parameter must have the form NAME=VALUE");
        // The JVM substitutes U+FFFD for bytes that the locale cannot decode.
        check(
                !text.contains("\uFFFD"),
                "parameter "
                        + PlainText.printable(parts[0])
                        + ": non-ASCII characters need a UTF-8 locale, or --parameter-file");
        return Map.of(parts[0].strip(), parts[1]);
    }

    /**
     * Parses one argument of {@code --parameter-overrides}: assignments that are separated by
     * spaces, with optional quotes. Words without {@code =} continue the value before them.
     *
     * @throws UserError if it is malformed.
     */
    public static Map<String, String> parse(final String text) {
        final Map<String, String> values = new LinkedHashMap<>();
        for (final String assignment : assignments(text)) {
            final Matcher form = LONG_FORM.matcher(assignment);
            if (!form.matches()) {
                values.putAll(parseOne(assignment));
            } else if (form.group(2) != null) {
                values.putAll(parseOne(form.group(1) + '=' + form.group(2)));
            }
        }
        return values;
    }

    private static List<String> assignments(final String text) {
        final List<StringBuilder> words = new ArrayList<>(List.of(new StringBuilder()));
        char quote = 0;
        int i = 0;
        while (i < text.length()) {
            final char c = text.charAt(i++);
            final StringBuilder word = words.get(words.size() - 1);
            if (c == '\\' && i < text.length() && " \"'".indexOf(text.charAt(i)) >= 0) {
                word.append(text.charAt(i++));
            } else if (quote != 0 && c == quote) {
                quote = 0;
            } else if (quote == 0
                    && (c == '"' || c == '\'')
                    && (word.isEmpty() || word.charAt(word.length() - 1) == '=')) {
                quote = c;
            } else if (quote == 0 && Character.isWhitespace(c)) {
                words.add(new StringBuilder());
            } else {
                word.append(c);
            }
        }
        check(quote == 0, "the value of a parameter has no closing " + quote + ": add it");
        final List<StringBuilder> joined = new ArrayList<>();
        for (final StringBuilder word : words) {
            if (word.isEmpty()) {
                continue;
            }
            if (joined.isEmpty() || word.indexOf("=") > 0 && word.indexOf(VALUE + '=') != 0) {
                joined.add(word);
            } else {
                joined.get(joined.size() - 1).append(' ').append(word);
            }
        }
        return joined.stream().map(StringBuilder::toString).toList();
    }

    private static void check(final boolean holds, final String otherwise) {
        if (!holds) {
            throw new UserError(otherwise);
        }
    }
}
