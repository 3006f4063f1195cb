package io.berth.system.lambda;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.json.Json;
import io.berth.system.SharedCluster;
import io.berth.system.TestCluster;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs routers from npm behind REST APIs, HTTP APIs and a function URL. */
@Tag("long")
@Tag("concurrent")
@Timeout(300)
@ExtendWith(SharedCluster.class)
class RoutersTest {
    private static final Path RESOURCES = Path.of("src/test/resources/routers");
    private static final Path PACKAGES = Path.of("../../node_modules");
    private static final List<String> ROUTERS =
            List.of("powertools", "serverless-http", "serverless-express");
    private static final String SPELLINGS = "25";

    @TempDir Path app;

    @Test
    void shouldServeEachRouterAndProtectEverySpellingOfAPath(final TestCluster cluster)
            throws IOException {
        Program.require("node");
        assumeTrue(Files.isDirectory(PACKAGES.resolve("express")), "run npm ci");
        copy(RESOURCES, app);
        install("express");
        install("serverless-http");
        install("@codegenie/serverless-express");
        install("@aws-lambda-powertools/event-handler");
        cluster.berthByAddress().ok("deploy --name=app", app);

        final Program check =
                Program.of(
                        "node",
                        RESOURCES.resolve("check.mjs"),
                        cluster.port(0),
                        SPELLINGS,
                        ROUTERS);
        assertEquals("", check.run().exits(0).text());
    }

    /** Copies a package and its dependencies. Those that npm has nested come with their parent. */
    private void install(final String name) throws IOException {
        final Path source = PACKAGES.resolve(name);
        final Path target = app.resolve("node_modules").resolve(name);
        if (Files.exists(source) && !Files.exists(target)) {
            copy(source, target);
            for (final Map.Entry<String, JsonNode> dependency :
                    Json.MAPPER
                            .readTree(source.resolve("package.json").toFile())
                            .path("dependencies")
                            .properties()) {
                install(dependency.getKey());
            }
        }
    }

    private static void copy(final Path source, final Path target) throws IOException {
        try (Stream<Path> files = Files.walk(source)) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                final Path copy = target.resolve(source.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }
}
