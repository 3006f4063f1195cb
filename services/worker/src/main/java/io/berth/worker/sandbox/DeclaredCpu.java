package io.berth.worker.sandbox;

import io.berth.kernel.CpuTime;
import io.berth.wire.CpuLoad;
import io.berth.worker.load.Metered;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.concurrent.NanoClock;

/**
 * The simulated CPU time of a synthetic sandbox. The function's code string declares the millicores
 * of a call, and the meter reads this in place of a measurement. No CPU is actually used, and no
 * run is slowed down. Thread safe.
 */
public final class DeclaredCpu implements Metered {
    private static final String KEY = "millicores=";
    private static final Pattern DECLARATION = Pattern.compile(KEY + "([1-9]\\d{0,3})");

    private final NanoClock clock;
    private final int millicores;
    private int running;
    private long countedNs;
    private long busyNs;
    private boolean hasRun;

    private DeclaredCpu(final NanoClock clock, final int millicores) {
        this.clock = clock;
        this.millicores = millicores;
    }

    /** Returns the code string of a synthetic function that declares 1 to 9,999 millicores. */
    public static String code(final int millicores) {
        return KEY + millicores;
    }

    /** Returns null if the code string declares no CPU use. */
    static DeclaredCpu of(final String code, final NanoClock clock) {
        final Matcher declaration = DECLARATION.matcher(code);
        return declaration.matches()
                ? new DeclaredCpu(clock, Integer.parseInt(declaration.group(1)))
                : null;
    }

    /** Adjusts the number of active runs: 1 when a run starts, -1 when it finishes. */
    synchronized void runsChanged(final int by) {
        count();
        running += by;
        hasRun = true;
    }

    @Override
    public synchronized boolean isActive() {
        return hasRun;
    }

    @Override
    public synchronized CpuTime cpuTime() {
        count();
        hasRun = running > 0;
        return new CpuTime(busyNs / CpuLoad.ONE * millicores, 0);
    }

    private void count() {
        final long nowNs = clock.nanoTime();
        busyNs += running * (nowNs - countedNs);
        countedNs = nowNs;
    }
}
