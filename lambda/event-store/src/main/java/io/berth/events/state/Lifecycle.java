package io.berth.events.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.events.EventState;
import io.berth.events.InvokeConfig;
import io.berth.events.Outcome;
import io.berth.events.QueueArn;
import io.berth.events.Target;
import io.berth.events.migration.StoreRule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The transitions between the states of an event. */
final class Lifecycle {
    private static final String SUCCESS = "Success";
    private static final String TOO_OLD = "EventAgeExceeded";

    /** What a record or dead letter counts besides its request and response. */
    private static final int ENVELOPE_BYTES = 512;

    /** The number of events in a chain of destinations that may run. */
    private static final int MAX_CHAIN = 16;

    /**
     * After this many calls, a refused event goes to the back, in case only its version cannot run.
     */
    private static final int BEGINS_IN_PLACE = 8;

    private final Rows rows;
    private final EventTable events;
    private final Quotas quotas;
    private final Settings settings;
    private final Intake intake;

    Lifecycle(
            final Rows rows,
            final EventTable events,
            final Quotas quotas,
            final Settings settings,
            final Intake intake) {
        this.rows = rows;
        this.events = events;
        this.quotas = quotas;
        this.settings = settings;
        this.intake = intake;
    }

    Outcome begin(final Command.Begin begin) {
        final Event event = events.get(begin.number());
        if (event == null
                || event.state() != EventState.WAITING
                || event.begins() + 1 != begin.begin()
                || event.dueMs() > rows.nowMs
                || rows.paused
                || events.queue(event.target()).paused()) {
            return Outcome.CONFLICT;
        }
        if (event.allowance().expiresMs() < rows.nowMs) {
            expire(event);
            return Outcome.CONFLICT;
        }
        events.replace(
                event, event.moved(EventState.RUNNING, "", rows).withBegin(begin.begin(), 1));
        return Outcome.OK;
    }

    Outcome resume(final Command.Resume resume) {
        final Event event = running(resume.number(), resume.begin(), resume.attempt() - 1);
        if (event == null) {
            return Outcome.CONFLICT;
        }
        events.replace(event, event.withBegin(resume.begin(), resume.attempt()));
        return Outcome.OK;
    }

    Outcome end(final Command.End end) {
        final Event before = running(end.number(), end.begin(), end.attempt());
        if (before == null) {
            return Outcome.CONFLICT;
        }
        final RunResult result = end.result();
        final Event event =
                before.withRuns(
                        before.runs() + (result.kind().isRun() ? 1 : 0),
                        new String(result.brief().body(), UTF_8));
        final long dueMs = nextDueMs(event, result);
        final String condition = conditionOf(event, result, dueMs);
        if (condition.isEmpty()) {
            events.replace(
                    before,
                    event.moved(EventState.WAITING, "", rows).withDue(dueMs, event.allowance()));
        } else {
            finish(event, condition, result);
        }
        return Outcome.OK;
    }

    private long nextDueMs(final Event event, final RunResult result) {
        if (result.kind().isRun()) {
            return rows.nowMs + event.runs() * rows.limits.retryDelayMs();
        }
        return event.begins() < BEGINS_IN_PLACE ? event.dueMs() : rows.nowMs;
    }

    /** Returns why the event ends with this result, or an empty string if it is tried again. */
    private static String conditionOf(final Event event, final RunResult result, final long dueMs) {
        final String ofAge = dueMs > event.allowance().expiresMs() ? TOO_OLD : "";
        return switch (result.kind()) {
            case SUCCESS -> SUCCESS;
            case ERROR, UNKNOWN ->
                    event.runs() > event.allowance().maxRetries() ? "RetriesExhausted" : ofAge;
            case NOT_RUN -> ofAge;
            case NO_CONCURRENCY -> "ZeroReservedConcurrency";
            case NO_FUNCTION -> "FunctionNotFound";
            case TOO_LARGE -> "PayloadTooLarge";
            case DAMAGED -> "PayloadDamaged";
        };
    }

    private Event running(final long number, final int begin, final int attempt) {
        final Event event = events.get(number);
        return event != null
                        && event.state() == EventState.RUNNING
                        && event.begins() == begin
                        && event.attempt() == attempt
                ? event
                : null;
    }

    void expire(final Event event) {
        finish(event, TOO_OLD, RunResult.of(RunResult.Kind.NOT_RUN, ""));
    }

    private void finish(final Event event, final String condition, final RunResult result) {
        final boolean isDone = condition.equals(SUCCESS);
        final Event ended =
                event.moved(isDone ? EventState.DONE : EventState.FAILED, condition, rows);
        // A message for a queue causes no further one, or a queue could feed itself.
        if (!event.target().isQueue()) {
            passOn(ended, result);
        }
        events.replace(event, ended);
    }

    private void passOn(final Event ended, final RunResult result) {
        final boolean isDone = ended.state() == EventState.DONE;
        final InvokeConfig config = settings.of(ended.target());
        final String destination = isDone ? config.onSuccess() : config.onFailure();
        if (!destination.isEmpty()) {
            forward(ended, result, destination);
        }
        if (!isDone) {
            QueueArn.parse(settings.deadLetter(ended.target()))
                    .ifPresent(queue -> sendDeadLetter(ended, result, queue));
        }
    }

    /**
     * A record is accepted even above a quota. It then lacks the response, and far above the quota
     * the record of a record also lacks the request. This bounds their growth.
     */
    private void forward(final Event ended, final RunResult result, final String destination) {
        final Event.Origin origin = ended.origin();
        final String tenant = origin.target().tenant();
        final boolean hasRoom = quotas.check(tenant, result.body().length) == Outcome.OK;
        final boolean isBare = origin.depth() > 0 && quotas.isFarAbove(tenant);
        final RunResult kept = hasRoom ? result : result.brief();
        final byte[] json =
                Payloads.destinationRecord(ended, isBare ? null : requestOf(ended), kept);
        final int room = roomFor(kept) + (isBare ? 0 : origin.roomInRecord());
        final UUID id =
                intake.newId(
                        tenant, "destination " + origin.id() + ' ' + ended.allowance().replays());
        final Optional<QueueArn> queue = QueueArn.parse(destination);
        if (queue.isPresent()) {
            intake.add(
                    id,
                    queue.get().target(tenant),
                    traceForQueue(ended),
                    new QueueMessage(new String(json, UTF_8), Map.of()).toBytes(),
                    0,
                    0,
                    room);
            return;
        }
        final Target to = Target.of(tenant, destination);
        final Event record =
                intake.add(
                        id,
                        new Target(tenant, to.function(), to.qualifier(), origin.target().region()),
                        origin.traceId(),
                        json,
                        0,
                        origin.depth() + 1,
                        room);
        if (record.origin().depth() >= MAX_CHAIN) {
            events.replace(record, record.moved(EventState.FAILED, "RecursiveLoop", rows));
        }
    }

    /**
     * As in Lambda, a record shows an empty payload as the empty object that the function received.
     */
    private byte[] requestOf(final Event ended) {
        final byte[] payload = events.payload(ended.number());
        return payload != null
                        && payload.length == 0
                        && StoreRule.EMPTY_REQUEST.appliesAt(rows.level)
                ? "{}".getBytes(UTF_8)
                : payload;
    }

    private void sendDeadLetter(final Event failed, final RunResult result, final QueueArn queue) {
        final String tenant = failed.target().tenant();
        intake.add(
                intake.newId(
                        tenant,
                        "dead letter " + failed.origin().id() + ' ' + failed.allowance().replays()),
                queue.target(tenant),
                traceForQueue(failed),
                QueueMessage.deadLetter(failed, events.payload(failed.number()), result).toBytes(),
                0,
                0,
                roomFor(result.brief()) + failed.origin().roomInRecord());
    }

    private static int roomFor(final RunResult result) {
        return ENVELOPE_BYTES + Payloads.escapedBytes(result.body());
    }

    /** Puts back the events that were running in a backup, so that an operator can cancel them. */
    void interrupt(final List<Event> running) {
        running.forEach(event -> events.replace(event, event.moved(EventState.WAITING, "", rows)));
    }

    Outcome replay(final String tenant, final UUID id) {
        final Event event = events.find(tenant, id);
        if (event == null || event.state() != EventState.FAILED) {
            return event == null ? Outcome.NOT_FOUND : Outcome.CONFLICT;
        }
        // Each replay may leave another record and dead letter.
        if (quotas.isFarAbove(tenant)) {
            return Outcome.TENANT_FULL;
        }
        final Event.Allowance allowance =
                intake.allowance(event.target(), rows.nowMs, event.allowance().replays() + 1);
        events.replace(
                event,
                event.moved(EventState.WAITING, "", rows)
                        .withDue(rows.nowMs, allowance)
                        .withRuns(0, ""));
        return Outcome.OK;
    }

    Outcome cancel(final String tenant, final UUID id) {
        final Event event = events.find(tenant, id);
        if (event == null) {
            return Outcome.NOT_FOUND;
        }
        return switch (event.state()) {
            case RUNNING, DONE -> Outcome.CONFLICT;
            case CANCELLED -> Outcome.OK;
            case WAITING, FAILED -> {
                events.replace(event, event.moved(EventState.CANCELLED, "Cancelled", rows));
                yield Outcome.OK;
            }
        };
    }

    /** Returns the trace ID by which a mapping can detect a loop through the queue. */
    private String traceForQueue(final Event ended) {
        return StoreRule.TRACED_DEAD_LETTERS.appliesAt(rows.level) ? ended.origin().traceId() : "";
    }
}
