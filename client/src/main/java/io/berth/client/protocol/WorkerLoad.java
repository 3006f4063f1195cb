package io.berth.client.protocol;

import io.berth.wire.CpuLoad;

/**
 * What a client knows of one worker's load: the figures of its latest placement or result, plus the
 * runs that the client has sent there since. Amounts of CPU are in millicores.
 */
final class WorkerLoad {
    /** Any worker that responds is preferred to a silent one. */
    private static final int SILENT_SLOWDOWN = Integer.MAX_VALUE / 2;

    final WorkerPresence presence;

    private long available;
    private long demand;

    WorkerLoad(final WorkerPresence presence) {
        this.presence = presence;
    }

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
        if (presence.isSilent) {
            return SILENT_SLOWDOWN;
        }
        return available == 0 ? CpuLoad.ONE : CpuLoad.slowdown(demand, available);
    }
}
