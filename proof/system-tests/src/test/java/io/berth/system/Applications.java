package io.berth.system;

import io.berth.testing.Berth;
import io.berth.testing.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** Writes small applications of Node functions, and sends requests to their sites. */
abstract class Applications {
    static final String ROUTE =
            "Events: {Root: {Type: HttpApi, Properties: {Method: GET, Path: /}}}, ";

    /** A subclass sets these for its cluster, before its tests run. */
    static Berth berth;

    static int port;

    @TempDir Path dir;

    /** Returns the status and the body of the response. */
    static String send(final String host, final String request) {
        return Http.sendToHost(port, host, request, "");
    }

    static String get(final String site) {
        return send(site + ".default.localhost", "GET /");
    }

    /** Returns a function with more properties. */
    static String function(final String name, final String properties) {
        return "  %s:\n    Type: AWS::Serverless::Function\n    Properties: {FunctionName: %1$s, %s}\n"
                .formatted(name, properties);
    }

    /** Writes a template whose functions all have this code and timeout, and returns it. */
    Path writeTemplate(final String code, final int timeoutS, final String... resources)
            throws IOException {
        Files.writeString(Files.createDirectories(dir.resolve("src")).resolve("index.js"), code);
        final String head =
                """
                Transform: AWS::Serverless-2016-10-31
                Globals:
                  Function: {Runtime: nodejs22.x, Handler: index.handler, CodeUri: src, Timeout: %s, Environment: {Variables: {BERTH_ALLOW_OTHER_RUNTIME: "true"}}}
                Resources:
                """;
        return Files.writeString(
                dir.resolve("template.yaml"),
                head.formatted(timeoutS) + String.join("", resources));
    }

    /** Writes a layer in {@code lib}, whose module {@code word} is the text {@code layered}. */
    void writeLayer() throws IOException {
        Files.writeString(
                Files.createDirectories(dir.resolve("lib/nodejs/node_modules")).resolve("word.js"),
                "module.exports = 'layered';");
    }
}
