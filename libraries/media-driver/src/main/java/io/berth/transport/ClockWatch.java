package io.berth.transport;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Logs jumps of the system clock, which explain gaps in log timestamps. Single-threaded. */
public final class ClockWatch {
    /** The smallest jump to log. Small NTP corrections are ignored. */
    private static final long LEAST_STEP_MS = 500;

    private final LongSupplier machineMs;
    private final LongSupplier steadyMs;
    private long offsetMs;

    /** Compares the system clock with the monotonic {@link ProcessClock}. */
    public ClockWatch() {
        this(System::currentTimeMillis, ProcessClock.INSTANCE::time);
    }

    ClockWatch(final LongSupplier machineMs, final LongSupplier steadyMs) {
        this.machineMs = machineMs;
        this.steadyMs = steadyMs;
        offsetMs = offset();
    }

    /** Logs a line if the system clock has jumped since the last report. */
    public void look(final Consumer<String> log) {
        final long now = offset();
        final long stepMs = now - offsetMs;
        if (Math.abs(stepMs) >= LEAST_STEP_MS) {
            offsetMs = now;
            log.accept("the system clock jumped by " + seconds(stepMs) + " s");
        }
    }

    private long offset() {
        return machineMs.getAsLong() - steadyMs.getAsLong();
    }

    private static String seconds(final long milliseconds) {
        final BigDecimal seconds =
                BigDecimal.valueOf(milliseconds, 3).setScale(1, RoundingMode.HALF_UP);
        return (milliseconds > 0 ? "+" : "") + seconds.toPlainString().replace(".0", "");
    }
}
