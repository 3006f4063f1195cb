package io.berth.proof.simulate;

import io.berth.wire.CpuLoad;

/**
 * One call of a simulation.
 *
 * @param function its index in the trace.
 * @param client the index of the client that makes it, where {@code --clients} is given; else 0.
 * @param runNs how long it takes on a free core of normal speed.
 * @param share the millicores that it needs there.
 * @param onEnd runs when the call has its result or is rejected.
 */
record Call(int function, int client, long arrivedNs, long runNs, int share, Runnable onEnd) {
    long cpuNs() {
        return runNs * share / CpuLoad.ONE;
    }
}
