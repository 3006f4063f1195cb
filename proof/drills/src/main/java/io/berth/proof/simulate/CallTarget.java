package io.berth.proof.simulate;

/** Runs calls on the fleet, and tells the {@link DayMeter} how each one has ended. */
interface CallTarget {
    void call(Call call);
}
