package io.berth.templates.serverless;

import io.berth.document.DocumentException;
import io.berth.document.Documents;
import io.berth.document.Node;
import io.berth.document.Position;
import java.nio.file.Path;
import java.util.List;

/** Translates one function's schedules, and its events from queues and topics. */
final class Triggers {
    private static final String MAPPING = "AWS::Lambda::EventSourceMapping";

    private final ServiceFunction function;
    private final GeneratedStack stack;
    private int schedules;

    Triggers(final ServiceFunction function) {
        this.function = function;
        stack = function.service().stack();
    }

    void schedule(final Section event) {
        final Section schedule = event.settings("schedule");
        final Node rate =
                event.get("schedule").isScalar() ? event.get("schedule") : schedule.get("rate");
        final List<Node> rates = Nodes.oneOrMany(rate);
        if (rates.isEmpty()) {
            throw rate.mustBe("an expression such as rate(5 minutes) or cron(0 9 * * ? *)");
        }
        if (rates.size() > 1 && !schedule.get("name").isAbsent()) {
            throw schedule.get("name").error("a schedule with several rates cannot have a name");
        }
        final String method = schedule.needed("method").text("eventBus");
        if (!method.equals("eventBus") && !method.equals("scheduler")) {
            throw schedule.get("method").mustBe("eventBus or scheduler");
        }
        final boolean isScheduler = method.equals("scheduler");
        if (!isScheduler && !schedule.get("timezone").isAbsent()) {
            throw schedule.get("timezone").error("a timezone needs 'method: scheduler'");
        }
        for (final Node expression : rates) {
            addSchedule(schedule, expression, isScheduler);
        }
    }

    private void addSchedule(
            final Section schedule, final Node expression, final boolean isScheduler) {
        final Position position = expression.position();
        final Node target =
                Nodes.map(
                        position,
                        "Arn",
                        function.target(position),
                        "Input",
                        input(schedule.get("input")));
        stack.add(
                position,
                function.id(
                        (isScheduler ? "SchedulerSchedule" : "EventsRuleSchedule") + ++schedules),
                isScheduler ? "AWS::Scheduler::Schedule" : "AWS::Events::Rule",
                "Name",
                schedule.get("name"),
                "Description",
                schedule.get("description"),
                "ScheduleExpression",
                expression,
                "ScheduleExpressionTimezone",
                schedule.get("timezone"),
                "State",
                schedule.needed("enabled").bool(true) ? "ENABLED" : "DISABLED",
                isScheduler ? "Target" : "Targets",
                isScheduler ? target : List.of(target));
    }

    /** The framework sends a map as JSON, after it has parsed the JSON text of its {@code body}. */
    private Node input(final Node input) {
        if (!input.isMap() && !input.isList() || Nodes.isIntrinsic(input)) {
            return input;
        }
        final Node body = input.has("body") ? input.get("body") : input;
        return json(body.isScalar() ? input.with("body", parsed(body)) : input);
    }

    private static Node parsed(final Node body) {
        try {
            return Documents.parse(Path.of("body.json"), body.text());
        } catch (final DocumentException ex) {
            throw body.mustBe("JSON text");
        }
    }

    /** Returns a value as JSON text, in which intrinsic functions are evaluated. */
    private static Node json(final Node value) {
        return Nodes.wrapped("Fn::ToJsonString", value);
    }

    void sqs(final Section event) {
        final Node written = event.get("sqs");
        final boolean isShort = written.isScalar() || Nodes.isIntrinsic(written);
        final Section sqs = event.child("sqs", isShort ? Nodes.wrapped("arn", written) : written);
        final Node arn = sqs.get("arn");
        if (arn.isAbsent()) {
            throw arn.mustBe("the ARN of a queue");
        }
        final Node response = sqs.get("functionResponseType");
        stack.add(
                sqs.position(),
                stack.free(
                        function.id("EventSourceMappingSQS" + Service.idOfText(nameOfQueue(arn)))),
                MAPPING,
                "FunctionName",
                function.target(sqs.position()),
                "EventSourceArn",
                arn,
                "BatchSize",
                sqs.get("batchSize"),
                "MaximumBatchingWindowInSeconds",
                sqs.get("maximumBatchingWindow"),
                "Enabled",
                sqs.get("enabled"),
                "FunctionResponseTypes",
                response.isAbsent() ? null : List.of(response),
                "ScalingConfig",
                Nodes.wrapped("MaximumConcurrency", sqs.get("maximumConcurrency")),
                "FilterCriteria",
                filters(sqs));
    }

    private static String nameOfQueue(final Node arn) {
        if (arn.isScalar()) {
            return arn.text().substring(arn.text().lastIndexOf(':') + 1);
        }
        final Node argument = arn.entries().values().stream().findFirst().orElse(arn);
        final Node first =
                argument.isList() && !argument.items().isEmpty()
                        ? argument.items().get(0)
                        : argument;
        return first.isScalar() ? first.text() : "";
    }

    /** The framework writes each pattern as JSON without evaluating it, so a null stays in it. */
    private static Node filters(final Section source) {
        final List<Node> filters =
                source.needed("filterPatterns").items().stream()
                        .map(
                                pattern ->
                                        Nodes.wrapped(
                                                "Pattern",
                                                Node.text(pattern.position(), pattern.toString())))
                        .toList();
        return filters.isEmpty()
                ? null
                : Nodes.map(source.get("filterPatterns").position(), "Filters", filters);
    }

    void kafka(final Section event) {
        final Section kafka = event.section("kafka");
        final Position position = kafka.position();
        final Node topic = kafka.get("topic");
        if (topic.isAbsent()) {
            throw topic.mustBe("the name of a topic");
        }
        kafka.note(
                "accessConfigurations", "Berth takes a broker's credentials from 'berth brokers'");
        stack.add(
                position,
                stack.free(
                        function.id(
                                "EventSourceMappingKafka"
                                        + Service.idOfText(topic.isScalar() ? topic.text() : ""))),
                MAPPING,
                "FunctionName",
                function.target(position),
                "SelfManagedEventSource",
                Nodes.map(
                        position,
                        "Endpoints",
                        Nodes.map(
                                position, "KafkaBootstrapServers", kafka.get("bootstrapServers"))),
                "Topics",
                List.of(topic),
                "StartingPosition",
                Nodes.or(kafka.get("startingPosition"), "TRIM_HORIZON"),
                "StartingPositionTimestamp",
                kafka.get("startingPositionTimestamp"),
                "SelfManagedKafkaEventSourceConfig",
                Nodes.wrapped("ConsumerGroupId", kafka.get("consumerGroupId")),
                "BatchSize",
                kafka.get("batchSize"),
                "MaximumBatchingWindowInSeconds",
                kafka.get("maximumBatchingWindow"),
                "Enabled",
                kafka.get("enabled"),
                "FilterCriteria",
                filters(kafka));
    }
}
