package io.berth.events.state;

import io.berth.events.Broker;
import io.berth.events.Counts;
import io.berth.events.InvokeConfig;
import io.berth.events.Mapping;
import io.berth.events.NewEvent;
import io.berth.events.RetryPolicy;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.StoreLimits;
import io.berth.events.Target;
import io.berth.events.usage.Usage;
import io.berth.events.usage.UsageReport;
import io.berth.events.usage.UsageRow;
import io.berth.events.wire.Since;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/**
 * The forms in which the log and the rows hold the public records of {@code event-client}, so that
 * the API can grow without changing stored bytes. The names and the order of released components
 * must not change. Append a new one with {@code @Since}.
 */
final class StoredRecords {
    /** The conversions between a public record and its stored form. */
    record Form<P, S>(
            Class<P> publicType, Class<S> storedType, Function<P, S> store, Function<S, P> open) {}

    static final List<Form<?, ?>> FORMS =
            List.of(
                    new Form<>(
                            Target.class, StoredTarget.class, StoredTarget::of, StoredTarget::open),
                    new Form<>(
                            NewEvent.class,
                            StoredNewEvent.class,
                            StoredNewEvent::of,
                            StoredNewEvent::open),
                    new Form<>(
                            Counts.class, StoredCounts.class, StoredCounts::of, StoredCounts::open),
                    new Form<>(
                            StoreLimits.class,
                            StoredLimits.class,
                            StoredLimits::of,
                            StoredLimits::open),
                    new Form<>(
                            RetryPolicy.class,
                            StoredRetryPolicy.class,
                            StoredRetryPolicy::of,
                            StoredRetryPolicy::open),
                    new Form<>(
                            InvokeConfig.class,
                            StoredInvokeConfig.class,
                            StoredInvokeConfig::of,
                            StoredInvokeConfig::open),
                    new Form<>(
                            Schedule.class,
                            StoredSchedule.class,
                            StoredSchedule::of,
                            StoredSchedule::open),
                    new Form<>(
                            ScheduleInfo.class,
                            StoredScheduleInfo.class,
                            StoredScheduleInfo::of,
                            StoredScheduleInfo::open),
                    new Form<>(
                            Broker.class, StoredBroker.class, StoredBroker::of, StoredBroker::open),
                    new Form<>(
                            Mapping.class,
                            StoredMapping.class,
                            StoredMapping::of,
                            StoredMapping::open),
                    new Form<>(
                            Mapping.Source.class,
                            StoredSource.class,
                            StoredSource::of,
                            StoredSource::open),
                    new Form<>(
                            Mapping.Batching.class,
                            StoredBatching.class,
                            StoredBatching::of,
                            StoredBatching::open),
                    new Form<>(Usage.class, StoredUsage.class, StoredUsage::of, StoredUsage::open),
                    new Form<>(
                            UsageRow.class,
                            StoredUsageRow.class,
                            StoredUsageRow::of,
                            StoredUsageRow::open),
                    new Form<>(
                            UsageReport.class,
                            StoredUsageReport.class,
                            StoredUsageReport::of,
                            StoredUsageReport::open),
                    new Form<>(
                            UsageReport.Total.class,
                            StoredTotal.class,
                            StoredTotal::of,
                            StoredTotal::open));

    private StoredRecords() {}

    record StoredTarget(String tenant, String function, String qualifier, String region) {
        static StoredTarget of(final Target value) {
            return new StoredTarget(
                    value.tenant(), value.function(), value.qualifier(), value.region());
        }

        Target open() {
            return new Target(tenant, function, qualifier, region);
        }
    }

    record StoredNewEvent(
            UUID id,
            Target target,
            byte[] payload,
            long delayMs,
            String traceId,
            @Since(5) String tenantId) {
        static StoredNewEvent of(final NewEvent value) {
            return new StoredNewEvent(
                    value.id(),
                    value.target(),
                    value.payload(),
                    value.delayMs(),
                    value.traceId(),
                    value.tenantId());
        }

        NewEvent open() {
            return new NewEvent(id, target, payload, delayMs, traceId, tenantId);
        }
    }

    record StoredCounts(
            long accepted,
            long waiting,
            long running,
            long done,
            long failed,
            long cancelled,
            long forgotten,
            long bytes,
            long failures) {
        static StoredCounts of(final Counts value) {
            return new StoredCounts(
                    value.accepted(),
                    value.waiting(),
                    value.running(),
                    value.done(),
                    value.failed(),
                    value.cancelled(),
                    value.forgotten(),
                    value.bytes(),
                    value.failures());
        }

        Counts open() {
            return new Counts(
                    accepted, waiting, running, done, failed, cancelled, forgotten, bytes,
                    failures);
        }
    }

    record StoredLimits(long storeBytes, long tenantBytes, int sharePercent, long retryDelayMs) {
        static StoredLimits of(final StoreLimits value) {
            return new StoredLimits(
                    value.storeBytes(),
                    value.tenantBytes(),
                    value.sharePercent(),
                    value.retryDelayMs());
        }

        StoreLimits open() {
            return new StoreLimits(storeBytes, tenantBytes, sharePercent, retryDelayMs);
        }
    }

    record StoredRetryPolicy(int maxRetries, int maxAgeS) {
        static StoredRetryPolicy of(final RetryPolicy value) {
            return new StoredRetryPolicy(value.maxRetries(), value.maxAgeS());
        }

        RetryPolicy open() {
            return new RetryPolicy(maxRetries, maxAgeS);
        }
    }

    record StoredInvokeConfig(
            Target target,
            RetryPolicy retries,
            String onSuccess,
            String onFailure,
            long modifiedAtMs) {
        static StoredInvokeConfig of(final InvokeConfig value) {
            return new StoredInvokeConfig(
                    value.target(),
                    value.retries(),
                    value.onSuccess(),
                    value.onFailure(),
                    value.modifiedAtMs());
        }

        InvokeConfig open() {
            return new InvokeConfig(target, retries, onSuccess, onFailure, modifiedAtMs);
        }
    }

    record StoredSchedule(
            String group,
            String name,
            Target target,
            String expression,
            String zone,
            long startMs,
            long endMs,
            boolean enabled,
            String input,
            boolean deletesItself,
            String token,
            String document,
            @Since(5) boolean provisions,
            @Since(5) int sandboxes) {
        static StoredSchedule of(final Schedule value) {
            return new StoredSchedule(
                    value.group(),
                    value.name(),
                    value.target(),
                    value.expression(),
                    value.zone(),
                    value.startMs(),
                    value.endMs(),
                    value.enabled(),
                    value.input(),
                    value.deletesItself(),
                    value.token(),
                    value.document(),
                    value.provisions(),
                    value.sandboxes());
        }

        Schedule open() {
            return new Schedule(
                    group,
                    name,
                    target,
                    expression,
                    zone,
                    startMs,
                    endMs,
                    enabled,
                    input,
                    deletesItself,
                    token,
                    document,
                    provisions,
                    sandboxes);
        }
    }

    record StoredScheduleInfo(
            Schedule schedule,
            long revision,
            long createdAtMs,
            long modifiedAtMs,
            long nextMs,
            long lastMs,
            long fired,
            long missed) {
        static StoredScheduleInfo of(final ScheduleInfo value) {
            return new StoredScheduleInfo(
                    value.schedule(),
                    value.revision(),
                    value.createdAtMs(),
                    value.modifiedAtMs(),
                    value.nextMs(),
                    value.lastMs(),
                    value.fired(),
                    value.missed());
        }

        ScheduleInfo open() {
            return new ScheduleInfo(
                    schedule, revision, createdAtMs, modifiedAtMs, nextMs, lastMs, fired, missed);
        }
    }

    record StoredBroker(
            String name,
            Broker.Kind kind,
            String address,
            String region,
            List<String> tenants,
            Map<String, String> secrets) {
        static StoredBroker of(final Broker value) {
            return new StoredBroker(
                    value.name(),
                    value.kind(),
                    value.address(),
                    value.region(),
                    value.tenants(),
                    value.secrets());
        }

        Broker open() {
            return new Broker(name, kind, address, region, tenants, secrets);
        }
    }

    record StoredMapping(
            UUID id,
            Target target,
            Mapping.Source source,
            Mapping.Batching batching,
            boolean enabled,
            String document,
            long modifiedAtMs,
            @Since(4) List<String> filters,
            @Since(4) int level) {
        static StoredMapping of(final Mapping value) {
            return new StoredMapping(
                    value.id(),
                    value.target(),
                    value.source(),
                    value.batching(),
                    value.enabled(),
                    value.document(),
                    value.modifiedAtMs(),
                    value.filters(),
                    value.level());
        }

        Mapping open() {
            return new Mapping(
                    id, target, source, batching, enabled, document, modifiedAtMs, filters, level);
        }
    }

    record StoredSource(
            Broker.Kind kind, String address, String topic, String group, long startMs) {
        static StoredSource of(final Mapping.Source value) {
            return new StoredSource(
                    value.kind(), value.address(), value.topic(), value.group(), value.startMs());
        }

        Mapping.Source open() {
            return new Mapping.Source(kind, address, topic, group, startMs);
        }
    }

    record StoredBatching(
            int size,
            int windowMs,
            boolean reportsFailures,
            int maxConcurrency,
            int maxRetries,
            int maxAgeS) {
        static StoredBatching of(final Mapping.Batching value) {
            return new StoredBatching(
                    value.size(),
                    value.windowMs(),
                    value.reportsFailures(),
                    value.maxConcurrency(),
                    value.maxRetries(),
                    value.maxAgeS());
        }

        Mapping.Batching open() {
            return new Mapping.Batching(
                    size, windowMs, reportsFailures, maxConcurrency, maxRetries, maxAgeS);
        }
    }

    record StoredUsage(
            long requests, long durationUs, long memoryMbMs, long cpuUs, long provisionedMbMs) {
        static StoredUsage of(final Usage value) {
            return new StoredUsage(
                    value.requests(),
                    value.durationUs(),
                    value.memoryMbMs(),
                    value.cpuUs(),
                    value.provisionedMbMs());
        }

        Usage open() {
            return new Usage(requests, durationUs, memoryMbMs, cpuUs, provisionedMbMs);
        }
    }

    record StoredUsageRow(String tenant, String function, long hourMs, Usage usage) {
        static StoredUsageRow of(final UsageRow value) {
            return new StoredUsageRow(
                    value.tenant(), value.function(), value.hourMs(), value.usage());
        }

        UsageRow open() {
            return new UsageRow(tenant, function, hourMs, usage);
        }
    }

    record StoredUsageReport(
            UUID meter,
            String worker,
            long hourMs,
            long takenMs,
            UsageReport.End end,
            List<UsageReport.Total> totals) {
        static StoredUsageReport of(final UsageReport value) {
            return new StoredUsageReport(
                    value.meter(),
                    value.worker(),
                    value.hourMs(),
                    value.takenMs(),
                    value.end(),
                    value.totals());
        }

        UsageReport open() {
            return new UsageReport(meter, worker, hourMs, takenMs, end, totals);
        }
    }

    record StoredTotal(String tenant, String function, Usage usage) {
        static StoredTotal of(final UsageReport.Total value) {
            return new StoredTotal(value.tenant(), value.function(), value.usage());
        }

        UsageReport.Total open() {
            return new UsageReport.Total(tenant, function, usage);
        }
    }
}
