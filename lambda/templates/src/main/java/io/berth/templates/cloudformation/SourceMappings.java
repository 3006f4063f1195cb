package io.berth.templates.cloudformation;

import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.Target;
import io.berth.templates.MappingSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Reads the event source mappings for SQS and self-managed Kafka. */
final class SourceMappings {
    private final Stack stack;
    private final List<MappingSpec> mappings = new ArrayList<>();

    SourceMappings(final Stack stack) {
        this.stack = stack;
    }

    void readEvent(final SamEvent event) {
        final Property properties = event.properties();
        if (event.type().equals("SQS")) {
            addQueue(event.entry(), event.callee(), properties.get("Queue"));
        } else {
            addTopic(
                    event.entry(),
                    event.id(),
                    event.callee(),
                    properties.get("KafkaBootstrapServers"),
                    properties.get("ConsumerGroupId"));
        }
    }

    void readResources() {
        for (final Resource mapping : stack.all("AWS::Lambda::EventSourceMapping")) {
            final Callee callee = Callee.of(stack, mapping.get("FunctionName"));
            final Property kafka = mapping.get("SelfManagedEventSource");
            mapping.claim();
            if (!callee.exists()) {
                mapping.leaveOut(callee.obstacle());
            } else if (kafka.isPresent()) {
                addTopic(
                        mapping.entry(),
                        mapping.id(),
                        callee,
                        kafka.get("Endpoints").get("KafkaBootstrapServers"),
                        mapping.get("SelfManagedKafkaEventSourceConfig").get("ConsumerGroupId"));
            } else {
                addQueue(mapping.entry(), callee, mapping.get("EventSourceArn"));
            }
        }
    }

    private void addQueue(final Property entry, final Callee callee, final Property queue) {
        final Value arn = queue.use();
        final String service = Callee.serviceOf(stack, arn);
        if (service.isEmpty() || service.equals("sqs")) {
            add(entry, callee, Mapping.Source.ofQueue(Callee.queueArn(stack, arn)));
        } else {
            entry.leaveOut(
                    "the function loses this trigger: its source is "
                            + service
                            + ", but Berth polls only SQS and self-managed Kafka",
                    true);
        }
    }

    private void addTopic(
            final Property entry,
            final String id,
            final Callee callee,
            final Property servers,
            final Property group) {
        final Property properties = entry.get("Properties");
        final List<Property> topics = properties.get("Topics").items();
        if (topics.size() != 1 && !properties.get("Topics").isUndecided()) {
            throw properties.get("Topics").error("Topics must name exactly one topic");
        }
        final String address = String.join(",", servers.texts());
        if (!servers.isPresent()) {
            throw servers.selected().mustBe("a list of HOST:PORT");
        }
        final long startMs =
                switch (properties
                        .get("StartingPosition")
                        .oneOf("LATEST", "TRIM_HORIZON", "AT_TIMESTAMP")) {
                    case "LATEST" -> Mapping.Source.LATEST;
                    case "TRIM_HORIZON" -> Mapping.Source.OLDEST;
                    default -> millisOf(properties.get("StartingPositionTimestamp").use());
                };
        add(
                entry,
                callee,
                entry.checked(
                        () ->
                                new Mapping.Source(
                                        Broker.Kind.KAFKA,
                                        address.isEmpty() ? Callee.UNKNOWN : address,
                                        topics.isEmpty() ? Callee.UNKNOWN : topics.get(0).text(),
                                        group.text(stack.defaultName(id)),
                                        startMs)));
    }

    private static long millisOf(final Value seconds) {
        if (seconds.isKnown() && !seconds.textOrEmpty().matches("\\d{1,11}(?:\\.\\d+)?")) {
            throw seconds.node().mustBe("a number of seconds since 1970");
        }
        return seconds.isKnown()
                ? Math.round(Double.parseDouble(seconds.textOrEmpty()) * 1_000)
                : 0;
    }

    private void add(final Property entry, final Callee callee, final Mapping.Source source) {
        final Property properties = entry.get("Properties");
        final Target target = callee.target(stack);
        final List<String> filters;
        try {
            filters = filters(properties.get("FilterCriteria"));
            new Mapping(
                            new UUID(0, 0),
                            target,
                            source,
                            Mapping.Batching.of(source.kind()),
                            true,
                            "",
                            0)
                    .withFilters(filters)
                    .checkFilters(Mapping.FILTER_LEVEL);
        } catch (final IllegalArgumentException invalid) {
            entry.refuse(invalid.getMessage());
            return;
        }
        final Mapping.Batching batching = batching(properties, source.kind());
        if (properties.get("MaximumBatchingWindowInSeconds").peek().isKnown()) {
            // Only a whole mapping checks that its batches suit its source.
            entry.checked(() -> new Mapping(new UUID(0, 0), target, source, batching, true, "", 0));
        }
        mappings.add(
                new MappingSpec(
                        entry.position(),
                        target,
                        source,
                        batching,
                        properties.get("Enabled").bool(true),
                        filters));
    }

    /** Returns the known patterns. A plan that lacks a value is not deployed. */
    private static List<String> filters(final Property criteria) {
        final List<String> patterns = new ArrayList<>();
        if (!criteria.isPresent()) {
            return patterns;
        }
        for (final Property filter : criteria.get("Filters").items()) {
            final Value pattern = filter.get("Pattern").use();
            if (pattern.isKnown() && !filter.isUndecided()) {
                patterns.add(pattern.node().isScalar() ? pattern.node().text() : "");
            }
        }
        if (patterns.contains("") || !criteria.unused().isEmpty()) {
            throw new IllegalArgumentException(
                    "FilterCriteria must have a list of Filters, each with JSON text as its Pattern");
        }
        return patterns;
    }

    private static Mapping.Batching batching(final Property properties, final Broker.Kind kind) {
        final Mapping.Batching usual = Mapping.Batching.of(kind);
        final boolean isKafka = kind == Broker.Kind.KAFKA;
        final int none = Mapping.UNLIMITED;
        final int windowS =
                properties
                        .get("MaximumBatchingWindowInSeconds")
                        .integer(none, 0, Mapping.Batching.MAX_WINDOW_S);
        return properties.checked(
                () ->
                        new Mapping.Batching(
                                properties
                                        .get("BatchSize")
                                        .integer(usual.size(), 1, Mapping.Batching.MAX_SIZE),
                                windowS == none ? usual.windowMs() : windowS * 1_000,
                                properties
                                        .get("FunctionResponseTypes")
                                        .texts()
                                        .contains("ReportBatchItemFailures"),
                                properties
                                        .get("ScalingConfig")
                                        .get("MaximumConcurrency")
                                        .known()
                                        .integer(none),
                                isKafka
                                        ? properties
                                                .get("MaximumRetryAttempts")
                                                .known()
                                                .integer(none)
                                        : none,
                                isKafka
                                        ? properties
                                                .get("MaximumRecordAgeInSeconds")
                                                .known()
                                                .integer(none)
                                        : none));
    }

    List<MappingSpec> all() {
        return List.copyOf(mappings);
    }
}
