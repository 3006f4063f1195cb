package io.berth.proof.balance;

import io.berth.proof.load.FunctionMix;
import io.berth.proof.load.LoadSchedule;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Calls at random times, whatever the responses do. */
record PoissonArrivals(long[] timesNs, FunctionMix mix) implements LoadSchedule {
    static PoissonArrivals of(final double rate, final int seconds, final int functions) {
        return new PoissonArrivals(
                new Random(1)
                        .longs(Math.round(rate * seconds), 0, TimeUnit.SECONDS.toNanos(seconds))
                        .sorted()
                        .toArray(),
                FunctionMix.zipf(functions, 1, 1));
    }

    @Override
    public int size() {
        return timesNs.length;
    }

    @Override
    public long arrivalNs(final int i) {
        return timesNs[i];
    }

    @Override
    public int functionIndex(final int i) {
        return mix.functionIndex(i);
    }

    @Override
    public long runNs(final int i) {
        return 0;
    }
}
