package io.berth.system.lambda;

import static io.berth.system.TestCluster.parse;
import static io.berth.system.TestCluster.read;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.proof.harness.FunctionJar;
import io.berth.system.Callers;
import io.berth.system.SharedCluster;
import io.berth.system.TestCluster;
import io.berth.testing.Berth;
import io.berth.testing.Http;
import io.berth.wire.Route;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rollouts on a real cluster under load. Versions 1 and 3 are sound, and 2 fails a fifth of its
 * calls.
 */
@Tag("long")
@Tag("concurrent")
@Timeout(240)
@ExtendWith(SharedCluster.class)
class RolloutsTest {
    private static final int CALLERS = 4;

    private static final Map<String, LongAdder> CALLS = new ConcurrentHashMap<>();

    @TempDir static Path home;
    private static TestCluster cluster;
    private static Berth berth;
    private static Callers load;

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
    static void start(final TestCluster shared) {
        cluster = shared;
        berth = cluster.berthByAddress();
        int version = 0;
        for (final Class<?> handler : List.of(Sound.class, Flaky.class, Sound.class)) {
            berth.ok(
                    "functions create rolled --timeout 2s --handler "
                            + FunctionJar.write(home.resolve(++version + ".jar"), handler));
            berth.ok("functions publish rolled");
        }
        berth.ok("functions alias rolled live 1");
        load = Callers.of(CALLERS, RolloutsTest::call);
    }

    @AfterAll
    static void stop() {
        CloseHelper.close(load);
    }

    private static void call() {
        Http.invoke(cluster.url(0), "rolled:live", "1")
                .send()
                .headers()
                .firstValue("X-Amz-Executed-Version")
                .ifPresent(
                        version ->
                                CALLS.computeIfAbsent(version, first -> new LongAdder())
                                        .increment());
    }

    @BeforeEach
    void reset() {
        berth.ok("functions alias rolled live 1");
        CALLS.clear();
    }

    @Test
    void shouldRollBackAVersionThatFailsAFifthOfItsCallsBeforeItGetsATenth() {
        final JsonNode report =
                parse(berth.expect(1, "functions rollout rolled --alias live --to 2 --json").out());

        assertEquals(
                "ROLLED_BACK: it fails more often than the old version",
                report.get("outcome").asText() + ": " + report.get("reason").asText());
        assertEquals(List.of("5"), report.findValuesAsText("percent"));
        assertEquals(Route.to(1), route());
        assertTrue(CALLS.get("2").sum() * 9 < CALLS.get("1").sum(), CALLS::toString);
    }

    @Test
    void shouldPromoteASoundVersion() {
        final JsonNode report =
                parse(
                        berth.ok(
                                "functions rollout rolled --alias live --to v3 --steps 25%,50%,100% --step-time 2s --json"));

        assertEquals(List.of("true", "true"), report.findValuesAsText("passed"));
        assertEquals(Route.to(3), route());
        assertEquals(
                "promoted: default/rolled:live goes to version 3\n",
                berth.ok("functions rollout rolled --alias live --to 3"));
    }

    @Test
    void shouldKeepTheStepWhenKilledAndRollBackWhenTerminated() throws Exception {
        final Path said = home.resolve("rollout.log");
        for (final boolean isKilled : List.of(true, false)) {
            Files.deleteIfExists(said);
            final Process command =
                    berth.inChild(
                                    home,
                                    "functions rollout rolled --alias=live --to=3 --step-time=1h")
                            .start(said);
            try {
                cluster.await(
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
        assertHas(read(said), "rolled back version 3: the command was interrupted");
    }

    private static Route route() {
        return cluster.ask(operator -> operator.versions("default", "rolled")).find("live").route();
    }
}
