package io.berth.templates.project;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import io.berth.document.DocumentException;
import io.berth.document.Documents;
import io.berth.document.Position;
import io.berth.errors.UserError;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings that {@code sam deploy} reads in its default environment.
 *
 * @param file null if the project has none.
 */
record SamConfig(Path file, JsonNode content) {
    private static final String TOML = "samconfig.toml";
    private static final String OVERRIDES = "parameter_overrides";

    static SamConfig in(final Path directory) {
        return Stream.of(TOML, "samconfig.yaml", "samconfig.yml")
                .map(directory::resolve)
                .filter(Files::isRegularFile)
                .findFirst()
                .map(file -> new SamConfig(file, parse(file)))
                .orElse(new SamConfig(null, MissingNode.getInstance()));
    }

    private static JsonNode parse(final Path file) {
        if (!file.endsWith(TOML)) {
            return Documents.load(file).toJson();
        }
        try {
            return new TomlMapper().readTree(Documents.text(file));
        } catch (final JacksonException malformed) {
            final JsonLocation place = malformed.getLocation();
            throw new DocumentException(
                    new Position(file, place == null ? 0 : place.getLineNr()),
                    "this is not valid TOML, so settings such as the parameters are unknown: correct it");
        }
    }

    private JsonNode get(final String key) {
        final JsonNode value = content.at("/default/deploy/parameters/" + key);
        return value.isMissingNode() ? content.at("/default/global/parameters/" + key) : value;
    }

    /** Returns the stack's name, or null. */
    String stackName() {
        return get("stack_name").textValue();
    }

    /** Returns the region, or null. */
    String region() {
        final String region = get("region").asText("").strip();
        return region.isEmpty() ? null : region;
    }

    /** Returns the values of the template's parameters. */
    Map<String, String> overrides() {
        final JsonNode written = get(OVERRIDES);
        final Map<String, String> values = new LinkedHashMap<>();
        for (final JsonNode item : written.isArray() ? written : List.of(written)) {
            item.properties().forEach(one -> values.put(one.getKey(), textOf(one.getValue())));
            try {
                values.putAll(ParameterOverrides.parse(item.asText("")));
            } catch (final UserError malformed) {
                throw new DocumentException(
                        positionOfOverrides(), OVERRIDES + ": " + malformed.getMessage());
            }
        }
        return values;
    }

    private static String textOf(final JsonNode value) {
        return value.isArray()
                ? value.valueStream().map(SamConfig::textOf).collect(Collectors.joining(","))
                : value.asText("");
    }

    private Position positionOfOverrides() {
        final long before =
                Documents.text(file).lines().takeWhile(line -> !line.contains(OVERRIDES)).count();
        return new Position(file, 1 + (int) before);
    }
}
