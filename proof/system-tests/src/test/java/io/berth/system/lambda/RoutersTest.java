package io.berth.system.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.json.Json;
import io.berth.ops.BerthCommand;
import io.berth.ops.local.LocalClusterContext;
import io.berth.system.Installed;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs routers from npm behind REST APIs, HTTP APIs and a function URL. */
@Tag("long")
@Tag("concurrent")
@Timeout(300)
class RoutersTest {
    private static final Path RESOURCES = Path.of("src/test/resources/routers");
    private static final Path PACKAGES = Path.of("../../node_modules");
    private static final String SPELLINGS = "25";

    @TempDir Path app;

    @Test
    void shouldServeEachRouterAndProtectEverySpellingOfAPath(@TempDir final Path scratch)
            throws IOException, InterruptedException {
        final String node = Installed.program("node");
        assumeTrue(Files.isDirectory(PACKAGES.resolve("express")), "run npm ci");
        copy(RESOURCES, app);
        install("express");
        install("serverless-http");
        install("@codegenie/serverless-express");
        install("@aws-lambda-powertools/event-handler");
        try (LambdaCluster cluster =
                new LambdaCluster(new LocalClusterContext().nodes(1).workers(1).frontEnds(1))) {
            deploy(cluster.cluster().ingress());
            final Path output = scratch.resolve("output");
            final Process check =
                    new ProcessBuilder(
                                    node,
                                    RESOURCES.resolve("check.mjs").toString(),
                                    Integer.toString(URI.create(cluster.url(0)).getPort()),
                                    SPELLINGS,
                                    "powertools",
                                    "serverless-http",
                                    "serverless-express")
                            .redirectErrorStream(true)
                            .redirectOutput(output.toFile())
                            .start();
            try {
                assertEquals("0 ", check.waitFor() + " " + Files.readString(output));
            } finally {
                check.destroyForcibly();
            }
        }
    }

    private void deploy(final String ingress) {
        final ByteArrayOutputStream output = new ByteArrayOutputStream();
        final PrintStream stream = new PrintStream(output, true, UTF_8);
        assertEquals(
                0,
                BerthCommand.execute(
                        stream,
                        stream,
                        "deploy",
                        app.toString(),
                        "--name=app",
                        "--connect-timeout=60s",
                        "--ingress=" + ingress),
                output::toString);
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
