package io.berth.ops.events;

import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.Target;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.DurationConverter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Option;

/** The settings of an event source mapping that can be changed. */
final class MappingOptions {
    @Option(
            names = "--batch-size",
            paramLabel = "N",
            description =
                    "The most records in one call, up to 10000 (initially 10 for SQS and 100 for Kafka).")
    private Integer size;

    @Option(
            names = "--window",
            paramLabel = "DURATION",
            converter = DurationConverter.OfDelay.class,
            description =
                    "How long a batch waits to fill, up to 5m (initially 0s for SQS and 500ms for Kafka).")
    private Duration window;

    @Option(
            names = "--report-failures",
            arity = "1",
            paramLabel = "true|false",
            description =
                    "Whether the function's response lists batchItemFailures (initially false).")
    private Boolean reportsFailures;

    @Option(
            names = "--max-concurrency",
            paramLabel = "N",
            description = "The most batches that run at once; -1 for no limit (initially).")
    private Integer maxConcurrency;

    @Option(
            names = "--retries",
            paramLabel = "N",
            description =
                    "For Kafka: retries after which a record becomes a failed event; -1 for no limit (initially).")
    private Integer retries;

    @Option(
            names = "--max-age",
            paramLabel = "SECONDS",
            description =
                    "For Kafka: age at which a record becomes a failed event; -1 for no limit (initially).")
    private Integer maxAgeS;

    @Option(
            names = "--enabled",
            arity = "1",
            paramLabel = "true|false",
            description = "Whether the mapping reads records (initially true).")
    private Boolean enabled;

    @Option(
            names = "--filter",
            paramLabel = "PATTERN",
            description =
                    "Delivers only records that match this JSON pattern, and discards the others. Repeat it for alternatives; '' removes all filters.")
    private List<String> filters;

    /** Returns the mapping with this target and the given settings. */
    Mapping applyTo(final Mapping base, final Target target) {
        Checks.check(
                base.source().kind() == Broker.Kind.KAFKA || retries == null && maxAgeS == null,
                "--retries and --max-age apply only to Kafka; a queue has its own redrive policy");
        final Mapping.Batching old = base.batching();
        final Mapping.Batching batching =
                new Mapping.Batching(
                        Objects.requireNonNullElse(size, old.size()),
                        window == null
                                ? old.windowMs()
                                : (int) Math.min(Integer.MAX_VALUE, window.toMillis()),
                        Objects.requireNonNullElse(reportsFailures, old.reportsFailures()),
                        Objects.requireNonNullElse(maxConcurrency, old.maxConcurrency()),
                        Objects.requireNonNullElse(retries, old.maxRetries()),
                        Objects.requireNonNullElse(maxAgeS, old.maxAgeS()));
        return new Mapping(
                        base.id(),
                        target,
                        base.source(),
                        batching,
                        Objects.requireNonNullElse(enabled, base.enabled()),
                        base.document(),
                        System.currentTimeMillis())
                .withFilters(
                        filters == null
                                ? base.filters()
                                : filters.equals(List.of("")) ? List.of() : filters);
    }
}
