package io.berth.proof.command;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.concurrent.Await;
import io.berth.proof.balance.Host;
import io.berth.proof.balance.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BenchBalanceCommandTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--only=mix,ngnix | --only: there is no part 'ngnix'; choose haproxy, nginx, separate, other-host, bursts, long-calls, mix, unequal, front-ends or open-loop",
                "--rounds=0       | --rounds is 1 to 100",
                "--turn=1500ms    | --turn must be whole seconds from 1s to 60s",
            })
    void shouldTellInOneLineWhatIsWrong(final String options, final String line) {
        BERTH.run("bench balance " + options).failsWith(2, "berth: " + line);
    }

    /** The other parts take minutes, and use the same testbed, rounds and report. */
    @Test
    @Tag("long")
    @Tag("release")
    @Timeout(600)
    void shouldReportEachCaseAndLeaveNoProcess(@TempDir final Path directory) throws IOException {
        final Optional<String> obstacle = Host.local().obstacle(List.of(Part.values()));
        assumeTrue(obstacle.isEmpty(), obstacle::get);
        final List<ProcessHandle> before = ProcessHandle.current().descendants().toList();
        final Path json = directory.resolve("report.json");

        final String out =
                BERTH.ok(
                        "bench balance --only=other-host,bursts,front-ends --rounds=1 --turn=1s --json="
                                + json);

        final Map<String, Integer> cases = new TreeMap<>();
        for (final JsonNode target : new ObjectMapper().readTree(json.toFile()).get("targets")) {
            cases.merge(target.get("part").asText(), 1, Integer::sum);
            assertTrue(
                    target.get("met").isBoolean() && target.get("reference").asDouble() > 0,
                    target::toString);
            assertHas(out, target.get("name").asText());
        }
        assertEquals(Map.of("other-host", 2, "bursts", 2, "front-ends", 3), cases);
        assertTrue(
                Await.until(
                        Duration.ofSeconds(30),
                        () -> ProcessHandle.current().descendants().allMatch(before::contains)),
                () ->
                        "processes are left: "
                                + ProcessHandle.current()
                                        .descendants()
                                        .map(ProcessHandle::info)
                                        .toList());
    }
}
