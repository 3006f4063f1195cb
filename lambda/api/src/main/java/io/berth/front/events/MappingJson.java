package io.berth.front.events;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.Arn;
import io.berth.aws.FunctionName;
import io.berth.catalog.StoredFunction;
import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.MappingInfo;
import io.berth.events.QueueArn;
import io.berth.events.Target;
import io.berth.front.control.Input;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.front.http.NameParser;
import io.berth.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Converts event source mappings from and to Lambda's JSON. Tags and fields without an effect are
 * kept in {@link Mapping#document}, so that deployment tools read back what they have sent.
 */
final class MappingJson {
    private static final String FUNCTION = "FunctionName";
    private static final String QUEUE = "EventSourceArn";
    private static final String KAFKA = "SelfManagedEventSource";
    private static final String SERVERS = "KAFKA_BOOTSTRAP_SERVERS";
    private static final String KAFKA_CONFIG = "SelfManagedKafkaEventSourceConfig";
    private static final String GROUP = "ConsumerGroupId";
    private static final String POSITION = "StartingPosition";
    private static final String TIMESTAMP = "StartingPositionTimestamp";
    private static final String ACCESS = "SourceAccessConfigurations";
    private static final String SIZE = "BatchSize";
    private static final String WINDOW = "MaximumBatchingWindowInSeconds";
    private static final String RESPONSES = "FunctionResponseTypes";
    private static final String REPORT = "ReportBatchItemFailures";
    private static final String SCALING = "ScalingConfig";
    private static final String CONCURRENCY = "MaximumConcurrency";
    private static final String RETRIES = "MaximumRetryAttempts";
    private static final String AGE = "MaximumRecordAgeInSeconds";
    private static final String TUMBLING = "TumblingWindowInSeconds";
    private static final String TAGS = "Tags";
    private static final String CRITERIA = "FilterCriteria";
    private static final String FILTERS = "Filters";
    private static final String PATTERN = "Pattern";

    /** In the document: the function as the request named it, which may end in {@code :$LATEST}. */
    private static final String NAMED = "Named";

    private MappingJson() {}

    static Mapping create(final Caller caller, final UUID id, final Input input) {
        final Mapping.Source source = sourceOf(input.require(FUNCTION), id);
        final Mapping defaults =
                new Mapping(
                        id,
                        Target.of(caller.tenant(), FUNCTION),
                        source,
                        Mapping.Batching.of(source.kind()),
                        true,
                        "",
                        0);
        return withTags(
                update(caller, defaults, input),
                tags -> StoredFunction.addTags(tags, input.texts(TAGS)));
    }

    private static Mapping.Source sourceOf(final Input input, final UUID id) {
        final String arn = input.text(QUEUE, 1_000);
        if (arn == null && !input.has(KAFKA)) {
            throw LambdaError.invalidParameter("Unrecognized event source.");
        }
        if (arn != null) {
            if (QueueArn.parse(arn).isEmpty()) {
                throw LambdaError.invalidParameter(
                        "Berth supports only SQS queues and self-managed Kafka as event sources, not "
                                + arn
                                + ".");
            }
            refuseForSource(input, POSITION, "Topics", KAFKA);
            return Mapping.Source.ofQueue(arn);
        }
        final List<String> servers =
                input.object(KAFKA).object("Endpoints").require(SERVERS).list(SERVERS, 10);
        final List<String> topics = input.require("Topics").list("Topics", 1);
        if (servers.isEmpty() || topics.isEmpty()) {
            throw LambdaError.invalidParameter(
                    "A Kafka source needs a bootstrap server and a topic.");
        }
        return new Mapping.Source(
                Broker.Kind.KAFKA,
                String.join(",", servers),
                Input.matching(topics.get(0), "Topics", "[^.]([a-zA-Z0-9\\-_.]{0,248})"),
                Objects.toString(input.object(KAFKA_CONFIG).text(GROUP, 200), id.toString()),
                startOf(input));
    }

    private static long startOf(final Input input) {
        return switch (input.require(POSITION)
                .choice(POSITION, "LATEST", "AT_TIMESTAMP", "TRIM_HORIZON")) {
            case "LATEST" -> Mapping.Source.LATEST;
            case "TRIM_HORIZON" -> Mapping.Source.OLDEST;
            default -> ApiValues.timeOf(input.require(TIMESTAMP), TIMESTAMP);
        };
    }

    private static void refuseForSource(final Input input, final String... fields) {
        for (final String field : fields) {
            if (input.isSet(field)) {
                throw LambdaError.invalidParameter(
                        "Unsupported " + field + " parameter for given event source mapping type.");
            }
        }
    }

    /** Applies the fields that the request contains and leaves the others unchanged. */
    static Mapping update(final Caller caller, final Mapping old, final Input input) {
        if (old.source().kind() == Broker.Kind.SQS) {
            refuseForSource(input, "DestinationConfig", RETRIES, AGE, ACCESS);
        }
        refuseForSource(input, "ParallelizationFactor");
        if (input.json().path(TUMBLING).asInt() != 0) {
            refuseForSource(input, TUMBLING);
        }
        input.refuse(
                "DestinationConfig",
                "BisectBatchOnFunctionError",
                "KMSKeyArn",
                "Queues",
                "DocumentDBEventSourceConfig",
                "AmazonManagedKafkaEventSourceConfig");
        input.object(KAFKA_CONFIG).refuse("SchemaRegistryConfig");
        final ObjectNode document = documentOf(old);
        for (final String field :
                List.of(ACCESS, "MetricsConfig", "ProvisionedPollerConfig", "LoggingConfig")) {
            if (input.isSet(field)) {
                document.set(field, input.json().get(field));
            } else if (input.has(field)) {
                document.remove(field);
            }
        }
        Target target = old.target();
        if (input.has(FUNCTION)) {
            final FunctionName function = NameParser.parse(caller, input.text(FUNCTION, 256), null);
            target = ApiValues.targetOf(function);
            document.put(
                    NAMED,
                    function.qualifier() == null
                            ? function.name()
                            : function.name() + ':' + function.qualifier());
        }
        return new Mapping(
                        old.id(),
                        target,
                        old.source(),
                        batchingOf(input, old.batching()),
                        input.has("Enabled") ? input.isTrue("Enabled") : old.enabled(),
                        document.toString(),
                        System.currentTimeMillis())
                .withFilters(
                        input.has(CRITERIA) ? patternsOf(input.object(CRITERIA)) : old.filters());
    }

    /** Tools send unused filters empty. */
    private static List<String> patternsOf(final Input criteria) {
        final JsonNode filters = criteria.json().path(FILTERS);
        final List<String> patterns =
                filters.valueStream()
                        .map(filter -> new Input(filter).text(PATTERN, Integer.MAX_VALUE))
                        .filter(pattern -> pattern != null && !pattern.isEmpty())
                        .toList();
        final boolean isUsed =
                criteria.json().propertyStream().anyMatch(field -> criteria.isSet(field.getKey()));
        if (isUsed && (!filters.isArray() || patterns.size() < filters.size())) {
            throw LambdaError.invalidParameter(
                    "FilterCriteria must have a list of Filters, each with a Pattern.");
        }
        return patterns;
    }

    private static Mapping.Batching batchingOf(final Input input, final Mapping.Batching old) {
        final Integer windowS = input.number(WINDOW, 0, Mapping.Batching.MAX_WINDOW_S);
        final List<String> responses = input.list(RESPONSES, 1);
        responses.forEach(type -> Input.oneOf(type, RESPONSES, REPORT));
        final Integer concurrency =
                input.object(SCALING).number(CONCURRENCY, 2, Mapping.Batching.MAX_CONCURRENCY);
        return new Mapping.Batching(
                Objects.requireNonNullElse(
                        input.number(SIZE, 1, Mapping.Batching.MAX_SIZE), old.size()),
                windowS == null ? old.windowMs() : windowS * 1_000,
                input.has(RESPONSES) ? !responses.isEmpty() : old.reportsFailures(),
                input.has(SCALING)
                        ? Objects.requireNonNullElse(concurrency, Mapping.UNLIMITED)
                        : old.maxConcurrency(),
                Objects.requireNonNullElse(
                        input.number(RETRIES, Mapping.UNLIMITED, Mapping.Batching.MAX_RETRIES),
                        old.maxRetries()),
                Objects.requireNonNullElse(
                        input.number(AGE, Mapping.UNLIMITED, Mapping.Batching.MAX_AGE_S),
                        old.maxAgeS()));
    }

    /** A Java client can store any text as the document. */
    private static ObjectNode documentOf(final Mapping mapping) {
        try {
            return Json.MAPPER.readTree(mapping.document()) instanceof ObjectNode document
                    ? document
                    : Json.object();
        } catch (final IOException notJson) {
            return Json.object();
        }
    }

    static ObjectNode tagsOf(final Mapping mapping) {
        return documentOf(mapping).get(TAGS) instanceof ObjectNode tags ? tags : Json.object();
    }

    static Mapping withTags(final Mapping mapping, final Consumer<ObjectNode> change) {
        final ObjectNode tags = tagsOf(mapping);
        change.accept(tags);
        return mapping.withDocument(documentOf(mapping).set(TAGS, tags).toString());
    }

    static ObjectNode show(final Caller caller, final MappingInfo info) {
        final Mapping mapping = info.mapping();
        final Mapping.Batching batching = mapping.batching();
        final boolean isSqs = mapping.source().kind() == Broker.Kind.SQS;
        final ObjectNode json = documentOf(mapping);
        final String function = mapping.target().qualifiedName();
        final boolean namesLatest =
                json.path(NAMED).asText().equals(function + ':' + FunctionName.LATEST);
        json.remove(List.of(NAMED, TAGS));
        final Caller regional = ApiValues.inRegionOf(mapping.target(), caller);
        json.put("UUID", mapping.id().toString())
                .put(
                        "FunctionArn",
                        ApiValues.arnOf(
                                regional,
                                namesLatest ? function + ':' + FunctionName.LATEST : function))
                .put(
                        "EventSourceMappingArn",
                        Arn.of("lambda", regional.region(), "event-source-mapping:" + mapping.id()))
                .put(SIZE, batching.size())
                .put("LastModified", ApiValues.seconds(mapping.modifiedAtMs()))
                .put("State", stateOf(info))
                .put("StateTransitionReason", "USER_INITIATED");
        // Kafka's default window of half a second has no value in the API.
        if (batching.windowMs() % 1_000 == 0) {
            json.put(WINDOW, batching.windowMs() / 1_000);
        }
        if (batching.reportsFailures()) {
            json.putArray(RESPONSES).add(REPORT);
        } else if (isSqs) {
            json.putArray(RESPONSES);
        }
        if (batching.maxConcurrency() != Mapping.UNLIMITED) {
            json.putObject(SCALING).put(CONCURRENCY, batching.maxConcurrency());
        }
        for (final String pattern : mapping.filters()) {
            json.withObjectProperty(CRITERIA)
                    .withArrayProperty(FILTERS)
                    .addObject()
                    .put(PATTERN, pattern);
        }
        if (!isSqs || !info.problem().isEmpty()) {
            json.put("LastProcessingResult", info.result());
        }
        return isSqs ? json.put(QUEUE, mapping.source().address()) : showKafka(mapping, json);
    }

    private static String stateOf(final MappingInfo info) {
        if (info.mapping().enabled()) {
            return "Enabled";
        }
        return info.polling() ? "Disabling" : "Disabled";
    }

    private static ObjectNode showKafka(final Mapping mapping, final ObjectNode json) {
        final Mapping.Source source = mapping.source();
        List.of(source.address().split(","))
                .forEach(json.putObject(KAFKA).putObject("Endpoints").putArray(SERVERS)::add);
        json.putArray("Topics").add(source.topic());
        json.putObject(KAFKA_CONFIG).put(GROUP, source.group());
        if (source.startMs() > 0) {
            json.put(POSITION, "AT_TIMESTAMP").put(TIMESTAMP, ApiValues.seconds(source.startMs()));
        } else {
            json.put(
                    POSITION,
                    source.startMs() == Mapping.Source.LATEST ? "LATEST" : "TRIM_HORIZON");
        }
        if (mapping.batching().maxRetries() != Mapping.UNLIMITED) {
            json.put(RETRIES, mapping.batching().maxRetries());
        }
        return mapping.batching().maxAgeS() == Mapping.UNLIMITED
                ? json
                : json.put(AGE, mapping.batching().maxAgeS());
    }
}
