package io.berth.client;

/**
 * The CPUs of a worker as it last reported them. Amounts are in millicores: 1,000 is one core.
 *
 * @param cores what the worker may use.
 * @param available the part of its cores that other programs leave.
 * @param idle the part of the available CPU that nothing uses.
 * @param demand what its calls and starts need; more than is available means that they wait.
 * @param speed of one core, on a linear scale that all workers share; 0 if it is not known.
 * @param faulty whether a fault of its host, such as a full disk, would fail any start.
 */
public record WorkerCpu(int cores, int available, int idle, int demand, int speed, boolean faulty) {
    /** Demand divided by available CPU: above 1, calls compete for cores. */
    public double load() {
        return (double) demand / available;
    }
}
