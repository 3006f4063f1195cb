package io.berth.templates;

import static io.berth.templates.Plans.FUNCTION;
import static io.berth.templates.Plans.error;
import static io.berth.templates.Plans.missing;
import static io.berth.templates.Plans.omitted;
import static io.berth.templates.Plans.read;
import static io.berth.templates.Plans.routes;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.events.Broker;
import io.berth.events.InvokeConfig;
import io.berth.events.Mapping;
import io.berth.events.RetryPolicy;
import io.berth.events.Schedule;
import io.berth.events.Target;
import io.berth.routes.Authorizer;
import io.berth.routes.Cors;
import io.berth.routes.HttpRoute;
import io.berth.routes.IdentitySource;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import io.berth.templates.project.Templates;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResourcesTest {
    private static final String QUEUE = "arn:aws:sqs:us-east-1:000000000000:jobs";
    private static final Application SAM =
            Templates.read(
                    Plans.resource("sam.yaml"),
                    Plans.inputs("shop", "Jobs.Arn=" + QUEUE, "Layer.Tools=tools:3"));
    private static final Application CDK =
            Templates.read(
                    Plans.resource("Store.template.json"), Plans.inputs(null, "Jobs.Arn=" + QUEUE));

    private static Path pathOf(final CodeSpec code) {
        return Plans.resource("").toAbsolutePath().relativize(((CodeSpec.Local) code).path());
    }

    @Test
    void shouldMergeGlobalsIntoAFunction() {
        final FunctionSpec web = SAM.functions().get(0);
        final Cors cors = new Cors(List.of("*"), List.of(), List.of(), List.of(), false, 60);
        final Target live = new Target("acme", "shop-Web", "live", "us-east-1");

        assertEquals(
                new FunctionSpec(
                        web.position(),
                        "Web",
                        "shop-Web",
                        "",
                        "nodejs22.x",
                        "web.handler",
                        web.code(),
                        256,
                        10,
                        1_024,
                        Map.of(
                                "LEVEL",
                                "debug",
                                "REGION",
                                "us-east-1",
                                "SELF",
                                "http://shop.test/items"),
                        List.of("shop-Utils", "tools:3"),
                        5,
                        new FunctionSpec.Logging("JSON", "", ""),
                        false,
                        Map.of("team", "a"),
                        List.of(new FunctionSpec.Alias("live", true, 2, null, null)),
                        List.of(new FunctionSpec.Url("live", true, true, cors, null)),
                        List.of(
                                new InvokeConfig(
                                        live,
                                        new RetryPolicy(1, RetryPolicy.UNSET),
                                        "worker",
                                        QUEUE,
                                        0)),
                        QUEUE,
                        "us-east-1",
                        null,
                        false,
                        false,
                        false),
                web);
        assertEquals(Path.of("web"), pathOf(web.code()));
        assertEquals("esbuild", ((CodeSpec.Local) web.code()).build().method());
        assertEquals(Path.of("utils"), pathOf(SAM.layers().get(0).code()));
        assertEquals("index.py", ((CodeSpec.Inline) SAM.functions().get(1).code()).fileName());
    }

    @Test
    void shouldMakeASiteOfEachApi() {
        final Site rest = SAM.sites().get(0);
        final HttpRoute open = SAM.sites().get(1).routes().get(0);

        assertEquals(
                List.of("shop", "shop-serverlesshttpapi"),
                SAM.sites().stream().map(Site::name).toList());
        assertEquals(
                List.of(
                        "GET /health worker iam",
                        "GET /items/{id} shop-Web:live authorizer worker",
                        "$default shop-Web:live public"),
                routes(SAM));
        assertEquals(
                new Site.Stage("v1", Map.of("color", "blue"), List.of("image/png")), rest.stage());
        assertEquals(List.of("shop.example.com"), rest.hosts());
        assertEquals(
                new Cors(
                        List.of("https://a.example"),
                        List.of("GET", "PUT"),
                        List.of(),
                        List.of(),
                        true,
                        600),
                rest.routes().get(1).cors());
        assertEquals(
                new Authorizer.Lambda(
                        "worker",
                        Authorizer.Style.TOKEN,
                        List.of(IdentitySource.parse("header.X-Token")),
                        "^t",
                        300),
                rest.routes().get(1).authorizer());
        assertEquals(
                List.of(PayloadFormat.V1, PayloadFormat.V2),
                List.of(rest.routes().get(1).format(), open.format()));
        assertEquals(
                Map.of("Api", "http://shop.test/", "Url", "http://shop-web--live.test/"),
                SAM.outputs());
        assertEquals(
                List.of("sam.yaml", "openapi.yaml"),
                SAM.files().stream().map(one -> one.getFileName().toString()).toList());
    }

    @Test
    void shouldReadSchedulesAndMappings() {
        final Target worker = Target.of("acme", "worker");

        assertEquals(
                List.of(
                        new Schedule(
                                "default",
                                "shop-Worker-Often",
                                worker,
                                "rate(5 minutes)",
                                "UTC",
                                0,
                                0,
                                false,
                                "{\"a\": 1}",
                                false,
                                "shop-Worker-Often",
                                ""),
                        new Schedule(
                                "g",
                                "morning",
                                worker,
                                "cron(0 9 * * ? *)",
                                "Europe/Paris",
                                1_000,
                                0,
                                true,
                                "",
                                false,
                                "morning",
                                "")),
                SAM.schedules());
        assertEquals(
                List.of(
                        Mapping.Source.ofQueue(QUEUE),
                        new Mapping.Source(
                                Broker.Kind.KAFKA,
                                "k1:9092,k2:9092",
                                "orders",
                                "audit",
                                Mapping.Source.OLDEST)),
                SAM.mappings().stream().map(MappingSpec::source).toList());
        assertEquals(
                new Mapping.Batching(50, 2_000, true, 4, -1, -1), SAM.mappings().get(0).batching());
    }

    @Test
    void shouldListWhatHasNoEffect() {
        assertEquals(List.of(), missing(SAM));
        assertEquals(
                List.of(
                        "Web.FileSystemConfigs",
                        "Worker.Events.Filtered (SQS)",
                        "Worker.Events.Upload (S3)",
                        "Jobs (AWS::SQS::Queue)"),
                omitted(SAM, true));
        assertEquals(List.of("Web.Policies"), omitted(SAM, false));
    }

    @Test
    void shouldReadWhatTheCdkWrites() {
        final FunctionSpec function = CDK.functions().get(0);

        assertEquals("Store-Fn1A2B", function.name());
        assertEquals(Path.of("asset.f00d"), pathOf(function.code()));
        assertEquals(Path.of("asset.1a7e"), pathOf(CDK.layers().get(0).code()));
        assertEquals(List.of("Store-Utils"), function.layers());
        assertEquals(
                List.of(new FunctionSpec.Alias("live", true, 0, null, "Version")),
                function.aliases());
        assertEquals(
                List.of(new FunctionSpec.Url("live", false, false, null, null)), function.urls());
        assertEquals(
                List.of(
                        "ANY /{proxy+} Store-Fn1A2B:live public",
                        "GET /a/{x} Store-Fn1A2B authorizer Store-Fn1A2B"),
                routes(CDK));
        assertEquals(
                List.of("https://a.example"), CDK.sites().get(0).routes().get(0).cors().origins());
        assertEquals(
                Authorizer.Style.SIMPLE,
                ((Authorizer.Lambda) CDK.sites().get(1).routes().get(0).authorizer()).style());
        assertEquals(
                List.of("Store-Rule", "Store-Nightly"),
                CDK.schedules().stream().map(Schedule::name).toList());
        assertEquals(Mapping.Source.ofQueue(QUEUE), CDK.mappings().get(0).source());
        assertEquals(Map.of("Endpoint", "http://store.test/"), CDK.outputs());
        assertEquals(List.of("Rule.Targets[1]", "Jobs (AWS::SQS::Queue)"), omitted(CDK, true));
        assertEquals(List.of(), missing(CDK));
    }

    @Test
    void shouldAskForCodeAndLayersThatAreOnlyInAws() {
        final String template =
                FUNCTION
                        + "      CodeUri: s3://b/k.zip\n      Layers: ['arn:aws:lambda:us-east-1:123456789012:layer:Tools:7']";
        final FunctionSpec given =
                read(template, "Fn.Code=k.zip", "Layer.Tools=none").functions().get(0);

        assertEquals(
                List.of("Fn.Code", "Layer.Tools"),
                missing(read(template)).stream().sorted().toList());
        assertEquals(Path.of("k.zip").toAbsolutePath(), ((CodeSpec.Local) given.code()).path());
        assertEquals(List.of(), given.layers());
    }

    @Test
    void shouldKeepLongNamesApart() {
        final String id = "F".repeat(70);
        final List<String> names =
                Stream.of(id + "1", id + "2")
                        .map(one -> read(FUNCTION.replace("Fn", one)).functions().get(0).name())
                        .distinct()
                        .toList();

        assertEquals(List.of(64, 64), names.stream().map(String::length).toList());
    }

    @Test
    void shouldRefuseTwoRoutesForTheSameRequests() {
        assertEquals(
                "t.yaml:9: the route GET /{b} matches the same requests as that in line 8: remove one",
                error(
                        FUNCTION
                                + """
                                      Events:
                                        A: {Type: Api, Properties: {Path: '/{a}', Method: get}}
                                        B: {Type: Api, Properties: {Path: '/{b}', Method: GET}}
                                """));
    }

    @Test
    void shouldNameTheLineOfAnInvalidCronExpression() {
        final String message =
                Plans.error(
                        Plans.FUNCTION
                                + "      Events: {Tick: {Type: Schedule, Properties: {Schedule: 'cron(0 25 * * ? *)'}}}");
        assertTrue(message.startsWith("t.yaml:7: Invalid Schedule Expression"), message);
    }

    @Test
    void shouldReadTenancyConfigAndRefuseWhatItExcludes() {
        final String isolated =
                Plans.FUNCTION + "      TenancyConfig: {TenantIsolationMode: PER_TENANT}\n";
        final Application plan = Plans.read(isolated);
        assertTrue(plan.functions().get(0).isolatesTenantIds());
        assertEquals(List.of(), plan.omissions());
        assertHas(Plans.error(isolated.replace("PER_TENANT", "SHARED")), "PER_TENANT");
        assertHas(
                Plans.error(isolated + "      FunctionUrlConfig: {AuthType: NONE}"),
                "cannot have a function URL");
        assertHas(
                Plans.error(
                        isolated
                                + "      AutoPublishAlias: live\n      ProvisionedConcurrencyConfig: {ProvisionedConcurrentExecutions: 1}"),
                "cannot have provisioned concurrency");
    }
}
