package io.berth.ops.apps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.document.DocumentException;
import io.berth.packaging.Archive;
import io.berth.packaging.Utf8Paths;
import io.berth.templates.Application;
import io.berth.templates.CodeSpec;
import io.berth.templates.FunctionSpec;
import io.berth.templates.Inputs;
import io.berth.templates.LayerSpec;
import io.berth.templates.project.Templates;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares files and variables with those of {@code serverless package} 3.40, which {@code
 * config/serverless/record} records.
 */
@Tag("long")
@Tag("concurrent")
class RecordedProjectsTest {
    /** The known differences in variables: Berth's value for each expression. */
    private static final Map<String, String> DIFFERENT =
            Map.of(
                    "${self:custom.escaped}",
                    "${sls:stage}",
                    "${self:provider.stage}",
                    "STAGE",
                    "${self:provider.region}",
                    "us-east-1",
                    "${ env:SET}",
                    "set",
                    "${env:NONE, ${env:SET}}",
                    "set",
                    "${file(c.yml):day}",
                    "2024-01-05T00:00:00.000Z");

    /**
     * The known differences in files: Berth packs neither Git's data nor pnpm's development
     * dependencies.
     */
    private static final Pattern NOT_PACKED =
            Pattern.compile(" files (\\.git/|node_modules/\\.pnpm/b@)");

    @TempDir private Path scratch;

    static List<Named<JsonNode>> recordings() throws IOException {
        try (InputStream in =
                new GZIPInputStream(
                        RecordedProjectsTest.class.getResourceAsStream(
                                "/serverless-projects.jsonl.gz"))) {
            final List<JsonNode> all =
                    new ObjectMapper().readerFor(JsonNode.class).<JsonNode>readValues(in).readAll();
            assertTrue(all.stream().filter(one -> one.hasNonNull("result")).count() >= 200);
            return all.stream()
                    .map(one -> Named.of(one.at("/project/name").asText(), one))
                    .toList();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("recordings")
    void shouldDeployWhatTheFrameworkPackages(final JsonNode recording) throws IOException {
        final JsonNode project = recording.get("project");
        final String name = project.get("name").asText();
        final Optional<Application> application = read(project);
        final String expression =
                project.at("/files/serverless.yml")
                        .asText()
                        .replaceFirst("(?s)^.* V0: ", "")
                        .strip();
        if (DIFFERENT.containsKey(expression)) {
            assertEquals(
                    Map.of(
                            "V0",
                            DIFFERENT
                                    .get(expression)
                                    .replace("STAGE", project.path("stage").asText("dev"))),
                    application.orElseThrow().functions().get(0).environment());
            return;
        }
        assertEquals(
                recording.hasNonNull("result"), application.isPresent(), name + " is accepted");
        if (application.isPresent()) {
            final Map<String, String> expected = new TreeMap<>();
            recording
                    .get("result")
                    .forEachEntry(
                            (owner, parts) ->
                                    parts.forEachEntry(
                                            (kind, values) ->
                                                    textsOf(values)
                                                            .forEach(
                                                                    (key, value) ->
                                                                            expected.put(
                                                                                    owner + ' '
                                                                                            + kind
                                                                                            + ' '
                                                                                            + key,
                                                                                    value))));
            expected.keySet().removeIf(NOT_PACKED.asPredicate());
            final Map<String, String> actual = contentOf(application.get());
            assertEquals(without(expected, actual), without(actual, expected), name);
        }
    }

    private Optional<Application> read(final JsonNode project) throws IOException {
        final Path directory = scratch.resolve("services/app");
        for (final Map.Entry<String, String> entry : textsOf(project.get("files")).entrySet()) {
            final Path file = directory.resolve(Utf8Paths.of(entry.getKey())).normalize();
            Files.createDirectories(file.getParent());
            if (entry.getValue().startsWith("-> ")) {
                Files.createSymbolicLink(file, Path.of(entry.getValue().substring(3)));
            } else {
                Files.writeString(file, entry.getValue())
                        .toFile()
                        .setExecutable(entry.getKey().endsWith(".sh"));
            }
        }
        final Inputs inputs =
                new Inputs(
                        "acme",
                        null,
                        project.path("stage").textValue(),
                        null,
                        textsOf(project.path("parameters")),
                        textsOf(project.path("environment")),
                        label -> label);
        try {
            return Optional.of(Templates.read(directory.resolve("serverless.yml"), inputs))
                    .filter(read -> read.missing().isEmpty());
        } catch (final DocumentException refused) {
            return Optional.empty();
        }
    }

    private Map<String, String> contentOf(final Application application) throws IOException {
        final Map<String, String> content = new TreeMap<>();
        for (final FunctionSpec function : application.functions()) {
            function.environment()
                    .forEach(
                            (key, value) ->
                                    content.put(function.name() + " variables " + key, value));
            addFiles(function.name(), (CodeSpec.Local) function.code(), content);
        }
        for (final LayerSpec layer : application.layers()) {
            addFiles(layer.name(), (CodeSpec.Local) layer.code(), content);
        }
        return content;
    }

    /** Adds the files as a function sees them, through any links. */
    private void addFiles(
            final String owner, final CodeSpec.Local code, final Map<String, String> content)
            throws IOException {
        final Path zip = scratch.resolve(owner + ".zip");
        final Path unpacked = scratch.resolve(owner);
        CodePacks.treeOf(code, code.path()).pack(zip);
        Archive.unpack(zip, unpacked, bytes -> {});
        try (Stream<Path> paths = Files.walk(unpacked, FileVisitOption.FOLLOW_LINKS)) {
            for (final Path file : paths.filter(path -> !Files.isDirectory(path)).toList()) {
                content.put(
                        owner + " files " + Utf8Paths.text(unpacked.relativize(file)),
                        (Files.isExecutable(file) ? "executable " : "") + Files.readString(file));
            }
        }
    }

    private static Map<String, String> textsOf(final JsonNode map) {
        return map.propertyStream()
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().asText()));
    }

    private static Map<String, String> without(
            final Map<String, String> all, final Map<String, String> others) {
        final Map<String, String> rest = new TreeMap<>(all);
        others.forEach(rest::remove);
        return rest;
    }
}
