package io.berth.events.state;

import io.berth.events.InvokeConfig;
import io.berth.events.Outcome;
import io.berth.events.RetryPolicy;
import io.berth.events.StoreLimits;
import io.berth.events.Target;
import java.util.Objects;

/** Pauses, limits, event invoke configurations and dead-letter queues. */
final class Settings {
    private final Rows rows;
    private final EventTable events;
    private final Quotas quotas;

    Settings(final Rows rows, final EventTable events, final Quotas quotas) {
        this.rows = rows;
        this.events = events;
        this.quotas = quotas;
    }

    /** Pauses a restored store once, because what ended after the backup would run again. */
    boolean pauseIfRestored(final long position) {
        final boolean isRestored = position > rows.restoredAt;
        if (isRestored) {
            rows.restoredAt = position;
            rows.paused = true;
        }
        return isRestored;
    }

    Outcome pauseStore(final boolean paused) {
        rows.paused = paused;
        return Outcome.OK;
    }

    Outcome limit(final StoreLimits limits) {
        rows.limits = limits;
        return Outcome.OK;
    }

    /** A full quota does not prevent this, as that is when a function most needs to be paused. */
    Outcome pause(final Target function, final boolean paused) {
        events.putQueue(function, paused, events.queue(function).counts());
        events.onWaiting.accept(function);
        return Outcome.OK;
    }

    /** Returns the target's configuration, or the defaults. */
    InvokeConfig of(final Target target) {
        final InvokeConfig config = stored(target);
        return config == null ? new InvokeConfig(target, RetryPolicy.DEFAULT, "", "", 0) : config;
    }

    Outcome put(final InvokeConfig config) {
        final Target target = config.target();
        final Outcome outcome =
                quotas.charge(target.tenant(), stored(target) == null ? Event.ROW_BYTES : 0);
        if (outcome == Outcome.OK) {
            rows.put(Keys.config(target), config);
        }
        return outcome;
    }

    Outcome delete(final Target target) {
        if (stored(target) == null) {
            return Outcome.NOT_FOUND;
        }
        rows.delete(Keys.config(target));
        return quotas.charge(target.tenant(), -Event.ROW_BYTES);
    }

    /** Returns the ARN of the function's dead-letter queue, or an empty string. */
    String deadLetter(final Target function) {
        return Objects.toString(rows.get(Keys.deadLetter(function), String.class), "");
    }

    Outcome setDeadLetter(final Target function, final String arn) {
        final int more = (arn.isEmpty() ? 0 : 1) - (deadLetter(function).isEmpty() ? 0 : 1);
        final Outcome outcome = quotas.charge(function.tenant(), (long) more * Event.ROW_BYTES);
        if (outcome == Outcome.OK && arn.isEmpty()) {
            rows.delete(Keys.deadLetter(function));
        } else if (outcome == Outcome.OK) {
            rows.put(Keys.deadLetter(function), arn);
        }
        return outcome;
    }

    private InvokeConfig stored(final Target target) {
        return rows.get(Keys.config(target), InvokeConfig.class);
    }
}
