package io.berth.system.lambda;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertHasRow;
import static io.berth.testing.Texts.assertLacks;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.berth.client.AdminClient;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.concurrent.Await;
import io.berth.json.Json;
import io.berth.ops.local.LocalClusterContext;
import io.berth.system.TestCluster;
import io.berth.testing.Http;
import io.berth.testing.LoopbackRegistry;
import io.berth.testing.Program;
import io.berth.testing.ReferenceData;
import io.berth.testing.TestImages;
import io.berth.wire.Route;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Lambda's control plane and function URLs on a real cluster, through two front ends in turn. */
@Tag("long")
@Timeout(180)
@Tag("concurrent")
class ControlPlaneTest {
    private static final String FOR_EVERYBODY =
            "{StatementId:'all',Action:'lambda:InvokeFunctionUrl',Principal:'*'}";
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Without the recordings, only the statuses are compared. */
    private static final String RECORDED = "test_lambda_api.snapshot.json";

    private static final ObjectMapper SHORTHAND =
            JsonMapper.builder()
                    .enable(
                            JsonReadFeature.ALLOW_SINGLE_QUOTES,
                            JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
                    .build();

    private static final AtomicInteger TURN = new AtomicInteger();
    private static TestCluster cluster;

    /** Null if its programs are missing. */
    private static LoopbackRegistry registry;

    private final String function = "f" + TURN.incrementAndGet();
    private volatile String revision = "";

    @BeforeAll
    static void start(@TempDir final Path directory) throws IOException {
        final LocalClusterContext context = oneNode().frontEnds(2);
        if (LoopbackRegistry.isInstalled() && TestImages.isInstalled()) {
            registry = LoopbackRegistry.start(directory);
            ImageFunctionsTest.allow(context, registry);
            Program.of("umoci init --layout image").in(directory).ok();
            Program.of("umoci new --image image").in(directory).ok();
            Program.of("umoci config --image image --architecture amd64").in(directory).ok();
            for (final String name : List.of("first", "second")) {
                TestImages.addLayer(directory.resolve("image"), "", Map.of(name, ""));
                registry.push(directory.resolve("image"), name + ":latest");
            }
        }
        cluster = TestCluster.of(context);
    }

    @AfterAll
    static void stop() {
        CloseHelper.closeAll(cluster, registry);
    }

    static Stream<Arguments> scenarios() throws IOException {
        final JsonNode recorded =
                ReferenceData.LAMBDA.exists()
                        ? Json.MAPPER.readTree(
                                ReferenceData.LAMBDA.require().resolve(RECORDED).toFile())
                        : null;
        try (InputStream in =
                ControlPlaneTest.class.getResourceAsStream("/lambda/control-plane.txt")) {
            return Stream.of(new String(in.readAllBytes(), UTF_8).split("\n\n"))
                    .skip(1)
                    .map(text -> text.split("\n", 2))
                    .map(
                            test ->
                                    Arguments.of(
                                            test[0],
                                            test[1],
                                            recorded == null
                                                    ? null
                                                    : new RecordedAnswers(
                                                            recorded.required(
                                                                    "tests/aws/services/lambda_/test_lambda_api.py::"
                                                                            + test[0]))));
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scenarios")
    void shouldAnswerAsLambdaDoes(
            final String test, final String steps, final RecordedAnswers recorded)
            throws IOException {
        final boolean hasImages = test.startsWith("TestLambdaImages");
        assumeTrue(
                !hasImages || registry != null,
                "docker-registry, htpasswd, skopeo or umoci is missing");
        for (final String step : steps.split("\n")) {
            final String[] words = step.split(" ", 3);
            final HttpResponse<String> answer = send(words[2]).join();
            assertEquals(
                    Integer.parseInt(words[1]),
                    answer.statusCode(),
                    test + ' ' + step + ": " + answer.body());
            revision = parse(answer.body()).path("RevisionId").asText(revision);
            if (recorded != null && !words[0].equals("-")) {
                recorded.compare(words[0], answer);
            }
            if (hasImages) {
                cluster.await(
                        "the import to end",
                        () ->
                                !ask("GET <it>/configuration")
                                        .path("LastUpdateStatus")
                                        .asText()
                                        .equals("InProgress"));
            }
        }
        // Without the recordings, only the statuses have been compared.
        ReferenceData.LAMBDA.require();
    }

    @Test
    void shouldLoseNoneOfManyChangesAtOnceAndLetOneOfRivalsWin() {
        assertEquals(Map.of(201, 1L, 409, 7L), atOnce("POST <functions> {<new>}"));
        assertEquals(Map.of(204, 8L), atOnce("POST <tags> {Tags:{k#:'v'}}"));
        assertEquals(8, ask("GET <tags>").path("Tags").size());
        revision = ask("GET <it>/configuration").path("RevisionId").asText();
        assertEquals(
                Map.of(200, 1L, 412, 7L),
                atOnce("PUT <it>/configuration {Description:'#',RevisionId:'<revision>'}"));
    }

    @Test
    void shouldTakeEveryRevisionIdOfTheCurrentSettingsAndNoOther() {
        final String created = ask("POST <functions> {<new>}").path("RevisionId").asText();
        final String active = ask("GET <it>/configuration").path("RevisionId").asText();
        ask("POST <it>/versions {RevisionId:'" + created + "'}");
        ask("POST <tags> {Tags:{k:'v'}}");
        final String published = ask("GET <it>/configuration").path("RevisionId").asText();
        assertEquals(3, Stream.of(created, active, published).distinct().count());
        revision =
                ask("PUT <it>/configuration {Timeout:4,RevisionId:'" + active + "'}")
                        .path("RevisionId")
                        .asText();
        ask("PUT <it>/code {ZipFile:'<other>',RevisionId:'<revision>'}");
        for (final String stale : List.of(created, active, published, revision)) {
            assertEquals(
                    412,
                    send("POST <it>/versions {RevisionId:'" + stale + "'}").join().statusCode());
        }
    }

    @Test
    void shouldKeepWhatTheOtherWayOfDeployingHasSet() {
        final JsonNode created =
                ask(
                        "POST <functions> {<new>,Runtime:'python3.99',EphemeralStorage:{Size:1024},VpcConfig:{SubnetIds:['subnet-1']}}");
        final String reason = created.path("StateReason").asText();
        assertHas(
                reason,
                "Warning: VpcConfig has no effect",
                "Warning: no worker reports python3.99");

        final String changed = berth("update", "--log-format=json", "--log-level=warn");
        assertHas(
                changed,
                "changed: log format, log level, system log level",
                "warning: no worker reports python3.99");
        final JsonNode shown = ask("PUT <it>/configuration {EphemeralStorage:{Size:2048}}");
        assertEquals(
                List.of("python3.99", "subnet-1", "WARN"),
                Stream.of(
                                "/Runtime",
                                "/VpcConfig/SubnetIds/0",
                                "/LoggingConfig/ApplicationLogLevel")
                        .map(field -> shown.at(field).asText())
                        .toList());
        assertHasRow(
                berth("describe"),
                "runtime version python3.99",
                "ephemeral storage 2048 MB",
                "log level WARN");
        assertEquals(
                "[]",
                ask("PUT <it>/configuration {VpcConfig:{SubnetIds:[]}}")
                        .at("/VpcConfig/SubnetIds")
                        .toString());
    }

    @Test
    void shouldSetLayersInBothWaysAndKeepThemWithNewCode() {
        final String publish = "POST /2018-10-31/layers/<f>/versions {Content:{ZipFile:'<other>'}}";
        final String first = ask(publish).path("LayerVersionArn").asText();
        final String second = ask(publish).path("LayerVersionArn").asText();
        ask("POST <functions> {<new>,Layers:['" + first + "']}");
        assertHasRow(berth("describe"), "layers " + function + ":1");
        assertHas(berth("update", "--layer", function + ":2"), "changed: layers");
        assertEquals(
                List.of(second),
                ask("PUT <it>/code {ZipFile:'<other>'}").path("Layers").findValuesAsText("Arn"));
        berth("update", "--layer", "");
        assertFalse(ask("GET <it>/configuration").has("Layers"));
    }

    /** Runs a subcommand of {@code berth functions} on the function, and returns all its output. */
    private String berth(final String subcommand, final String... options) {
        return cluster.berthByAddress()
                .expect(0, "functions " + subcommand, function, options)
                .text();
    }

    private Map<Integer, Long> atOnce(final String request) {
        final List<CompletableFuture<HttpResponse<String>>> answers =
                IntStream.range(0, 8).mapToObj(i -> send(request.replace("#", "" + i))).toList();
        return answers.stream()
                .collect(
                        Collectors.groupingBy(
                                one -> one.join().statusCode(), Collectors.counting()));
    }

    @Test
    void shouldListWhatBerthHasMadePageByPage() {
        try (AdminClient admin = AdminClient.connect(cluster.ingress(), LIMIT)) {
            admin.createFunction(FunctionSettings.defaults("other", "foreign"));
            for (int i = 1; i <= 11; i++) {
                final int memoryMb = i;
                admin.createFunction(
                        FunctionSettings.defaults("default", function)
                                .with(s -> s.memoryMb = memoryMb));
                admin.versions().publish(admin.versions().read("default", function));
            }
        }
        final List<Integer> memories = new ArrayList<>();
        String marker = "";
        do {
            final JsonNode page =
                    ask("GET <functions>/?FunctionVersion=ALL&MaxItems=5&Marker=" + marker);
            assertLacks(page.toString(), "foreign");
            page.path("Functions")
                    .valueStream()
                    .filter(one -> one.path("FunctionName").asText().equals(function))
                    .forEach(one -> memories.add(one.path("MemorySize").asInt()));
            marker = page.path("NextMarker").asText();
        } while (!marker.isEmpty());
        assertEquals(List.of(11, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11), memories);
        assertEquals(9, ask("PUT <it>/configuration {Timeout:9}").path("Timeout").asInt());
        assertEquals(400, send("PUT <it>/code {ZipFile:'<other>'}").join().statusCode());
    }

    @Test
    void shouldKeepTheUrlOfAnAliasThatBerthMovesButNotOfOneThatItMakesAgain() {
        ask("POST <functions> {<new>,Publish:true}");
        ask("POST <it>/aliases {Name:'live',FunctionVersion:'1',Description:'old'}");
        final String url =
                ask("POST <url>?Qualifier=live {AuthType:'NONE'}").path("FunctionUrl").asText();
        try (AdminClient admin = AdminClient.connect(cluster.ingress(), LIMIT)) {
            final Supplier<FunctionVersions> read =
                    () -> admin.versions().read("default", function);
            assertTrue(admin.versions().setAlias(read.get(), "live", Route.to(0)).isDone());
            ask("GET <url>?Qualifier=live");
            admin.versions().delete(read.get(), read.get().find("live"));
            admin.versions().setAlias(read.get(), "live", Route.to(1));
        }
        assertEquals(403, send("GET " + URI.create(url).getPath()).join().statusCode());
        assertEquals("", ask("GET <it>/aliases/live").path("Description").asText());
        ask("POST <url>?Qualifier=live {AuthType:'AWS_IAM'}");
        assertEquals("AWS_IAM", ask("GET <url>?Qualifier=live").path("AuthType").asText());
    }

    @Test
    void shouldOpenAUrlOnlyWhileAPermissionAllowsEverybody() {
        ask("POST <functions> {<new>}");
        final String url =
                URI.create(ask("POST <url> {AuthType:'NONE'}").path("FunctionUrl").asText())
                        .getPath();
        assertEquals(403, send("GET " + url).join().statusCode());
        ask("POST <it>/policy " + FOR_EVERYBODY);
        awaitStatus(url, 201);
        ask("PUT <url> {AuthType:'NONE'}");
        ask("DELETE <it>/policy/all");
        awaitStatus(url, 403);

        cluster.berthByAddress().ok("functions url " + function + " --auth none");
        ask("PUT <url> {AuthType:'NONE'}");
        assertEquals(201, send("GET " + url).join().statusCode());
        ask("POST <it>/policy " + FOR_EVERYBODY);
        ask("DELETE <it>/policy/all");
        awaitStatus(url, 403);
    }

    @Test
    void shouldListAndDeleteAFunctionWhoseFilesNoNodeHas() {
        final String lost = "0".repeat(64);
        ask("POST <functions> {<new>}");
        try (AdminClient admin = AdminClient.connect(cluster.ingress(), LIMIT)) {
            admin.versions()
                    .deploy(
                            admin.versions().read("default", function).withDocument(lost),
                            admin.describeFunction("default", function)
                                    .settings()
                                    .with(s -> s.code = lost));
        }
        assertEquals(500, send("POST <tags> {Tags:{k:'v'}}").join().statusCode());
        assertEquals(0, ask("GET <it>/versions").requiredAt("/Versions/0/CodeSize").asInt());
        final List<String> names = new ArrayList<>();
        String marker = "";
        do {
            final JsonNode page = ask("GET <functions>?Marker=" + marker);
            names.addAll(page.findValuesAsText("FunctionName"));
            marker = page.path("NextMarker").asText();
        } while (!marker.isEmpty());
        assertTrue(names.contains(function), names::toString);
        ask("DELETE <it>");
        assertEquals(404, send("GET <it>").join().statusCode());
    }

    @Test
    void shouldNumberLayersThatArePublishedAtOnceAndListThemPageByPage() {
        final String versions = "/2018-10-31/layers/<f>/versions";
        assertEquals(
                Map.of(201, 8L),
                atOnce(
                        "POST "
                                + versions
                                + " {Content:{ZipFile:'<other>'},CompatibleRuntimes:['ruby3.#']}"));

        final JsonNode first = ask("GET " + versions + "?MaxItems=5");
        final JsonNode second =
                ask("GET " + versions + "?Marker=" + first.path("NextMarker").asText());
        final JsonNode matching = ask("GET /2018-10-31/layers?CompatibleRuntime=ruby3.4");

        assertEquals(List.of("8", "7", "6", "5", "4"), first.findValuesAsText("Version"));
        assertEquals(List.of("3", "2", "1"), second.findValuesAsText("Version"));
        assertEquals(List.of(function), matching.findValuesAsText("LayerName"));
        assertEquals(
                "ruby3.4",
                matching.at("/Layers/0/LatestMatchingVersion/CompatibleRuntimes/0").asText());
    }

    @Test
    void shouldShareLayersWithTheCommandLine(@TempDir final Path dir) throws Exception {
        final Path zip =
                Files.write(
                        dir.resolve("layer.zip"), Base64.getDecoder().decode(RequestMarks.ECHO));

        assertEquals(1, layers(0, "publish", function, "--code", zip).path("version").asInt());
        final String location =
                ask("GET /2018-10-31/layers/<f>/versions/1").at("/Content/Location").asText();
        assertArrayEquals(Files.readAllBytes(zip), Http.get(location).download());

        ask("POST /2018-10-31/layers/<f>/versions {Content:{ZipFile:'<other>'},Description:'new'}");
        assertEquals("new", layers(0, "describe", function).path("description").asText());
        layers(0, "delete", "default/" + function + ":1");
        layers(1, "delete", function + ":1");
        assertEquals(List.of("2"), layers(0, "list", function).findValuesAsText("version"));

        layers(0, "publish", function + "/first", "--code", zip);
        assertTrue(layers(0, "list").findValuesAsText("tenant").contains(function));
    }

    private static JsonNode layers(
            final int exitCode, final String subcommand, final Object... words) {
        return parse(
                cluster.berthByAddress()
                        .expect(exitCode, "layers " + subcommand + " --json=-", words)
                        .out());
    }

    @Test
    void shouldGiveBackTheZip() throws Exception {
        ask("POST <functions> {<new>}");
        final String location = ask("GET <it>").at("/Code/Location").asText();
        assertEquals(
                RequestMarks.ECHO,
                Base64.getEncoder().encodeToString(Http.get(location).download()));
    }

    @Test
    void shouldServeTheUrlOfAnAliasAndTellOfItsProvisionedSandboxes() {
        ask("POST <functions> {<new>,Timeout:60,Publish:true}");
        ask("POST <it>/aliases {Name:'live',FunctionVersion:'1'}");
        ask("PUT <provisioned>?Qualifier=live {ProvisionedConcurrentExecutions:1}");
        awaitProvisioned("READY");
        final String url =
                URI.create(
                                ask("POST <url>?Qualifier=live {AuthType:'NONE'}")
                                        .path("FunctionUrl")
                                        .asText())
                        .getPath();
        ask("POST <it>/policy?Qualifier=live " + FOR_EVERYBODY);
        final HttpResponse<String> answer = send("GET " + url + "a?b=c").join();
        assertEquals(201, answer.statusCode(), answer.body());
        assertEquals(List.of("a=1"), answer.headers().allValues("Set-Cookie"));
        assertEquals("/a", parse(answer.body()).path("rawPath").asText());
        assertEquals(
                403,
                send("GET " + url.replaceFirst("\\w{32}", "0".repeat(32))).join().statusCode());
        ask("PUT <url>?Qualifier=live {InvokeMode:'RESPONSE_STREAM'}");
        awaitStatus(url, 200);
        assertEquals("/", ask("GET " + url).at("/body/rawPath").asText());
        ask("PUT <it>/code {ZipFile:'<other>',Publish:true}");
        ask("PUT <it>/aliases/live {FunctionVersion:'2'}");
        awaitProvisioned("FAILED");
        awaitStatus(url, 502);
        ask("DELETE <it>/aliases/live");
        awaitStatus(url, 403);
    }

    private void awaitProvisioned(final String status) {
        final Supplier<JsonNode> shown = () -> ask("GET <provisioned>?Qualifier=live");
        assertTrue(
                Await.until(LIMIT, () -> shown.get().path("Status").asText().equals(status)),
                () -> shown.get().toString());
    }

    private void awaitStatus(final String url, final int status) {
        final BooleanSupplier next = () -> send("GET " + url).join().statusCode() == status;
        assertTrue(
                Await.until(LIMIT, () -> next.getAsBoolean() && next.getAsBoolean()),
                "not at both front ends: " + status);
    }

    private JsonNode ask(final String request) {
        final HttpResponse<String> answer = send(request).join();
        assertEquals(2, answer.statusCode() / 100, answer.body());
        return parse(answer.body());
    }

    /**
     * @param request method, path and body; of two fields with one name the later counts.
     */
    private CompletableFuture<HttpResponse<String>> send(final String request) {
        final String[] words =
                RequestMarks.expand(
                                request,
                                function,
                                revision,
                                registry == null ? "" : registry.host())
                        .split(" ", 3);
        final String body = words.length < 3 ? "" : parse(words[2]).toString();
        return Http.request(words[0], cluster.url(TURN.incrementAndGet() % 2) + words[1], body)
                .sendAsync();
    }

    private static JsonNode parse(final String json) {
        return assertDoesNotThrow(() -> SHORTHAND.readTree(json));
    }

    @Test
    void shouldListAndCountWithoutReadingEveryFunctionThroughTheLog() {
        ask("POST <functions> {<new>,Description:'listed',Publish:true}");
        final JsonNode usage = ask("GET /2016-08-19/account-settings").path("AccountUsage");
        try (AdminClient admin = AdminClient.connect(cluster.ingress(), LIMIT)) {
            for (int i = 0; i < 400; i++) {
                admin.createFunction(FunctionSettings.defaults("crowd", "f" + i));
            }
            ask("PUT <it>/code {ZipFile:'<other>',Publish:true}");
            final long before = admin.status().entries();
            final JsonNode listed =
                    ask("GET <functions>?FunctionVersion=ALL&MaxItems=2&Marker=<f>:0000000000");
            final JsonNode now = ask("GET /2016-08-19/account-settings").path("AccountUsage");
            final long entries = admin.status().entries() - before;

            final JsonNode versions = ask("GET <it>/versions").path("Versions");
            assertEquals(
                    List.of(versions.get(1), versions.get(2)),
                    listed.path("Functions").valueStream().toList());
            assertEquals(usage.path("FunctionCount"), now.path("FunctionCount"));
            assertEquals(
                    usage.path("TotalCodeSize").asLong()
                            + 2 * versions.at("/2/CodeSize").asLong()
                            - versions.at("/1/CodeSize").asLong(),
                    now.path("TotalCodeSize").asLong());
            // Through the log, each of the two requests would need more than 40 entries.
            assertTrue(entries < 80, entries + " log entries");
        }
    }

    @Test
    void shouldLeaveNoDescriptionForAVersionThatWasNotMade() {
        ask("POST <functions> {<new>,Publish:true}");
        assertEquals(
                "1", ask("POST <it>/versions {Description:'unused'}").path("Version").asText());
        assertEquals(
                "",
                ask("PUT <it>/code {ZipFile:'<other>',Publish:true}").path("Description").asText());
    }

    @Test
    void shouldJudgeAnEnvironmentByItsSizeAlone() {
        final String many =
                IntStream.range(0, 4_000)
                        .mapToObj(i -> "v" + i + ":'x'")
                        .collect(Collectors.joining(","));
        for (final int length : List.of(33_000, 2 << 20)) {
            final HttpResponse<String> refused =
                    send("POST <functions> {<new>,Environment:{Variables:{v:'"
                                    + "x".repeat(length)
                                    + "'}}}")
                            .join();
            assertEquals(400, refused.statusCode());
            assertHas(refused.body(), "environment");
        }
        assertEquals(
                4_000,
                ask("POST <functions> {<new>,Environment:{Variables:{" + many + "}}}")
                        .at("/Environment/Variables")
                        .size());
    }
}
