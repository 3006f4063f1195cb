package io.berth.ops.apps;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.berth.code.EnvLines;
import io.berth.config.TextFile;
import io.berth.deploy.ReleaseFile;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.text.PlainText;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parses parameter values as the SAM and AWS command lines take them. No error shows a value. */
public final class ParameterText {
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final String KEY = "ParameterKey";
    private static final String VALUE = "ParameterValue";
    private static final Pattern LONG_FORM =
            Pattern.compile(
                    "(?s)ParameterKey=([^,=]+),\\s*(?:ParameterValue=(.*)|UsePreviousValue=true)");

    private ParameterText() {}

    /** Parses {@code NAME=VALUE}, whose value is taken as it is. */
    static Map<String, String> ofOne(final String text) {
        final String[] parts = text.split("=", 2);
        Checks.check(
                parts.length == 2 && !parts[0].isBlank(),
                "a parameter must have the form NAME=VALUE");
        // The JVM substitutes U+FFFD for bytes that the locale cannot decode.
        Checks.check(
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
    public static Map<String, String> ofOverrides(final String text) {
        final Map<String, String> values = new LinkedHashMap<>();
        for (final String assignment : assignments(text)) {
            final Matcher form = LONG_FORM.matcher(assignment);
            if (!form.matches()) {
                values.putAll(ofOne(assignment));
            } else if (form.group(2) != null) {
                values.putAll(ofOne(form.group(1) + '=' + form.group(2)));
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
        Checks.check(quote == 0, "--parameter-overrides: a value has no closing " + quote);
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

    /** Reads lines of {@code NAME=VALUE}, or one of the JSON forms of CloudFormation. */
    static Map<String, String> ofFile(final Path file) {
        try {
            final List<String> lines = TextFile.lines(file, MAX_FILE_BYTES);
            final String text = String.join("\n", lines);
            return text.matches("(?s)\\s*[\\[{].*")
                    ? ofJson(file, ReleaseFile.JSON.readTree(text))
                    : EnvLines.parse(
                            lines,
                            name -> true,
                            (line, what) -> new UserError(file + ", line " + line + ": " + what));
        } catch (final JsonProcessingException ex) {
            throw new UserError(
                    file
                            + (ex.getLocation() == null
                                    ? ""
                                    : ", line " + ex.getLocation().getLineNr())
                            + ": this is not valid JSON",
                    ex);
        } catch (final CharacterCodingException ex) {
            throw new UserError(file + " is not UTF-8 text: save it as UTF-8", ex);
        } catch (final IOException ex) {
            throw new UserError("cannot read " + file + ": " + Errors.reason(ex), ex);
        }
    }

    private static Map<String, String> ofJson(final Path file, final JsonNode json) {
        final Map<String, String> values = new LinkedHashMap<>();
        final JsonNode given =
                json.path("Parameters").isContainerNode() ? json.get("Parameters") : json;
        given.properties().forEach(one -> values.put(one.getKey(), textOf(file, one.getValue())));
        for (final JsonNode item : given.isArray() ? given : List.<JsonNode>of()) {
            if (item.isTextual()) {
                values.putAll(ofOne(item.asText()));
            } else if (!item.path("UsePreviousValue").asBoolean()) {
                values.put(textOf(file, item.path(KEY)), textOf(file, item.path(VALUE)));
            }
        }
        return values;
    }

    private static String textOf(final Path file, final JsonNode value) {
        if (value.isArray()) {
            return value.valueStream()
                    .map(item -> textOf(file, item))
                    .collect(Collectors.joining(","));
        }
        Checks.check(
                value.isTextual() || value.isNumber() || value.isBoolean(),
                file
                        + " must have the form {\"NAME\": \"VALUE\"} or [{\"ParameterKey\": \"NAME\", \"ParameterValue\": \"VALUE\"}]");
        return value.asText();
    }
}
