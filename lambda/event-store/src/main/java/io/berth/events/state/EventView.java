package io.berth.events.state;

import io.berth.events.Broker;
import io.berth.events.Counts;
import io.berth.events.EventInfo;
import io.berth.events.EventState;
import io.berth.events.InvokeConfig;
import io.berth.events.Mapping;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.events.QueueInfo;
import io.berth.events.ScheduleInfo;
import io.berth.events.StoreInfo;
import io.berth.events.Target;
import io.berth.wire.Qualifier;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/** Queries of an {@link EventMachine}, which change nothing. A single result is null if absent. */
public final class EventView {
    /** A page of the largest schedules still fits into a response. */
    private static final int MAX_SCHEDULES = 32;

    private final EventMachine machine;
    private final Rows rows;
    private final EventTable events;

    EventView(final EventMachine machine) {
        this.machine = machine;
        rows = machine.rows;
        events = machine.events;
    }

    public Header header() {
        return rows.header();
    }

    public StoreInfo status(final int leader) {
        return new StoreInfo(
                leader,
                rows.paused,
                rows.limits,
                machine.quotas.storeBytes(),
                counts(TenantRow.ALL));
    }

    public Counts counts(final String tenant) {
        return events.tenant(tenant).counts();
    }

    /** Returns the outcome that accepting the event would have now. */
    public Outcome check(final NewEvent event) {
        return machine.intake.check(event);
    }

    public Event find(final String tenant, final UUID id) {
        return events.find(tenant, id);
    }

    public byte[] payload(final Event event) {
        return events.payload(event.number());
    }

    /** Returns whether the event is running now, whatever this copy of its row says. */
    public boolean isRunning(final Event event) {
        final Event current = events.get(event.number());
        return current != null && current.state() == EventState.RUNNING;
    }

    /** Returns a function's first waiting events by due time, or none if it is paused. */
    public List<Event> next(final Target function, final int limit, final LongPredicate isSkipped) {
        final QueueRow queue = events.queue(function);
        return queue.paused() ? List.of() : waiting(queue, limit, isSkipped);
    }

    private List<Event> waiting(
            final QueueRow queue, final int limit, final LongPredicate isSkipped) {
        // The count ends the search at the last event, before the deleted keys behind it.
        final int count = (int) Math.min(limit, queue.counts().waiting());
        final List<Event> found = new ArrayList<>();
        if (count > 0) {
            for (final byte[] key :
                    rows.head(
                            Keys.byFunction(queue.tenant(), queue.function(), EventState.WAITING),
                            Long.MAX_VALUE,
                            count)) {
                if (!isSkipped.test(Keys.number(key))) {
                    found.add(events.get(Keys.number(key)));
                }
            }
        }
        return found;
    }

    /** Returns all running events, whose number the dispatcher bounds. */
    public List<Event> running() {
        return rows
                .head(
                        Keys.byState(EventState.RUNNING),
                        Long.MAX_VALUE,
                        (int) counts(TenantRow.ALL).running())
                .stream()
                .map(key -> events.get(Keys.number(key)))
                .toList();
    }

    public boolean needsSweep(final long nowMs) {
        return machine.retention.isDue(nowMs);
    }

    public Page<EventInfo> list(
            final Target function,
            final EventState state,
            final String cursor,
            final int limit,
            final long nowMs) {
        return page(
                Keys.byFunction(function.tenant(), function.function(), state),
                cursor,
                limit,
                key -> info(events.get(Keys.number(key)), nowMs));
    }

    public static EventInfo info(final Event event, final long nowMs) {
        final Event.Origin origin = event.origin();
        return new EventInfo(
                origin.id(),
                origin.target(),
                event.state(),
                event.runs(),
                event.allowance().replays(),
                origin.acceptedAtMs(),
                event.changedAtMs(),
                event.state() == EventState.WAITING ? event.dueMs() - nowMs : 0,
                event.condition(),
                event.error(),
                origin.payloadBytes(),
                origin.tenantId());
    }

    /** Lists the queues of a tenant, or of {@link TenantRow#ALL}. */
    public Page<QueueInfo> queues(final String tenant, final String cursor, final long nowMs) {
        return page(
                tenant.isEmpty() ? Keys.queue() : Keys.queue(tenant),
                cursor,
                Page.MAX_ITEMS,
                key -> info(rows.get(key, QueueRow.class), nowMs));
    }

    private QueueInfo info(final QueueRow queue, final long nowMs) {
        final List<Event> first = waiting(queue, 1, number -> false);
        return new QueueInfo(
                queue.tenant(),
                queue.function(),
                queue.paused(),
                queue.counts(),
                first.isEmpty() ? 0 : Math.max(0, nowMs - first.get(0).dueMs()));
    }

    /** Returns the target's configuration, or the defaults. */
    public InvokeConfig config(final Target target) {
        return machine.settings.of(target);
    }

    /** Returns the ARN of the function's dead-letter queue, or an empty string. */
    public String deadLetter(final Target function) {
        return machine.settings.deadLetter(function);
    }

    /** Returns whether the function is paused or has events. */
    public boolean hasQueue(final Target function) {
        return rows.get(Keys.queue(function.tenant(), function.function()), QueueRow.class) != null;
    }

    public UsageTable usage() {
        return machine.usage;
    }

    public List<Broker> brokers() {
        return machine.sources.brokers();
    }

    /** Returns the mappings of a tenant, or of {@link TenantRow#ALL}. */
    public List<Mapping> mappings(final String tenant) {
        return machine.sources.mappings(tenant);
    }

    public Mapping mapping(final String tenant, final UUID id) {
        return machine.sources.mapping(tenant, id);
    }

    public List<InvokeConfig> configs(final Target function) {
        final byte[] prefix = Keys.configs(function.tenant(), function.function());
        return rows
                .keys(prefix, Keys.end(prefix), 1 + Qualifier.MAX_VERSIONS + Qualifier.MAX_ALIASES)
                .stream()
                .map(key -> rows.get(key, InvokeConfig.class))
                .toList();
    }

    public ScheduleInfo schedule(final String tenant, final String group, final String name) {
        return machine.schedules.get(Keys.schedule(tenant, group, name));
    }

    public Page<ScheduleInfo> schedules(
            final String tenant, final String prefix, final String cursor, final int limit) {
        return page(
                Keys.schedules(tenant, prefix),
                cursor,
                Math.min(limit, MAX_SCHEDULES),
                machine.schedules::get);
    }

    /** Returns some schedules that are due: the first ones, or those after {@code previous}. */
    public List<ScheduleInfo> dueSchedules(final ScheduleInfo previous, final long wallMs) {
        final byte[] index = Keys.byNextTime();
        final List<byte[]> keys =
                previous == null
                        ? rows.head(index, wallMs + 1, MAX_SCHEDULES)
                        : rows.keys(
                                Keys.with(index, previous.nextMs(), previous.revision() + 1),
                                Keys.with(index, wallMs + 1),
                                MAX_SCHEDULES);
        return keys.stream().map(machine.schedules::indexed).toList();
    }

    private <T> Page<T> page(
            final byte[] prefix,
            final String cursor,
            final int wanted,
            final Function<byte[], T> read) {

        final int limit = Math.max(1, Math.min(wanted, Page.MAX_ITEMS));
        final byte[] from = Keys.ofCursor(prefix, cursor);
        final List<byte[]> keys = rows.keys(from, Keys.end(prefix), limit + 1);
        return new Page<>(
                keys.stream().limit(limit).map(read).toList(),
                keys.size() > limit ? Keys.cursorOf(prefix, keys.get(limit)) : "");
    }

    public Stream<QueueInfo> allQueues(final long nowMs) {
        return Page.all(cursor -> queues(TenantRow.ALL, cursor, nowMs));
    }
}
