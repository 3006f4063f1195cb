package io.berth.proof.trace;

import static io.berth.wire.CpuLoad.ONE;

/** The CPU shares that simulations and the demo give to functions, since a trace records none. */
public final class CpuMix {
    /** The mix, as reports state it. */
    public static final String DESCRIPTION =
            "half of the functions use 100 % of a core, a quarter use 50 % and"
                    + " a quarter use 10 %";

    private static final int[] SHARES = {ONE, ONE, ONE / 2, ONE / 10};
    private static final int SHARE_PART = -3;

    private CpuMix() {}

    /** Returns the millicores that each call of the function with this trace index needs. */
    public static int share(final long seed, final int function) {
        return SHARES[
                (int) (TraceRandom.of(seed, function, SHARE_PART).nextDouble() * SHARES.length)];
    }

    /** The cores that the calls of the trace's first minutes keep busy on average. */
    public static double cores(final Trace trace, final int minutes, final long seed) {
        final int length = Math.min(minutes, trace.minutes());
        double cpuNs = 0;
        for (int i = 0; i < trace.functions().size(); i++) {
            final TraceFunction function = trace.functions().get(i);
            cpuNs +=
                    function.invocations(0, length)
                            * function.runTimes().meanNs()
                            * share(seed, i)
                            / ONE;
        }
        return cpuNs / (length * 60e9);
    }
}
