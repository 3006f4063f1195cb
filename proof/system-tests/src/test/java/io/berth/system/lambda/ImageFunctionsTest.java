package io.berth.system.lambda;

import static io.berth.system.TestCluster.threeNodes;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.code.CodeKey;
import io.berth.code.FileTrees;
import io.berth.concurrent.Await;
import io.berth.functions.ImportNotes;
import io.berth.functions.ImportStatus;
import io.berth.image.RegistrySettings;
import io.berth.json.Json;
import io.berth.ops.cluster.ClusterBackup;
import io.berth.ops.cluster.ClusterRestore;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.packaging.StoredImage;
import io.berth.proof.harness.Harness;
import io.berth.system.TestCluster;
import io.berth.testing.LoopbackRegistry;
import io.berth.testing.Program;
import io.berth.testing.TestImages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipEncodingHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.GetFunctionConfigurationResponse;
import software.amazon.awssdk.services.lambda.model.LambdaException;
import software.amazon.awssdk.services.lambda.model.LastUpdateStatus;
import software.amazon.awssdk.services.lambda.model.PackageType;
import software.amazon.awssdk.services.lambda.model.State;

/** Image functions on a real cluster, from a real registry with TLS and a login. */
@Tag("long")
@Tag("concurrent")
@Timeout(400)
@EnabledOnOs(architectures = "amd64")
class ImageFunctionsTest {
    private static final int STORE_MB = 32;

    @TempDir private Path directory;
    private LoopbackRegistry registry;
    private TestCluster cluster;
    private LambdaClient lambda;

    @BeforeEach
    void startRegistry() throws IOException {
        assumeTrue(
                LoopbackRegistry.isInstalled()
                        && TestImages.isInstalled()
                        && Program.isInstalled("bwrap", "busybox"),
                "docker-registry, htpasswd, skopeo, umoci, bwrap or busybox is missing");
        registry = LoopbackRegistry.start(directory);
    }

    @AfterEach
    void stop() {
        CloseHelper.closeAll(cluster, registry);
    }

    @Test
    void shouldDeployWithTheAwsCommandLineAndRunWithoutTheRegistry() throws Exception {
        assumeTrue(
                Program.isInstalled("buildah", "/usr/bin/aws"),
                "buildah or the AWS CLI is missing");
        final Path base = TestImages.pythonBase(directory);
        final String first = registry.push(build(base, 1), "app:1");
        final Path layout = build(base, 2);
        final String second = registry.push(layout, "app:2");
        start(1, 1);

        assertEquals(
                "1\n2\n",
                ClientScripts.run(
                        directory,
                        cluster.url(0),
                        TestCluster.ANY_KEY,
                        "bash",
                        "image-with-cli.sh",
                        first,
                        second));
        create("other", second);
        assertEquals(State.ACTIVE, settled("other").state());
        registry.close();

        assertEquals(List.of(1L, 1L, 1L), layersOf(layout).stream().map(this::pullsOf).toList());
        assertEquals(
                List.of(1, 2, 2),
                Stream.of("f:1", "f:2", "f")
                        .map(name -> call(name).path("release").asInt())
                        .toList());
        berth("functions rollback f");
        assertEquals(1, call("f").path("release").asInt());
        assertHas(berth("functions update f --image", layout), "copied 0");
        assertEquals(2, call("f").path("release").asInt());
    }

    @Test
    @Tag("release")
    void shouldExplainEachFaultAndKeepServingInTheSameSandbox() throws Exception {
        start(1, 1);
        final Path layout = image();
        create("f", registry.push(layout, "app:1"));
        assertEquals(State.ACTIVE, settled("f").state());
        final JsonNode result = call("f");
        final String revision = settled("f").revisionId();

        addRandomLayer(layout, 1);
        final String uri = registry.push(layout, "app:2");
        final Path blob = blobOfTopLayer(layout);
        final byte[] intact = Files.readAllBytes(blob);
        Files.write(blob, Arrays.copyOf(intact, intact.length / 2));
        assertImportFails(uri, "is truncated");
        final byte[] changed = intact.clone();
        changed[4] ^= 1; // This is gzip's timestamp, which only the digest covers.
        Files.write(blob, changed);
        assertImportFails(uri, "does not match its digest");
        Files.write(blob, intact);

        berth("tenants set default --code-quota 1");
        assertImportFails(uri, "exceed its quota of 1 MB");
        berth("tenants set default --code-quota 1000");

        final Path oversized = image();
        final TarArchiveEntry huge = new TarArchiveEntry("huge");
        huge.setSize(StoredImage.MAX_BYTES + 1);
        final byte[] header = new byte[10_240];
        huge.writeEntryHeader(header, ZipEncodingHelper.getZipEncoding("UTF-8"), true);
        Program.of(
                        "umoci raw add-layer --image .",
                        Files.write(directory.resolve("huge.tar"), header))
                .in(oversized)
                .ok();
        assertImportFails(registry.push(oversized, "app:3"), "at most 10 GB");

        addRandomLayer(layout, STORE_MB);
        assertImportFails(registry.push(layout, "app:4"), "raise berth.code.max.size");

        Program.of("umoci config --image . --architecture arm64").in(layout).ok();
        final String foreign = registry.push(layout, "app:5");
        final LambdaException refusal = assertThrows(LambdaException.class, () -> update(foreign));
        assertTrue(
                refusal.statusCode() == 400 && refusal.getMessage().contains("arm64"),
                refusal::toString);

        assertEquals(result, call("f"));
        assertEquals(revision, settled("f").revisionId());
    }

    @Test
    @Tag("release")
    void shouldRepairALostPartAndRestoreAnImageFromABackup() throws Exception {
        start(3, 1);
        final Path layout = image();
        berth("functions create f --image", layout);
        // A small layer is its own only part.
        final Path part =
                cluster.node(0)
                        .directory()
                        .resolve("data/code")
                        .resolve(new CodeKey("default", layersOf(layout).get(0)).fileName());
        cluster.await("the part to arrive", () -> Files.exists(part));

        Files.delete(part);
        cluster.await("the part to be repaired", () -> Files.exists(part));
        assertTrue(CodeKey.isIntact(part));

        new ClusterBackup(cluster.local(), line -> {}).take(directory.resolve("backup"));
        cluster.worker(0).stop(Harness.LIMIT);
        cluster.killNodes();
        for (final LocalProcess node : cluster.local().nodes()) {
            FileTrees.delete(node.directory().resolve("data/code"));
        }
        assertTrue(Files.isDirectory(directory.resolve("cache")));
        FileTrees.delete(directory.resolve("cache"));
        final ClusterRestore restore = new ClusterRestore(cluster.local(), line -> {});
        restore.raise(restore.replace(directory.resolve("backup")), Duration.ZERO);
        cluster.local().startWorkers();

        cluster.await(
                "the function to run",
                () -> cluster.berthByAddress().run("invoke f").out().contains("\"release\": 1"));
    }

    @Test
    @Tag("release")
    void shouldFailAnImportWhoseFrontEndWasKilled() throws Exception {
        start(1, 2);
        final String uri = registry.push(image(), "app:1");
        // The import waits for this worker.
        cluster.strike(Signal.STOP, cluster.worker(0));
        create("f", uri);
        cluster.strike(Signal.KILL, cluster.frontEnd(0));
        cluster.strike(Signal.CONT, cluster.worker(0));
        lambda = cluster.sdk(1);

        assertEquals(State.PENDING, shown("f").state());
        assertEquals(ImportStatus.ABANDONED, settled("f").stateReason());
        assertEquals(502, assertThrows(LambdaException.class, () -> call("f")).statusCode());
        update(uri);
        assertEquals(State.ACTIVE, settled("f").state());
        assertEquals(1, call("f").path("release").asInt());
    }

    private void start(final int nodes, final int frontEnds) {
        cluster =
                TestCluster.of(
                        allow(threeNodes().nodes(nodes).frontEnds(frontEnds), registry)
                                .nodeProperty("berth.code.max.size", STORE_MB + "m")
                                .workerProperty(
                                        "berth.worker.sandbox.dir",
                                        directory.resolve("cache").toString()));
        lambda = cluster.sdk(0);
    }

    /** Lets the front ends pull from a registry. */
    static LocalClusterContext allow(
            final LocalClusterContext context, final LoopbackRegistry registry) {
        return context.frontEndProperty(RegistrySettings.REGISTRIES, registry.host())
                .frontEndProperty(RegistrySettings.CA, registry.ca().toString())
                .frontEndProperty(RegistrySettings.LOGINS, registry.logins().toString());
    }

    private static String source(final int release) {
        return "import os\nID = os.urandom(8).hex()\ndef handler(event, context):\n    return {'release': "
                + release
                + ", 'sandbox': ID}\n";
    }

    private Path image() throws IOException {
        return TestImages.python(directory, Map.of("app.py", source(1)), "app.handler");
    }

    private Path build(final Path base, final int release) throws IOException {
        final Path context = Files.createDirectories(directory.resolve("context"));
        Files.writeString(context.resolve("app.py"), source(release));
        Files.writeString(
                context.resolve("Dockerfile"), "FROM oci:" + base + "\nCOPY app.py /var/task/\n");
        final Path layout = directory.resolve("built" + release);
        Program.of(
                        "buildah --storage-driver vfs --root",
                        directory.resolve("storage"),
                        "--runroot",
                        directory.resolve("run"),
                        "bud",
                        "--isolation=chroot",
                        "--disable-compression=false",
                        "--tag=oci:" + layout,
                        context)
                .in(directory)
                .ok();
        return layout;
    }

    private void addRandomLayer(final Path layout, final int megabytes) throws IOException {
        final byte[] noise = new byte[megabytes << 20];
        new Random(megabytes).nextBytes(noise);
        Files.write(directory.resolve("noise"), noise);
        Program.of("tar -cf noise.tar noise").in(directory).ok();
        Program.of("umoci raw add-layer --image .", directory.resolve("noise.tar")).in(layout).ok();
    }

    private static List<String> layersOf(final Path layout) throws IOException {
        return Json.MAPPER
                .readTree(Program.of("skopeo inspect --raw oci:.").in(layout).ok())
                .path("layers")
                .findValuesAsText("digest")
                .stream()
                .map(digest -> digest.replace("sha256:", ""))
                .toList();
    }

    private Path blobOfTopLayer(final Path layout) throws IOException {
        final List<String> layers = layersOf(layout);
        return registry.logins()
                .resolveSibling(
                        "data/docker/registry/v2/blobs/sha256/%1$.2s/%1$s/data"
                                .formatted(layers.get(layers.size() - 1)));
    }

    private long pullsOf(final String layer) {
        return registry.log()
                .lines()
                .filter(line -> line.contains("\"GET /v2/app/blobs/sha256:" + layer))
                .count();
    }

    private void create(final String function, final String uri) {
        lambda.createFunction(
                it ->
                        it.functionName(function)
                                .role("arn:aws:iam::000000000000:role/r")
                                .timeout(60)
                                .packageType(PackageType.IMAGE)
                                .code(code -> code.imageUri(uri)));
    }

    private void update(final String uri) {
        lambda.updateFunctionCode(it -> it.functionName("f").imageUri(uri));
    }

    private void assertImportFails(final String uri, final String reason) {
        update(uri);
        final GetFunctionConfigurationResponse shown = settled("f");
        assertEquals(
                List.of(State.ACTIVE, LastUpdateStatus.FAILED),
                List.of(shown.state(), shown.lastUpdateStatus()),
                reason);
        assertTrue(shown.lastUpdateStatusReason().contains(reason), shown::lastUpdateStatusReason);
    }

    private GetFunctionConfigurationResponse shown(final String function) {
        return lambda.getFunctionConfiguration(it -> it.functionName(function));
    }

    private GetFunctionConfigurationResponse settled(final String function) {
        assertTrue(
                Await.until(
                        ImportNotes.LEASE.multipliedBy(2),
                        Duration.ofMillis(250),
                        () -> shown(function).lastUpdateStatus() != LastUpdateStatus.IN_PROGRESS),
                "the import has not ended");
        return shown(function);
    }

    private JsonNode call(final String function) {
        final JsonNode result =
                Json.objectOf(
                        lambda.invoke(it -> it.functionName(function)).payload().asByteArray());
        assertTrue(result.has("release"), result::toString);
        return result;
    }

    private String berth(final String words, final Object... more) {
        return cluster.berthByAddress().expect(0, words, more).text();
    }
}
