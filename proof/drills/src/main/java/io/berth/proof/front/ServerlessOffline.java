package io.berth.proof.front;

import io.berth.errors.Failure;
import io.berth.front.access.AccessKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** serverless-offline with its defaults and one function, on loopback and without telemetry. */
final class ServerlessOffline implements AutoCloseable {
    static final String PROGRAM = "node_modules/serverless/bin/serverless.js";

    private static final String SERVICE =
            """
            service: bench
            provider: {name: aws, runtime: nodejs20.x, timeout: 30}
            plugins: [serverless-offline]
            functions:
              echo: {name: echo, handler: app.handler}
            """;

    private final Process process;

    /** Starts in {@code home}, which holds app.js, with the npm packages in {@code installed}. */
    ServerlessOffline(final Path installed, final Path home, final int port) throws IOException {
        Files.writeString(home.resolve("serverless.yml"), SERVICE);
        Files.createSymbolicLink(
                home.resolve("node_modules"), installed.toAbsolutePath().resolve("node_modules"));
        final ProcessBuilder builder =
                AwsProgram.of(
                        List.of(
                                "node",
                                PROGRAM,
                                "offline",
                                "start",
                                "--host",
                                "127.0.0.1",
                                "--lambdaPort",
                                Integer.toString(port)),
                        home,
                        "http://127.0.0.1:" + port,
                        new AccessKey("bench", "", "bench"));
        builder.environment()
                .putAll(Map.of("SLS_TELEMETRY_DISABLED", "1", "SLS_NOTIFICATIONS_MODE", "off"));
        process =
                builder.redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
    }

    void failIfEnded() {
        if (!process.isAlive()) {
            throw new Failure("serverless-offline exited with code " + process.exitValue());
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
