package io.berth.events.state;

import io.berth.events.Outcome;
import io.berth.events.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The event store's state machine. Its whole state is in the {@link SortedStore}, and depends only
 * on the entries. After an exception the store must be discarded. Not thread-safe.
 */
public final class EventMachine {
    final Rows rows;
    final EventTable events;
    final Quotas quotas;
    final Settings settings;
    final Intake intake;
    final Lifecycle lifecycle;
    final Retention retention;
    final ScheduleTable schedules;
    final SourceTable sources;
    final UsageTable usage;

    private final EventView view;

    public EventMachine(final SortedStore store) {
        rows = new Rows(store);
        events = new EventTable(rows);
        quotas = new Quotas(rows, events);
        settings = new Settings(rows, events, quotas);
        intake = new Intake(rows, events, quotas, settings);
        lifecycle = new Lifecycle(rows, events, quotas, settings, intake);
        retention = new Retention(rows, events, quotas, lifecycle);
        schedules = new ScheduleTable(rows, quotas, intake);
        sources = new SourceTable(rows, quotas);
        usage = new UsageTable(rows, UsageTable.MAX_ROWS);
        view = new EventView(this);
    }

    /** Returns the outcome of each command, or none if another leadership has taken over. */
    public List<Outcome> apply(final LogEntry entry) {
        StoredFormat.requireSupported(entry.level());
        if (!entry.commands().isEmpty() && entry.commands().get(0) instanceof Command.TakeOver) {
            rows.leadership = entry.leadership();
        }
        if (entry.leadership() != rows.leadership) {
            return List.of();
        }
        rows.nowMs = Math.max(rows.nowMs, entry.nowMs());
        rows.wallMs = entry.wallMs();
        rows.level = Math.max(rows.level, entry.level());
        final List<Outcome> outcomes = new ArrayList<>(entry.commands().size());
        for (final Command command : entry.commands()) {
            outcomes.add(command.applyTo(this));
        }
        rows.commit();
        return outcomes;
    }

    /** Returns the queries, which may be used between entries. */
    public EventView view() {
        return view;
    }

    /**
     * Sets who is told, during an entry, that a function may have a new event to run. It must not
     * query.
     */
    public void onWaiting(final Consumer<Target> listener) {
        events.onWaiting = listener;
    }
}
