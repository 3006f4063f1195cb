package io.berth.worker.protocol;

import io.berth.schemas.payload.RunEnd;

/** A worker's counters. They are plain fields, read and written only by the worker's thread. */
public final class WorkerCounts {
    /** Valid tokens that reached a slot whose earlier token had not ended; must stay 0. */
    public long doubleGranted;

    public long begun;
    public long completed;
    public long failed;
    public long timedOut;
    public long cancelled;
    public long refused;
    public long revoked;

    /** Slots currently held by bookings, from a booking's first run to its final event. */
    public long bookingsHeld;

    /** Bookings with an active run. */
    public long bookingsRunning;

    /** Finished runs under bookings, which the other run counters also include. */
    public long bookedRuns;

    /** Payloads that the balancer did not certify. */
    public long badMac;

    /** Payloads refused because the lease was over. */
    public long leaseOver;

    /** Messages that did not decode, or whose length or checksum was wrong. */
    public long malformed;

    /** Duplicate Run messages, which got a response without starting a run. */
    public long repeats;

    public long sandboxesStarted;

    /** Started sandboxes that have since stopped or died. */
    public long sandboxesGone;

    public long startsFailed;

    /** The total number of sandboxes that have become stuck. */
    public long stuckEver;

    public long registrations;
    public long incarnations;
    public long resyncs;
    public long eventsResent;
    public long reports;

    /** Balancer messages of a leader that was superseded. */
    public long lowerTermDropped;

    /** Balancer messages that are invalid or meant for an earlier registration or worker. */
    public long ignored;

    /** Refusals that were not reported to the balancer because too many events were pending. */
    public long eventsDropped;

    /** Results dropped before they were acknowledged. */
    public long resultsDropped;

    void count(final RunEnd end) {
        switch (end) {
            case COMPLETED -> completed++;
            case TIMED_OUT -> timedOut++;
            case CANCELLED -> cancelled++;
            default -> failed++;
        }
    }
}
