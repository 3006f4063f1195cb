package io.berth.proof.command;

import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.proof.balance.Host;
import io.berth.proof.balance.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class BenchCostCommandTest {
    @Test
    @Tag("long")
    @Tag("release")
    @Timeout(600)
    void shouldReportTheCostOfEachProcessAndTheRatiosToNginx(@TempDir final Path directory)
            throws IOException {
        final Optional<String> missing = Host.local().missingProgram(Part.NGINX);
        assumeTrue(missing.isEmpty(), missing::get);
        final Path json = directory.resolve("cost.json");
        BERTH.ok("bench cost --turn=1s --warm-up=1s", "--json=" + json);
        final JsonNode report = new ObjectMapper().readTree(json.toFile());
        for (final String process : List.of("worker", "sandboxes", "node")) {
            final JsonNode cost = report.at("/costs/64 callers, Berth/" + process);
            assertTrue(
                    cost.path("cpuUs").asDouble() > 0 && cost.path("switches").asDouble() > 0,
                    report::toString);
        }
        assertEquals(
                0,
                report.at("/costs/64 callers, Berth/front-end/cpuUs").asDouble(-1),
                "the worker's cost includes the front end");
        assertTrue(report.at("/figures/0/ratios/nginx/low").asDouble() > 0, report::toString);
    }
}
