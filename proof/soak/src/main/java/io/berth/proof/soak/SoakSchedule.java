package io.berth.proof.soak;

import io.berth.proof.load.FunctionMix;
import io.berth.proof.load.LoadSchedule;
import io.berth.proof.load.RateShape;

/** The schedule of a soak test: the rate over time, the choice of functions and the run time. */
public record SoakSchedule(RateShape shape, FunctionMix mix, long runNs) implements LoadSchedule {
    @Override
    public int size() {
        return shape.calls();
    }

    @Override
    public long arrivalNs(final int i) {
        return shape.arrivalNs(i);
    }

    @Override
    public int functionIndex(final int i) {
        return mix.functionIndex(i);
    }

    @Override
    public long runNs(final int i) {
        return runNs;
    }
}
