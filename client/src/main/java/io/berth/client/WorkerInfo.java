package io.berth.client;

import io.berth.schemas.protocol.WorkerState;

/**
 * A worker with its counts. Ages and durations are cluster time, in nanoseconds.
 *
 * @param labels its comma-separated labels; may be empty.
 * @param startFailures the number of consecutive failed sandbox starts.
 * @param suspect whether placement avoids it because starts failed there.
 * @param drained whether an operator has drained it, by name or by zone.
 * @param drainRemainingNs the time until its drain deadline, or -1 if there is none.
 * @param cpu its load; null for a worker that reports none.
 */
public record WorkerInfo(
        long workerId,
        long incarnation,
        long registrationEpoch,
        long lastHeardAgeNs,
        int memoryMb,
        int usedMb,
        int sandboxes,
        int busy,
        int zone,
        WorkerState state,
        String name,
        String endpoint,
        String labels,
        int starting,
        int startFailures,
        boolean suspect,
        boolean drained,
        long drainRemainingNs,
        WorkerCpu cpu) {
    /** Creates a value for a worker that reports no load. */
    public WorkerInfo(
            final long workerId,
            final long incarnation,
            final long registrationEpoch,
            final long lastHeardAgeNs,
            final int memoryMb,
            final int usedMb,
            final int sandboxes,
            final int busy,
            final int zone,
            final WorkerState state,
            final String name,
            final String endpoint,
            final String labels,
            final int starting,
            final int startFailures,
            final boolean suspect,
            final boolean drained,
            final long drainRemainingNs) {
        this(
                workerId,
                incarnation,
                registrationEpoch,
                lastHeardAgeNs,
                memoryMb,
                usedMb,
                sandboxes,
                busy,
                zone,
                state,
                name,
                endpoint,
                labels,
                starting,
                startFailures,
                suspect,
                drained,
                drainRemainingNs,
                null);
    }
}
