package io.berth.system;

import static io.berth.system.TestCluster.read;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.testing.Berth;
import io.berth.testing.Eventually;
import io.berth.testing.Http;
import io.berth.testing.LoopbackRegistry;
import io.berth.testing.Program;
import io.berth.testing.TestImages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deploys templates with images. Buildah has its own storage, and the base image is on loopback.
 */
@Tag("long")
@Tag("concurrent")
@Timeout(600)
class ImageApplicationsTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String TEMPLATE =
            """
            Transform: AWS::Serverless-2016-10-31
            Globals:
              Function: {Timeout: 60}
            Resources:
              Hello:
                Type: AWS::Serverless::Function
                Properties:
                  PackageType: Image
                  Events: {Get: {Type: Api, Properties: {Path: /hello, Method: get}}}
                Metadata:
                  Dockerfile: Dockerfile
                  DockerContext: ./hello
                  DockerTag: v1
                  DockerBuildArgs: {GREETING: good day}
                  DockerBuildTarget: function
            """;
    private static final String DOCKERFILE =
            """
            FROM %s AS function
            ARG GREETING
            RUN printf "$GREETING" > /greeting
            COPY app.py ./
            CMD ["app.handler"]
            FROM function
            RUN exit 1
            """;

    @TempDir private static Path shared;
    private static LoopbackRegistry registry;
    private static String base;

    @TempDir private Path dir;
    private String name;
    private String path = System.getenv("PATH");
    private int port;
    private Process command;

    @BeforeAll
    static void pushBase() throws IOException {
        assumeTrue(
                TestImages.isInstalled()
                        && LoopbackRegistry.isInstalled()
                        && Program.isInstalled("buildah"),
                "buildah, umoci, skopeo, htpasswd or docker-registry is not installed");
        assumeTrue(
                System.getProperty("user.name").equals("root"), "buildah's own storage needs root");
        registry = LoopbackRegistry.startPlain(shared);
        base =
                registry.push(
                        TestImages.python(
                                shared,
                                Map.of("other.py", "def handler(event, context): return 'pulled'"),
                                "none"),
                        "lambda/python:3");
        Files.writeString(
                shared.resolve("storage.conf"),
                "[storage]\ndriver = 'vfs'\ngraphroot = '%s/graph'\nrunroot = '%1$s/run'"
                        .formatted(shared));
        Files.writeString(
                shared.resolve("registries.conf"),
                "[[registry]]\nlocation = '%s'\ninsecure = true".formatted(registry.host()));
    }

    @AfterAll
    static void stop() {
        if (registry != null) {
            registry.close();
            berth().run("cluster stop");
        }
    }

    @BeforeEach
    void writeProject() throws IOException {
        Files.createDirectory(dir.resolve("hello"));
        Files.writeString(dir.resolve("template.yaml"), TEMPLATE);
        Files.writeString(dir.resolve("hello/Dockerfile"), DOCKERFILE.formatted(base));
        writeHandler("one");
    }

    @AfterEach
    void endCommand() {
        if (command != null) {
            command.destroy();
            command.onExit().join();
        }
    }

    private void writeHandler(final String word) throws IOException {
        Files.writeString(
                dir.resolve("hello/app.py"),
                "def handler(event, context): return {'statusCode': 200, 'body': open('/greeting').read() + ' %s'}"
                        .formatted(word));
    }

    private void begin(final String... options) throws IOException {
        Files.deleteIfExists(dir.resolve("deploy.log"));
        final Map<String, String> user = registry.userEnvironment();
        command =
                berth().inChild(shared, "deploy --name=" + name, List.of(options))
                        .in(dir)
                        .environment(variables -> variables.putAll(user))
                        .variable("PATH", path)
                        .variable("BERTH_IMAGE_BUILDER", "buildah")
                        .variable("BERTH_BUILD_CACHE", dir + "/cache")
                        .variable("BUILDAH_ISOLATION", "chroot")
                        .variable("REGISTRY_AUTH_FILE", registry.logins())
                        .variable("CONTAINERS_STORAGE_CONF", shared + "/storage.conf")
                        .variable("CONTAINERS_REGISTRIES_CONF", shared + "/registries.conf")
                        .start(dir.resolve("deploy.log"));
    }

    private String output() {
        return read(dir.resolve("deploy.log"));
    }

    private void deploy(final int exitCode, final String... options) throws Exception {
        begin(options);
        assertEquals(exitCode, command.waitFor(), this::output);
        Pattern.compile("localhost:(\\d+)")
                .matcher(output())
                .results()
                .forEach(url -> port = Integer.parseInt(url.group(1)));
    }

    private static Berth berth() {
        return BERTH.with("--dir", shared.resolve("cluster"));
    }

    private String get() {
        return Http.sendToHost(port, name + ".default.localhost", "GET /hello", "");
    }

    private static long largeFiles() throws IOException {
        try (Stream<Path> files = Files.walk(shared.resolve("cluster/node-0/data/code"))) {
            return files.filter(file -> file.toFile().length() > 1 << 20).count();
        }
    }

    @Test
    void shouldBuildAStarterOnceAndRollItBack() throws Exception {
        name = "starter";
        deploy(0);
        assertHas(output(), "building hello/Dockerfile with buildah", "The plan is complete.");
        assertEquals("200 good day one", get());
        deploy(0);
        assertHas(output(), "hello/Dockerfile: unchanged", "Nothing changed");
        final long stored = largeFiles();
        writeHandler("two");
        deploy(0);
        assertEquals("200 good day two", get());
        assertEquals(stored, largeFiles(), "the base layer is stored once");
        berth().ok("apps rollback starter");
        assertEquals("200 good day one", get());
    }

    @Test
    @Tag("release")
    void shouldKeepServingWhateverHappensToABuild() throws Exception {
        name = "guarded";
        deploy(0);
        deploy(0, "--dry-run");
        assertFalse(output().contains("not ready to compare"), this::output);
        Files.writeString(dir.resolve("hello/app.py"), "import missing_package");
        deploy(0, "--dry-run");
        assertHas(output(), "hello/Dockerfile: will be built", "not ready to compare");
        deploy(0, "--no-build");
        assertHas(output(), "keeps its deployed image", "Nothing changed");
        deploy(1);
        assertHas(output(), "missing_package", "release 1 keeps serving");
        Files.writeString(
                dir.resolve("template.yaml"), TEMPLATE.replace("Target: function", "Target: ''"));
        deploy(2);
        assertHas(output(), "RUN exit 1", "nothing was changed");
        assertEquals("200 good day one", get());

        Files.writeString(dir.resolve("template.yaml"), TEMPLATE);
        begin("--watch");
        Eventually.await(LIMIT, this::output, () -> output().contains("watching"));
        writeHandler("watched");
        Eventually.await(LIMIT, this::output, () -> output().contains("is at release 2"));
        assertEquals("200 good day watched", get());
    }

    @Test
    @Tag("release")
    void shouldLeaveOutAnUnavailableImageOnlyUntilItsFunctionRuns() throws Exception {
        name = "mixed";
        Files.writeString(
                dir.resolve("template.yaml"),
                TEMPLATE
                        + """
                  Pulled:
                    Type: AWS::Serverless::Function
                    Properties: {ImageUri: '%s', ImageConfig: {Command: [other.handler]}, AutoPublishAlias: live}
                  Absent:
                    Type: AWS::Serverless::Function
                    Properties: {ImageUri: '%1$s0'}
                """
                                .formatted(base));
        deploy(0, "--no-build");
        assertHas(
                output(),
                "its image is not built",
                "does not have it",
                "but without what is left out");
        assertHas(berth().ok("invoke mixed-Pulled:live"), "pulled");
        deploy(0);
        assertEquals("200 good day one", get());
        path = dir.toString();
        deploy(2, "--rebuild");
        assertHas(output(), "buildah is not on the PATH", "nothing was changed");
        assertEquals("200 good day one", get());
    }
}
