package io.berth.proof.trace;

/**
 * One function of a trace. Function, application and owner (the tenant) are named by hashes.
 *
 * @param invocationsPerMinute the invocations that started in each minute.
 * @param memoryMb the average memory of the function's application.
 */
public record TraceFunction(
        String function,
        String app,
        String owner,
        int[] invocationsPerMinute,
        RunTimes runTimes,
        double memoryMb) {
    /** Sums the invocations of {@code minutes} minutes, starting at the 0-based {@code from}. */
    public int invocations(final int from, final int minutes) {
        int sum = 0;
        for (int minute = Math.max(0, from);
                minute < Math.min(from + minutes, invocationsPerMinute.length);
                minute++) {
            sum += invocationsPerMinute[minute];
        }
        return sum;
    }
}
