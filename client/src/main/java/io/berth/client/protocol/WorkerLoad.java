package io.berth.client.protocol;

import io.berth.wire.CpuLoad;

/**
 * What a client knows of one worker's load: the figures of its latest placement or result, plus the
 * runs that the client has sent there since. Amounts of CPU are in millicores.
 */
final class WorkerLoad {
    private long available;
    private long demand;

    /**
     * @param newAvailable 0 if the worker reports no load.
     */
    void update(final long newAvailable, final long newDemand) {
        available = newAvailable;
        demand = newDemand;
    }

    void runSent(final int share) {
        demand += share;
    }

    /**
     * How much longer a computation takes there, in thousandths. An unknown load counts as none.
     */
    int slowdown() {
        return available == 0 ? CpuLoad.ONE : CpuLoad.slowdown(demand, available);
    }
}
