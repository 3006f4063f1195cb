package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.testing.Program;
import io.berth.transport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(420)
class BalancerGuidesTest {
    @TempDir private Path directory;

    @Test
    void shouldPrintWhatThePageOnFailOverShows() throws Exception {
        try (Guide guide = new Guide("docs/balancer/fail-over.md", directory)) {
            for (final String script : List.of("check-health", "maintain-host")) {
                guide.copyProgram(
                        Guide.ROOT.resolve("ops-scripts/src/main/dist/bin").resolve(script));
            }
            guide.replace(
                            "berth cluster start",
                            "berth cluster start --http " + new FreePorts().next())
                    .run(4);
        }
    }

    @Test
    void shouldPrintWhatThePageOnOwnServersShows() throws Exception {
        Program.require("python3");
        Program.require("curl");
        Files.copy(Guide.ROOT.resolve("examples/servers/model.py"), directory.resolve("model.py"));
        try (Guide guide = new Guide("docs/balancer/own-servers.md", directory)) {
            guide.freePorts(8001, 8002, 9000).run(5);
        }
    }

    @Test
    void shouldPrintWhatThePageOnPoolsShows() throws Exception {
        Program.requireAll("python3", "curl");
        Files.copy(Guide.ROOT.resolve("examples/servers/model.py"), directory.resolve("model.py"));
        try (Guide guide = new Guide("docs/balancer/pools.md", directory)) {
            guide.freePorts(8001, 8002, 8003, 9000).run(3);
        }
    }

    @Test
    void shouldPrintWhatThePageOnSoakTestsShows() throws Exception {
        Program.require("python3");
        Files.copy(Guide.ROOT.resolve("examples/servers/model.py"), directory.resolve("model.py"));
        try (Guide guide = new Guide("docs/balancer/soak.md", directory)) {
            guide.freePorts(8001, 8002, 9000).run(2);
        }
        assertEquals(
                List.of("0.000,1.000", "1.000,1.000", "2.000,1.000", "3.000,1.000", "4.000,1.000"),
                Files.readAllLines(directory.resolve("model.hlog")).stream()
                        .filter(line -> line.startsWith("Tag=total,"))
                        .map(line -> line.split(","))
                        .map(fields -> fields[1] + "," + fields[2])
                        .toList());
    }

    @Test
    void shouldPrintWhatThePageOnSoakingAFunctionShows() throws Exception {
        Program.require("python3");
        try (Guide guide = new Guide("docs/lambda/guides/soak.md", directory)) {
            guide.freePorts(9000).run(2);
        }
    }
}
