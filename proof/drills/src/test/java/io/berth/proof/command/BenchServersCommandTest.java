package io.berth.proof.command;

import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.testing.Program;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks what does not depend on the host's speed. */
@Tag("long")
@Tag("release")
@Timeout(400)
class BenchServersCommandTest {
    private static void assertReports(final String part, final String... lines) {
        final String report = BERTH.run("bench servers --duration 20s " + part).text();
        for (final String line : lines) {
            assertTrue(
                    report.lines().anyMatch(one -> one.matches(line)),
                    line + " is missing in\n" + report);
        }
    }

    @Test
    void shouldNeverGiveAServerTwoRequests() {
        Program.require("haproxy");
        assertReports(
                "queue",
                "the whole run, requests that met a busy server .* 0 +met",
                "20 to 500 ms, failed requests: Berth .* met",
                "a killed leader, failed requests: Berth .* met",
                "20 to 500 ms, p99: Berth to six HAProxy instances .* ms\\).*",
                "2 to 50 ms, p99: Berth to a single HAProxy .* ms\\).*");
    }

    @Test
    void shouldCompareWithHaproxyAndNginx() {
        Stream.of("haproxy", "nginx", "wrk").forEach(Program::require);
        assertReports(
                "wire",
                "calls/s: Berth to HAProxy +at least 0.85 +\\d.*",
                "calls/s: Berth to nginx +at least 0.85 +\\d.*");
    }

    @Test
    void shouldMoveFewKeys() {
        Program.require("node");
        assertReports(
                "keys",
                "failed calls .* met",
                "share of keys that a killed leader moves .* met",
                "share of keys that an added sandbox moves .* met");
    }

    @Test
    void shouldHoldTheLimitsOfTeams() {
        Program.require("haproxy");
        assertReports(
                "teams",
                "most requests of a limited team: Berth .* 2 +met",
                "most requests at a server: Berth .* 2 +met",
                "failed requests: Berth .* met",
                "interactive wait, p99: Berth to six .* ms\\).*");
    }

    @Test
    void shouldKeepConversationsOnTheirServers() {
        Program.require("haproxy");
        assertReports(
                "prefixes",
                "cached tokens to a perfect assignment: Berth .* met",
                "failed requests: Berth .* met",
                "failed requests: three HAProxy instances .* met");
    }

    @Test
    void shouldCompareRoutingByModelWithPassingThrough() {
        Stream.of("haproxy", "nginx", "wrk").forEach(Program::require);
        assertReports("models", "CPU time, routed to passed through: Berth +at most 1.30 +\\d.*");
    }
}
