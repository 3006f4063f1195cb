package io.berth.events.state;

import io.berth.events.Counts;
import io.berth.events.EventState;
import io.berth.events.Target;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/** The events, with the indexes and counts that are derived from them. */
final class EventTable {
    private static final byte[] NO_VALUE = {};

    Consumer<Target> onWaiting = target -> {};

    private final Rows rows;

    EventTable(final Rows rows) {
        this.rows = rows;
    }

    Event get(final long number) {
        return rows.get(Keys.event(number), Event.class);
    }

    Event find(final String tenant, final UUID id) {
        final Long number = rows.get(Keys.id(tenant, id), Long.class);
        return number == null ? null : get(number);
    }

    byte[] payload(final long number) {
        return rows.get(Keys.payload(number), byte[].class);
    }

    TenantRow tenant(final String tenant) {
        return Objects.requireNonNullElse(
                rows.get(Keys.tenant(tenant), TenantRow.class), TenantRow.EMPTY);
    }

    QueueRow queue(final Target target) {
        final QueueRow row =
                rows.get(Keys.queue(target.tenant(), target.function()), QueueRow.class);
        return row == null
                ? new QueueRow(target.tenant(), target.function(), false, Counts.ZERO)
                : row;
    }

    void putQueue(final Target target, final boolean paused, final Counts counts) {
        final byte[] key = Keys.queue(target.tenant(), target.function());
        if (paused || counts.accepted() > counts.forgotten()) {
            rows.put(key, new QueueRow(target.tenant(), target.function(), paused, counts));
        } else {
            rows.delete(key);
            rows.forgetIndex(
                    Keys.byFunction(target.tenant(), target.function(), EventState.WAITING));
        }
    }

    void add(final Event event, final byte[] payload) {
        rows.put(Keys.id(event.target().tenant(), event.origin().id()), event.number());
        rows.put(Keys.payload(event.number()), payload);
        insert(event);
        count(event.target(), null, event);
    }

    void replace(final Event before, final Event after) {
        remove(before, after.state().hasPayload());
        insert(after);
        count(after.target(), before, after);
    }

    void forget(final Event event) {
        remove(event, false);
        rows.delete(Keys.event(event.number()));
        rows.delete(Keys.id(event.target().tenant(), event.origin().id()));
        count(event.target(), event, null);
    }

    private void insert(final Event event) {
        rows.put(Keys.event(event.number()), event);
        rows.index(listOf(event), event.listedMs(), event.number(), NO_VALUE);
        rows.index(Keys.byState(event.state()), event.sweptMs(), event.number(), NO_VALUE);
        if (event.state() == EventState.WAITING) {
            onWaiting.accept(event.target());
        }
    }

    private void remove(final Event event, final boolean keepsPayload) {
        rows.delete(Keys.with(listOf(event), event.listedMs(), event.number()));
        rows.delete(Keys.with(Keys.byState(event.state()), event.sweptMs(), event.number()));
        if (event.state().hasPayload() && !keepsPayload) {
            rows.delete(Keys.payload(event.number()));
        }
    }

    private static byte[] listOf(final Event event) {
        return Keys.byFunction(event.target().tenant(), event.target().function(), event.state());
    }

    private void count(final Target target, final Event before, final Event after) {
        final QueueRow queue = queue(target);
        putQueue(target, queue.paused(), moved(queue.counts(), before, after));
        for (final String name : List.of(target.tenant(), TenantRow.ALL)) {
            final TenantRow tenant = tenant(name);
            rows.put(
                    Keys.tenant(name),
                    new TenantRow(moved(tenant.counts(), before, after), tenant.settingsBytes()));
        }
    }

    /** {@code before} is null for a new event, and {@code after} for a forgotten one. */
    private static Counts moved(final Counts counts, final Event before, final Event after) {
        final ToIntFunction<EventState> change =
                state ->
                        (after != null && after.state() == state ? 1 : 0)
                                - (before != null && before.state() == state ? 1 : 0);
        return new Counts(
                counts.accepted() + (before == null ? 1 : 0),
                counts.waiting() + change.applyAsInt(EventState.WAITING),
                counts.running() + change.applyAsInt(EventState.RUNNING),
                counts.done() + change.applyAsInt(EventState.DONE),
                counts.failed() + change.applyAsInt(EventState.FAILED),
                counts.cancelled() + change.applyAsInt(EventState.CANCELLED),
                counts.forgotten() + (after == null ? 1 : 0),
                counts.bytes()
                        + (after == null ? 0 : after.bytes())
                        - (before == null ? 0 : before.bytes()),
                counts.failures() + Math.max(0, change.applyAsInt(EventState.FAILED)));
    }
}
