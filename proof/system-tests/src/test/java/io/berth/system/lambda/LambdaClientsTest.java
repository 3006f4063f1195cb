package io.berth.system.lambda;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.lambda.ClientScripts.PYTHON;
import static io.berth.system.lambda.ClientScripts.assumeBoto3;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.client.BerthClient;
import io.berth.client.FunctionSettings;
import io.berth.client.InvokeClientContext;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.protocol.EndReason;
import io.berth.front.FrontEndSettings;
import io.berth.front.access.AccessKey;
import io.berth.front.access.AccessKeys;
import io.berth.json.Json;
import io.berth.logs.search.LogQuery;
import io.berth.ops.local.PropertiesFile;
import io.berth.proof.harness.Harness;
import io.berth.system.TestCluster;
import io.berth.testing.Http;
import io.berth.testing.Program;
import io.berth.testing.ReferenceData;
import io.berth.wire.PayloadLimits;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.LambdaAsyncClient;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import software.amazon.awssdk.services.lambda.model.InvokeWithResponseStreamResponseHandler;
import software.amazon.awssdk.services.lambda.model.LambdaException;
import software.amazon.awssdk.services.lambda.model.ResourceNotFoundException;
import software.amazon.awssdk.services.lambda.model.TooManyRequestsException;

/**
 * AWS's own clients on one cluster. One front end has no access keys, the other checks signatures.
 */
@Timeout(300)
@Tag("concurrent")
class LambdaClientsTest {
    private static final int OPEN = 0;
    private static final int SIGNED = 1;

    /**
     * What each client sees of a log tail, a result, an error, an alias, a limit of 0 and a
     * deletion.
     */
    private static final String LIFE =
            """
            hello
            result 42
            Unhandled boom
            version 1
            TooManyRequestsException
            ResourceNotFoundException
            """;

    @TempDir static Path home;
    @AutoClose private static TestCluster cluster;
    private static AccessKey key;
    private static LambdaClient sdk;
    private static LambdaAsyncClient async;
    private static SdkBytes code;

    @BeforeAll
    static void start() throws IOException {
        Program.requireAll("python3", "node");

        final AccessKeys keys = AccessKeys.loadOrMake(home.resolve("access.keys"));
        key = keys.add("default");
        keys.add("other");
        final Map<String, String> signed =
                Map.of(
                        FrontEndSettings.ACCESS_KEYS,
                        keys.file().toString(),
                        FrontEndSettings.DRAIN,
                        "8s");
        cluster =
                TestCluster.of(
                        oneNode().frontEnds(2),
                        local ->
                                PropertiesFile.update(
                                        local.directory()
                                                .resolve("front-end-1/front-end.properties"),
                                        signed));
        sdk = signing(key);
        async =
                cluster.own(
                        TestCluster.pointed(LambdaAsyncClient.builder(), cluster.url(SIGNED), key)
                                .build());
        code = ClientScripts.zipFunctions(home);
        create("echo");
        create("stream", "nodejs20.x", "stream");
    }

    private static LambdaClient signing(final AccessKey with) {
        return cluster.sdk(cluster.url(SIGNED), with);
    }

    private static void create(final String name) {
        create(name, "python3.11", "function");
    }

    private static void create(final String name, final String runtime, final String file) {
        sdk.createFunction(
                ClientScripts.function(name, runtime, file, code)
                        .timeout(600)
                        .memorySize(256)
                        .publish(true)
                        .build());
        sdk.waiter().waitUntilFunctionActiveV2(function -> function.functionName(name));
    }

    /** With apostrophes for quotes. */
    private static SdkBytes json(final String text) {
        return SdkBytes.fromUtf8String(text.replace('\'', '"'));
    }

    private static InvokeResponse invoke(final String name, final String event) {
        return sdk.invoke(call -> call.functionName(name).payload(json(event)).logType("Tail"));
    }

    private static String refusal(final Runnable call) {
        return assertThrows(LambdaException.class, call::run).awsErrorDetails().errorCode();
    }

    private static String run(
            final String program, final String script, final String... arguments) {
        return ClientScripts.run(home, cluster.url(SIGNED), key, program, script, arguments);
    }

    @Tag("long")
    @Test
    void shouldServeTheCommandLine() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/aws")), "awscli is missing");
        assertEquals(LIFE, run("bash", "with-cli.sh"));
    }

    @Tag("long")
    @Test
    void shouldServeBoto3() throws Exception {
        assumeBoto3();
        assertEquals(LIFE, run(PYTHON, "with_boto3.py"));
    }

    @Tag("long")
    @Test
    void shouldServeTheSdkForJavaScript() throws Exception {
        assumeTrue(
                Files.exists(Path.of("../../node_modules/@aws-sdk/client-lambda")),
                "@aws-sdk/client-lambda is missing: npm ci");
        assertEquals(LIFE + "one two{\"InvokeComplete\":{}}", run("node", "with-sdk.mjs"));
    }

    @Test
    void shouldServeTheSdkForJava() throws IOException {
        final String name = "by-java";
        create(name);
        final List<String> seen = new ArrayList<>();
        final InvokeResponse said = invoke(name, "{'say': 'hello', 'return': 42}");
        final String[] log =
                new String(Base64.getDecoder().decode(said.logResult()), UTF_8).split("\n");
        seen.add(log[1]);
        seen.add("result " + said.payload().asUtf8String());
        final InvokeResponse failed = invoke(name, "{'fail': 'boom'}");
        seen.add(
                failed.functionError()
                        + " "
                        + Json.MAPPER
                                .readTree(failed.payload().asByteArray())
                                .get("errorMessage")
                                .asText());
        sdk.createAlias(alias -> alias.functionName(name).name("live").functionVersion("1"));
        seen.add("version " + invoke(name + ":live", "{}").executedVersion());
        sdk.putFunctionConcurrency(
                limit -> limit.functionName(name).reservedConcurrentExecutions(0));
        seen.add(refusal(() -> invoke(name, "{}")));
        sdk.deleteFunction(function -> function.functionName(name));
        seen.add(refusal(() -> invoke(name, "{}")));

        assertEquals(LIFE.lines().toList(), seen);
        assertEquals(
                "START RequestId: " + said.responseMetadata().requestId() + " Version: $LATEST",
                log[0]);
    }

    @Tag("long")
    @Test
    void shouldAnswerAsLambdaWasRecordedTo() throws Exception {
        final String recordings = ReferenceData.LAMBDA.require().toString();
        assumeBoto3();
        assertEquals(
                """
                lambda_runtime_error.Payload.requestId: missing
                lambda_runtime_error.Payload.stackTrace: missing
                lambda_url_echo_http_fixture_default.headers.x-amzn-tls-cipher-suite: missing
                lambda_url_echo_http_fixture_default.headers.x-amzn-tls-version: missing
                lambda_url_echo_http_fixture_default.headers.x-forwarded-prefix: not recorded
                reserved_concurrency.retryAfterSeconds: not recorded
                """,
                run(PYTHON, "recorded.py", recordings));
    }

    @Tag("long")
    @Test
    void shouldCarrySixMegabytesAndAClientContext() {
        final String largest = "'" + "x".repeat(PayloadLimits.WHOLE - 13) + "'";
        assertTrue(json(largest).equals(invoke("echo", "{'return':" + largest + "}").payload()));
        assertEquals(
                "RequestTooLargeException",
                refusal(() -> invoke("echo", "{'return': " + largest + "}")));

        final String context =
                Base64.getEncoder()
                        .encodeToString(json("{'custom':\r\n{'to': 'Zoë'}}").asByteArray());
        final InvokeResponse answer =
                sdk.invoke(
                        call ->
                                call.functionName("echo")
                                        .payload(json("{'custom': 1}"))
                                        .clientContext(context));
        assertEquals("{\"to\": \"Zoë\"}", answer.payload().asUtf8String().replace("\\u00eb", "ë"));
    }

    @Tag("long")
    @Test
    void shouldBeReachedByFunctions() {
        assertEquals("\"inner\"", invoke("echo", "{'call': 'echo:1'}").payload().asUtf8String());
    }

    @Tag("long")
    @Test
    void shouldStopARecursiveLoopUntilItIsAllowed() {
        create("loop");
        final Supplier<String> loop = () -> invoke("loop", "{'depth': 1}").payload().asUtf8String();
        final Supplier<String> setting =
                () ->
                        sdk.getFunctionRecursionConfig(of -> of.functionName("loop"))
                                .recursiveLoopAsString();
        final Consumer<String> set =
                value ->
                        cluster.sdk(OPEN)
                                .putFunctionRecursionConfig(
                                        of -> of.functionName("loop").recursiveLoop(value));

        assertEquals("Terminate", setting.get());
        assertEquals("\"RecursiveInvocationException after 16\"", loop.get());
        cluster.await(
                "the reason in its log", () -> logOf("loop").contains("stopped a recursive loop"));
        assertEquals("ValidationException", refusal(() -> set.accept("Sometimes")));
        set.accept("Allow");
        assertEquals("Allow", setting.get());
        assertEquals("\"not stopped\"", loop.get());
        sdk.deleteFunction(function -> function.functionName("loop"));
    }

    private static String logOf(final String function) {
        final LogQuery query = new LogQuery("default", function, "", 0, Map.of(), 100);
        return Http.request("POST", cluster.url(OPEN) + "/page/logs", Json.bytes(query))
                .send()
                .body();
    }

    @Tag("long")
    @Test
    void shouldServeTheClientsOfCloudWatchLogs() throws Exception {
        assumeBoto3();
        assumeTrue(Files.exists(Path.of("/usr/bin/aws")), "awscli is missing");
        create("talk");
        final AccessKey other = new AccessKeys(home.resolve("access.keys")).all().get(1);
        Files.writeString(home.resolve("other.key"), other.id() + ' ' + other.secret());

        assertEquals(
                """
                /aws/lambda/talk
                [1]worker-0 [$LATEST]worker-0
                boto3 12030 as said
                {"line": 11999}
                {"line": 7} {"line": 12029}
                follow 12530 as said
                ResourceNotFoundException
                AccessDeniedException
                """,
                run(PYTHON, "logs_with_clients.py"));
    }

    @Tag("long")
    @Test
    void shouldTellTheClientsOfOtherServicesWhatToSet() throws Exception {
        assumeBoto3();
        assertEquals(
                """
                400 after 0 retries
                EndpointNotConfigured berth deploy AWS_ENDPOINT_URL_S3 after 0 retries
                EndpointNotConfigured berth deploy AWS_ENDPOINT_URL_CLOUDFORMATION after 0 retries
                EndpointNotConfigured AWS_ENDPOINT_URL_STS after 0 retries
                EndpointNotConfigured AWS_ENDPOINT_URL_EC2 after 0 retries
                EndpointNotConfigured AWS_ENDPOINT_URL_CLOUDWATCH_LOGS after 0 retries
                EndpointNotConfigured AWS_ENDPOINT_URL_EFS after 0 retries
                arn:aws:iam::000000000000:user/default
                """,
                run(PYTHON, "other_services.py"));
    }

    @Tag("long")
    @Test
    void shouldLetInByKeyAndOnlyToTheTenantsOfItsOwn() {
        final Consumer<LambdaClient> call = client -> client.invoke(to -> to.functionName("echo"));
        call.accept(cluster.sdk(OPEN));
        assertEquals(
                "UnrecognizedClientException", refusal(() -> call.accept(cluster.sdk(SIGNED))));
        assertEquals(
                "InvalidSignatureException",
                refusal(() -> call.accept(signing(new AccessKey(key.id(), "", "wrong")))));
        final AccessKey other = new AccessKeys(home.resolve("access.keys")).all().get(1);
        assertEquals("AccessDeniedException", refusal(() -> call.accept(signing(other))));
        assertEquals(
                "AccessDeniedException",
                refusal(() -> signing(other).getFunction(of -> of.functionName("echo"))));
    }

    private static CompletableFuture<String> stream(
            final String name, final String event, final StringBuffer seen) {
        return async.invokeWithResponseStream(
                        call -> call.functionName(name).payload(json(event)),
                        InvokeWithResponseStreamResponseHandler.builder()
                                .onResponse(
                                        head -> seen.append(head.executedVersion()).append(": "))
                                .subscriber(
                                        InvokeWithResponseStreamResponseHandler.Visitor.builder()
                                                .onPayloadChunk(
                                                        chunk ->
                                                                seen.append(
                                                                        chunk.payload()
                                                                                .asUtf8String()))
                                                .onInvokeComplete(
                                                        end ->
                                                                seen.append(", error ")
                                                                        .append(end.errorCode()))
                                                .build())
                                .build())
                .thenApply(done -> seen.toString());
    }

    private static String stream(final String name, final String event) {
        return stream(name, event, new StringBuffer()).join();
    }

    @Test
    void shouldStreamResultsAndTheirErrors() {
        assertEquals("1: one two, error null", stream("stream:1", "{}"));
        assertEquals("$LATEST: one , error RangeError", stream("stream", "{'end': 'fail'}"));
        assertEquals("$LATEST: 42, error null", stream("echo", "{'return': 42}"));
        assertTrue(
                stream("stream", "{'mebibytes': 8}")
                        .equals("$LATEST: one " + "x".repeat(8 << 20) + "two, error null"));
        assertEquals(
                ResourceNotFoundException.class,
                assertThrows(CompletionException.class, () -> stream("none", "{}"))
                        .getCause()
                        .getClass());
    }

    @Tag("long")
    @Test
    void shouldRunAStreamToItsEndWhoseReaderHasGone() throws IOException {
        create("unread", "nodejs20.x", "stream");
        final URI url = URI.create(cluster.url(OPEN));
        try (Socket reader = new Socket(url.getHost(), url.getPort())) {
            reader.getOutputStream()
                    .write(
                            ("POST /2021-11-15/functions/unread/response-streaming-invocations HTTP/1.1\r\n"
                                            + "Content-Length: 16\r\n\r\n{\"mebibytes\":32}")
                                    .getBytes(UTF_8));
            assertEquals("HTTP/1.1 200", new String(reader.getInputStream().readNBytes(12), UTF_8));
        }
        // A run that is cancelled takes its sandbox with it.
        cluster.await(
                "its sandbox to be idle",
                () -> cluster.operator().describeFunction("default", "unread").idle() == 1);
    }

    @Tag("long")
    @Test
    void shouldHoldALimitOverFrontEndsAndAnswerEveryCallWhenItEnds() {
        create("single");
        sdk.putFunctionConcurrency(
                limit -> limit.functionName("single").reservedConcurrentExecutions(1));
        final CompletableFuture<String> endless =
                CompletableFuture.supplyAsync(
                        () -> refusal(() -> invoke("single", "{'sleep': 600}")));
        cluster.await("an endless call", () -> runs("single"));
        final TooManyRequestsException throttled =
                assertThrows(
                        TooManyRequestsException.class,
                        () -> cluster.sdk(OPEN).invoke(call -> call.functionName("single")));
        assertEquals(
                "ReservedFunctionConcurrentInvocationLimitExceeded 1",
                throttled.reasonAsString() + " " + throttled.retryAfterSeconds());

        final StringBuffer seen = new StringBuffer();
        final CompletableFuture<String> stream = stream("stream", "{'end': 'never'}", seen);
        cluster.await("the first part, before the function ends", () -> seen.indexOf("one") > 0);
        cluster.createFunction(FunctionSettings.defaults("default", "short"));
        final CompletableFuture<InvokeResponse> brief =
                async.invoke(call -> call.functionName("short").payload(json("2000000")));
        cluster.await("a short call", () -> brief.isDone() || runs("short"));
        cluster.frontEnd(SIGNED).stop(Harness.LIMIT);
        cluster.await("its exit code", () -> cluster.frontEnd(SIGNED).exitCode().isPresent());
        final int exitCode = cluster.frontEnd(SIGNED).exitCode().getAsInt();
        cluster.restartFrontEnds();

        assertEquals(0, exitCode);
        assertNull(brief.join().functionError());
        assertEquals("OutcomeUnknownException", endless.join());
        assertEquals("$LATEST: one , error OutcomeUnknownException", stream.join());
    }

    private static boolean runs(final String function) {
        return cluster.operator().describeFunction("default", function).busy() == 1;
    }

    @Tag("long")
    @Test
    void shouldCallMoreNamesThanAClientHasRoomFor() {
        try (BerthClient client =
                BerthClient.connect(
                        new InvokeClientContext()
                                .ingressEndpoints(cluster.ingress())
                                .settings(ClientSettings.defaults().withFunctions(2)))) {
            for (final String name :
                    List.of("echo", "a", "b", "c", "echo", "b", "c", "a", "echo")) {
                assertEquals(
                        name.equals("echo") ? EndReason.NONE : EndReason.UNKNOWN_FUNCTION,
                        client.invoke("default/" + name, new byte[0]).join().reason());
            }
        }
    }
}
