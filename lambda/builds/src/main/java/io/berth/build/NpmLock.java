package io.berth.build;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/** Compares a project's own {@code node_modules} with its lock, for when no tool can install. */
final class NpmLock {
    static final String FILE = "package-lock.json";

    private NpmLock() {}

    /** Returns a sentence about the first difference, or an empty text if the versions agree. */
    static String differenceIn(final Path project, final NodePlatform platform) throws IOException {
        final Path lock = project.resolve(FILE);
        final JsonNode packages =
                Json.objectOf(SourceIndex.text(lock).getBytes(StandardCharsets.UTF_8))
                        .path("packages");
        if (packages.isEmpty()) {
            return Imports.doubt(project.resolve(NodeProject.MANIFEST));
        }
        if (!packages.path("")
                .path("dependencies")
                .equals(SourceIndex.readManifest(project).path("dependencies"))) {
            return lock + " lists other dependencies than " + NodeProject.MANIFEST;
        }
        for (final Map.Entry<String, JsonNode> one : packages.properties()) {
            final JsonNode locked = one.getValue();
            if (one.getKey().matches("node_modules/[ -~]+")
                    && locked.has("version")
                    && !locked.path("dev").asBoolean()
                    && platform.suits(locked)) {
                final String installed =
                        SourceIndex.readManifest(project.resolve(one.getKey()))
                                .path("version")
                                .asText("no version");
                if (!installed.equals(locked.get("version").asText())) {
                    return "%s has %s, but %s has %s"
                            .formatted(
                                    one.getKey(), installed, lock, locked.get("version").asText());
                }
            }
        }
        return "";
    }
}
