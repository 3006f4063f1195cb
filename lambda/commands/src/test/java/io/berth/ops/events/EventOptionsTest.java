package io.berth.ops.events;

import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventOptionsTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "invoke f --delay 5s | require --async",
                "invoke f --async --deadline 30s | exclude each other",
                "invoke f --async --delay 366d | at most 365d",
                "events list --state failed | need the name of a function",
                "events cancel | either the IDs",
                "events cancel 1-2-3-4-5 | is not an event ID",
                "events cancel --function f:live | share one queue",
                "events pause | a function or --all",
                "events pause --all --tenant t | covers all tenants",
                "events config f --reset --retries 1 | takes no other settings",
                "events limits --share 0 | --share is 1 to 100",
                "schedules create a+b --function f --expression x | 1 to 64 letters",
                "cluster start --nodes 1 --event-members 2 | must be 0 to 1",
                "cluster start --warm-up 31s | at most 30s",
                "cluster start --start-timeout 2h | from 1s to 1h",
                "cluster resize --nodes 3 --event-members 0 | is 1 to 3"
            })
    void shouldRejectInOneLineBeforeConnecting(final String line, final String cause) {
        assertEquals("", BERTH.run(line, "--dir", directory).failsInOneLine(2, cause).out());
    }
}
