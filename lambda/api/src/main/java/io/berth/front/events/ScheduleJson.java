package io.berth.front.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.Arn;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.Target;
import io.berth.front.control.Input;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.front.http.NameParser;
import io.berth.json.Json;
import java.io.IOException;
import java.util.Objects;

/**
 * Converts schedules from and to EventBridge Scheduler's JSON. Fields without an effect are kept in
 * {@link Schedule#document}, so that deployment tools read back what they have sent.
 */
final class ScheduleJson {
    static final String ENABLED = "ENABLED";
    static final String DISABLED = "DISABLED";

    private static final String TARGET = "Target";
    private static final String ARN = "Arn";
    private static final String ROLE = "RoleArn";
    private static final String WINDOW = "FlexibleTimeWindow";
    private static final String WINDOW_MINUTES = "MaximumWindowInMinutes";
    private static final String EXPRESSION = "ScheduleExpression";
    private static final String ZONE = "ScheduleExpressionTimezone";
    private static final String ACTION = "ActionAfterCompletion";
    private static final String RETRY_POLICY = "RetryPolicy";
    private static final String RETRIES = "MaximumRetryAttempts";
    private static final String AGE = "MaximumEventAgeInSeconds";
    private static final int MAX_RETRIES = 185;
    private static final int MAX_AGE_S = 86_400;
    private static final int MAX_ARN = 1_600;

    /** The function that the document's ARN names. {@code berth} can change the target later. */
    private static final String ARN_OF = "ArnOf";

    private ScheduleJson() {}

    /** Reads the body of CreateSchedule or UpdateSchedule. The store checks the expression. */
    static Schedule read(
            final Caller caller, final String name, final Input input, final String requestId) {
        input.require(EXPRESSION, WINDOW, TARGET).refuse("KmsKeyArn");
        final Input target = input.object(TARGET).require(ARN, ROLE);
        final Target function = functionOf(caller, target);
        final long startMs = ApiValues.timeOf(input, "StartDate");
        final long endMs = ApiValues.timeOf(input, "EndDate");
        if (endMs != 0 && endMs < startMs) {
            throw LambdaError.invalidParameter("The EndDate must not be before the StartDate.");
        }
        return new Schedule(
                Objects.toString(input.text("GroupName", 64), Schedule.DEFAULT_GROUP),
                name,
                function,
                input.text(EXPRESSION, 256),
                Objects.toString(input.text(ZONE, 50), "UTC"),
                startMs,
                endMs,
                !DISABLED.equals(input.choice("State", ENABLED, DISABLED)),
                payloadOf(target),
                "DELETE".equals(input.choice(ACTION, "NONE", "DELETE")),
                Objects.toString(input.text("ClientToken", 64), requestId),
                documentOf(input, target).put(ARN_OF, function.qualifiedName()).toString());
    }

    private static Target functionOf(final Caller caller, final Input target) {
        final String arn = target.text(ARN, MAX_ARN);
        if (!ApiValues.isFunctionArn(arn)) {
            throw LambdaError.invalidParameter(
                    "Berth supports only functions as targets: use an ARN such as "
                            + ApiValues.arnOf(caller, "NAME")
                            + ".");
        }
        target.refuse(
                "DeadLetterConfig",
                "EcsParameters",
                "EventBridgeParameters",
                "KinesisParameters",
                "SageMakerPipelineParameters",
                "SqsParameters");
        return ApiValues.targetOf(NameParser.parse(caller, arn, null));
    }

    private static String payloadOf(final Input target) {
        final String payload = Objects.toString(target.text("Input", Integer.MAX_VALUE), "");
        try {
            return Json.skim(payload.getBytes(UTF_8)) == null ? "" : payload;
        } catch (final IOException notJson) {
            throw LambdaError.invalidParameter("The Input of a function must be valid JSON.");
        }
    }

    /** Returns the document of a schedule that {@code berth} has created. */
    private static ObjectNode defaults() {
        final ObjectNode document = Json.object();
        document.putObject(WINDOW).put("Mode", "OFF");
        document.putObject(TARGET)
                .put(ROLE, Arn.of("iam", "", "role/unused"))
                .putObject(RETRY_POLICY)
                .put(AGE, MAX_AGE_S)
                .put(RETRIES, MAX_RETRIES);
        return document;
    }

    private static ObjectNode documentOf(final Input input, final Input target) {
        final ObjectNode document = defaults();
        if (input.has("Description")) {
            document.put("Description", input.text("Description", 512));
        }
        final Input window = input.object(WINDOW).require("Mode");
        final String mode = window.choice("Mode", "OFF", "FLEXIBLE");
        if (mode.equals("FLEXIBLE")) {
            window.require(WINDOW_MINUTES);
        }
        copyNumber(window, document.putObject(WINDOW).put("Mode", mode), WINDOW_MINUTES, 1, 1_440);
        final ObjectNode retries =
                document.withObjectProperty(TARGET)
                        .put(ARN, target.text(ARN, MAX_ARN))
                        .put(ROLE, target.text(ROLE, MAX_ARN))
                        .withObjectProperty(RETRY_POLICY);
        copyNumber(target.object(RETRY_POLICY), retries, AGE, 60, MAX_AGE_S);
        copyNumber(target.object(RETRY_POLICY), retries, RETRIES, 0, MAX_RETRIES);
        return document;
    }

    private static void copyNumber(
            final Input from,
            final ObjectNode to,
            final String field,
            final int least,
            final int most) {
        if (from.has(field)) {
            to.put(field, from.number(field, least, most));
        }
    }

    /** A Java client can store any text as the document. */
    private static ObjectNode storedDocument(final Schedule schedule) {
        try {
            final JsonNode stored = Json.MAPPER.readTree(schedule.document());
            return stored.path(TARGET).isObject() ? (ObjectNode) stored : defaults();
        } catch (final IOException notJson) {
            return defaults();
        }
    }

    /** Returns the response of GetSchedule. */
    static ObjectNode show(final Caller caller, final ScheduleInfo info) {
        final Schedule schedule = info.schedule();
        final ObjectNode json = storedDocument(schedule);
        final ObjectNode target = json.withObjectProperty(TARGET);
        final String function = schedule.target().qualifiedName();
        if (!json.path(ARN_OF).asText().equals(function)) {
            target.put(
                    ARN,
                    ApiValues.arnOf(ApiValues.inRegionOf(schedule.target(), caller), function));
        }
        if (!schedule.input().isEmpty()) {
            target.put("Input", schedule.input());
        }
        if (schedule.startMs() != 0) {
            json.put("StartDate", ApiValues.seconds(schedule.startMs()));
        }
        if (schedule.endMs() != 0) {
            json.put("EndDate", ApiValues.seconds(schedule.endMs()));
        }
        return json.put(ARN, schedule.arn())
                .put("Name", schedule.name())
                .put("GroupName", schedule.group())
                .put("State", stateOf(schedule))
                .put("CreationDate", ApiValues.seconds(info.createdAtMs()))
                .put("LastModificationDate", ApiValues.seconds(info.modifiedAtMs()))
                .put(EXPRESSION, schedule.expression())
                .put(ZONE, schedule.zone())
                .put(ACTION, schedule.deletesItself() ? "DELETE" : "NONE")
                .without(ARN_OF);
    }

    /** Returns an item of ListSchedules. */
    static ObjectNode summary(final Caller caller, final ScheduleInfo info) {
        final ObjectNode json = show(caller, info);
        json.withObjectProperty(TARGET).retain(ARN);
        return json.retain(
                ARN, "Name", "GroupName", "State", "CreationDate", "LastModificationDate", TARGET);
    }

    static String stateOf(final Schedule schedule) {
        return schedule.enabled() ? ENABLED : DISABLED;
    }
}
