package io.berth.proof.trace;

import io.berth.wire.CpuLoad;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A made-up trace of short functions that are called all the time. The runs of the Azure trace are
 * too long and too rare to show what bookings and short CPU queues do.
 */
public final class HotFunctions {
    /** The workload, as reports state it. */
    public static final String DESCRIPTION =
            "the n-th function gets 1/n of the first one's calls; a function computes for 4 to 98 ms"
                    + " on average";

    public static final int MAX_FUNCTIONS = 10_000;

    private static final String SOURCE = "the built-in hot functions";
    private static final int CALLS_OF_FIRST_PER_MINUTE = 20_000;
    private static final int MEMORY_MB = 128;
    private static final double SHORTEST_CPU_MS = 4;
    private static final double LOG_OF_CPU_RANGE = 3.2;
    private static final int CPU_PART = -4;

    /** Log-normal with a mean of 1 and a sigma of 0.5, cut off at three sigmas. */
    private static final double[] PERCENTILES = {0.20, 0.28, 0.63, 0.88, 1.24, 2.82, 3.96};

    private HotFunctions() {}

    /** Builds the trace. Each function has its own tenant, and a CPU share from {@link CpuMix}. */
    public static Trace trace(final int count, final int minutes, final long seed) {
        final List<TraceFunction> functions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            final double cpuMs =
                    SHORTEST_CPU_MS
                            * StrictMath.exp(
                                    LOG_OF_CPU_RANGE
                                            * TraceRandom.of(seed, i, CPU_PART).nextDouble());
            final double runMs = cpuMs * CpuLoad.ONE / CpuMix.share(seed, i);
            final int[] calls = new int[minutes];
            Arrays.fill(calls, CALLS_OF_FIRST_PER_MINUTE / (i + 1));
            final String name = "hot-" + i;
            final RunTimes runTimes =
                    new RunTimes(
                            Arrays.stream(PERCENTILES).map(part -> part * runMs).toArray(), runMs);
            functions.add(new TraceFunction(name, name, name, calls, runTimes, MEMORY_MB));
        }
        return new Trace(SOURCE, functions, minutes, 0, 0);
    }

    /** Returns whether the trace came from {@link #trace}, possibly scaled. */
    public static boolean isSourceOf(final Trace trace) {
        return trace.source().startsWith(SOURCE);
    }
}
