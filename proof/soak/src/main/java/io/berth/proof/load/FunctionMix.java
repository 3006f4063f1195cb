package io.berth.proof.load;

import io.berth.wire.SplitMix;
import java.util.Arrays;

/**
 * Chooses each call's function from the call's number and a seed, round-robin or by Zipf
 * popularity. A share of the calls may go to functions called too rarely to stay warm. Immutable.
 */
public final class FunctionMix {
    private final int functions;
    private final double[] popularUpTo;
    private final double coldRatio;
    private final int coldFunctions;
    private final long seed;

    private FunctionMix(
            final int functions,
            final double[] popularUpTo,
            final double coldRatio,
            final int coldFunctions,
            final long seed) {
        if (functions < 1) {
            throw new IllegalArgumentException("at least one function is required");
        }
        this.functions = functions;
        this.popularUpTo = popularUpTo;
        this.coldRatio = coldRatio;
        this.coldFunctions = coldFunctions;
        this.seed = seed;
    }

    /** Returns a mix that calls the functions round-robin. */
    public static FunctionMix inTurn(final int functions) {
        return new FunctionMix(functions, null, 0, 0, 0);
    }

    /** Returns a mix that calls the function of rank r in proportion to 1 / r^exponent. */
    public static FunctionMix zipf(final int functions, final double exponent, final long seed) {
        final double[] upTo = new double[functions];
        double sum = 0;
        for (int rank = 0; rank < functions; rank++) {
            sum += Math.pow(rank + 1.0, -exponent);
            upTo[rank] = sum;
        }
        for (int rank = 0; rank < functions; rank++) {
            upTo[rank] /= sum;
        }
        return new FunctionMix(functions, upTo, 0, 0, seed);
    }

    /**
     * Returns a copy that sends an evenly spread share of the calls to extra, cold functions.
     *
     * @param ratio that share, from 0 to 1.
     * @param further the number of extra functions, enough for each to be cold at its next call.
     */
    public FunctionMix withCold(final double ratio, final int further) {
        return new FunctionMix(functions, popularUpTo, ratio, further, seed);
    }

    /** Returns the number of functions, excluding those for cold calls. */
    public int functions() {
        return functions;
    }

    /** Returns the number of extra functions for cold calls, which have the highest indexes. */
    public int coldFunctions() {
        return coldFunctions;
    }

    /** Returns the share of the calls that go to the cold functions. */
    public double coldRatio() {
        return coldRatio;
    }

    /** The function of call {@code i}. */
    public int functionIndex(final int i) {
        final long coldBefore = (long) Math.floor(i * coldRatio);
        final boolean cold = (long) Math.floor((i + 1.0) * coldRatio) > coldBefore;
        if (cold && coldFunctions > 0) {
            return functions + (int) (coldBefore % coldFunctions);
        }
        return popularUpTo == null ? (int) ((i - coldBefore) % functions) : drawn(i);
    }

    private int drawn(final int i) {
        final long bits = SplitMix.mix(seed + (i + 1L) * SplitMix.STEP);
        final double uniform = (bits >>> 11) * 0x1.0p-53;
        final int found = Arrays.binarySearch(popularUpTo, uniform);
        return Math.min(functions - 1, found >= 0 ? found + 1 : -found - 1);
    }
}
