package io.berth.system.lambda;

import static io.berth.system.TestCluster.awaitOutput;
import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.TestCluster.parse;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.system.TestCluster;
import io.berth.testing.Berth;
import io.berth.testing.Http;
import io.berth.testing.Output;
import io.berth.testing.Program;
import io.berth.testing.Zip;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.CreateFunctionRequest;
import software.amazon.awssdk.services.lambda.model.FunctionConfiguration;
import software.amazon.awssdk.services.lambda.model.InvalidParameterValueException;
import software.amazon.awssdk.services.lambda.model.InvocationType;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import software.amazon.awssdk.services.lambda.model.LambdaException;
import software.amazon.awssdk.services.lambda.model.TenancyConfig;

/** Lambda's tenant isolation mode on a real cluster, with AWS's SDK and with commands. */
@Tag("long")
@Timeout(180)
class TenantIsolationModeTest {
    private static final TenancyConfig PER_TENANT =
            TenancyConfig.builder().tenantIsolationMode("PER_TENANT").build();
    private static final String LACKS_ID = "Add a valid tenant ID in your request";
    private static final String HAS_ID = "has no tenancy configuration";

    /** A process makes up its name, because process IDs can repeat in namespaces. */
    private static final String SOURCE =
            """
    import os, uuid
    if os.environ.get("BROKEN") == "yes":
        raise RuntimeError("broken as asked")
    process = uuid.uuid4().hex
    seen = []
    def handler(event, context):
        seen.append(context.tenant_id)
        print("ran", event, "for", context.tenant_id)
        return {"process": process, "ids": sorted(set(seen)), "calls": len(seen)}
    """;

    @TempDir static Path home;
    @AutoClose private static TestCluster cluster;
    private static LambdaClient sdk;
    private static Berth berth;
    private static Path script;
    private static String metricsAddress;

    @BeforeAll
    static void start() throws IOException {
        Program.require("python3");
        script =
                Files.writeString(
                        Files.createDirectory(home.resolve("code")).resolve("app.py"), SOURCE);
        metricsAddress = "127.0.0.1:" + new FreePorts().next();
        cluster =
                TestCluster.of(
                        oneNode()
                                .frontEnds(1)
                                .eventMembers(1)
                                .nodeProperty("berth.http.address", metricsAddress));
        sdk = cluster.sdk(0);
        berth = cluster.berth();
        create("plain", function -> function.tenancyConfig((TenancyConfig) null));
    }

    private static void create(
            final String name, final Consumer<CreateFunctionRequest.Builder> more) {
        final Zip zip = new Zip();
        zip.add("app.py", script);
        sdk.createFunction(
                ClientScripts.function(
                                name, "python3.11", "app", SdkBytes.fromByteArray(zip.bytes()))
                        .tenancyConfig(PER_TENANT)
                        .applyMutation(more)
                        .build());
    }

    private static void create(final String name) {
        create(name, function -> {});
    }

    private static JsonNode call(final String name, final String id) {
        return parse(sdk.invoke(it -> it.functionName(name).tenantId(id)).payload().asUtf8String());
    }

    private static InvokeResponse sendEvent(final String name, final String id) {
        return sdk.invoke(
                it ->
                        it.functionName(name)
                                .tenantId(id)
                                .invocationType(InvocationType.EVENT)
                                .payload(SdkBytes.fromUtf8String("\"event\"")));
    }

    private static void assertRefused(final String message, final Executable request) {
        assertHas(
                assertThrows(InvalidParameterValueException.class, request).getMessage(), message);
    }

    @Test
    void shouldReuseASandboxForOneIdAndNeverForAnother() {
        create("shared");
        final JsonNode blue = call("shared", "blue");
        final JsonNode green = call("shared", "green");
        assertNotEquals(blue.path("process"), green.path("process"));
        assertEquals(blue.path("process"), call("shared", "blue").path("process"));
        assertEquals(green.path("process"), call("shared", "green").path("process"));

        // So many calls also run under bookings, which the balancer does not see.
        final List<String> ids = List.of("blue", "green", "red");
        final Map<String, Set<String>> seen =
                IntStream.range(0, 300)
                        .parallel()
                        .mapToObj(i -> ids.get(i % 3))
                        .collect(
                                Collectors.groupingBy(
                                        id -> id,
                                        Collectors.mapping(
                                                id -> call("shared", id).path("ids").toString(),
                                                Collectors.toSet())));
        ids.forEach(id -> assertEquals(Set.of("[\"" + id + "\"]"), seen.get(id)));
        cluster.assertSound();
    }

    @Test
    void shouldKeepTheModeInVersionsAndThroughUpdates() {
        create("kept", function -> function.publish(true));
        sdk.createAlias(it -> it.functionName("kept").name("live").functionVersion("1"));
        final JsonNode before = call("kept", "blue");
        sdk.updateFunctionConfiguration(
                it -> it.functionName("kept").memorySize(256).description("new"));

        assertEquals(
                PER_TENANT,
                sdk.getFunction(it -> it.functionName("kept")).configuration().tenancyConfig());
        assertEquals(
                List.of(PER_TENANT, PER_TENANT),
                sdk.listVersionsByFunction(it -> it.functionName("kept")).versions().stream()
                        .map(FunctionConfiguration::tenancyConfig)
                        .toList());
        assertEquals(
                List.of(PER_TENANT),
                sdk.listFunctions().functions().stream()
                        .filter(one -> one.functionName().equals("kept"))
                        .map(FunctionConfiguration::tenancyConfig)
                        .toList());
        assertNull(sdk.getFunction(it -> it.functionName("plain")).configuration().tenancyConfig());
        assertNotEquals(before.path("process"), call("kept", "blue").path("process"));
        assertNotEquals(
                call("kept:live", "blue").path("process"),
                call("kept:live", "green").path("process"));
        assertRefused(LACKS_ID, () -> call("kept", null));
        assertRefused(LACKS_ID, () -> call("kept:live", null));
        awaitOutput(berth, "logs kept:1", "for green");
    }

    @Test
    void shouldRefuseCallsThatDoNotMatchTheMode() {
        create("strict");
        assertRefused(LACKS_ID, () -> call("strict", null));
        assertRefused(HAS_ID, () -> call("plain", "blue"));
        assertRefused(LACKS_ID, () -> sendEvent("strict", null));
        assertRefused(HAS_ID, () -> sendEvent("plain", "blue"));
        assertEquals(
                204,
                sdk.invoke(
                                it ->
                                        it.functionName("strict")
                                                .tenantId("blue")
                                                .invocationType(InvocationType.DRY_RUN))
                        .statusCode());

        final String streams =
                cluster.url(0) + "/2021-11-15/functions/strict/response-streaming-invocations";
        assertHas(Http.post(streams, "{}").expect(400), LACKS_ID);
        assertHas(
                Http.post(streams, "{}").header("X-Amz-Tenant-Id", "blue").expect(200),
                "[\"blue\"]");
    }

    @Test
    void shouldRefuseWhatTheModeExcludes() {
        create("bare", function -> function.publish(true));
        assertRefused(
                "a function URL",
                () -> sdk.createFunctionUrlConfig(it -> it.functionName("bare").authType("NONE")));
        assertRefused(
                "provisioned concurrency",
                () ->
                        sdk.putProvisionedConcurrencyConfig(
                                it ->
                                        it.functionName("bare")
                                                .qualifier("1")
                                                .provisionedConcurrentExecutions(1)));
        assertRefused(
                "SnapStart",
                () ->
                        create(
                                "snap",
                                it -> it.snapStart(snap -> snap.applyOn("PublishedVersions"))));
        assertRefused(
                "send no tenant ID",
                () ->
                        sdk.putFunctionEventInvokeConfig(
                                it ->
                                        it.functionName("plain")
                                                .destinationConfig(
                                                        all ->
                                                                all.onSuccess(
                                                                        one ->
                                                                                one.destination(
                                                                                        "arn:aws:lambda:us-east-1:000000000000:function:bare")))));
        assertHas(
                assertThrows(
                                LambdaException.class,
                                () ->
                                        create(
                                                "odd",
                                                it ->
                                                        it.tenancyConfig(
                                                                mode ->
                                                                        mode.tenantIsolationMode(
                                                                                "SHARED"))))
                        .getMessage(),
                "enum value set: [PER_TENANT]");
        assertHas(
                cluster.send(
                                "PUT",
                                "/2015-03-31/functions/plain/configuration",
                                "{'TenancyConfig': {'TenantIsolationMode': 'PER_TENANT'}}")
                        .body(),
                "cannot be turned on or off");

        for (final String command :
                List.of(
                        "functions url bare",
                        "functions set bare --provisioned 1",
                        "functions set bare:1 --provisioned 1",
                        "functions alias bare live 1 --provisioned 1")) {
            assertHas(berth.run(command).err(), "tenant isolation mode cannot have");
        }
    }

    @Test
    void shouldGiveTheResultOfAnEarlierAttemptOnlyToItsOwnId() {
        create("retried");
        final JsonNode first = attempt("blue", 1);
        assertEquals("[\"green\"]", attempt("green", 1).path("ids").toString());
        assertEquals("[\"green\"]", attempt("green", 2).path("ids").toString());
        assertEquals(first, attempt("blue", 2));
        assertEquals(2, call("retried", "blue").path("calls").asInt());
    }

    private static JsonNode attempt(final String id, final int number) {
        return parse(
                Http.invoke(cluster.url(0), "retried", "{}")
                        .header("X-Amz-Tenant-Id", id)
                        .header("amz-sdk-invocation-id", "the-same")
                        .header("amz-sdk-request", "attempt=" + number)
                        .expect(200));
    }

    @Test
    void shouldCallThroughARouteInASandboxOfTheRequestsId() {
        create("routed");
        final Output added =
                berth.expect(0, "routes add routed GET /{any} routed --tenant-id cookie.org");
        assertFalse(added.err().contains("tenant ID"), added::err);
        berth.ok("routes add routed GET /{any} routed --tenant-id header.Host");
        assertHas(berth.ok("routes list routed"), "tenant ID header.Host");

        final String host = "routed.default.localhost";
        assertHas(Http.sendToHost(cluster.port(0), host, "GET /a", ""), "[\"" + host + ':');

        berth.ok("functions create common --code", script);
        assertHas(
                berth.expect(2, "routes add routed GET / common --tenant-id claim.org").err(),
                "--tenant-isolation");
    }

    @Test
    void shouldRunAnEventInASandboxOfItsId() {
        create("later");
        final JsonNode blue = call("later", "blue");
        final String event = sendEvent("later", "green").responseMetadata().requestId();
        awaitOutput(berth, "logs later", "ran event for green");
        assertHas(berth.ok("events show", event), "green");
        berth.ok("invoke later 7 --async --tenant-id red");
        awaitOutput(berth, "logs later", "ran 7 for red");
        assertEquals(blue.path("process"), call("later", "blue").path("process"));
        assertEquals(2, call("later", "green").path("calls").asInt());
    }

    @Test
    void shouldShowCallsUnderTheFunctionsName() {
        berth.ok("functions create typed --tenant-isolation --code", script);
        assertHas(berth.ok("functions describe typed"), "PER_TENANT");
        assertHas(berth.expect(1, "invoke typed").err(), "give --tenant-id");
        assertHas(
                berth.expect(0, "routes add typed GET / typed").err(),
                "a route sends it no tenant ID");
        assertHas(berth.run("invoke typed --tenant-id a#b").err(), "a tenant ID must have");
        assertHas(
                berth.run("functions create typed --code", script).err(),
                "cannot be turned on or off");

        final String status = berth.expect(0, "invoke typed 1 --tenant-id blue").err();
        assertHas(berth.ok("explain", status.split("why: berth explain ")[1].strip()), "typed");
        awaitOutput(berth, "logs typed", "ran 1 for blue");
        awaitOutput(berth, "usage", "typed");

        final String metrics = "http://" + metricsAddress + "/metrics";
        final String oneRun = "berth_function_runs_total{function=\"typed\",tenant=\"default\"} 1";
        cluster.await("the run is counted", () -> Http.get(metrics).expect(200).contains(oneRun));
    }

    @Test
    void shouldShowAFailedStartForTheFunctionUntilAnyIdHasStarted() throws IOException {
        setSecret("yes");
        berth.ok("functions create frail --tenant-isolation --secret BROKEN=broken --code", script);
        assertHas(berth.expect(1, "invoke frail --tenant-id blue").err(), "broken as asked");
        assertHas(berth.ok("functions describe frail"), "broken as asked");

        setSecret("no");
        cluster.await(
                "a call succeeds", () -> berth.run("invoke frail --tenant-id green").code() == 0);
        assertFalse(berth.ok("functions describe frail").contains("broken as asked"));
    }

    private static void setSecret(final String value) throws IOException {
        berth.ok(
                "secrets set broken --from-file", Files.writeString(home.resolve("secret"), value));
    }

    @Test
    void shouldDeployTheModeFromATemplateAndRefuseToDropIt() throws IOException {
        final String plain =
                """
    Transform: AWS::Serverless-2016-10-31
    Resources:
      Fn:
        Type: AWS::Serverless::Function
        Properties:
          FunctionName: deployed
          Runtime: python3.11
          Handler: app.handler
          Timeout: 60
          CodeUri: code
    """;
        final String isolated = plain + "      TenancyConfig: {TenantIsolationMode: PER_TENANT}\n";
        assertEquals("", deploy(isolated));
        assertEquals("[\"blue\"]", call("deployed", "blue").path("ids").toString());
        assertHas(deploy(plain), "cannot be turned on or off");
        assertHas(
                deploy(
                        isolated
                                + "      Events: {Tick: {Type: Schedule, Properties: {Schedule: 'rate(1 hour)'}}}"),
                "send no tenant ID");
        final Path routed =
                Files.writeString(
                        home.resolve("template.yaml"),
                        isolated + "      Events: {Web: {Type: HttpApi}}");
        assertHas(
                berth.expect(0, "deploy --name shop --dry-run", routed).err(),
                "a route sends it no tenant ID");
    }

    /** Returns the error, or an empty string. */
    private static String deploy(final String template) throws IOException {
        final Output output =
                berth.run(
                        "deploy --name shop",
                        Files.writeString(home.resolve("template.yaml"), template));
        return output.code() == 0 ? "" : output.out() + output.err();
    }
}
