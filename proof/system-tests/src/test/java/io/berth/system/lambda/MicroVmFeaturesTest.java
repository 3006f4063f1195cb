package io.berth.system.lambda;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.TestCluster.parse;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.proof.harness.FunctionJar;
import io.berth.system.TestCluster;
import io.berth.testing.Berth;
import io.berth.testing.Program;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What functions get in other sandboxes, in a guest that the operator's command has built. */
@Tag("long")
@Tag("release")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class MicroVmFeaturesTest {
    private static final Path APP = Guests.FILES.resolve("app.py");

    @TempDir private static Path home;
    @AutoClose private static TestCluster cluster;
    private static Berth berth;

    @BeforeAll
    static void start() throws IOException {
        Guests.assumeHost();
        BERTH.ok("worker build-guest --dir", home.resolve("guest"));
        cluster = Guests.start(oneNode().eventMembers(1));
        berth = cluster.berth();
        Guests.restartWorkerWith(cluster, home.resolve("guest"), 1);
        berth.ok("tenants set default --isolation microvm");
    }

    @Test
    void shouldLogAndMeterWithTheFunctionsOwnMemory() {
        berth.ok("functions create metered --memory 256 --timeout 2m --code", APP);

        Guests.call(cluster, "metered");

        cluster.await(
                "the function got hello",
                () -> berth.run("logs metered").out().contains("the function got hello"));
        cluster.await(
                "the call's usage",
                () ->
                        usage().path("requests").asInt() > 0
                                && usage().path("cpuSeconds").asDouble() > 0);
        final JsonNode usage = usage();
        assertEquals(1, usage.get("requests").asInt());
        assertEquals(
                0.25,
                usage.get("gbSeconds").asDouble() / usage.get("durationSeconds").asDouble(),
                0.05);
    }

    private static JsonNode usage() {
        return parse(berth.ok("usage --function default/metered --json=-")).path("total");
    }

    @Test
    void shouldRunTheExtensionOfALayer() {
        berth.ok("layers publish watcher --code", Guests.FILES.resolve("layer"));
        berth.ok(
                "functions create watched --memory 128 --timeout 2m --layer watcher:1 --code", APP);

        Guests.call(cluster, "watched");

        cluster.await(
                "the extension saw INVOKE",
                () -> berth.run("logs watched").out().contains("the extension saw INVOKE"));
    }

    @Test
    void shouldRunAJavaHandlerOnlyOnceItIsIsolated() {
        berth.ok(
                "functions create inside --memory 256 --timeout 2m --handler",
                FunctionJar.write(home.resolve("echo.jar"), Echo.class));
        final String refusal = Guests.send(cluster, "inside").body();
        assertHas(refusal, "update it with --isolated");

        berth.ok("functions update inside --isolated");

        assertEquals("hello", Guests.call(cluster, "inside").get("text").asText());
    }

    public static final class Echo implements FunctionHandler {
        @Override
        public byte[] handle(final byte[] payload, final InvocationContext context) {
            return payload;
        }
    }

    @Test
    void shouldRunAnImage() throws IOException {
        berth.ok("functions create boxed --memory 128 --timeout 2m --image", buildImage());

        final JsonNode result = Guests.call(cluster, "boxed");

        assertFalse(Guests.sharesKernel(result));
        assertEquals("/app", result.get("directory").asText());
    }

    private static Path buildImage() throws IOException {
        final Path context = Files.createDirectory(home.resolve("context"));
        Files.copy(Path.of(Program.require("busybox")), context.resolve("busybox"));
        for (final String file : List.of("Dockerfile", "bootstrap.sh")) {
            Files.copy(Guests.FILES.resolve("image/" + file), context.resolve(file));
        }
        Program.of(
                        "",
                        Program.require("buildah"),
                        "--storage-driver=vfs",
                        "--root=" + home.resolve("storage"),
                        "--runroot=" + home.resolve("run"),
                        "bud --isolation=chroot --tag=oci-archive:image.tar".split(" "),
                        context)
                .in(home)
                .ok();
        return home.resolve("image.tar");
    }
}
