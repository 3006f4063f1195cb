package io.berth.ops.apps;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.berth.config.TextFile;
import io.berth.deploy.ReleaseFile;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.packaging.EnvLines;
import io.berth.templates.project.ParameterOverrides;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reads files of parameter values as the SAM and AWS command lines take them. No error shows a
 * value.
 */
final class ParameterText {
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final String KEY = "ParameterKey";
    private static final String VALUE = "ParameterValue";

    private ParameterText() {}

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
                values.putAll(ParameterOverrides.parseOne(item.asText()));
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
