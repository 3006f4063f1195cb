package io.berth.proof.trace;

import java.util.ArrayList;
import java.util.List;

/**
 * A trace of invocations, minute by minute.
 *
 * @param source the trace's origin, for reports.
 * @param leftOut the number of functions skipped because their run times or memory are missing.
 * @param guessed the number of functions that got the median memory because theirs is missing.
 */
public record Trace(
        String source, List<TraceFunction> functions, int minutes, int leftOut, int guessed) {
    private static final int SCALING_PART = -2;

    public Trace {
        functions = List.copyOf(functions);
    }

    /**
     * Returns the trace with {@code factor} times the invocations. Counts are rounded at random, so
     * that the expected number is exact even for rarely called functions.
     */
    public Trace scaled(final double factor, final long seed) {
        final List<TraceFunction> scaled = new ArrayList<>();
        for (int i = 0; i < functions.size(); i++) {
            final TraceFunction function = functions.get(i);
            final TraceRandom random = TraceRandom.of(seed, i, SCALING_PART);
            final int[] counts = new int[minutes];
            for (int minute = 0; minute < minutes; minute++) {
                final double wanted = function.invocationsPerMinute()[minute] * factor;
                counts[minute] = (int) Math.floor(wanted + random.nextDouble());
            }
            scaled.add(
                    new TraceFunction(
                            function.function(),
                            function.app(),
                            function.owner(),
                            counts,
                            function.runTimes(),
                            function.memoryMb()));
        }
        return new Trace(source + " times " + (float) factor, scaled, minutes, leftOut, guessed);
    }
}
