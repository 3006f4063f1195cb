package io.berth.system;

import static io.berth.system.TestCluster.parse;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.concurrent.Await;
import io.berth.ops.local.LocalCluster;
import io.berth.testing.Berth;
import io.berth.testing.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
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
    private Berth berth;

    @AfterEach
    void stop() {
        berth.run("cluster stop");
    }

    @Test
    void shouldManageEventsAndRestoreThem() throws IOException {
        berth = BERTH.with("--dir", cluster);
        berth.ok("cluster start --nodes 1 --workers 1");
        berth.ok("functions create f --reserved 0");
        replayFailedEvent();
        configure();
        checkMetricsOfAlerts();
        awaitRequests(1);
        berth.ok("events pause f");
        final String kept = submit("--idempotency-key k");
        assertEquals(kept, submit("--idempotency-key k"));
        berth.ok("cluster backup --verify --to", backup);
        final String later = submit("--delay 2d");
        assertEquals(2, json("events cancel --function f").get("cancelled").asInt());
        assertHas(berth.expect(2, "cluster restore --from", backup).err(), "stop the cluster");
        assertEquals(4, json("cluster stop").get("stoppedProcesses").asInt());

        assertHas(berth.ok("cluster restore --settle 0ms --from", backup), "it keeps its events");
        berth.ok("events show", later);
        berth.ok("cluster stop");
        assertHas(
                berth.expect(2, "cluster restore --from", backup.resolve("events")).err(),
                "--replace-events");
        assertHas(
                berth.ok("cluster restore --settle 0ms --replace-events --from", backup),
                "berth events resume --all");
        assertTrue(json("cluster status").at("/eventStore/paused").asBoolean());
        assertEquals(1, json("usage").at("/total/requests").asInt());
        berth.expect(1, "events show", later);
        assertEquals("100", berth.ok("events show --payload", kept));
        berth.ok("events resume --all");
        berth.ok("events resume f");
        awaitState(kept, "done");

        checkUsageAndActivity();
        berth.ok("schedules delete daily");
        berth.expect(1, "schedules show daily");
        assertEquals(1, json("events config f").get("retries").asInt());
        berth.ok("functions delete f");
        assertFalse(json("events config f").get("configured").asBoolean());
    }

    private void awaitRequests(final int requests) {
        assertTrue(
                Await.until(
                        Duration.ofSeconds(60),
                        Duration.ofMillis(200),
                        () -> json("usage").at("/total/requests").asInt() == requests),
                () -> berth.ok("usage"));
    }

    private void checkUsageAndActivity() {
        awaitRequests(2);
        assertEquals(0, json("usage").get("gaps").size());
        assertTrue(
                berth.ok("usage --tenant default --by total --csv")
                        .matches("(?s)tenant,.*\"default\",\"f\",\"[^\"]+\",2,.*"));
        assertEquals(2, json("usage --function default/f --to now").at("/total/requests").asInt());
        assertEquals(0, json("usage --tenant other").get("rows").size());
        berth.expect(2, "usage --from 2026-03-02 --to 2026-03-01");
        assertEquals(1, json("functions describe f").at("/lastHour/0/invocations").asInt());
    }

    private void replayFailedEvent() {
        final String id = submit("--delay 0s");
        awaitState(id, "failed");
        assertEquals(1, json("events list").at("/queues/0/counts/failed").asInt());
        assertTrue(berth.ok("events list f --state failed").contains(id));
        berth.ok("functions create f");
        assertEquals(1, json("events replay --function f").get("replayed").asInt());
        awaitState(id, "done");
        berth.expect(1, "events replay", id);
        berth.expect(1, "invoke missing --async");
    }

    private void configure() {
        berth.ok("events config f --retries 1");
        berth.ok("events config f --max-age 1h");
        berth.expect(1, "events config f --on-failure missing");
        berth.ok("events limits --tenant-quota 2GB");
        assertEquals(2L << 30, json("events limits").get("tenantBytes").asLong());
        final String create = "schedules create daily --function f --expression";
        berth.expect(2, create, "cron(never)");
        berth.ok(create, "at(2999-01-01T09:00:00)");
        berth.expect(1, create, "rate(1 day)");
        berth.ok("schedules update daily --time-zone Asia/Tokyo");
        assertEquals(
                "2999-01-01T00:00:00Z", json("schedules list").at("/schedules/0/next").asText());

        final String step =
                "schedules create warm --function f --expression at(2999-01-01T09:00:00)";
        berth.expect(2, step, "--provisioned=-1");
        berth.expect(2, step, "--provisioned=1", "--payload={}");
        berth.expect(2, "schedules update daily --provisioned 1");
        berth.ok(step, "--provisioned=0");
        assertEquals(0, json("schedules update warm --enabled false").get("provisioned").asInt(-1));
        berth.ok("schedules update warm --provisioned 3");
        assertHas(berth.ok("schedules list"), "provision 3", "invoke");
    }

    private void checkMetricsOfAlerts() throws IOException {
        final String address = LocalCluster.open(cluster).eventMembers().get(0).httpAddress();
        final String metrics = Http.get("http://" + address + "/metrics").expect(200);
        Pattern.compile("berth_events_\\w+")
                .matcher(Files.readString(ALERTS))
                .results()
                .forEach(name -> assertHas(metrics, '\n' + name.group() + ' '));
    }

    private String submit(final String options) {
        return berth.ok("invoke f 100 --async " + options).strip();
    }

    private void awaitState(final String id, final String state) {
        final String show = "events show " + id;
        assertTrue(
                Await.until(
                        Duration.ofSeconds(60),
                        Duration.ofMillis(200),
                        () -> json(show).get("state").asText().equals(state)),
                () -> berth.ok(show));
    }

    private JsonNode json(final String words) {
        return parse(berth.ok(words + " --json"));
    }
}
