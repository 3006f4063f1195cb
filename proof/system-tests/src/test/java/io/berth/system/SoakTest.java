package io.berth.system;

import static io.berth.system.TestCluster.parse;
import static io.berth.system.TestCluster.read;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.testing.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short soak with all that it can do but strikes. */
@Tag("long")
class SoakTest {
    @TempDir Path directory;

    @Test
    void shouldRampBurstDrawCarryRecordAndWatch() throws IOException {
        final String text = soak();
        assertHas(text, "minute 1: ", "run too short to assess resource growth: ");
        assertTrue(Files.readString(Path.of(file("soak.hlog"))).contains("Tag=placement"));
        assertTrue(Files.size(Path.of(file("soak.hgrm"))) > 0);
        assertTrue(Files.size(Path.of(file("soak.png"))) > 1_000);
        final JsonNode report = parse(read(Path.of(file("soak.json"))));
        checkCalls(report);
        checkProcesses(report);
    }

    @Test
    void shouldCallProcessesOverHttpAndPlotTheirPercentiles() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/python3")), "needs python3");
        final Output said =
                BERTH.run(
                        "soak --start --nodes 1 --workers 1 --runtime python --functions 1 --rate 20"
                                + " --duration 16s --deploy-every 10s --stall-every 10s --warm-up 2s --json="
                                + file("http.json")
                                + " --percentiles",
                        file("http.svg"));

        said.exits(0).has("deployed soak-0", "paused front-end-0");
        final JsonNode report = parse(read(Path.of(file("http.json"))));

        assertEquals(320, report.get("completed").asInt(), report::toString);
        assertEquals(0, report.get("damagedResults").asInt(), report::toString);
        assertTrue(report.at("/watch/processes/front-end-0/threads").asInt() > 1, report::toString);
        assertTrue(Files.readString(Path.of(file("http.svg"))).contains("<svg"));
    }

    private String soak() {
        final String options =
                "soak --start --workers 1 --rate 80 --duration 8s --warm-up 2s --ramp 20:3s --bursts 2:1s:4s"
                        + " --functions 40 --zipf 1 --seed 7 --tenants 3 --cold-ratio 0.1 --payload-bytes 3000"
                        + " --start-up 5ms --slow 4ms --min-completed 90";
        final String files =
                " --history %s --hlog %s --hgrm %s --plot %s --json %s"
                        .formatted(
                                file("history"),
                                file("soak.hlog"),
                                file("soak.hgrm"),
                                file("soak.png"),
                                file("soak.json"));
        return BERTH.expect(0, options + files).text();
    }

    private static void checkCalls(final JsonNode report) {
        // 3 s from 20 to 80 a second, then 5 s at 80; of these 8, the 4th and the last double.
        assertEquals(150 + 400 + 160, report.get("invocations").asInt(), report::toString);
        assertEquals(0, report.get("damagedResults").asInt(), report::toString);
        assertTrue(report.get("coldPercent").asDouble() >= 8, report::toString);
        assertTrue(report.at("/slowCalls/causes/COLD_START/calls").asInt() > 0, report::toString);
        assertEquals(1, report.get("minutes").size(), report::toString);
        assertTrue(report.get("digestsEqual").asBoolean(), report::toString);
        assertEquals(750, report.at("/history/calls").asInt(), report::toString);
    }

    private static void checkProcesses(final JsonNode report) {
        for (final String process : new String[] {"node-0", "node-2", "worker-0", "soak"}) {
            final JsonNode watched = report.at("/watch/processes/" + process);
            assertTrue(watched.get("fileHandles").asInt() > 3, report::toString);
            assertTrue(watched.get("threads").asInt() > 1, report::toString);
        }
        final JsonNode node = report.at("/watch/processes/node-1");
        assertTrue(node.get("offHeapBytes").asLong() > 1 << 20, report::toString);
        assertTrue(node.get("sharedMemoryBytes").asLong() > 1 << 20, report::toString);
        assertTrue(node.get("logBytes").asLong() > 1 << 16, report::toString);
        assertTrue(node.get("counters").asInt() > 20, report::toString);
        assertTrue(node.get("collections").isInt(), report::toString);
    }

    private String file(final String name) {
        return directory.resolve(name).toString();
    }
}
