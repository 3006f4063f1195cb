package io.berth.transport;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Notices that the machine's clock was set, for the log: times in it, and those of other machines,
 * make a leap there. One thread.
 */
public final class ClockWatch {
    /** What a time server corrects in small steps is not worth a line. */
    private static final long LEAST_STEP_MS = 500;

    private final LongSupplier machineMs;
    private final LongSupplier steadyMs;
    private long offsetMs;

    /** Watches the machine's clock by that of the process. */
    public ClockWatch() {
        this(System::currentTimeMillis, ProcessClock.INSTANCE::time);
    }

    ClockWatch(final LongSupplier machineMs, final LongSupplier steadyMs) {
        this.machineMs = machineMs;
        this.steadyMs = steadyMs;
        offsetMs = offset();
    }

    /**
     * Looks whether it was set since the last look.
     *
     * @param log takes a line then.
     */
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
