package io.berth.system.lambda;

import static io.berth.system.TestCluster.parse;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.berth.proof.harness.FunctionJar;
import io.berth.system.Callers;
import io.berth.system.SharedCluster;
import io.berth.system.TestCluster;
import io.berth.testing.Berth;
import io.berth.testing.Http;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * HTTP failures in a cluster with two front ends. No version ever throws: version 2 answers a fifth
 * of its requests with 500, and version 3 a fifth with 404.
 */
@Tag("long")
@Tag("concurrent")
@Timeout(240)
@ExtendWith(SharedCluster.class)
class HttpFailuresTest {
    private static final Path MONITORING = Path.of("../../ops-scripts/src/main/dist/monitoring");

    @TempDir static Path home;
    private static TestCluster cluster;
    private static Berth berth;

    public static final class Sound implements FunctionHandler {
        @Override
        public byte[] handle(final byte[] payload, final InvocationContext context) {
            return "{\"statusCode\":200}".getBytes(UTF_8);
        }
    }

    public static final class Broken implements FunctionHandler {
        @Override
        public byte[] handle(final byte[] payload, final InvocationContext context) {
            return ("{\"statusCode\":"
                            + (ThreadLocalRandom.current().nextInt(5) == 0 ? 500 : 200)
                            + "}")
                    .getBytes(UTF_8);
        }
    }

    public static final class Choosy implements FunctionHandler {
        @Override
        public byte[] handle(final byte[] payload, final InvocationContext context) {
            return ("{\"statusCode\":"
                            + (ThreadLocalRandom.current().nextInt(5) == 0 ? 404 : 200)
                            + "}")
                    .getBytes(UTF_8);
        }
    }

    @BeforeAll
    static void start(final TestCluster shared) {
        cluster = shared;
        berth = cluster.berthByAddress();
        int version = 0;
        for (final Class<?> handler : List.of(Sound.class, Broken.class, Choosy.class)) {
            berth.ok(
                    "functions create items --timeout 2s --handler "
                            + FunctionJar.write(home.resolve(++version + ".jar"), handler));
            berth.ok("functions publish items");
        }
        berth.ok("functions alias items live 1");
        berth.ok("functions alias items broken 2");
        berth.ok("routes add web GET /items/{id} items:live");
        berth.ok("routes add other GET /broken/{id} items:broken");
    }

    @Test
    void shouldRollBackAVersionThatAnswersAFifthOfItsRequestsWith500() {
        final JsonNode report = rollOut(1, "--to 2");
        assertEquals(
                "ROLLED_BACK: it answers more requests with a 5xx status than the old version",
                report.get("outcome").asText() + ": " + report.get("reason").asText());
        assertEquals(List.of("5"), report.findValuesAsText("percent"));
        assertEquals(1, report.at("/routes/0/version").asInt());
        assertTrue(report.at("/steps/0/new/http5xx").asInt() > 0, report::toString);
        assertEquals(0, report.at("/steps/0/old/http5xx").asInt(-1));
        assertEquals(
                List.of(), page(0, "/page/activity?function=items").findValuesAsText("errors"));
    }

    @Test
    void shouldPromoteAHealthyVersionThatAnswersSomeRequestsWith404() {
        final JsonNode report = rollOut(0, "--to 3 --steps 50 --step-time 2s");
        assertEquals("PROMOTED", report.get("outcome").asText());
        assertTrue(report.at("/steps/0/new/http4xx").asInt() > 0, report::toString);
        assertEquals(0, report.at("/steps/0/new/failed").asInt(-1));
    }

    @Test
    void shouldShowTheResponsesOfAllFrontEndsInTheConsoleAndOnlyInPrivateMetrics()
            throws IOException {

        int failed = 0;
        for (int i = 0; i < 200; i++) {
            failed += get(i % 2, "other", "/broken/" + i).startsWith("500 ") ? 1 : 0;
        }
        cluster.await(
                "both front ends' requests", () -> ofOtherSite(1).path("requests").asInt() == 200);
        cluster.await(
                "both front ends' requests", () -> ofOtherSite(0).path("requests").asInt() == 200);
        assertEquals(failed, ofOtherSite(0).path("serverErrors").asInt(-1));
        assertTrue(
                Pattern.compile("other +GET /broken/\\{id} +2 +200 +0 +" + failed + " ")
                        .matcher(berth.ok("functions describe items"))
                        .find());
        final JsonNode newest = page(1, "/page/requests?function=items").at("/requests/0");
        assertEquals(
                "/broken/199 2",
                newest.get("path").asText() + " " + newest.get("version").asText());

        final String metrics = Http.get(SharedCluster.metricsUrl(cluster)).expect(200);
        assertHas(
                metrics,
                "berth_http_requests_total{function=\"items\",route=\"GET /broken/{id}\",site=\"other\",tenant=\"default\",version=\"2\"} 100.0");
        Pattern.compile("berth_http_\\w+")
                .matcher(
                        Files.readString(MONITORING.resolve("alerts.yml"))
                                + Files.readString(MONITORING.resolve("dashboards/routes.json")))
                .results()
                .forEach(
                        name ->
                                assertTrue(
                                        metrics.contains('\n' + name.group() + '{'), name.group()));
        assertLacks(cluster.send("GET", "/metrics", "").body(), "tenant=");
    }

    private static JsonNode ofOtherSite(final int frontEnd) {
        return page(frontEnd, "/page/http")
                .path("sites")
                .valueStream()
                .filter(site -> site.path("name").asText().equals("other"))
                .findFirst()
                .orElse(MissingNode.getInstance())
                .path("hour");
    }

    /** Only the second front end gets requests, so asking one front end would not do. */
    private static JsonNode rollOut(final int code, final String options) {
        berth.ok("functions alias items live 1");
        try (Callers load = Callers.of(1, () -> get(1, "web", "/items/1"))) {
            return parse(
                    berth.expect(code, "functions rollout items --alias live --json " + options)
                            .out());
        }
    }

    private static JsonNode page(final int frontEnd, final String path) {
        return parse(Http.get(cluster.url(frontEnd) + path).expect(200));
    }

    private static String get(final int frontEnd, final String site, final String path) {
        return Http.sendToHost(
                cluster.port(frontEnd), site + ".default.localhost", "GET " + path, "");
    }
}
