package io.berth.events.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.events.InvokeConfig;
import io.berth.events.NewEvent;
import io.berth.events.RetryPolicy;
import io.berth.events.Schedule;
import io.berth.events.Target;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

    @ParameterizedTest
    @CsvSource({"3,''", "4,{}"})
    void shouldRecordAnEmptyPayloadAsAnEmptyObjectFromLevel4(final int level, final String expected)
            throws IOException {
        final EventMachine machine = new EventMachine(new MemoryStore());
        final Target function = Target.of("shop", "f");
        final int format = LogEntry.formatOf(level);
        final long expiredMs = TimeUnit.HOURS.toMillis(7);
        machine.apply(
                new LogEntry(
                        format,
                        0,
                        0,
                        0,
                        List.of(
                                new Command.PutConfig(
                                        new InvokeConfig(
                                                function, RetryPolicy.DEFAULT, "", "failures", 0)),
                                new Command.Accept(NewEvent.of(function, new byte[0])))));
        machine.apply(
                new LogEntry(format, 0, expiredMs, expiredMs, List.of(new Command.Sweep(10))));

        final Event record =
                machine.view().next(Target.of("shop", "failures"), 1, any -> false).get(0);
        assertEquals(
                expected,
                new ObjectMapper()
                        .readTree(machine.view().payload(record))
                        .path("requestPayload")
                        .toString());
    }
}
