package io.berth.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.concurrent.Await;
import io.berth.ops.local.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands for events and schedules, and the store's backup and restore. */
@Tag("long")
@Tag("concurrent")
@Timeout(300)
class EventCommandsTest {
    private static final Path ALERTS =
            Path.of("../../ops-scripts/src/main/dist/monitoring/alerts.yml");

    @TempDir private Path cluster;
    @TempDir private Path backup;

    @AfterEach
    void stop() {
        Said.run("cluster stop --dir", cluster);
    }

    @Test
    void shouldManageEventsAndRestoreThem() throws IOException {
        berth(0, "cluster start --nodes 1 --workers 1");
        berth(0, "functions create f --reserved 0");
        replayFailedEvent();
        configure();
        checkMetricsOfAlerts();
        awaitRequests(1);
        berth(0, "events pause f");
        final String kept = submit("--idempotency-key k");
        assertEquals(kept, submit("--idempotency-key k"));
        berth(0, "cluster backup --verify --to", backup);
        final String later = submit("--delay 2d");
        assertEquals(2, json("events cancel --function f").get("cancelled").asInt());
        assertEquals(4, json("cluster stop").get("stoppedProcesses").asInt());

        berth(0, "cluster restore --settle 0ms --from", backup);
        assertTrue(json("cluster status").at("/eventStore/paused").asBoolean());
        assertEquals(1, json("usage").at("/total/requests").asInt());
        berth(1, "events show", later);
        assertEquals("100", berth(0, "events show --payload", kept));
        berth(0, "events resume --all");
        berth(0, "events resume f");
        awaitState(kept, "done");

        checkUsageAndActivity();
        berth(0, "schedules delete daily");
        berth(1, "schedules show daily");
        assertEquals(1, json("events config f").get("retries").asInt());
        berth(0, "functions delete f");
        assertFalse(json("events config f").get("configured").asBoolean());
    }

    private void awaitRequests(final int requests) {
        assertTrue(
                Await.until(
                        Duration.ofSeconds(60),
                        Duration.ofMillis(200),
                        () -> json("usage").at("/total/requests").asInt() == requests),
                () -> berth(0, "usage"));
    }

    private void checkUsageAndActivity() {
        awaitRequests(2);
        assertEquals(0, json("usage").get("gaps").size());
        assertTrue(
                berth(0, "usage --tenant default --by total --csv")
                        .matches("(?s)tenant,.*\"default\",\"f\",\"[^\"]+\",2,.*"));
        assertEquals(2, json("usage --function default/f --to now").at("/total/requests").asInt());
        assertEquals(0, json("usage --tenant other").get("rows").size());
        berth(2, "usage --from 2026-03-02 --to 2026-03-01");
        assertEquals(1, json("functions describe f").at("/lastHour/0/invocations").asInt());
    }

    private void replayFailedEvent() {
        final String id = submit("--delay 0s");
        awaitState(id, "failed");
        assertEquals(1, json("events list").at("/queues/0/counts/failed").asInt());
        assertTrue(berth(0, "events list f --state failed").contains(id));
        berth(0, "functions create f");
        assertEquals(1, json("events replay --function f").get("replayed").asInt());
        awaitState(id, "done");
        berth(1, "events replay", id);
        berth(1, "invoke missing --async");
    }

    private void configure() {
        berth(0, "events config f --retries 1");
        berth(0, "events config f --max-age 1h");
        berth(1, "events config f --on-failure missing");
        berth(0, "events limits --tenant-quota 2GB");
        assertEquals(2L << 30, json("events limits").get("tenantBytes").asLong());
        final String create = "schedules create daily --function f --expression";
        berth(2, create, "cron(never)");
        berth(0, create, "at(2999-01-01T09:00:00)");
        berth(1, create, "rate(1 day)");
        berth(0, "schedules update daily --time-zone Asia/Tokyo");
        assertEquals(
                "2999-01-01T00:00:00Z", json("schedules list").at("/schedules/0/next").asText());
    }

    private void checkMetricsOfAlerts() throws IOException {
        final String address = LocalCluster.open(cluster).eventMembers().get(0).httpAddress();
        final URI url = URI.create("http://" + address + "/metrics");
        try (InputStream in = url.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            final String metrics = new String(in.readAllBytes(), UTF_8);
            Pattern.compile("berth_events_\\w+")
                    .matcher(Files.readString(ALERTS))
                    .results()
                    .map(name -> name.group())
                    .forEach(name -> assertTrue(metrics.contains('\n' + name + ' '), name));
        }
    }

    private String submit(final String options) {
        return berth(0, "invoke f 100 --async " + options).strip();
    }

    private void awaitState(final String id, final String state) {
        final String show = "events show " + id;
        assertTrue(
                Await.until(
                        Duration.ofSeconds(60),
                        Duration.ofMillis(200),
                        () -> json(show).get("state").asText().equals(state)),
                () -> berth(0, show));
    }

    private JsonNode json(final String words) {
        try {
            return new ObjectMapper().readTree(berth(0, words + " --json"));
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private String berth(final int exitCode, final String words, final Object... more) {
        final Said said =
                Said.run(
                        words,
                        Stream.concat(Stream.of(more), Stream.of("--dir", cluster)).toArray());
        assertEquals(exitCode, said.code(), () -> words + ": " + said);
        return said.out();
    }
}
