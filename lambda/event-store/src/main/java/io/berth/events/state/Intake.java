package io.berth.events.state;

import io.berth.events.EventState;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.RetryPolicy;
import io.berth.events.Target;
import io.berth.events.migration.StoreRule;
import java.util.UUID;

/** Creates events: those that callers submit, and those of schedules and destinations. */
final class Intake {

    private final Rows rows;
    private final EventTable events;
    private final Quotas quotas;
    private final Settings settings;

    Intake(final Rows rows, final EventTable events, final Quotas quotas, final Settings settings) {
        this.rows = rows;
        this.events = events;
        this.quotas = quotas;
        this.settings = settings;
    }

    /** Returns what {@link #accept} would, without changing anything. */
    Outcome check(final NewEvent event) {
        final Target target = event.target();
        final Event known = events.find(target.tenant(), event.id());
        if (known == null) {
            return quotas.check(target.tenant(), Event.ROW_BYTES + event.payload().length);
        }
        final boolean isSame =
                known.target().qualifiedName().equals(target.qualifiedName())
                        && known.origin().tenantId().equals(event.tenantId())
                        && known.origin().payloadBytes() == event.payload().length
                        && known.origin().checksum() == rows.checksum(event.payload());
        return isSame ? Outcome.DUPLICATE : Outcome.CONFLICT;
    }

    Outcome accept(final NewEvent event) {
        final Outcome outcome = check(event);
        if (outcome == Outcome.OK) {
            final byte[] payload = event.payload();
            final Event.Origin origin =
                    origin(
                            event.id(),
                            event.target(),
                            event.traceId(),
                            payload,
                            0,
                            Payloads.escapedBytes(payload),
                            event.tenantId());
            add(origin, payload, event.delayMs());
        }
        return outcome;
    }

    Outcome keepFailed(final Command.KeepFailed record) {
        final String tenant = record.target().tenant();
        final Outcome outcome =
                events.find(tenant, record.id()) == null
                        ? quotas.check(tenant, Event.ROW_BYTES + record.payload().length)
                        : Outcome.DUPLICATE;
        if (outcome == Outcome.OK) {
            final Event event = add(record.id(), record.target(), "", record.payload(), 0);
            events.replace(
                    event,
                    event.withRuns(record.runs(), record.error())
                            .moved(EventState.FAILED, record.condition(), rows));
        }
        return outcome;
    }

    boolean isKnown(final String tenant, final UUID id) {
        return events.find(tenant, id) != null;
    }

    /** Returns an unused ID for an event that the store creates. A caller can take any ID. */
    UUID newId(final String tenant, final String origin) {
        UUID id = NewEvent.idOf(origin);
        while (events.find(tenant, id) != null) {
            id = NewEvent.idOf(id.toString() + rows.lastNumber);
        }
        return id;
    }

    Event add(
            final UUID id,
            final Target target,
            final String traceId,
            final byte[] payload,
            final long delayMs) {
        return add(id, target, traceId, payload, delayMs, 0, Payloads.escapedBytes(payload));
    }

    Event add(
            final UUID id,
            final Target target,
            final String traceId,
            final byte[] payload,
            final long delayMs,
            final int depth,
            final int escapedBytes) {
        return add(origin(id, target, traceId, payload, depth, escapedBytes, ""), payload, delayMs);
    }

    private Event.Origin origin(
            final UUID id,
            final Target target,
            final String traceId,
            final byte[] payload,
            final int depth,
            final int escapedBytes,
            final String tenantId) {
        return new Event.Origin(
                id,
                target,
                traceId,
                payload.length,
                rows.checksum(payload),
                depth,
                rows.wallMs,
                StoreRule.ESCAPED_BYTES.appliesAt(rows.level) ? escapedBytes : 0,
                tenantId);
    }

    private Event add(final Event.Origin origin, final byte[] payload, final long delayMs) {
        final long dueMs = rows.nowMs + delayMs;
        final Event event =
                new Event(
                        ++rows.lastNumber,
                        origin,
                        allowance(origin.target(), dueMs, 0),
                        EventState.WAITING,
                        dueMs,
                        rows.nowMs,
                        rows.wallMs,
                        0,
                        0,
                        0,
                        "",
                        "");
        events.add(event, payload);
        return event;
    }

    Event.Allowance allowance(final Target target, final long dueMs, final int replays) {
        final RetryPolicy policy = settings.of(target).retries();
        return new Event.Allowance(
                policy.retriesOrDefault(), dueMs + policy.ageOrDefaultMs(), replays);
    }
}
