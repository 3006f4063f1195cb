package io.berth.proof.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A load's call rate over time: a steady lead-in, a linear ramp, and bursts that multiply the rate.
 * Times count from the start of the load. Immutable.
 *
 * <p>The rate is piecewise linear, so a call's time can be computed directly from its number.
 */
public final class RateShape {
    private static final double NS_PER_S = 1e9;

    private final double[] startS;
    private final double[] startRate;
    private final double[] slope;
    private final double[] callsBefore;
    private final double endS;
    private final int calls;

    /** A linear change of the rate, from {@code fromPerSecond} to the final rate. */
    public record Ramp(int fromPerSecond, Duration length) {
        public Ramp {
            if (fromPerSecond < 1 || length.isNegative() || length.isZero()) {
                throw new IllegalArgumentException(
                        "a ramp needs a starting rate of at least 1 per second and a"
                                + " positive length");
            }
        }
    }

    /** Periodic bursts that multiply the rate by {@code factor} at the end of each period. */
    public record Bursts(double factor, Duration length, Duration period) {
        public Bursts {
            if (!(factor > 0) || length.isNegative() || length.isZero()) {
                throw new IllegalArgumentException("a burst's factor and length must be positive");
            }
            if (length.compareTo(period) >= 0) {
                throw new IllegalArgumentException("a burst must be shorter than its period");
            }
        }
    }

    /**
     * @param ratePerSecond the final rate.
     * @param leadIn the time at the initial rate before ramp and bursts start.
     * @param length the time after the lead-in.
     * @param ramp null for no ramp.
     * @param bursts null for no bursts.
     */
    public RateShape(
            final double ratePerSecond,
            final Duration leadIn,
            final Duration length,
            final Ramp ramp,
            final Bursts bursts) {
        if (ratePerSecond <= 0 || leadIn.isNegative() || length.isNegative() || length.isZero()) {
            throw new IllegalArgumentException(
                    "a load needs a rate of at least 1 and a positive length");
        }
        final double leadS = seconds(leadIn);
        endS = leadS + seconds(length);
        final double rampEndS = ramp == null ? leadS : leadS + seconds(ramp.length());
        final double firstRate = ramp == null ? ratePerSecond : ramp.fromPerSecond();
        final double growth = ramp == null ? 0 : (ratePerSecond - firstRate) / (rampEndS - leadS);
        startS = boundaries(leadS, rampEndS, bursts);
        startRate = new double[startS.length];
        slope = new double[startS.length];
        callsBefore = new double[startS.length + 1];
        for (int i = 0; i < startS.length; i++) {
            final double from = startS[i];
            final double to = i + 1 < startS.length ? startS[i + 1] : endS;
            final double factor = factorAt((from + to) / 2 - leadS, bursts);
            final boolean grows = from >= leadS && from < rampEndS;
            final double base =
                    from < leadS
                            ? firstRate
                            : grows ? firstRate + growth * (from - leadS) : ratePerSecond;
            startRate[i] = factor * base;
            slope[i] = grows ? factor * growth : 0;
            callsBefore[i + 1] = callsBefore[i] + callsWithin(i, to - from);
        }
        calls = count(callsBefore[startS.length]);
    }

    private static int count(final double total) {
        // Floating-point sums may fall just short of a whole number.
        final double whole = Math.floor(total + 1e-6);
        if (whole > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("more than " + Integer.MAX_VALUE + " invocations");
        }
        return (int) whole;
    }

    private double[] boundaries(final double leadS, final double rampEndS, final Bursts bursts) {
        final List<Double> times = new ArrayList<>(List.of(0.0, leadS, rampEndS));
        if (bursts != null) {
            final double period = seconds(bursts.period());
            for (long i = 1; leadS + (i - 1) * period < endS; i++) {
                times.add(leadS + i * period - seconds(bursts.length()));
                times.add(leadS + i * period);
            }
        }
        return times.stream()
                .mapToDouble(Double::doubleValue)
                .filter(time -> time < endS)
                .sorted()
                .distinct()
                .toArray();
    }

    private static double factorAt(final double sinceLeadS, final Bursts bursts) {
        if (bursts == null || sinceLeadS < 0) {
            return 1;
        }
        final double period = seconds(bursts.period());
        return sinceLeadS % period >= period - seconds(bursts.length()) ? bursts.factor() : 1;
    }

    private double callsWithin(final int piece, final double forS) {
        return startRate[piece] * forS + slope[piece] * forS * forS / 2;
    }

    private static double seconds(final Duration duration) {
        return duration.toNanos() / NS_PER_S;
    }

    public int calls() {
        return calls;
    }

    /** Returns the intended start of call {@code i}, counted from 0; never decreases. */
    public long arrivalNs(final int i) {
        final int found = Arrays.binarySearch(callsBefore, i);
        int piece = found >= 0 ? found : -found - 2;
        piece = Math.min(piece, startS.length - 1);
        final double n = i - callsBefore[piece];
        // The root of a quadratic, in the form that stays exact when the slope is 0.
        final double rate = startRate[piece];
        final double root = Math.sqrt(Math.max(0, rate * rate + 2 * slope[piece] * n));
        final double forS = n == 0 ? 0 : 2 * n / (rate + root);
        return Math.round((startS[piece] + forS) * NS_PER_S);
    }

    /** Returns the number of calls whose intended start is before {@code moment}. */
    public int callsBefore(final Duration moment) {
        final long ns = moment.toNanos();
        int low = 0;
        int high = calls;
        while (low < high) {
            final int middle = (low + high) >>> 1;
            if (arrivalNs(middle) < ns) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the planned calls per second at this time. */
    public double rateAt(final long ns) {
        final double s = ns / NS_PER_S;
        final int found = Arrays.binarySearch(startS, s);
        final int piece = Math.max(0, found >= 0 ? found : -found - 2);
        return s >= endS ? 0 : startRate[piece] + slope[piece] * (s - startS[piece]);
    }

    /** Returns the highest planned rate in calls per second. */
    public double peakRate() {
        double peak = 0;
        for (int i = 0; i < startS.length; i++) {
            final double to = i + 1 < startS.length ? startS[i + 1] : endS;
            peak = Math.max(peak, startRate[i]);
            peak = Math.max(peak, startRate[i] + slope[i] * (to - startS[i]));
        }
        return peak;
    }

    /** Returns the load's duration, including the lead-in. */
    public long lengthNs() {
        return Math.round(endS * TimeUnit.SECONDS.toNanos(1));
    }
}
