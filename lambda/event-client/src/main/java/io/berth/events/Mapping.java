package io.berth.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.events.filter.RecordFilter;
import io.berth.events.wire.Ranges;
import io.berth.events.wire.Since;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * An event source mapping, which calls a function with batches from a queue or a topic. It belongs
 * to the tenant of its target.
 *
 * @param document what a front end stores for its API. The store does not read it.
 * @param filters event patterns in JSON. If there are any, the function gets only the records that
 *     match one.
 * @param level {@link #FILTER_LEVEL}, or 0 if it was saved below that feature level. Such a mapping
 *     has no filters and stops no recursive loops. As an update, it leaves both unchanged.
 */
public record Mapping(
        UUID id,
        Target target,
        Source source,
        Batching batching,
        boolean enabled,
        String document,
        long modifiedAtMs,
        @Since(4) List<String> filters,
        @Since(4) int level) {
    /** The first feature level with filters and the detection of loops. */
    public static final int FILTER_LEVEL = 4;

    public static final int MAX_PER_TENANT = 200;
    public static final int MAX_MAPPINGS = 500;

    /** Stands for no limit on concurrency, retries or age. */
    public static final int UNLIMITED = -1;

    private static final int MAX_DOCUMENT = 32 << 10;
    private static final int MAX_FILTERS = 10;
    private static final int MAX_PATTERN = 4_096;
    private static final int MAX_FILTER_BYTES = 5 * MAX_PATTERN;

    /**
     * Where the records come from, which no update can change.
     *
     * @param address the queue's ARN, or Kafka's bootstrap servers, separated by commas.
     * @param topic empty for SQS.
     * @param group Kafka's consumer group; empty for SQS.
     * @param startMs where a group without offsets starts: {@link #OLDEST}, {@link #LATEST}, or a
     *     time in milliseconds since 1970.
     */
    public record Source(
            Broker.Kind kind, String address, String topic, String group, long startMs) {
        public static final long OLDEST = 0;
        public static final long LATEST = -1;

        public Source {
            final boolean isKafka = Objects.requireNonNull(kind, "kind") == Broker.Kind.KAFKA;
            Ranges.within("the length of the source's address", address.length(), 1, 3_000);
            Ranges.name("topic", topic, isKafka ? 1 : 0);
            Ranges.name("consumer group", group, isKafka ? 1 : 0);
            Ranges.within("the starting position", startMs, LATEST, Long.MAX_VALUE);
            if (!isKafka && QueueArn.parse(address).isEmpty()) {
                throw new IllegalArgumentException(
                        "the queue must be given as an ARN such as arn:aws:sqs:us-east-1:000000000000:NAME");
            }
        }

        /** Returns the source for a queue's ARN. */
        public static Source ofQueue(final String arn) {
            return new Source(Broker.Kind.SQS, arn, "", "", OLDEST);
        }

        /** Returns the queue of an SQS source. */
        public QueueArn queue() {
            return QueueArn.parse(address).orElseThrow();
        }
    }

    /**
     * How records are gathered, and what happens to those that fail.
     *
     * @param size the most records in a batch.
     * @param windowMs how long a batch waits to fill.
     * @param reportsFailures whether the function's response lists {@code batchItemFailures}.
     * @param maxConcurrency the most batches that run at once.
     * @param maxRetries for Kafka, the retries after which a record is given up.
     * @param maxAgeS for Kafka, the age at which a record is given up.
     */
    public record Batching(
            int size,
            int windowMs,
            boolean reportsFailures,
            int maxConcurrency,
            int maxRetries,
            int maxAgeS) {
        public static final int MAX_SIZE = 10_000;
        public static final int MAX_WINDOW_S = 300;
        public static final int MAX_CONCURRENCY = 1_000;
        public static final int MAX_RETRIES = 10_000;
        public static final int MAX_AGE_S = 604_800;

        public Batching {
            Ranges.within("the batch size", size, 1, MAX_SIZE);
            Ranges.within("the batching window in ms", windowMs, 0, MAX_WINDOW_S * 1_000);
            if (maxConcurrency != UNLIMITED) {
                Ranges.within("the maximum concurrency", maxConcurrency, 1, MAX_CONCURRENCY);
            }
            Ranges.within("the number of retries", maxRetries, UNLIMITED, MAX_RETRIES);
            if (maxAgeS != UNLIMITED) {
                Ranges.within("the maximum age of a record in seconds", maxAgeS, 1, MAX_AGE_S);
            }
        }

        /** Returns Lambda's defaults. */
        public static Batching of(final Broker.Kind kind) {
            return kind == Broker.Kind.SQS
                    ? new Batching(10, 0, false, UNLIMITED, UNLIMITED, UNLIMITED)
                    : new Batching(100, 500, false, UNLIMITED, UNLIMITED, UNLIMITED);
        }
    }

    public Mapping {
        Objects.requireNonNull(id, "id");
        filters = List.copyOf(filters);
        Ranges.within(
                "the number of filters", filters.size(), 0, level < FILTER_LEVEL ? 0 : MAX_FILTERS);
        filters.forEach(
                pattern ->
                        Ranges.within(
                                "the length of a filter pattern",
                                pattern.length(),
                                1,
                                MAX_PATTERN));
        Ranges.within(
                "the size of all filter patterns in bytes",
                String.join("", filters).getBytes(UTF_8).length,
                0,
                MAX_FILTER_BYTES);
        Ranges.within(
                "the length of the tags and other settings", document.length(), 0, MAX_DOCUMENT);
        if (target.isQueue()) {
            throw new IllegalArgumentException("the target of a mapping must be a function");
        }
        // The two messages are Lambda's.
        if (source.kind() == Broker.Kind.SQS && batching.size > 10) {
            if (source.queue().isFifo()) {
                throw new IllegalArgumentException(
                        "Batch size cannot be greater than 10 for FIFO queues");
            }
            if (batching.windowMs == 0) {
                throw new IllegalArgumentException(
                        "Maximum batch window in seconds must be greater than 0 if maximum batch size is greater than 10");
            }
        }
    }

    /** Creates a mapping of level 0; see {@link #withFilters}. */
    public Mapping(
            final UUID id,
            final Target target,
            final Source source,
            final Batching batching,
            final boolean enabled,
            final String document,
            final long modifiedAtMs) {
        this(id, target, source, batching, enabled, document, modifiedAtMs, List.of(), 0);
    }

    /**
     * Returns whether both mappings would give one function the same records, or share Kafka's
     * offsets.
     */
    public boolean conflictsWith(final Mapping other) {
        final boolean isSameSource =
                source.kind == other.source.kind
                        && source.topic.equals(other.source.topic)
                        && Broker.sharesServer(source.address, other.source.address);
        return isSameSource
                && !id.equals(other.id)
                && (target.qualifiedName().equals(other.target.qualifiedName())
                        || !source.group.isEmpty() && source.group.equals(other.source.group));
    }

    public Mapping withDocument(final String other) {
        return new Mapping(
                id, target, source, batching, enabled, other, modifiedAtMs, filters, level);
    }

    /** Returns the mapping at {@link #FILTER_LEVEL} with these patterns, which may be none. */
    public Mapping withFilters(final List<String> patterns) {
        return new Mapping(
                id,
                target,
                source,
                batching,
                enabled,
                document,
                modifiedAtMs,
                patterns,
                FILTER_LEVEL);
    }

    /** Returns whether it follows the lineage of messages, which only a queue has. */
    public boolean detectsLoops() {
        return source.kind == Broker.Kind.SQS && level >= FILTER_LEVEL;
    }

    /**
     * Throws {@link IllegalArgumentException} if a pattern is invalid, or a store at this feature
     * level cannot keep it.
     */
    public void checkFilters(final int storeLevel) {
        new RecordFilter(filters);
        if (!filters.isEmpty() && storeLevel < FILTER_LEVEL) {
            throw new IllegalArgumentException(
                    "filters need feature level 4: an operator must upgrade all event store members and run 'berth policy set --feature-level 4'");
        }
    }
}
