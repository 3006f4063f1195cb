package io.berth.system.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.json.Json;
import io.berth.ops.BerthCommand;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import io.berth.system.BerthProcess;
import io.berth.wire.Route;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rollouts on a real cluster under load. Versions 1 and 3 are sound, and 2 fails a fifth of its
 * calls.
 */
@Tag("long")
@Tag("concurrent")
@Timeout(240)
class RolloutsTest {
    private static final int CALLERS = 4;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Map<String, LongAdder> CALLS = new ConcurrentHashMap<>();
    private static final ExecutorService LOAD = Executors.newFixedThreadPool(CALLERS);

    @TempDir static Path home;
    private static LambdaCluster cell;

    public static final class Sound implements FunctionHandler {
        @Override
        public byte[] handle(final byte[] payload, final InvocationContext context) {
            return payload;
        }
    }

    public static final class Flaky implements FunctionHandler {
        @Override
        public byte[] handle(final byte[] payload, final InvocationContext context) {
            if (ThreadLocalRandom.current().nextInt(5) == 0) {
                throw new IllegalStateException("flaky");
            }
            return payload;
        }
    }

    @BeforeAll
    static void start() {
        cell = new LambdaCluster(new LocalClusterContext().nodes(1).workers(1).frontEnds(1));
        int version = 0;
        for (final Class<?> handler : List.of(Sound.class, Flaky.class, Sound.class)) {
            berth(
                    0,
                    "functions create f --timeout 2s --handler "
                            + FunctionJar.write(home.resolve(++version + ".jar"), handler));
            berth(0, "functions publish f");
        }
        berth(0, "functions alias f live 1");
        for (int i = 0; i < CALLERS; i++) {
            LOAD.submit(RolloutsTest::call);
        }
    }

    private static Void call() throws IOException, InterruptedException {
        final HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        cell.url(0) + "/2015-03-31/functions/f:live/invocations"))
                        .POST(HttpRequest.BodyPublishers.ofString("1"))
                        .build();
        while (true) {
            HTTP.send(request, HttpResponse.BodyHandlers.discarding())
                    .headers()
                    .firstValue("X-Amz-Executed-Version")
                    .ifPresent(
                            version ->
                                    CALLS.computeIfAbsent(version, first -> new LongAdder())
                                            .increment());
        }
    }

    @BeforeEach
    void reset() {
        berth(0, "functions alias f live 1");
        CALLS.clear();
    }

    @AfterAll
    static void end() {
        LOAD.shutdownNow();
        CloseHelper.close(cell);
    }

    @Test
    void shouldRollBackAVersionThatFailsAFifthOfItsCallsBeforeItGetsATenth() throws IOException {
        final JsonNode report =
                Json.MAPPER.readTree(berth(1, "functions rollout f --alias live --to 2 --json"));

        assertEquals(
                "ROLLED_BACK: it fails more often than the old version",
                report.get("outcome").asText() + ": " + report.get("reason").asText());
        assertEquals(List.of("5"), report.findValuesAsText("percent"));
        assertEquals(Route.to(1), route());
        assertTrue(CALLS.get("2").sum() * 9 < CALLS.get("1").sum(), CALLS::toString);
    }

    @Test
    void shouldPromoteASoundVersion() throws IOException {
        final JsonNode report =
                Json.MAPPER.readTree(
                        berth(
                                0,
                                "functions rollout f --alias live --to v3 --steps 25%,50%,100% --step-time 2s --json"));

        assertEquals(List.of("true", "true"), report.findValuesAsText("passed"));
        assertEquals(Route.to(3), route());
        assertEquals(
                "promoted: default/f:live goes to version 3\n",
                berth(0, "functions rollout f --alias live --to 3"));
    }

    @Test
    void shouldKeepTheStepWhenKilledAndRollBackWhenTerminated() throws Exception {
        final Path said = home.resolve("said");
        for (final boolean isKilled : List.of(true, false)) {
            final Process command =
                    BerthProcess.of(
                                    home,
                                    "functions",
                                    "rollout",
                                    "f",
                                    "--alias=live",
                                    "--to=3",
                                    "--step-time=1h",
                                    "--ingress=" + cell.cluster().ingress(),
                                    "--connect-timeout=60s")
                            .redirectErrorStream(true)
                            .redirectOutput(said.toFile())
                            .start();
            try {
                cell.await(
                        "the first step",
                        () -> read(said).contains("3 (5%)") || !command.isAlive());
                if (isKilled) {
                    command.destroyForcibly();
                } else {
                    command.destroy();
                }
                command.waitFor();
            } finally {
                command.destroyForcibly();
            }
            assertEquals(isKilled ? new Route(1, 3, 50_000) : Route.to(1), route(), read(said));
        }
        assertTrue(
                read(said).contains("rolled back version 3: the command was interrupted"),
                read(said));
    }

    private static String read(final Path file) {
        try {
            return Files.readString(file);
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private static Route route() {
        try (AdminSession session = AdminSession.connect(cell.cluster().handle(), Harness.LIMIT)) {
            return session.versions("default", "f").find("live").route();
        }
    }

    /** Returns the standard output. */
    private static String berth(final int code, final String line) {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final String[] arguments =
                (line + " --connect-timeout 60s --ingress " + cell.cluster().ingress()).split(" ");
        assertEquals(
                code,
                BerthCommand.execute(
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        arguments),
                () -> line + ": " + out + err);
        return out.toString(UTF_8);
    }
}
