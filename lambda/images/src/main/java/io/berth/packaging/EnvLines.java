package io.berth.packaging;

import io.berth.manifest.Manifest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the lines of a {@code .env} file. Variables in values are not expanded. */
public final class EnvLines {
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?s)\\h*+(?:export\\h++)?([^=\\h]++)\\h*+=(\\h*+)(.*)");
    private static final Pattern NOTHING = Pattern.compile("(?s)\\h*+(#.*)?");

    private final List<String> lines;
    private final BiFunction<Integer, String, RuntimeException> errors;
    private final Predicate<String> isName;
    private int next;
    private int lineNumber;

    private EnvLines(
            final List<String> lines,
            final Predicate<String> isName,
            final BiFunction<Integer, String, RuntimeException> errors) {
        this.lines = lines;
        this.isName = isName;
        this.errors = errors;
    }

    /**
     * Returns the variables. If a name occurs twice, the last value wins.
     *
     * @param errors creates the exception for a line number and a cause, which never has a value.
     */
    public static Map<String, String> parse(
            final List<String> lines, final BiFunction<Integer, String, RuntimeException> errors) {
        return parse(lines, Manifest::isVariable, errors);
    }

    /** Like {@link #parse(List, BiFunction)}, for names that need not be those of variables. */
    public static Map<String, String> parse(
            final List<String> lines,
            final Predicate<String> isName,
            final BiFunction<Integer, String, RuntimeException> errors) {
        return new EnvLines(lines, isName, errors).variables();
    }

    private Map<String, String> variables() {
        final Map<String, String> variables = new TreeMap<>();
        while (next < lines.size()) {
            final String line = lines.get(next++);
            lineNumber = next;
            if (NOTHING.matcher(line).matches()) {
                continue;
            }
            final Matcher parts = ASSIGNMENT.matcher(line);
            if (!parts.matches() || !isName.test(parts.group(1))) {
                throw wrong("expected NAME=value, with letters, digits and _ in the name");
            }
            variables.put(parts.group(1), value(parts.group(2), parts.group(3)));
        }
        return variables;
    }

    private String value(final String blanks, final String text) {
        if (text.matches("[“„‘].*")) {
            throw wrong("the value begins with a curly quote: use \" or '");
        }
        if (text.startsWith("\"") || text.startsWith("'")) {
            return quoted(text.charAt(0), text.substring(1));
        }
        return (blanks + text).split("\\h#", 2)[0].replaceAll("^\\h++|(?<!\\h)\\h++$", "");
    }

    /** Reads a quoted value, which may span several lines, as keys and certificates do. */
    private String quoted(final char quote, final String first) {
        final StringBuilder value = new StringBuilder();
        for (String line = first; ; line = lines.get(next++)) {
            for (int i = 0; i < line.length(); i++) {
                final char c = line.charAt(i);
                if (c == quote) {
                    if (!NOTHING.matcher(line.substring(i + 1)).matches()) {
                        throw wrong("text follows the closing quote: quote the whole value");
                    }
                    return value.toString();
                }
                final int escape =
                        quote == '"' && c == '\\' && i + 1 < line.length()
                                ? "nrt\"\\$".indexOf(line.charAt(i + 1))
                                : -1;
                value.append(escape < 0 ? c : "\n\r\t\"\\$".charAt(escape));
                i += escape < 0 ? 0 : 1;
            }
            if (next == lines.size()) {
                throw wrong("the value has no closing " + quote);
            }
            value.append('\n');
        }
    }

    private RuntimeException wrong(final String what) {
        return errors.apply(lineNumber, what);
    }
}
