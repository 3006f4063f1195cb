package io.berth.ops;

import static io.berth.ops.MemoryCluster.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Change;
import io.berth.catalog.ServerFunctions;
import io.berth.catalog.SiteCatalog;
import io.berth.catalog.TenantDocuments;
import io.berth.placement.state.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
        deploy(write("shop", function("F", "Description: shop"))).ok();
        final Path copy = write("copy", function("F", "Description: copy"));
        assertSays(1, "to replace it, give --name backend or --take-over", deploy(copy));
        assertEquals("shop", description());
        deploy(copy, "--name backend").ok();
        assertEquals("copy", description());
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
                1, "function backend-F would be deleted", deploy(write("wiki", function("G", ""))));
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
                "function shop-prod-f would be deleted",
                deploy(service, "--name shop --stage test"));
        cluster.shown("shop-prod-f").ok();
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
}
