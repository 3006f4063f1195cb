package io.berth.system;

import static io.berth.system.TestCluster.awaitOutput;
import static io.berth.system.TestCluster.parse;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHasRow;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.concurrent.Await;
import io.berth.testing.Berth;
import io.berth.testing.Output;
import io.berth.testing.Program;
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
    private static Berth berth;
    private static Output plan;
    private static List<Output> callsMeanwhile;

    @BeforeAll
    static void installUnderLoadAndDeploy() throws IOException {
        berth = BERTH.with("--dir", dir.resolve("cluster"));
        final Path conda = cachingMicromamba();
        final Path root = Files.createDirectory(dir.resolve("runtimes"));
        berth.ok("cluster start --nodes 1 --workers 1 --warm-up 0s");
        berth.ok("cluster stop");
        Files.writeString(
                dir.resolve("cluster/worker-0/worker.properties"),
                "berth.worker.other.runtimes=allow\nberth.worker.default.layers=off\nberth.worker.installed.runtimes="
                        + root
                        + "\n",
                StandardOpenOption.APPEND);
        berth.ok("cluster start");
        write("shop/template.yaml", TEMPLATE);
        write("shop/orders/app.py", ORDERS);
        write("shop/files/app.js", FILES);
        plan = berth.expect(0, "deploy --dry-run", dir.resolve("shop"));
        berth.ok("functions create slow --timeout 60s --code", write("slow/slow.py", SLOW));

        final CompletableFuture<Void> installing =
                CompletableFuture.runAsync(
                        () ->
                                BERTH.ok(
                                        "runtimes install python3.14 nodejs16.x --runtimes-dir",
                                        root,
                                        "--conda",
                                        conda));
        final Stream.Builder<Output> calls = Stream.builder();
        do {
            calls.add(berth.run("invoke slow {}"));
        } while (!installing.isDone());
        installing.join();
        assertTrue(
                Await.until(
                        LIMIT,
                        SELDOM,
                        () -> {
                            calls.add(berth.run("invoke slow {}"));
                            final String workers = berth.ok("workers list");
                            return workers.contains("runtime/python3.14")
                                    && workers.contains("runtime/nodejs18.x");
                        }));
        callsMeanwhile = calls.add(berth.run("invoke slow {}")).build().toList();
        berth.ok("deploy --name shop", dir.resolve("shop"));
    }

    @AfterAll
    static void stop() {
        berth.run("cluster stop");
    }

    private static Path cachingMicromamba() throws IOException {
        final Path script =
                write(
                        "micromamba",
                        "#!/bin/sh\nCONDA_PKGS_DIRS=${XDG_CACHE_HOME:-$HOME/.cache}/berth-tests/conda exec '%s' \"$@\"\n"
                                .formatted(Program.require("micromamba")));
        assertTrue(script.toFile().setExecutable(true));
        return script;
    }

    private static Path write(final String name, final String text) throws IOException {
        Files.createDirectories(dir.resolve(name).getParent());
        return Files.writeString(dir.resolve(name), text);
    }

    @Test
    void shouldPrintTheCommandsInAPlanUntilTheyHaveRun() {
        assertHasRow(plan.err(), "(needed by orders): run 'berth runtimes install python3.14'");
        assertHasRow(plan.err(), "(needed by files): run 'berth runtimes install nodejs18.x'");

        final String later =
                berth.expect(0, "deploy --dry-run --name shop", dir.resolve("shop")).err();
        assertLacks(later, "runtimes install");
    }

    @Test
    void shouldPassOnWhyAVersionCannotBeInstalled() {
        final Output said =
                BERTH.run(
                        "runtimes install python3.77 --runtimes-dir",
                        dir.resolve("runtimes"),
                        "--conda",
                        dir.resolve("micromamba"));

        assertEquals(1, said.code());
        assertHasRow(said.err(), "does not exist");
    }

    @Test
    void shouldKeepServingFromTheSameSandboxWhileTheWorkerGainsRuntimes() {
        callsMeanwhile.forEach(Output::ok);
        assertEquals(1, callsMeanwhile.stream().map(Output::out).distinct().count());
    }

    @Test
    void shouldGiveFunctionsTheVersionAndTheSdkThatLambdaHas() throws IOException {
        assertTrue(berth.ok("invoke orders {}").matches("(?s)\"3\\.14\\.\\d+ sqs\".*"));
        assertTrue(berth.ok("invoke files {}").matches("(?s)\"v18\\.[\\d.]+ 2\\.[\\d.]+\".*"));

        write(
                "module/app.mjs",
                """
                import { S3Client } from "@aws-sdk/client-s3";
                import { createRequire } from "node:module";
                const require = createRequire(import.meta.url);
                export const handler = async () => [S3Client.name, require("@aws-sdk/client-sns").SNS.name, require("@aws-sdk/client-sqs")];
                """);
        write("module/node_modules/@aws-sdk/client-sqs/index.js", "module.exports = 'own'");
        final Output run =
                berth.expect(
                        0,
                        "run --runtime nodejs18.x --handler app.handler --memory 256MB --timeout 60s",
                        dir.resolve("module"));
        assertEquals("[\"S3Client\",\"SNS\",\"own\"]", run.out().strip());
        assertLacks(run.err(), "runtimes install");
    }

    @Test
    void shouldNameAClientThatIsMissingWhenAFunctionIsCreated() throws IOException {
        final Path code =
                write(
                        "ecs/app.js",
                        "require('@aws-sdk/client-ecs'); exports.handler = async () => 1;");

        assertHasRow(
                berth.expect(0, "functions create ecs --runtime nodejs18.x --code", code).err(),
                "run 'berth runtimes install nodejs18.x --package @aws-sdk/client-ecs'");
    }

    @Test
    void shouldShowTheLogsEventsRoutesAndUsageOfAnApplication() throws IOException {
        berth.ok("invoke files {}");
        berth.ok("events config orders --retries 0");
        berth.ok("invoke orders {\"id\":1} --async");
        awaitOutput(
                berth, "events list orders", "KeyError: 'the order with the long name is missing'");

        awaitOutput(berth, "logs shop --level warn", "KeyError");
        final String warnings = berth.ok("logs default/shop --app --level WARN");
        assertHasRow(warnings, "WARN few files");
        assertLacks(warnings, "looking for");
        assertEquals("looking for the order\n", berth.ok("logs shop --filter LOOKING --text -n 1"));
        assertHasRow(berth.run("logs absent").err(), "no function default/absent");
        assertHasRow(berth.run("logs orders --app").err(), "no application default/orders");

        final JsonNode described = parse(berth.ok("functions describe orders --json"));
        assertEquals("shop", described.path("application").asText());
        assertEquals("GET /orders", described.at("/routes/0/route").asText());
        assertHasRow(berth.ok("functions describe orders"), "GET /orders to orders");

        awaitOutput(berth, "usage --function orders --csv --app-column", ",\"shop\"\r\n");
        assertLacks(berth.ok("usage --csv"), "shop");
        assertHasRow(berth.ok("usage"), "APPLICATION");
    }
}
