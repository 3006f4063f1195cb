package io.berth.ops;

import static io.berth.ops.MemoryCluster.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.aws.FunctionName;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.code.RuntimeLabels;
import io.berth.functions.ImportNotes;
import io.berth.functions.ImportStatus;
import io.berth.ops.MemoryCluster.Result;
import io.berth.packaging.ImageConfig;
import io.berth.placement.state.FeatureLevel;
import io.berth.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Image functions in Lambda's API and the commands, while imports are held, fail or are abandoned.
 */
@Tag("long")
@Tag("concurrent")
class ImageStatesTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final FunctionName NAME = new FunctionName(MemoryCluster.TENANT, "f");
    private static final String BUSY = "An update is in progress";

    @TempDir private Path directory;
    private HeldRegistry registry;
    private MemoryCluster cluster;

    @BeforeEach
    void start() throws IOException {
        registry = new HeldRegistry();
        for (final String tag : List.of("one", "two", "three")) {
            registry.add(tag, "amd64");
        }
        registry.add("arm", "arm64");
        cluster = new MemoryCluster(FeatureLevel.NEWEST, registry.settings());
    }

    @AfterEach
    void stop() {
        CloseHelper.closeAll(cluster, registry);
    }

    @Test
    void shouldKeepANewFunctionAndItsVersionPendingUntilTheImageIsStored() {
        registry.hold();
        assertEquals(
                "1", create("f", "one", ",'Publish':true").ok().json().path("Version").asText());

        assertEquals(
                List.of("Pending InProgress", "Pending InProgress"),
                List.of(state("f"), state("f:1")));
        assertEquals(
                "Pending",
                cluster.api("GET", "f:1", "").json().at("/Configuration/State").asText());
        assertEquals(404, cluster.shown("f:2").status());
        assertTrue(settings().labels().contains(RuntimeLabels.NO_IMAGE));
        assertSays(409, "already exist", create("f", "two", ""));
        assertSays(
                409,
                BUSY,
                cluster.api("POST", "f/aliases", "{'Name':'live','FunctionVersion':'1'}"));
        registry.release();

        awaitState("f:1", "Active Successful");
        assertEquals("runtime.image=x86_64", settings().labels());
        assertSays(1, "nothing to go back to", cluster.berth("functions rollback f"));
    }

    @Test
    void shouldRefuseOtherDeploymentsDuringAnImportAndKeepOtherChanges() {
        deploy("one", "two");
        final FunctionSettings before = settings();
        registry.hold();
        update("three", ",'Publish':true").ok();

        assertEquals("Active InProgress", state("f"));
        assertSays(409, BUSY, update("one", ""));
        assertSays(409, BUSY, cluster.api("PUT", "f/configuration", "{'Timeout':9}"));
        assertSays(409, BUSY, cluster.api("POST", "f/versions", "{}"));
        for (final String command : List.of("publish f", "rollback f", "set f --env A=b")) {
            assertSays(1, BUSY, cluster.berth("functions " + command));
        }
        assertEquals(before, settings());
        cluster.berth("functions set f --memory 256").ok();
        registry.release();

        awaitState("f:1", "Active Successful");
        assertEquals(
                List.of(registry.digest("three"), "256"),
                List.of(shown("f:1", "CodeSha256"), shown("f:1", "MemorySize")));
    }

    @Test
    void shouldAnnounceTheExistingVersionForAnUnchangedImage() {
        deploy("one");
        final List<String> versions = new ArrayList<>();
        for (final String tag : List.of("one", "one", "two")) {
            versions.add(update(tag, ",'Publish':true").ok().json().path("Version").asText());
            awaitState("f", "Active Successful");
        }

        assertEquals(List.of("1", "1", "2"), versions);
        assertEquals(registry.digest("two"), shown("f:2", "CodeSha256"));
    }

    @Test
    void shouldLeaveTheFunctionAndItsRollbackTargetAloneIfAnImportFails() {
        deploy("one", "two");
        final FunctionInfo before = cluster.catalog.find(NAME);
        registry.damagesLayers = true;
        update("three", ",'Publish':true").ok();

        awaitState("f", "Active Failed");
        assertEquals("Failed Failed", state("f:1"));
        assertEquals("InvalidImage", shown("f", "LastUpdateStatusReasonCode"));
        assertSays(0, "does not match its digest", cluster.berth("functions describe f"));
        assertSays(
                200,
                "does not match its digest",
                cluster.api("GET", "/page/function?function=f", ""));
        assertEquals(before, cluster.catalog.find(NAME));
        assertSays(0, "changed: image, image digest", cluster.berth("functions rollback f"));
        assertEquals(
                List.of("Active Successful", registry.digest("one")),
                List.of(state("f"), shown("f", "CodeSha256")));
    }

    @Test
    void shouldKeepAFunctionFailedUntilItGetsAnImage() {
        registry.damagesLayers = true;
        create("f", "one", "").ok();
        awaitState("f", "Failed Failed");

        cluster.api("PUT", "f/configuration", "{'Description':'d'}").ok();
        assertEquals("Failed Failed", state("f"));
        assertSays(409, "has no image", cluster.api("POST", "f/versions", "{}"));
        registry.damagesLayers = false;
        update("one", "").ok();
        awaitState("f", "Active Successful");
    }

    @Test
    void shouldFailAnImportForGoodOnceItsFrontEndIsSilent() {
        registry.hold();
        create("f", "one", "").ok();
        for (int i = 0; i < 3; i++) {
            cluster.balancer.skip(ImportNotes.LEASE.dividedBy(2));
            cluster.imports.renew();
        }
        assertEquals("Pending InProgress", state("f"));

        cluster.balancer.skip(ImportNotes.LEASE.plusSeconds(1));
        assertEquals(ImportStatus.ABANDONED, shown("f", "StateReason"));
        cluster.imports.renew();
        assertEquals("Failed Failed", state("f"));

        update("two", "").ok();
        registry.release();
        awaitState("f", "Active Successful");
        assertEquals(registry.digest("two"), shown("f", "CodeSha256"));
    }

    @Test
    void shouldFailItsImportsWhenAFrontEndStops() {
        registry.hold();
        create("f", "one", "").ok();

        cluster.imports.close();

        awaitState("f", "Failed Failed");
    }

    @Test
    void shouldReportAFullStoreOnceThereIsRoomForTheReason() {
        registry.hold();
        create("f", "one", "").ok();
        cluster.isFull = true;
        registry.release();
        Eventually.await(
                LIMIT,
                () -> "the layer and the reason to be refused",
                () -> cluster.refusedFiles.get() >= 2);

        cluster.balancer.skip(ImportNotes.LEASE.plusSeconds(1));
        cluster.isFull = false;
        cluster.imports.renew();

        assertSays(200, "its store is full", cluster.shown("f"));
    }

    @Test
    void shouldBoundImportsAndFreeThePlaceOfADeletedFunction() {
        registry.hold();
        for (int i = 0; i < 34; i++) {
            create("f" + i, "one", "").ok();
        }
        assertEquals(429, create("f", "one", "").status());
        assertEquals(404, cluster.shown("f").status());
        awaitLayerRequests(2);

        cluster.api("DELETE", "f0", "").ok();
        cluster.imports.renew();

        awaitLayerRequests(3);
        assertEquals(404, cluster.shown("f0").status());
    }

    @Test
    void shouldPullALayerAgainOnlyIfTheNodesHaveLostIt() {
        deploy("one", "one");
        assertEquals(1, registry.layerRequests.get());

        cluster.files.keySet().removeAll(registry.layers());
        update("one", "").ok();

        awaitState("f", "Active Successful");
        assertEquals(2, registry.layerRequests.get());
    }

    @Test
    void shouldChangeTheArchitectureOnlyWithAnImageAndOnRequest() throws IOException {
        deploy("one");

        assertSays(400, "arm64", update("arm", ""));
        assertSays(
                2,
                "arm64",
                cluster.berth("functions set f --image", registry.export("arm", directory)));
        assertSays(2, "deploy another image", cluster.berth("functions set f --architecture any"));
        update("arm", ",'Architectures':['arm64']").ok();

        awaitState("f", "Active Successful");
        assertEquals("runtime.image=arm64", settings().labels());
    }

    @Test
    void shouldRefuseBadRequestsAtOnce() throws IOException {
        for (final String field :
                List.of("'Handler':'a.b'", "'Runtime':'python3.12'", "'Layers':['a']")) {
            assertSays(400, "Handler or Runtime or Layer", create("f", "one", "," + field));
        }
        assertSays(400, "zero byte", create("f", "one", ",'ImageConfig':{'Command':['\\u0000']}"));
        assertSays(400, "set PackageType", create("f", "one", ",'PackageType':'Zip'"));
        assertSays(400, "app:absent", create("f", "absent", ""));
        final Path code = MemoryCluster.writeCode(directory);
        assertSays(400, "provide ImageUri", cluster.create("f", code, ",'PackageType':'Image'"));
        assertSays(
                400,
                "only an image function",
                cluster.create("f", code, ",'ImageConfig':{'Command':['a']}"));
        assertEquals(404, update("one", "").status());

        deploy("one");
        assertSays(
                400,
                "Handler or Runtime",
                cluster.api("PUT", "f/configuration", "{'Handler':'a.b'}"));
        assertSays(400, "other FunctionCode", update("two", ",'ZipFile':'AAAA'"));
        assertEquals(412, update("two", ",'RevisionId':'old'").status());
        assertEquals(404, cluster.api("GET", "f/code", "").status());
        update("two", ",'DryRun':true").ok();
        assertEquals(
                List.of("Active Successful", registry.digest("one")),
                List.of(state("f"), shown("f", "CodeSha256")));
    }

    @Test
    void shouldDeployAndShowAnImageWithCommands() throws IOException {
        assertSays(
                0,
                "importing one",
                cluster.berth(
                        "functions create f --workdir /app --image",
                        registry.export("one", directory),
                        "--entrypoint",
                        " sh  -c ",
                        "--command",
                        "[\"exec a\"]"));
        cluster.berth("functions publish f").ok();
        assertSays(
                0,
                "changed: image, image digest, working directory",
                cluster.berth(
                        "functions update f --image",
                        registry.export("two", directory),
                        "--workdir",
                        ""));

        assertEquals(
                new ImageConfig(List.of("sh", "-c"), List.of("exec a"), ""),
                ImageConfig.parse(
                        cluster.shown("f").json().at("/ImageConfigResponse/ImageConfig")));
        assertSays(0, "[\"sh\",\"-c\"]", cluster.berth("functions describe f"));
        assertSays(0, "IMAGE", cluster.berth("functions list"));
        assertSays(
                0, "one@sha256:" + registry.digest("one"), cluster.berth("functions versions f"));
    }

    @Test
    void shouldRefuseFlagsOfTheOtherPackageType() throws IOException {
        final Path code = MemoryCluster.writeCode(directory);
        cluster.create("zip", code, "").ok();
        deploy("one");

        assertSays(
                2,
                "cannot change between",
                cluster.berth("functions set zip --image", registry.export("two", directory)));
        assertSays(2, "need --image", cluster.berth("functions set zip --command a"));
        for (final String flag :
                List.of("--code=" + code, "--handler=a.b", "--runtime=python", "--layer=a:1")) {
            assertSays(2, "an image function takes no", cluster.berth("functions set f", flag));
        }
        for (final String words : List.of("sh -c 'a b'", "[1]", "[\"a\"", "[] b")) {
            assertSays(2, "JSON array", cluster.berth("functions set f --command", words));
        }
        assertSays(2, "absolute path", cluster.berth("functions set f --workdir app"));
    }

    private void deploy(final String first, final String... later) {
        create("f", first, "").ok();
        awaitState("f", "Active Successful");
        for (final String tag : later) {
            update(tag, "").ok();
            awaitState("f", "Active Successful");
        }
    }

    private Result create(final String function, final String tag, final String fields) {
        return cluster.api(
                "POST",
                "",
                "{'FunctionName':'%s','Role':'arn:aws:iam::000000000000:role/r','PackageType':'Image','Code':{'ImageUri':'%s'}%s}"
                        .formatted(function, registry.uri(tag), fields));
    }

    private Result update(final String tag, final String fields) {
        return cluster.api(
                "PUT", "f/code", "{'ImageUri':'%s'%s}".formatted(registry.uri(tag), fields));
    }

    private FunctionSettings settings() {
        return cluster.catalog.find(NAME).settings();
    }

    private String shown(final String function, final String field) {
        return cluster.shown(function).ok().json().path(field).asText();
    }

    private String state(final String function) {
        final JsonNode json = cluster.shown(function).ok().json();
        return json.path("State").asText() + ' ' + json.path("LastUpdateStatus").asText();
    }

    private void awaitState(final String function, final String state) {
        Eventually.await(
                LIMIT, () -> cluster.shown(function).out(), () -> state(function).equals(state));
    }

    private void awaitLayerRequests(final int count) {
        Eventually.await(
                LIMIT,
                registry.layerRequests::toString,
                () -> registry.layerRequests.get() == count);
    }
}
