package io.berth.front.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.Target;
import io.berth.front.control.Input;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.json.Json;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleJsonTest {
    private static final Caller CALLER = new Caller("shop", "eu-west-1", "");
    private static final String FULL =
            """
            {"ScheduleExpression": "rate(1 day)", "ScheduleExpressionTimezone": "Asia/Tokyo",
             "GroupName": "g", "Description": "d", "State": "DISABLED", "ActionAfterCompletion": "DELETE",
             "StartDate": 1900000000.25, "EndDate": 2000000000.0,
             "FlexibleTimeWindow": {"Mode": "FLEXIBLE", "MaximumWindowInMinutes": 5},
             "Target": {"Arn": "arn:aws:lambda:us-west-2:123456789012:function:f:live", "RoleArn": "r",
                        "Input": "[1]", "RetryPolicy": {"MaximumRetryAttempts": 9, "MaximumEventAgeInSeconds": 60}}}
            """;

    private static Schedule read(final String json) throws IOException {
        return ScheduleJson.read(CALLER, "s", new Input(Json.MAPPER.readTree(json)), "id");
    }

    private static ObjectNode show(final Schedule schedule) throws IOException {
        final ScheduleInfo info = new ScheduleInfo(schedule, 1, 1_000, 2_000, 0, 0, 0, 0);
        return (ObjectNode) Json.MAPPER.readTree(Json.bytes(ScheduleJson.show(CALLER, info)));
    }

    private static Schedule scheduleOf(final String function, final String document) {
        return new Schedule(
                "g",
                "s",
                new Target("shop", function, "live", "eu-west-1"),
                "rate(1 day)",
                "Asia/Tokyo",
                1_900_000_000_250L,
                2_000_000_000_000L,
                false,
                "[1]",
                true,
                "id",
                document);
    }

    @Test
    void shouldReturnEveryFieldAsItWasSent() throws IOException {
        final Schedule schedule = read(FULL);
        assertEquals(scheduleOf("f", schedule.document()), schedule);
        assertEquals(
                ((ObjectNode) Json.MAPPER.readTree(FULL))
                        .put("Name", "s")
                        .put("Arn", "arn:aws:scheduler:eu-west-1:000000000000:schedule/g/s")
                        .put("CreationDate", 1.0)
                        .put("LastModificationDate", 2.0),
                show(schedule));
    }

    @Test
    void shouldShowTheTargetThatAnotherClientHasSet() throws IOException {
        for (final String document : List.of("", "no JSON", read(FULL).document())) {
            assertEquals(
                    "arn:aws:lambda:eu-west-1:000000000000:function:other:live",
                    show(scheduleOf("other", document)).at("/Target/Arn").asText());
        }
    }

    @ParameterizedTest
    @CsvSource({
        ":lambda:, :sqs:, only functions",
        "[1], [1, valid JSON",
        "2000000000.0, 0, before the StartDate",
        "2000000000.0, true, number of seconds",
        "Description, KmsKeyArn, KmsKeyArn is not supported",
        "RetryPolicy, DeadLetterConfig, DeadLetterConfig is not supported",
        "MaximumWindowInMinutes, Other, maximumWindowInMinutes",
        "DISABLED, OFF, enum value"
    })
    void shouldSayWhyItRefusesAField(final String from, final String to, final String cause) {
        final LambdaError error =
                assertThrows(LambdaError.class, () -> read(FULL.replace(from, to)));
        assertTrue(error.getMessage().contains(cause), error.getMessage());
    }
}
