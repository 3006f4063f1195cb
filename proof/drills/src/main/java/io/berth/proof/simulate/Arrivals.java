package io.berth.proof.simulate;

import io.berth.proof.trace.Trace;
import io.berth.proof.trace.TraceException;
import io.berth.proof.trace.TraceFunction;
import io.berth.proof.trace.TraceRandom;
import java.util.Arrays;
import java.util.List;

/**
 * Generates a trace's invocations in arrival order, one minute at a time to bound memory. Each
 * minute's count is spread uniformly at random, as in a Poisson process, and run times are drawn
 * from the function's percentiles. The same trace and seed always give the same invocations.
 */
final class Arrivals {
    static final long MINUTE_NS = 60_000_000_000L;

    /** The most arrivals in one minute, since they are sorted in memory together. */
    static final int MAX_PER_MINUTE = 20_000_000;

    private static final int FUNCTION_BITS = 20;
    private static final int FUNCTION_MASK = (1 << FUNCTION_BITS) - 1;
    private static final int RUN_TIMES_PART = -1;

    private final List<TraceFunction> functions;
    private final int minutes;
    private final long seed;
    private final TraceRandom[] runTimes;
    private long[] packed = {};
    private int size;
    private int next;
    private int minute = -1;

    Arrivals(final Trace trace, final int minutes, final long seed) {
        functions = trace.functions();
        if (functions.size() > FUNCTION_MASK) {
            throw new TraceException(
                    trace.source() + ": more than " + FUNCTION_MASK + " functions");
        }
        this.minutes = Math.min(minutes, trace.minutes());
        this.seed = seed;
        runTimes = new TraceRandom[functions.size()];
        for (int i = 0; i < runTimes.length; i++) {
            runTimes[i] = TraceRandom.of(seed, i, RUN_TIMES_PART);
        }
        advance();
    }

    /** Returns the length of the simulated part of the trace. */
    long lengthNs() {
        return minutes * MINUTE_NS;
    }

    /** When the next invocation arrives; {@link Long#MAX_VALUE} after the last. */
    long nextNs() {
        return next == size
                ? Long.MAX_VALUE
                : minute * MINUTE_NS + (packed[next] >>> FUNCTION_BITS);
    }

    /** Returns the function index of the next invocation, which must exist. */
    int function() {
        return (int) packed[next] & FUNCTION_MASK;
    }

    /** Consumes the next invocation, which must exist, and returns its run time in nanoseconds. */
    long take() {
        final int function = function();
        next++;
        if (next == size) {
            advance();
        }
        return functions.get(function).runTimes().atNs(runTimes[function].nextDouble());
    }

    /** Generates the arrivals of the next minute that has any. */
    private void advance() {
        next = 0;
        size = 0;
        while (size == 0 && ++minute < minutes) {
            final int count = count(minute);
            if (packed.length < count) {
                packed = new long[Math.max(count, 2 * packed.length)];
            }
            for (int function = 0; function < functions.size(); function++) {
                add(function);
            }
            Arrays.sort(packed, 0, size);
        }
    }

    private int count(final int ofMinute) {
        long count = 0;
        for (final TraceFunction function : functions) {
            count += function.invocationsPerMinute()[ofMinute];
        }
        if (count > MAX_PER_MINUTE) {
            throw new TraceException(
                    String.format(
                            "minute %s has %s invocations, at most %s can be simulated",
                            ofMinute + 1, count, MAX_PER_MINUTE));
        }
        return (int) count;
    }

    private void add(final int function) {
        final int count = functions.get(function).invocationsPerMinute()[minute];
        if (count > 0) {
            final TraceRandom random = TraceRandom.of(seed, function, minute);
            for (int i = 0; i < count; i++) {
                final long offsetNs = (long) (random.nextDouble() * MINUTE_NS);
                packed[size++] = offsetNs << FUNCTION_BITS | function;
            }
        }
    }
}
