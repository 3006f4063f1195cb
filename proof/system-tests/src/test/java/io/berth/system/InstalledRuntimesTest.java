package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.concurrent.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real installations from conda-forge and npm under a running worker, and an application's
 * commands.
 */
@Tag("long")
@Tag("concurrent")
@Timeout(900)
class InstalledRuntimesTest {
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final Duration SELDOM = Duration.ofMillis(300);
    private static final String TEMPLATE =
            """
            Transform: AWS::Serverless-2016-10-31
            Resources:
              Orders:
                Type: AWS::Serverless::Function
                Properties:
                  {FunctionName: orders, Runtime: python3.14, Handler: app.handler, CodeUri: orders, Timeout: 60, MemorySize: 256,
                   Events: {Get: {Type: HttpApi, Properties: {Method: GET, Path: /orders}}}}
              Files:
                Type: AWS::Serverless::Function
                Properties: {FunctionName: files, Runtime: nodejs16.x, Handler: app.handler, CodeUri: files, Timeout: 60, MemorySize: 256}
            """;
    private static final String ORDERS =
            """
            import boto3, platform
            def handler(event: dict, context: object) -> str:
                print("looking for the order")
                if event: raise KeyError("the order with the long name is missing")
                return platform.python_version() + " " + boto3.client("sqs").meta.service_model.service_name
            """;
    private static final String FILES =
            """
            const { VERSION } = require("aws-sdk");
            exports.handler = async () => (console.warn("few files"), `${process.version} ${VERSION}`);
            """;

    /** Returns a text that identifies its sandbox. */
    private static final String SLOW =
            """
            import time, uuid
            ME = uuid.uuid4().hex
            def handler(event: dict, context: object) -> str:
                time.sleep(0.5)
                return ME
            """;

    @TempDir private static Path dir;
    private static Said plan;
    private static List<Said> callsMeanwhile;

    @BeforeAll
    static void installUnderLoadAndDeploy() throws IOException {
        final Path conda = cachingMicromamba();
        final Path root = Files.createDirectory(dir.resolve("runtimes"));
        berth("cluster start --nodes 1 --workers 1 --warm-up 0s");
        berth("cluster stop");
        Files.writeString(
                dir.resolve("cluster/worker-0/worker.properties"),
                "berth.worker.default.layers=off\nberth.worker.installed.runtimes=" + root + "\n",
                StandardOpenOption.APPEND);
        berth("cluster start");
        write("shop/template.yaml", TEMPLATE);
        write("shop/orders/app.py", ORDERS);
        write("shop/files/app.js", FILES);
        plan = berth("deploy --dry-run", dir.resolve("shop"));
        berth("functions create slow --timeout 60s --code", write("slow/slow.py", SLOW));

        final CompletableFuture<Void> installing =
                CompletableFuture.runAsync(
                        () -> {
                            final Said said =
                                    Said.run(
                                            "runtimes install python3.14 nodejs16.x --runtimes-dir",
                                            root,
                                            "--conda",
                                            conda);
                            assertEquals(0, said.code(), said::toString);
                        });
        final Stream.Builder<Said> calls = Stream.builder();
        do {
            calls.add(tryTo("invoke slow {}"));
        } while (!installing.isDone());
        installing.join();
        assertTrue(
                Await.until(
                        LIMIT,
                        SELDOM,
                        () -> {
                            calls.add(tryTo("invoke slow {}"));
                            final String workers = berth("workers list").out();
                            return workers.contains("runtime/python3.14")
                                    && workers.contains("runtime/nodejs18.x");
                        }));
        callsMeanwhile = calls.add(tryTo("invoke slow {}")).build().toList();
        berth("deploy --name shop", dir.resolve("shop"));
    }

    @AfterAll
    static void stop() {
        tryTo("cluster stop");
    }

    private static Path cachingMicromamba() throws IOException {
        final Path script =
                write(
                        "micromamba",
                        "#!/bin/sh\nCONDA_PKGS_DIRS=${XDG_CACHE_HOME:-$HOME/.cache}/berth-tests/conda exec '%s' \"$@\"\n"
                                .formatted(Installed.program("micromamba")));
        assertTrue(script.toFile().setExecutable(true));
        return script;
    }

    private static Path write(final String name, final String text) throws IOException {
        Files.createDirectories(dir.resolve(name).getParent());
        return Files.writeString(dir.resolve(name), text);
    }

    private static Said tryTo(final String words, final Object... more) {
        return Said.run(
                words,
                Stream.concat(Stream.of(more), Stream.of("--dir", dir.resolve("cluster")))
                        .toArray());
    }

    private static Said berth(final String words, final Object... more) {
        final Said said = tryTo(words, more);
        assertEquals(0, said.code(), said::toString);
        return said;
    }

    private static void assertHas(final String text, final String part) {
        assertTrue(text.replaceAll(" +", " ").contains(part), text);
    }

    private static void await(final String words, final String part) {
        Await.until(LIMIT, SELDOM, () -> berth(words).out().contains(part));
        assertHas(berth(words).out(), part);
    }

    @Test
    void shouldPrintTheCommandsInAPlanUntilTheyHaveRun() {
        assertHas(plan.err(), "(needed by orders): run 'berth runtimes install python3.14'");
        assertHas(plan.err(), "(needed by files): run 'berth runtimes install nodejs18.x'");

        final String later = berth("deploy --dry-run --name shop", dir.resolve("shop")).err();
        assertFalse(later.contains("runtimes install"), later);
    }

    @Test
    void shouldPassOnWhyAVersionCannotBeInstalled() {
        final Said said =
                Said.run(
                        "runtimes install python3.77 --runtimes-dir",
                        dir.resolve("runtimes"),
                        "--conda",
                        dir.resolve("micromamba"));

        assertEquals(1, said.code());
        assertHas(said.err(), "does not exist");
    }

    @Test
    void shouldKeepServingFromTheSameSandboxWhileTheWorkerGainsRuntimes() {
        callsMeanwhile.forEach(call -> assertEquals(0, call.code(), call::toString));
        assertEquals(1, callsMeanwhile.stream().map(Said::out).distinct().count());
    }

    @Test
    void shouldGiveFunctionsTheVersionAndTheSdkThatLambdaHas() throws IOException {
        assertTrue(berth("invoke orders {}").out().matches("(?s)\"3\\.14\\.\\d+ sqs\".*"));
        assertTrue(berth("invoke files {}").out().matches("(?s)\"v18\\.[\\d.]+ 2\\.[\\d.]+\".*"));

        write(
                "module/app.mjs",
                """
                import { S3Client } from "@aws-sdk/client-s3";
                import { createRequire } from "node:module";
                const require = createRequire(import.meta.url);
                export const handler = async () => [S3Client.name, require("@aws-sdk/client-sns").SNS.name, require("@aws-sdk/client-sqs")];
                """);
        write("module/node_modules/@aws-sdk/client-sqs/index.js", "module.exports = 'own'");
        final Said run =
                berth(
                        "run --runtime nodejs18.x --handler app.handler --memory 256MB --timeout 60s",
                        dir.resolve("module"));
        assertEquals("[\"S3Client\",\"SNS\",\"own\"]", run.out().strip());
        assertFalse(run.err().contains("runtimes install"), run.err());
    }

    @Test
    void shouldNameAClientThatIsMissingWhenAFunctionIsCreated() throws IOException {
        final Path code =
                write(
                        "ecs/app.js",
                        "require('@aws-sdk/client-ecs'); exports.handler = async () => 1;");

        assertHas(
                berth("functions create ecs --runtime nodejs18.x --code", code).err(),
                "run 'berth runtimes install nodejs18.x --package @aws-sdk/client-ecs'");
    }

    @Test
    void shouldShowTheLogsEventsRoutesAndUsageOfAnApplication() throws IOException {
        berth("invoke files {}");
        berth("events config orders --retries 0");
        berth("invoke orders {\"id\":1} --async");
        await("events list orders", "KeyError: 'the order with the long name is missing'");

        await("logs shop --level warn", "KeyError");
        final String warnings = berth("logs default/shop --app --level WARN").out();
        assertHas(warnings, "WARN few files");
        assertFalse(warnings.contains("looking for"), warnings);
        assertEquals(
                "looking for the order\n", berth("logs shop --filter LOOKING --text -n 1").out());
        assertHas(tryTo("logs absent").err(), "no function default/absent");
        assertHas(tryTo("logs orders --app").err(), "no application default/orders");

        final JsonNode described =
                new ObjectMapper().readTree(berth("functions describe orders --json").out());
        assertEquals("shop", described.path("application").asText());
        assertEquals("GET /orders", described.at("/routes/0/route").asText());
        assertHas(berth("functions describe orders").out(), "GET /orders to orders");

        await("usage --function orders --csv --app-column", ",\"shop\"\r\n");
        assertFalse(berth("usage --csv").out().contains("shop"));
        assertHas(berth("usage").out(), "APPLICATION");
    }
}
