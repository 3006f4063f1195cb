package io.berth.ops;

import static io.berth.ops.MemoryCluster.assertSays;
import static io.berth.testing.Texts.assertHasRow;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Change;
import io.berth.catalog.ServerFunctions;
import io.berth.catalog.SiteCatalog;
import io.berth.catalog.TenantDocuments;
import io.berth.events.Outcome;
import io.berth.events.Schedule;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.placement.state.FeatureLevel;
import io.berth.requests.RuntimeInventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A deployment does what its template and its plan say, or it changes nothing. */
class SafeDeploymentsTest {
    private MemoryCluster cluster;

    @TempDir private Path dir;

    @BeforeEach
    void start() throws IOException {
        cluster = new MemoryCluster(FeatureLevel.NEWEST);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static String function(final String id, final String properties) {
        return "  %s:\n    Type: AWS::Serverless::Function\n    Properties: {Runtime: python3.11, Handler: app.handler, CodeUri: code, %s}\n"
                .formatted(id, properties);
    }

    /** Writes the application {@code backend} into a checkout, and returns its directory. */
    private Path write(final String checkout, final String... resources) throws IOException {
        final Path project = dir.resolve(checkout).resolve("backend");
        MemoryCluster.writeCode(project);
        Files.writeString(
                project.resolve("template.yaml"), "Resources:\n" + String.join("", resources));
        return project;
    }

    private Path clone(final String checkout, final String repository) throws IOException {
        Files.writeString(
                Files.createDirectories(dir.resolve(checkout + "/.git")).resolve("config"),
                "[remote \"origin\"]\n\turl = https://git.test/acme/" + repository);
        return write(checkout, function("F", "Description: " + checkout));
    }

    private MemoryCluster.Result deploy(final Path project, final String... options) {
        return cluster.berth(
                ("deploy --no-start-check " + String.join(" ", options)).strip(), project);
    }

    private String description() {
        return cluster.shown("backend-F").ok().json().path("Description").asText();
    }

    @Test
    void shouldRefuseAnotherRepositoryButNotAnotherClone() throws IOException {
        deploy(clone("shop", "shop")).ok();
        final Path blog = clone("blog", "blog");
        final String refusal =
                "nothing was changed: application backend was deployed from acme/shop/backend in Git, but this is acme/blog/backend in Git";
        assertSays(1, refusal, deploy(blog));
        assertSays(1, refusal, deploy(blog, "--name backend --force"));
        assertEquals("shop", description());

        deploy(clone("job", "shop.git")).ok();
        assertEquals("job", description());

        deploy(blog, "--take-over").ok();
        assertSays(1, "give --take-over", deploy(clone("shop", "shop")));
        cluster.berth("apps rollback backend").ok();
        assertSays(1, refusal, deploy(blog));
    }

    @Test
    void shouldRefuseAnotherDirectoryWithoutARepositoryUnlessTheApplicationIsNamed()
            throws IOException {
        final Path shop = write("shop", function("F", "Description: shop"));
        deploy(shop).ok();
        final Path copy = write("copy", function("F", "Description: copy"));
        assertSays(1, "to replace it, give --name backend or --take-over", deploy(copy));
        assertEquals("shop", description());
        deploy(copy, "--name backend").ok();
        assertSays(1, "to replace it, give --name backend or --take-over", deploy(shop));
        deploy(copy).ok();
        assertEquals("copy", description());
    }

    @Test
    void shouldNotDeployAProjectTwiceUnderTheNameOfItsStack() throws IOException {
        final String settings = "default: {deploy: {parameters: {stack_name: orders}}}";
        final Path shop = write("shop", function("F", ""));
        deploy(shop).ok();
        Files.writeString(shop.resolve("samconfig.yaml"), settings);
        assertSays(1, "give --name backend to update that one, or --name orders", deploy(shop));

        final Path blog = write("blog", function("F", ""));
        Files.writeString(blog.resolve("samconfig.yaml"), settings);
        assertSays(0, "Application orders is at release 1", deploy(blog));
    }

    @Test
    void shouldStopAtAnUnknownOverrideWhileAParameterHasOnlyItsDefault() throws IOException {
        final Path shop =
                write(
                        "shop",
                        function("F", "Description: !Ref Stage"),
                        "Parameters: {Stage: {Type: String, Default: dev}}");
        final String settings = "[default.deploy.parameters]\nparameter_overrides = '%s'";
        Files.writeString(shop.resolve("samconfig.toml"), settings.formatted("Stag=prod"));
        assertSays(1, "parameter Stag: the template has no use for a value", deploy(shop));

        Files.writeString(shop.resolve("samconfig.toml"), settings.formatted("Stage=prod Old=1"));
        deploy(shop).ok();
        assertEquals("prod", description());
    }

    @Test
    void shouldProtectTheFunctionsOfAnApplicationWithoutAnOriginAndThenRecordOne()
            throws IOException {
        final Path shop = clone("shop", "shop");
        deploy(shop).ok();
        new TenantDocuments(cluster.catalog.storage)
                .change(
                        MemoryCluster.TENANT,
                        "applications",
                        section -> {
                            ((ObjectNode) section.at("/backend/current")).remove("origin");
                            return "test";
                        });
        assertSays(
                1, "function backend-F would be removed", deploy(write("wiki", function("G", ""))));
        assertSays(0, "Nothing changed: application backend stays at release 1", deploy(shop));
        assertSays(1, "give --take-over", deploy(clone("blog", "blog")));
    }

    @Test
    void shouldRefuseAnotherStageOfAServiceUnderTheSameName() throws IOException {
        final Path service =
                Files.writeString(
                        MemoryCluster.writeCode(dir).resolve("serverless.yml"),
                        "service: shop\nprovider: {name: aws, runtime: python3.11}\nfunctions: {f: {handler: app.handler}}");
        deploy(service, "--name shop --stage prod").ok();
        assertSays(
                1,
                "function shop-prod-f would be removed",
                deploy(service, "--name shop --stage test"));
        cluster.shown("shop-prod-f").ok();
    }

    private MemoryCluster.Result deployVersion(final int number, final String more)
            throws IOException {
        return deploy(
                        write(
                                "shop",
                                function("F", "AutoPublishAlias: live, Timeout: " + number + more)))
                .ok();
    }

    private String versions() {
        return cluster.api("GET", "backend-F/versions", "")
                .json()
                .findValuesAsText("Version")
                .toString();
    }

    @Test
    void shouldDeleteOnlyTheVersionsThatThePlanListsAndNoRouteCalls() throws IOException {
        for (int i = 1; i <= 3; i++) {
            assertLacks(deployVersion(i, "").out(), "delete");
        }
        assertHasRow(deployVersion(4, "").out(), "delete version backend-F:1");
        cluster.berth("routes add manual GET /old backend-F:2").ok();
        assertLacks(deployVersion(5, "").out(), "delete");
        assertEquals("[$LATEST, 2, 3, 4, 5]", versions());

        cluster.berth("apps rollback backend").ok();
        assertEquals("[$LATEST, 2, 3, 4, 5, 6]", versions());
        assertHasRow(
                cluster.berth("apps delete backend").ok().out(),
                "delete function backend-F: with its versions and aliases 2, 3, 4, 5, 6, live");
    }

    @Test
    void shouldKeepAVersionThatAScheduleCalls() throws IOException {
        deployVersion(1, "");
        final Schedule nightly =
                new Schedule(
                        Schedule.DEFAULT_GROUP,
                        "nightly",
                        Target.of(MemoryCluster.TENANT, "backend-F:1"),
                        "rate(1 day)",
                        "UTC",
                        0,
                        0,
                        true,
                        "",
                        false,
                        "by hand",
                        "");
        assertEquals(
                Outcome.OK, cluster.events.apply(new Command.PutSchedule(nightly, true, 0, 1)));
        for (int i = 2; i <= 5; i++) {
            deployVersion(i, "");
        }
        assertEquals("[$LATEST, 1, 3, 4, 5]", versions());
    }

    @Test
    void shouldKeepRetainedVersionsEvenAfterThePolicyIsRemoved() throws IOException {
        for (int i = 1; i <= 8; i++) {
            deployVersion(i, i >= 2 && i <= 4 ? ", VersionDeletionPolicy: Retain" : "");
        }
        assertEquals("[$LATEST, 2, 3, 4, 6, 7, 8]", versions());
    }

    @Test
    void shouldKeepARetainedFunctionAndLayerButCloseTheUrl() throws IOException {
        final String old =
                function("Old", "FunctionUrlConfig: {AuthType: NONE}")
                        + "    DeletionPolicy: Retain\n";
        final String layer =
                "  Lib: {Type: 'AWS::Serverless::LayerVersion', Properties: {ContentUri: code, RetentionPolicy: Retain}}\n";
        deploy(write("shop", function("F", ""), old, layer)).ok();

        assertHasRow(
                deploy(write("shop", function("F", ""))).ok().out(),
                "keep function backend-Old: it is retained until you run 'berth functions delete backend-Old'",
                "delete URL backend-Old",
                "keep layer backend-Lib:1");
        cluster.shown("backend-Old").ok();
        assertEquals(404, cluster.api("GET", "/2021-10-31/functions/backend-Old/url", "").status());

        cluster.berth("apps rollback backend").ok();
        cluster.berth("apps delete backend").ok();
        cluster.shown("backend-Old").ok();
        assertSays(0, "backend-Lib", cluster.berth("layers list"));
        assertEquals(404, cluster.shown("backend-F").status());
    }

    @Test
    void shouldDeployWithoutASettingOnlyOnceTheUserHasWaivedThatOne() throws IOException {
        final String hook =
                "AutoPublishAlias: live, DeploymentPreference: {Type: AllAtOnce, Hooks: {PreTraffic: test}}";
        deploy(write("shop", function("F", "Description: checked"))).ok();
        final Path project = write("shop", function("F", hook));
        assertSays(
                1,
                "so these tests cannot stop a release; to deploy without it, give --force",
                deploy(project));
        assertSays(0, "cannot be deployed as it is", deploy(project, "--dry-run"));
        assertEquals("checked", description());

        deploy(project, "--force").ok();
        deploy(write("shop", function("F", hook + ", Description: later"))).ok();
        assertEquals("later", description());
        assertSays(
                1,
                "F.KmsKeyArn: Berth does not encrypt",
                deploy(write("shop", function("F", hook + ", KmsKeyArn: key"))));
    }

    @Test
    void shouldNotGiveNewCodeToAnAliasThatTheTemplatePinsToAVersion() throws IOException {
        final String pinned =
                """
                  %s: {Type: 'AWS::Lambda::Version', Properties: {FunctionName: !Ref F}}
                  Live: {Type: 'AWS::Lambda::Alias', Properties: {FunctionName: !Ref F, Name: live, FunctionVersion: !GetAtt %1$s.Version}}
                """;
        final Path project = write("shop", function("F", ""), pinned.formatted("First"));
        deploy(project).ok();
        Files.writeString(project.resolve("code/next.py"), "");
        assertSays(1, "alias backend-F:live would get the new code", deploy(project));
        assertEquals("[$LATEST, 1]", versions());
        deploy(write("shop", function("F", ""), pinned.formatted("Second"))).ok();
        assertEquals("[$LATEST, 1, 2]", versions());
    }

    @Test
    void shouldListTheParametersThatComeFromEarlierDeployments() throws IOException {
        final Path project = write("shop", function("F", "Description: !ImportValue word"));
        assertLacks(deploy(project, "--parameter word=hush").ok().out(), "earlier deployments");
        assertSays(0, "(--reset-parameters forgets them)\n  word\n", deploy(project));
    }

    private void attach(final String pool) {
        cluster.catalog.change(
                new FunctionName(MemoryCluster.TENANT, pool),
                any ->
                        new Change.Deploy(
                                ServerFunctions.defaults(MemoryCluster.TENANT, pool, true)));
    }

    private String formatsOf(final String site) throws IOException {
        return new SiteCatalog(cluster.catalog.storage, false)
                .list(MemoryCluster.TENANT).get(site).routes().stream()
                        .map(route -> route.path() + ' ' + route.format())
                        .toList()
                        .toString();
    }

    @Test
    void shouldPassHttpThroughToAttachedServersWheneverTheirRouteWasMade() throws IOException {
        final String path =
                "/%s: {get: {x-amazon-apigateway-integration: {type: aws_proxy, uri: '%s'}}}";
        final Path project =
                write(
                        "shop",
                        function("F", ""),
                        "  Api: {Type: 'AWS::ApiGatewayV2::Api', Properties: {Body: {paths: {%s, %s, %s}}}}"
                                .formatted(
                                        path.formatted("code", "backend-F"),
                                        path.formatted("early", "early"),
                                        path.formatted("late", "late")));
        attach("early");
        deploy(project).ok();
        assertEquals("[/code 2.0, /early http, /late 2.0]", formatsOf("backend"));

        attach("late");
        ServerFunctions.passRoutesThrough(cluster.catalog, MemoryCluster.TENANT, "late");
        assertEquals("[/code 2.0, /early http, /late http]", formatsOf("backend"));
        assertSays(0, "Nothing changed", deploy(project));

        cluster.api("POST", "early/aliases", "{'Name':'live','FunctionVersion':'$LATEST'}").ok();
        cluster.berth("routes add manual GET /alias early:live").ok();
        assertEquals("[/alias http]", formatsOf("manual"));

        assertSays(
                1,
                "the format http of route $default is for attached servers",
                deploy(
                        write(
                                "shop",
                                function(
                                        "F",
                                        "Events: {A: {Type: HttpApi, Properties: {PayloadFormatVersion: http}}}"))));
    }

    @Test
    void shouldNotMoveAnAliasToCodeThatNoWorkerCanStart() throws IOException {
        deploy(write("shop", function("F", "AutoPublishAlias: live"))).ok();
        assertSays(
                1,
                "cannot be checked, because no worker has its runtime, labels and memory: correct that, or give --no-start-check; nothing was changed",
                cluster.berth(
                        "deploy",
                        write("shop", function("F", "AutoPublishAlias: live, MemorySize: 256"))));
        assertEquals(
                "1",
                cluster.api("GET", "backend-F/aliases/live", "")
                        .json()
                        .path("FunctionVersion")
                        .asText());
    }

    @Test
    void shouldDeleteAFunctionWithoutItsEventConfigurationOnlyByForce() throws IOException {
        cluster.create("f", MemoryCluster.writeCode(dir), "").ok();
        cluster.isEventStoreDown = true;

        assertSays(500, "berth functions delete --force", cluster.api("DELETE", "f", ""));
        assertSays(1, "f is not deleted", cluster.berth("functions delete f"));
        cluster.shown("f").ok();
        assertSays(0, "--reset", cluster.berth("functions delete f --force"));
        assertEquals(404, cluster.shown("f").status());
    }

    private void offerOnlyPython39(final boolean allowsOthers) {
        cluster.runtimes =
                new RuntimeInventory(
                        List.of(new RuntimeInventory.Entry("python3.9", true, false, List.of())),
                        true,
                        List.of("x86_64"),
                        allowsOthers);
    }

    @Test
    void shouldRefuseATemplateWhoseVersionNoWorkerHas() throws IOException {
        offerOnlyPython39(false);
        final Path project = write("shop", function("F", ""));
        assertSays(
                1,
                "no worker has python3.11: run 'berth runtimes install python3.11'",
                deploy(project, "--force"));
        assertEquals(404, cluster.shown("backend-F").status());

        deploy(
                        write(
                                "shop",
                                function(
                                        "F",
                                        "Environment: {Variables: {BERTH_ALLOW_OTHER_RUNTIME: true}}")))
                .ok();
        offerOnlyPython39(true);
        deploy(write("shop", function("F", ""))).ok();
    }

    @Test
    void shouldRefuseAFunctionWhoseVersionOrArchitectureNoWorkerHas() throws IOException {
        offerOnlyPython39(false);
        final Path code = write("shop").resolve("code");
        final String create = "functions create f --handler app.handler --runtime ";
        assertSays(
                2,
                "BERTH_ALLOW_OTHER_RUNTIME=true",
                cluster.berth(create + "python3.11 --code", code));
        assertSays(
                2,
                "no worker has the architecture arm64",
                cluster.berth(create + "python --architecture arm64 --code", code));
        cluster.berth(create + "python3.9 --code", code).ok();

        final MemoryCluster.Result changed =
                cluster.api("PUT", "f/configuration", "{'Runtime': 'python3.11'}");
        assertEquals(400, changed.status());
        assertTrue(changed.out().contains("berth runtimes install python3.11"), changed::out);
        cluster.berth(
                        "functions update f --runtime python3.11 --env BERTH_ALLOW_OTHER_RUNTIME=true")
                .ok();
    }
}
