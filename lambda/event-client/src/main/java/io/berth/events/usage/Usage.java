package io.berth.events.usage;

/**
 * The metered amounts.
 *
 * @param requests the calls that ran and have ended, whatever their outcome.
 * @param durationUs their run time.
 * @param memoryMbMs their run time multiplied by the function's memory size.
 * @param cpuUs the CPU time of the function's sandboxes.
 * @param provisionedMbMs the time in which provisioned sandboxes were ready, multiplied by their
 *     memory size.
 */
public record Usage(
        long requests, long durationUs, long memoryMbMs, long cpuUs, long provisionedMbMs) {
    public static final Usage ZERO = new Usage(0, 0, 0, 0, 0);

    private static final double MB_MS_PER_GB_SECOND = 1_024_000;

    public Usage plus(final Usage other) {
        return new Usage(
                requests + other.requests,
                durationUs + other.durationUs,
                memoryMbMs + other.memoryMbMs,
                cpuUs + other.cpuUs,
                provisionedMbMs + other.provisionedMbMs);
    }

    /** Returns how far each amount exceeds that of an earlier value of the same running total. */
    public Usage beyond(final Usage earlier) {
        return new Usage(
                Math.max(0, requests - earlier.requests),
                Math.max(0, durationUs - earlier.durationUs),
                Math.max(0, memoryMbMs - earlier.memoryMbMs),
                Math.max(0, cpuUs - earlier.cpuUs),
                Math.max(0, provisionedMbMs - earlier.provisionedMbMs));
    }

    public double gbSeconds() {
        return memoryMbMs / MB_MS_PER_GB_SECOND;
    }

    public double cpuSeconds() {
        return cpuUs / 1e6;
    }

    public double provisionedGbSeconds() {
        return provisionedMbMs / MB_MS_PER_GB_SECOND;
    }
}
