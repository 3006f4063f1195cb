package io.berth.templates.serverless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.document.DocumentException;
import io.berth.events.Broker;
import io.berth.events.InvokeConfig;
import io.berth.events.Mapping;
import io.berth.events.RetryPolicy;
import io.berth.events.Target;
import io.berth.templates.Application;
import io.berth.templates.CodeSpec;
import io.berth.templates.FunctionSpec;
import io.berth.templates.LayerSpec;
import io.berth.templates.Plans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerlessReaderTest {
    private static final String QUEUE = "arn:aws:sqs:us-east-1:000000000000:jobs";
    private static final String SERVICE =
            """
            functions:
              take-order:
                handler: orders.take
                memorySize: 256
                environment:
                  B: own
                  NEXT: !Ref ShipLambdaFunction
                  API: !Sub https://${ApiGatewayRestApi}.execute-api.${AWS::Region}.amazonaws.com/${sls:stage}/a
                layers: [!Ref ToolsLambdaLayer]
                reservedConcurrency: 0
                provisionedConcurrency: 2
                url: {authorizer: aws_iam, invokeMode: RESPONSE_STREAM}
                maximumRetryAttempts: 1
                maximumEventAge: 120
                destinations: {onSuccess: ship, onFailure: {type: sqs, arn: '%1$s'}}
                events:
                  - http: {method: get, path: 'a/{id}', cors: true, authorizer: ship}
                  - schedule: rate(5 minutes)
                  - schedule:
                      method: scheduler
                      rate: ['cron(0 9 * * ? *)', rate(1 day)]
                      timezone: Europe/Paris
                      enabled: false
                      input: {n: 1, body: '{"a": true}'}
              ship:
                name: shipping
                handler: ship.run
                url: true
                events:
                  - httpApi: '*'
                  - sqs: {arn: '%1$s', batchSize: 20, maximumBatchingWindow: 3, functionResponseType: ReportBatchItemFailures, maximumConcurrency: 4}
                  - kafka: {bootstrapServers: ['a:9092', 'b:9092'], topic: orders, consumerGroupId: group, enabled: false, filterPatterns: [value: {a: [null, 1, x]}]}
            layers:
              tools: {path: tools, compatibleRuntimes: [python3.12]}
            resources:
              extensions:
                ShipLambdaFunction: {Properties: {Timeout: 30}}
              Outputs:
                Arn: {Value: !GetAtt TakeDashorderLambdaFunction.Arn}
            """
                    .formatted(QUEUE);

    @TempDir private Path directory;
    private Project project;

    @BeforeEach
    void create() {
        project = new Project(directory);
    }

    @Test
    void shouldIsolateTenantsWheneverAFunctionHasATenancy() {
        final Application application =
                project.read(
                        "",
                        """
                        functions:
                          a: {handler: a.h, tenancy: {mode: per_tenant}}
                          b: {handler: a.h, tenancy: {mod: per_tenant}}
                          c: {handler: a.h}
                        """);
        assertEquals(
                List.of(true, true, false),
                application.functions().stream().map(FunctionSpec::isolatesTenantIds).toList());
        assertEquals(List.of("5 functions.b.tenancy.mod"), Project.omissions(application, true));
        assertTrue(
                project.refusal("", "functions: {a: {handler: a.h, tenancy: {mode: shared}}}")
                        .contains("PER_TENANT"));
    }

    @Test
    void shouldRetainALayerThatAsksForIt() {
        assertEquals(
                List.of(true, false),
                project
                        .read("", "layers: {a: {path: a, retain: true}, b: {path: b}}")
                        .layers()
                        .stream()
                        .map(LayerSpec::isRetained)
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    `` | kmsKeyArn: k | functions.f.kmsKeyArn
                    `` | iamRoleStatements: [{Effect: Deny}] | functions.f.iamRoleStatements
                    `` | disableLogs: true | functions.f.disableLogs
                    `` | deploymentSettings: {preTrafficHook: h} | functions.f.deploymentSettings
                    `` | timout: 9 | functions.f.timout
                    `` | events: [http: {method: post, path: a, request: {schemas: {a: b}}}] | functions.f.events[0].http.request.schemas
                    `` | events: [http: {method: get, path: a, request: {parameters: {headers: {a: true}, querystrings: {b: false}}}}] | functions.f.events[0].http.request.parameters.headers
                    serverless-dotenv-plugin, serverless-offline | memorySize: 128 | plugin serverless-dotenv-plugin
                    serverless-webpack | memorySize: 128 | plugin serverless-webpack
                    serverless-domain-manager | disableLogs: false, events: [s3: bucket] | ``
                    """)
    void shouldStopAtASettingThatDecidesAResultOrProtectsSomething(
            final String plugins, final String keys, final String subject) {
        assertEquals(
                subject,
                Plans.stopping(
                        project.read(
                                "",
                                "plugins: [%s]\nfunctions: {f: {handler: a.h, %s}}"
                                        .formatted(plugins, keys))));
    }

    private Application whole() {
        return project.read(
                "runtime: python3.12, region: eu-west-1, environment: {A: 1, B: shared}", SERVICE);
    }

    @Test
    void shouldFillInTheDefaultsAndResolveGeneratedIds() {
        final Application application = whole();
        assertEquals(List.of(), application.omissions());
        assertTrue(application.isComplete());
        assertEquals("shop-dev", application.name());
        assertEquals(
                List.of(
                        "shop-dev-take-order python3.12 256 6 0 [tools]",
                        "shipping python3.12 1024 30 null []"),
                application.functions().stream()
                        .map(
                                one ->
                                        "%s %s %s %s %s %s"
                                                .formatted(
                                                        one.name(),
                                                        one.runtime(),
                                                        one.memoryMb(),
                                                        one.timeoutS(),
                                                        one.reservedConcurrency(),
                                                        one.layers()))
                        .toList());
        assertEquals(
                Map.of("A", "1", "B", "own", "NEXT", "shipping", "API", "http://shop-dev.test/a"),
                application.functions().get(0).environment());
        assertEquals(
                Map.of("Arn", "arn:aws:lambda:eu-west-1:000000000000:function:shop-dev-take-order"),
                application.outputs());
    }

    @Test
    void shouldAttachUrlsAndEventSettingsToTheProvisionedAlias() {
        final List<FunctionSpec> functions = whole().functions();
        assertEquals(
                List.of(new FunctionSpec.Alias("provisioned", true, 2, null, null)),
                functions.get(0).aliases());
        assertEquals(
                List.of(new FunctionSpec.Url("provisioned", false, true, null, null)),
                functions.get(0).urls());
        assertEquals(
                List.of(new FunctionSpec.Url(null, true, false, null, null)),
                functions.get(1).urls());
        final InvokeConfig config = functions.get(0).invokeConfigs().get(0);
        assertEquals(
                new InvokeConfig(
                        new Target("acme", "shop-dev-take-order", "provisioned", "eu-west-1"),
                        new RetryPolicy(1, 120),
                        "shipping",
                        QUEUE,
                        0),
                config);
    }

    @Test
    void shouldCreateSchedulesAndMappings() {
        final Application application = whole();
        assertEquals(
                List.of("{\"value\":{\"a\":[null,1,\"x\"]}}"),
                application.mappings().get(1).filters());
        assertEquals(
                List.of(
                        "rate(5 minutes) UTC true the event of a rule",
                        "cron(0 9 * * ? *) Europe/Paris false {\"n\":1,\"body\":{\"a\":true}}",
                        "rate(1 day) Europe/Paris false {\"n\":1,\"body\":{\"a\":true}}"),
                application.schedules().stream()
                        .map(
                                one ->
                                        "%s %s %s %s"
                                                .formatted(
                                                        one.expression(),
                                                        one.zone(),
                                                        one.enabled(),
                                                        one.input()
                                                                .replaceFirst(
                                                                        ".*arn:aws:events:.*:rule/.*",
                                                                        "the event of a rule")))
                        .toList());
        assertEquals(
                List.of(
                        List.of(
                                Mapping.Source.ofQueue(QUEUE),
                                new Mapping.Batching(20, 3_000, true, 4, -1, -1),
                                true),
                        List.of(
                                new Mapping.Source(
                                        Broker.Kind.KAFKA,
                                        "a:9092,b:9092",
                                        "orders",
                                        "group",
                                        Mapping.Source.OLDEST),
                                Mapping.Batching.of(Broker.Kind.KAFKA),
                                false)),
                application.mappings().stream()
                        .map(one -> List.of(one.source(), one.batching(), one.enabled()))
                        .toList());
    }

    @Test
    void shouldPackAsTheFrameworkDoes() {
        final Application application =
                project.read(
                        "",
                        """
                useDotenv: true
                plugins: [serverless-esbuild]
                package: {exclude: ['./**', '!keep'], include: [lib/**], patterns: ['!lib/test/**'], excludeDevDependencies: false}
                layers:
                  tools: {path: ./tools/, package: {patterns: [bin/*]}}
                functions:
                  a: {handler: a.b, package: {individually: true, exclude: [x], patterns: [./a.js]}}
                  b: {handler: a.b, runtime: python3.12, package: {patterns: [ignored]}}
                  c: {handler: a.b, package: {artifact: build/c.zip}}
                """);
        final String shared = "serverless.yml, ./**, !keep, ";
        assertEquals(
                List.of(
                        "|"
                                + shared
                                + "./tools//**, .env*, x[lib/**, !lib/test/**, ./a.js]|esbuild",
                        "|" + shared + "./tools//**, .env*[lib/**, !lib/test/**]|",
                        "build/c.zip||",
                        "tools|" + shared + ".env*[lib/**, !lib/test/**, bin/*]|"),
                Stream.concat(
                                application.functions().stream().map(FunctionSpec::code),
                                Stream.of(application.layers().get(0).code()))
                        .map(CodeSpec.Local.class::cast)
                        .map(
                                code ->
                                        directory.relativize(code.path())
                                                + "|"
                                                + textOf(code.rules())
                                                + "|"
                                                + code.build().method())
                        .toList());
        assertNull(((CodeSpec.Local) application.functions().get(0).code()).rules().npmRoot());
        assertEquals(
                List.of("4 plugin serverless-esbuild", "10 functions.b.package.patterns"),
                Project.omissions(application, false));
    }

    private static String textOf(final CodeSpec.Rules rules) {
        return rules == null
                ? ""
                : String.join(", ", rules.excludes())
                                .replaceFirst("^\\.git/.*_plugins/\\*\\*, ", "")
                        + rules.patterns();
    }

    @Test
    void shouldReportPatternsThatNameADirectoryInVain() {
        project.write("docs/a.md", "");
        final Application application =
                project.read(
                        "",
                        """
                        package:
                          exclude: [docs, docs/a.md]
                          patterns: ['!docs', '!docs/', '!/docs/**', docs/**, docs]
                        functions: {f: {handler: a.b}}
                        """);
        assertEquals(
                List.of(
                        "4 the pattern 'docs'",
                        "5 the pattern '!docs/'",
                        "5 the pattern '!/docs/**'",
                        "5 the pattern 'docs'"),
                Project.omissions(application, false));
    }

    @Test
    void shouldReportEverythingThatHasNoEffect() {
        final Application application =
                project.read(
                        "iam: {role: '${ssm:/role}'}",
                        """
                plugins:
                  - serverless-offline
                  - serverless-step-functions
                stepFunctions: {}
                functions:
                  f:
                    handler: a.b
                    memory: 128
                    vpc: {subnetIds: ['${cf:net.Subnet}']}
                    environment: {TABLE: !Ref Table, BUCKET: !Ref S3BucketPhotos}
                    events:
                      - s3: photos
                      - alexaSkill
                      - schedule: {rate: rate(1 day), inputPath: $.a}
                      - http: {method: get, path: a, request: {schemas: {}}}
                resources:
                  Resources:
                    Table: {Type: 'AWS::DynamoDB::Table'}
                """);
        assertEquals(
                List.of("2 provider.iam", "4 plugin serverless-offline", "11 functions.f.vpc"),
                Project.omissions(application, false));
        assertEquals(
                List.of(
                        "5 plugin serverless-step-functions",
                        "6 stepFunctions",
                        "10 functions.f.memory",
                        "12 S3BucketPhotos (AWS::S3::Bucket)",
                        "14 functions.f.events[0].s3",
                        "15 functions.f.events[1].alexaSkill",
                        "16 functions.f.events[2].schedule.inputPath",
                        "17 functions.f.events[3].http.request.schemas",
                        "20 Table (AWS::DynamoDB::Table)"),
                Project.omissions(application, true));
        assertEquals(List.of("S3BucketPhotos", "Table"), Project.missing(application));
    }

    @Test
    void shouldReadTheFormsOfOtherVersions() {
        project.write(
                "a.yml", "a: {handler: a.b, description: '${self:service.name} ${param:size}'}");
        final Application application =
                project.readWhole(
                        """
                service: {name: old}
                provider: {name: aws, stackParameters: [{ParameterKey: On, ParameterValue: 'no'}]}
                plugins: {modules: []}
                stages: {default: {params: {size: 4}}}
                functions:
                  - ${file(a.yml)}
                  - b: {handler: a.b, condition: IsOn, url: true, events: [schedule: rate(1 day)]}
                resources:
                  - Parameters: {'On': {Type: String}}
                  - Conditions: {IsOn: !Equals [!Ref 'On', 'yes']}
                """);
        assertEquals(
                List.of("old-dev-a: old 4"),
                application.functions().stream()
                        .map(one -> one.name() + ": " + one.description())
                        .toList());
        assertEquals(List.of(), application.schedules());
        assertTrue(application.isComplete(), application::toString);
    }

    @Test
    void shouldNameTheFileAndLineOfAFault() {
        project.write("f.yml", "handler: a.b\ntimeout: soon\n");
        assertTrue(
                project.refusal("", "functions:\n  f: ${file(f.yml)}")
                        .matches("f.yml:2: .* not 'soon'"));
        assertEquals(
                "serverless.yml:4: handler is missing: it must be the function's entry point, such as index.handler",
                project.refusal("", "functions:\n  f: {timeout: 1}"));
        assertTrue(
                assertThrows(
                                DocumentException.class,
                                () -> project.readWhole("service: a\nprovider: {name: azure}"))
                        .getMessage()
                        .endsWith(":2: Berth reads only services for the provider aws"));
    }

    @Test
    void shouldGiveAPlanOrOneLineForAnyChangedFile() {
        final String[] values = {
            "",
            "~",
            "[]",
            "{}",
            "[a]",
            "{a: b}",
            "[[]]",
            "[~]",
            "-1",
            "true",
            "'*'",
            "''",
            "a b",
            "\"\\0\"",
            "!Ref a",
            "!Ref [a]",
            "!Sub []",
            "!GetAtt a",
            "!If [a, b, c]",
            "'${env:X}'",
            "'${file(a.yml)}'",
            "'${self:functions}'",
            "'${self:layers}'",
            "'${file()}'",
            "'${ssm:a, null}'",
            "'${'"
        };
        final String clean =
                "service: shop\nprovider:\n  stage: dev\n  httpApi: {cors: true, authorizers: {a: {type: request}}}\nplugins: [a]\npackage: {patterns: [a]}\n"
                        + SERVICE;
        final List<MatchResult> places =
                Pattern.compile(
                                "(?<=: |- )[^\\n,{}\\[\\]]+(?=[,}\\n])|(?<=: )(?:\\{[^{}\\n]*}|\\[[^\\[\\]\\n]*])")
                        .matcher(clean)
                        .results()
                        .toList();
        final long seed = Long.getLong("seed", 34);
        final Random random = new Random(seed);
        int plans = 0;
        for (int i = 0; i < Integer.getInteger("rounds", 1_000); i++) {
            final MatchResult place = places.get(random.nextInt(places.size()));
            final StringBuilder text =
                    new StringBuilder(clean)
                            .replace(
                                    place.start(),
                                    place.end(),
                                    values[random.nextInt(values.length)]);
            if (random.nextInt(4) == 0) {
                text.insert(
                        text.indexOf("${sls:") + random.nextInt(12),
                        "${}(),:.'\"\\ ".charAt(random.nextInt(12)));
            }
            if (random.nextInt(3) == 0) {
                final int start = text.indexOf("\n", random.nextInt(text.length() - 1));
                text.delete(start, Math.max(start, text.indexOf("\n", start + 1)));
            }
            try {
                project.readWhole(text.toString());
                plans++;
            } catch (final DocumentException ex) {
                assertEquals(1, ex.getMessage().lines().count(), ex::getMessage);
            } catch (final RuntimeException ex) {
                throw new AssertionError("seed " + seed + ":\n" + text, ex);
            }
        }
        assertTrue(plans > 100, plans + " plans");
    }

    @Test
    void shouldTakeTheResultOfServerlessPackageOnlyIfAPluginBuildsTheCode() throws IOException {
        final String functions = "functions: {api: {handler: index.handler}}\n";
        final String bundled = "plugins: [serverless-esbuild]\n" + functions;
        assertTrue(project.read("", bundled).isComplete());
        assertFalse(project.read("", "plugins: [serverless-rust]\n" + functions).isComplete());
        final Path zip = project.write(".serverless/shop.zip", "");
        Files.setLastModifiedTime(zip, FileTime.from(Instant.now().plusSeconds(600)));

        final Application built = project.read("", bundled);
        assertTrue(built.isComplete());
        assertEquals(zip, ((CodeSpec.Local) built.functions().get(0).code()).path());
        assertNotEquals(
                zip,
                ((CodeSpec.Local) project.read("", functions).functions().get(0).code()).path());

        Files.setLastModifiedTime(zip, FileTime.fromMillis(0));
        assertNotEquals(
                zip, ((CodeSpec.Local) project.read("", bundled).functions().get(0).code()).path());
    }
}
