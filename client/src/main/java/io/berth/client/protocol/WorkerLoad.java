package io.berth.client.protocol;

import io.berth.wire.CpuLoad;

/**
 * What a client knows of one worker's load: the figures of its latest placement or result, plus the
 * runs that the client has sent there since. Amounts of CPU are in millicores.
 */
final class WorkerLoad {
    private long available;
    private long demand;

    /** Stores the worker's figures. {@code newAvailable} is 0 if it does not report its load. */
    void update(final long newAvailable, final long newDemand) {
        available = newAvailable;
        demand = newDemand;
    }

    void runSent(final int share) {
        demand += share;
    }

    /** Returns the expected slowdown of a run in thousandths, or 1,000 if the load is unknown. */
    int slowdown() {
        return available == 0 ? CpuLoad.ONE : CpuLoad.slowdown(demand, available);
    }
}
