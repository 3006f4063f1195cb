package io.berth.events.dispatch;

import io.berth.events.Outcome;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.events.state.Command;
import io.berth.events.state.EventView;
import io.berth.events.timetable.Timetable;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Fires the schedules that are due, in one pass each second. */
public final class Scheduler {
    private static final long PASS_MS = 1_000;

    /** Missed times are counted up to this number for each outage. */
    private static final int MAX_MISSED = 1_000;

    private final EventView view;
    private final EventLog log;
    private final ProvisionSteps steps;
    private final BooleanSupplier isClockChecked;
    private final Consumer<String> warnings;
    private ScheduleInfo previous;
    private int unapplied;
    private long passAtMs;
    private boolean hasWarned;

    /**
     * @param isClockChecked whether the wall clock has been compared with another member's. A time
     *     far in the future would make schedules skip everything until then.
     */
    public Scheduler(
            final EventView view,
            final EventLog log,
            final ProvisionSteps steps,
            final BooleanSupplier isClockChecked,
            final Consumer<String> warnings) {
        this.view = view;
        this.log = log;
        this.steps = steps;
        this.isClockChecked = isClockChecked;
        this.warnings = warnings;
    }

    /**
     * Returns the command that stores a schedule.
     *
     * @param old the schedule that it replaces, or null to create one.
     * @throws IllegalArgumentException if the expression or the time zone is invalid, or if the
     *     schedule changes its kind.
     */
    public static Command put(final Schedule schedule, final ScheduleInfo old, final long wallMs) {
        // This also stops the Scheduler's API, which knows only schedules that
        // invoke.
        if (old != null && old.schedule().provisions() != schedule.provisions()) {
            throw new IllegalArgumentException(
                    old.schedule().provisions()
                            ? "the schedule sets provisioned concurrency: change it with 'berth schedules update'"
                            : "the schedule invokes its function: create another one to set provisioned concurrency");
        }
        final long createdAtMs = old == null ? wallMs : old.createdAtMs();
        final Timetable times = Timetable.of(schedule, createdAtMs);
        // A time that is due but not fired yet survives an update that keeps it.
        final long fromMs = old == null ? wallMs : Math.min(wallMs, old.nextMs());
        return new Command.PutSchedule(
                schedule,
                old == null,
                createdAtMs,
                times.after(times.isOneTime() ? 0 : fromMs - 1));
    }

    /**
     * Takes the store's time and the wall clock, and returns the store's time for the next call.
     */
    public long poll(final long nowMs, final long wallMs) {
        if (unapplied == 0 && nowMs >= passAtMs) {
            final List<ScheduleInfo> due =
                    view.header().paused() ? List.of() : view.dueSchedules(previous, wallMs);
            if (due.isEmpty() || !isClockChecked.getAsBoolean()) {
                if (due.isEmpty() && !view.header().paused()) {
                    steps.completePass(nowMs, this::append);
                } else {
                    steps.abandonPass();
                }
                previous = null;
                passAtMs = nowMs + PASS_MS - Math.floorMod(wallMs, PASS_MS);
            } else {
                // The pass moves on even if a full quota refuses these, so that they block no
                // others.
                previous = due.get(due.size() - 1);
                due.forEach(schedule -> fire(schedule, wallMs));
            }
        }
        return unapplied == 0 ? passAtMs : Long.MAX_VALUE;
    }

    private void fire(final ScheduleInfo info, final long wallMs) {
        final Timetable times;
        try {
            times = Timetable.of(info.schedule(), info.createdAtMs());
        } catch (final IllegalArgumentException unknownZone) {
            if (!hasWarned) {
                warnings.accept(
                        "warning: this member cannot fire "
                                + info.schedule().arn()
                                + ": "
                                + unknownZone.getMessage());
            }
            hasWarned = true;
            return;
        }
        long firedMs = info.nextMs();
        long nextMs = times.after(firedMs);
        int missed = 0;
        for (int count = 1; nextMs <= wallMs; count++) {
            // An update can bring back times that have already fired.
            missed += firedMs > info.lastMs() ? 1 : 0;
            firedMs = count < MAX_MISSED ? nextMs : newest(times, firedMs, wallMs);
            nextMs = times.after(firedMs);
        }
        final Command.Fire fire =
                new Command.Fire(info.revision(), info.nextMs(), firedMs, missed, nextMs);
        if (info.schedule().provisions() && firedMs > info.lastMs()) {
            steps.add(info, fire, this::append);
        } else {
            append(fire, outcome -> {});
        }
    }

    /** The pass continues once the command has been applied. */
    private void append(final Command command, final Consumer<Outcome> applied) {
        unapplied++;
        log.append(command, applied.andThen(outcome -> unapplied--));
    }

    /**
     * Finds the last time up to {@code wallMs} by bisection. There must be one after {@code
     * fromMs}.
     */
    private static long newest(final Timetable times, final long fromMs, final long wallMs) {
        long low = fromMs;
        long high = wallMs;
        while (high - low > 1) {
            final long middle = (low + high) >>> 1;
            if (times.after(middle) <= wallMs) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return times.after(low);
    }
}
