package io.berth.client;

/**
 * The CPUs of a worker as it last reported them. Amounts are in millicores: 1,000 is one core.
 *
 * @param cores the CPU that the worker may use.
 * @param available the part of {@code cores} that other programs do not use.
 * @param idle the part of the available CPU that is unused.
 * @param demand the CPU that calls and sandbox starts need; above {@code available}, they wait.
 * @param speed the speed of one core, on a linear scale that all workers share; 0 if unknown.
 * @param faulty whether a fault of its host, such as a full disk, would fail any start.
 */
public record WorkerCpu(int cores, int available, int idle, int demand, int speed, boolean faulty) {
    /** Returns demand divided by available CPU; above 1, calls compete for cores. */
    public double load() {
        return (double) demand / available;
    }
}
