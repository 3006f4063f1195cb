package io.berth.templates.serverless;

import io.berth.document.Documents;
import io.berth.document.Node;
import io.berth.document.Position;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Adds the variables of a {@code .env} file to an environment, which keeps its own values. It gives
 * the results of dotenv 16 and dotenv-expand 10, which the framework uses, and reports the text
 * that they drop silently.
 */
final class DotEnv {
    private static final int MAX_REFERENCES = 200;
    private static final int MAX_COPIED_CHARACTERS = 16 << 20;
    private static final Pattern NAME =
            Pattern.compile("\\h*+(?:export\\h++)?([\\w.-]++)(?:[\\s\\h]*+=|:[\\s\\h])");
    private static final Pattern OPENING_QUOTE = Pattern.compile("[\\s\\h]*+['\"`]");
    private static final Pattern END = Pattern.compile("\\h*+(?:[#\\n]|\\z)");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{?(\\w++)(?::-([^}\\\\]*+))?}?");

    private final Path file;
    private final String text;
    private final Map<String, String> environment;
    private final Findings findings;
    private final Map<String, Node> written = new LinkedHashMap<>();
    private int copied;

    private DotEnv(
            final Path file, final Map<String, String> environment, final Findings findings) {
        this.file = file;
        this.environment = environment;
        this.findings = findings;
        text = Documents.text(file) + "\n\n";
    }

    static void load(
            final Path file, final Map<String, String> environment, final Findings findings) {
        final DotEnv dotEnv = new DotEnv(file, environment, findings);
        dotEnv.parse();
        dotEnv.written.forEach((name, value) -> environment.putIfAbsent(name, value.text()));
        final Map<String, String> expanded = new HashMap<>();
        dotEnv.written.keySet().forEach(name -> expanded.put(name, dotEnv.expand(name, expanded)));
        environment.putAll(expanded);
    }

    private void parse() {
        int line = 1;
        int start = 0;
        while (start < text.length()) {
            final Position position = new Position(file, line);
            final Matcher name = at(NAME, start);
            int end = start;
            if (name.lookingAt()) {
                end = endOfValue(name.end());
                final String value = text.substring(name.end(), end);
                written.put(name.group(1), Node.text(position, unquoted(value)));
                if (text.charAt(end) == '#' && !value.matches("(?s).*[\\h'\"`]")) {
                    findings.note(
                            Node.absent(position),
                            "the end of " + name.group(1),
                            "as in the framework, # starts a comment unless the value is in straight quotes");
                }
            } else if (!at(END, start).lookingAt()) {
                findings.note(
                        Node.absent(position),
                        "this line",
                        "as in the framework, a line is ignored unless it has the form NAME=value");
            }
            end = text.indexOf('\n', end) + 1;
            line += (int) text.substring(start, end).lines().count();
            start = end;
        }
    }

    private Matcher at(final Pattern pattern, final int start) {
        return pattern.matcher(text).region(start, text.length());
    }

    /** Quotes count only if nothing but a comment follows them. They may span several lines. */
    private int endOfValue(final int start) {
        int end = start;
        while (text.charAt(end) != '#' && text.charAt(end) != '\n') {
            end++;
        }
        final Matcher opening = at(OPENING_QUOTE, start);
        if (opening.lookingAt()) {
            final char quote = text.charAt(opening.end() - 1);
            int closing = text.indexOf(quote, opening.end());
            while (closing >= 0) {
                end = at(END, closing + 1).lookingAt() ? closing + 1 : end;
                closing = text.charAt(closing - 1) == '\\' ? text.indexOf(quote, closing + 1) : -1;
            }
        }
        return end;
    }

    private static String unquoted(final String padded) {
        final String value = padded.replaceAll("^[\\s\\h]++|(?<!\\h)\\h++\\z", "");
        final String inner =
                value.matches("(?s)(['\"`]).*\\1") ? value.substring(1, value.length() - 1) : value;
        return value.startsWith("\"") ? inner.replace("\\n", "\n").replace("\\r", "\r") : inner;
    }

    /** Works from right to left, and stops at a dollar sign that starts no reference. */
    private String expand(final String name, final Map<String, String> expanded) {
        String value = environment.get(name);
        for (int count = 0; count <= MAX_REFERENCES; count++) {
            int dollar = value.lastIndexOf('$');
            while (dollar > 0 && value.charAt(dollar - 1) == '\\') {
                dollar = value.lastIndexOf('$', dollar - 1);
            }
            final Matcher reference = REFERENCE.matcher(value);
            if (dollar < 0 || !reference.region(dollar, value.length()).lookingAt()) {
                return value.replace("\\$", "$");
            }
            // The framework replaces the first equal text, even where that is part of a longer
            // name.
            final int start = value.indexOf(reference.group());
            value =
                    value.substring(0, start)
                            + valueOf(reference, name, expanded).replace("$$", "$")
                            + value.substring(start + reference.group().length());
            copied += value.length();
            if (copied > MAX_COPIED_CHARACTERS) {
                throw written.get(name)
                        .error(
                                "the variables expand to more than "
                                        + MAX_COPIED_CHARACTERS
                                        + " characters");
            }
        }
        throw written.get(name)
                .error(
                        "%s depends on itself, or on more than %s variables"
                                .formatted(name, MAX_REFERENCES));
    }

    private String valueOf(
            final Matcher reference, final String user, final Map<String, String> expanded) {
        final String name = reference.group(1);
        if (!environment.containsKey(name) && reference.group(2) == null) {
            // The name may be a part of a password, so the note omits it.
            findings.note(
                    written.get(user),
                    "a part of " + user,
                    "it refers to a variable that is not set; write \\$ for a dollar sign");
        }
        final String ofFile =
                expanded.getOrDefault(
                        name, written.containsKey(name) ? written.get(name).text() : "");
        return Stream.of(environment.get(name), reference.group(2))
                .filter(value -> value != null && !value.isEmpty())
                .findFirst()
                .orElse(ofFile);
    }
}
