package io.berth.simulation.check;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;

/**
 * Checks cluster time and the single timer (rules 7 and 8). Each entry advances time by its
 * timestamp difference, by at most a second and never backwards; a term's first entry does not
 * advance it. While workers exist, a timer must be armed to fire within one tick.
 */
public final class TimeChecker {
    private static final long MAX_STEP_NS = SECOND;

    /** The timer is re-armed only for a deadline that is at least this much earlier. */
    private static final long REARM_NS = 10 * MS;

    private final KnownLimits limits;
    private long lastTimestampNs;
    private long newestTimer;
    private boolean isArmed;
    private long dueNs;

    public TimeChecker(final KnownLimits limits) {
        this.limits = limits;
    }

    public void onStep(final Step step) {
        checkTime(step);
        final Call command = step.command();
        final boolean isNewTerm = command.name().equals("newTerm");
        final boolean isFired =
                command.name().equals("timerFired") && command.number("timerId") == newestTimer;
        if (isNewTerm || isFired) {
            isArmed = false;
        }
        for (final Call output : step.outputs()) {
            if (output.name().equals("scheduleTimer")) {
                onSchedule(output, step);
            }
        }
        checkArmed(step);
    }

    private void checkTime(final Step step) {
        final long timestampNs = step.command().number("timestampNs");
        final long movedNs = step.nowNs() - step.before().clusterTimeNs();
        final long passedNs = Math.max(0, timestampNs - lastTimestampNs);
        final long allowedNs = step.is("newTerm") ? 0 : Math.min(passedNs, MAX_STEP_NS);
        lastTimestampNs = timestampNs;
        if (movedNs != allowedNs) {
            throw new CheckFailure(
                    "cluster time moves by "
                            + movedNs
                            + " ns where the entry allows "
                            + allowedNs
                            + ": "
                            + step.command());
        }
    }

    private void onSchedule(final Call schedule, final Step step) {
        final long timerId = schedule.number("timerId");
        final long atNs = step.nowNs() + schedule.number("delayNs");
        if (timerId <= newestTimer) {
            throw new CheckFailure(
                    "a new timer ID is not greater than " + newestTimer + ": " + schedule);
        }
        if (isArmed && atNs > dueNs - REARM_NS) {
            throw new CheckFailure(
                    "a timer is rearmed, but not for earlier than " + dueNs + ": " + schedule);
        }
        newestTimer = timerId;
        isArmed = true;
        dueNs = atNs;
    }

    /** Checks that the timer is armed while workers exist, since every worker has a deadline. */
    private void checkArmed(final Step step) {
        if (limits.cell() == null || step.after().workers().isEmpty()) {
            return;
        }
        if (!isArmed) {
            throw new CheckFailure("no timer is armed after " + step.command());
        }
        if (dueNs - step.nowNs() > limits.cell().tickNs() + REARM_NS) {
            throw new CheckFailure(
                    "the next tick is " + (dueNs - step.nowNs()) + " ns away: " + step.command());
        }
    }
}
