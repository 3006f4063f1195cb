package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.system.TestCluster.threeNodes;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionSettings;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.testing.Zip;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Java function from a jar, called through the whole path. */
@Tag("long")
@Tag("concurrent")
class HandlerFunctionTest {
    private static final String SOURCE =
            """
            package example;
            import io.berth.worker.function.FunctionHandler;
            import io.berth.worker.function.InvocationContext;
            public final class Echo implements FunctionHandler {
                private String word;
                @Override public void init(String name, java.util.Map<String, String> variables) { word = variables.get("WORD"); }
                @Override public byte[] handle(byte[] payload, InvocationContext context) throws Exception {
                    if (payload.length == 0) return String.valueOf(word).getBytes();
                    if (payload.length == 4) throw new IllegalStateException("four");
                    if (payload.length == 5) new java.util.concurrent.CountDownLatch(1).await();
                    return payload;
                }
            }
            """;

    @TempDir Path directory;

    /** Three nodes, because the test compares their digests. */
    @AutoClose private final TestCluster cluster = TestCluster.of(threeNodes());

    @Test
    void shouldReturnFailAndTimeOutAsTheHandlerDoes() throws Exception {
        final Path jar = jar();
        cluster.createFunction(
                new FunctionSettings(
                        TENANT,
                        "echo",
                        SandboxKind.HANDLER,
                        jar + "#example.Echo",
                        TimeUnit.SECONDS.toNanos(1),
                        TimeUnit.MINUTES.toNanos(10),
                        TimeUnit.MILLISECONDS.toNanos(100),
                        128,
                        FunctionSettings.NONE_RESERVED,
                        100));
        final byte[] large = new byte[65_536];
        Arrays.fill(large, (byte) 7);
        final InvocationResult echoed = call(large);
        assertTrue(echoed.isOk(), echoed::toString);
        assertArrayEquals(large, echoed.payload());

        final InvocationResult failed = call(new byte[4]);
        assertEquals(ClientEnd.RAN, failed.end());
        assertEquals(EndReason.FUNCTION_ERROR, failed.reason());
        assertHas(failed.text(), "four");

        final InvocationResult late = call(new byte[5]);
        assertEquals(ClientEnd.RAN, late.end());
        assertEquals(EndReason.TIMED_OUT, late.reason());

        // The sandbox that timed out is not used again; another one is.
        assertTrue(call("Ada".getBytes(StandardCharsets.UTF_8)).isOk());
        cluster.awaitNothingHeld();
        cluster.assertSound();
    }

    @Test
    void shouldRunAStoredJarWithItsVariablesAfterTheFileIsGone() throws Exception {
        final Path jar = jar();
        cluster.berth()
                .ok(
                        "functions create",
                        TENANT + "/echo",
                        "--handler",
                        jar + "#example.Echo",
                        "--env",
                        "WORD=first");
        cluster.berth().ok("functions publish", TENANT + "/echo");
        Files.delete(jar);
        assertEquals("first", call(new byte[0]).text());

        cluster.berth().ok("functions update", TENANT + "/echo", "--env", "WORD=second");
        assertEquals("second", call(new byte[0]).text());
        assertEquals(
                "first", cluster.client().invoke(TENANT + "/echo:1", new byte[0]).join().text());
        cluster.assertSound();
    }

    @Test
    void shouldUseTheJarsPathIfTheCodeStoreIsFullButNeverDropVariables() throws Exception {
        final byte[] ballast = new byte[2 << 20];
        new Random(1).nextBytes(ballast);
        final Path jar = jar();
        try (FileSystem zip = FileSystems.newFileSystem(jar)) {
            Files.write(zip.getPath("ballast"), ballast);
        }
        cluster.berth().ok("tenants set", TENANT, "--code-quota", "1");
        final Object[] function = {TENANT + "/echo", "--handler", jar + "#example.Echo"};

        cluster.berth().expect(1, "functions create --env WORD=lost", function).has("quota");
        cluster.berth()
                .expect(0, "functions create", function)
                .has("every worker needs the jar", "quota");

        assertEquals("null", call(new byte[0]).text());
    }

    private InvocationResult call(final byte[] payload) throws Exception {
        return cluster.client()
                .invoke(
                        TENANT + "/echo",
                        payload,
                        InvokeOptions.defaults().withDeadline(Duration.ofSeconds(30)))
                .get(40, TimeUnit.SECONDS);
    }

    private Path jar() throws IOException {
        final Path source = directory.resolve("Echo.java");
        Files.writeString(source, SOURCE);
        final int result =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-cp",
                                System.getProperty(
                                        "surefire.test.class.path",
                                        System.getProperty("java.class.path")),
                                "-d",
                                directory.toString(),
                                source.toString());
        assertEquals(0, result, "the function does not compile");
        final String file = "example/Echo.class";
        return new Zip().add(file, directory.resolve(file)).writeTo(directory.resolve("echo.jar"));
    }
}
