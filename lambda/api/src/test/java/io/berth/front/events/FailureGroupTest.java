package io.berth.front.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.events.EventInfo;
import io.berth.events.EventState;
import io.berth.events.Target;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FailureGroupTest {
    private static final String EXHAUSTED = "RetriesExhausted";

    @Test
    void shouldGroupErrorsThatDifferOnlyInIdsTimesAndDurations() {
        final String newest =
                "2026-03-01T10:00:09.5Z " + UUID.randomUUID() + " timed out after 3.01 seconds";
        final List<FailureGroup> groups =
                FailureGroup.of(
                        List.of(
                                failed(
                                        1,
                                        "mail",
                                        EXHAUSTED,
                                        "2026-02-28T23:59:59.123Z "
                                                + UUID.randomUUID()
                                                + " timed out after 3.00 seconds"),
                                failed(2, "mail", EXHAUSTED, newest),
                                failed(3, "mail", EXHAUSTED, "KeyError")));

        assertEquals(
                List.of(newest, "KeyError"), groups.stream().map(FailureGroup::error).toList());
        assertEquals(
                List.of(2L, 1L),
                groups.get(0).events().stream().map(FailureGroup.Member::failedAtMs).toList());
    }

    @Test
    void shouldKeepOtherTargetsConditionsAndMessagesApart() {
        final List<EventInfo> events =
                List.of(
                        failed(1, "mail", EXHAUSTED, "status 500"),
                        failed(2, "mail", EXHAUSTED, "status 404"),
                        failed(3, "mail:2", EXHAUSTED, "status 500"),
                        failed(4, "mail", "EventAgeExceeded", "status 500"));

        assertEquals(4, FailureGroup.of(events).size());
    }

    private static EventInfo failed(
            final long atMs, final String function, final String condition, final String error) {
        return new EventInfo(
                UUID.randomUUID(),
                Target.of("shop", function),
                EventState.FAILED,
                1,
                0,
                0,
                atMs,
                0,
                condition,
                error,
                2);
    }
}
