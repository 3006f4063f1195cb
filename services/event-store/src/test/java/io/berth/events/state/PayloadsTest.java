package io.berth.events.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.events.Schedule;
import io.berth.events.Target;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PayloadsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "<aws.scheduler.scheduled-time>",
                "\\u003caws.scheduler.scheduled-time\\u003e"
            })
    void shouldFillInAnAttributeHoweverItsBracketsAreEncoded(final String attribute) {
        final Schedule schedule =
                new Schedule(
                        "default",
                        "tick",
                        Target.of("shop", "cart"),
                        "rate(1 minute)",
                        "UTC",
                        0,
                        0,
                        true,
                        "[\"" + attribute + "\"]",
                        false,
                        "token",
                        "");

        assertEquals(
                "[\"1970-01-01T00:01:00Z\"]",
                new String(Payloads.scheduled(schedule, new UUID(0, 1), 60_000), UTF_8));
    }

    @Test
    void shouldMarkWhereALongErrorIsCutAndKeepItsCharactersWhole() {
        final RunResult brief = RunResult.of(RunResult.Kind.ERROR, "é".repeat(500)).brief();

        assertEquals("é".repeat(126) + "...", new String(brief.brief().body(), UTF_8));
    }
}
