package io.berth.client.protocol;

import io.berth.wire.Drafts;
import java.util.function.Consumer;

/**
 * Settings of {@link ClientProtocol}. Durations are in nanoseconds.
 *
 * @param slotsWanted the number of request slots to ask for, 1 to 4096.
 * @param maxQueuedCalls the number of calls that may wait locally for a request slot, a name or a
 *     session; 0 rejects such calls immediately.
 * @param maxFunctions the number of resolved function names to cache.
 * @param resendNs the initial wait for a response before a message is resent.
 * @param resendMaxNs the maximum of that wait, which doubles with jitter.
 * @param leaderChangeJitterNs open requests are resynced within this time of a leader change.
 * @param resyncIntervalNs a queued or placed request is resynced after this much silence.
 * @param probeIntervalNs the worker of a started run is probed after this much silence.
 * @param resultWaitNs how long to keep asking the worker for a result after the cluster has
 *     reported that the run finished.
 * @param maxAttempts the maximum number of requests for one call; 1 disables retries.
 * @param retryPercent retries allowed as a percentage of calls, beyond {@code retryBurst}.
 * @param retryBurst retries allowed in one burst.
 * @param retryBaseNs the base of the exponential backoff between retries.
 * @param bookings whether calls may run under bookings, which saves a Raft log entry per call.
 * @param runsOutlive whether started runs continue if this client dies, so that another can fetch
 *     their results. Streamed runs continue only under a booking.
 * @param pipelining whether, under a backlog, the next run of a booking may wait at its worker. If
 *     that worker dies, the outcome of such a run is unknown.
 * @param standingBookings whether the client keeps a booking for each recently called function,
 *     which serves while the cluster has no leader.
 */
public record ClientSettings(
        int slotsWanted,
        int maxQueuedCalls,
        int maxFunctions,
        long resendNs,
        long resendMaxNs,
        long leaderChangeJitterNs,
        long resyncIntervalNs,
        long probeIntervalNs,
        long resultWaitNs,
        int maxAttempts,
        int retryPercent,
        int retryBurst,
        long retryBaseNs,
        boolean bookings,
        boolean runsOutlive,
        boolean pipelining,
        boolean standingBookings) {
    private static final long MS = 1_000_000L;

    /** The maximum number of request slots of one client. */
    public static final int MAX_SLOTS = 4096;

    public ClientSettings {
        check("slotsWanted", slotsWanted, 1, MAX_SLOTS);
        check("maxQueuedCalls", maxQueuedCalls, 0, 1 << 20);
        check("maxFunctions", maxFunctions, 1, 1 << 20);
        check("resendNs", resendNs, MS, 60_000 * MS);
        check("resendMaxNs", resendMaxNs, resendNs, 60_000 * MS);
        check("leaderChangeJitterNs", leaderChangeJitterNs, 0, 10_000 * MS);
        check("resyncIntervalNs", resyncIntervalNs, MS, 600_000 * MS);
        check("probeIntervalNs", probeIntervalNs, MS, 600_000 * MS);
        check("resultWaitNs", resultWaitNs, 0, 600_000 * MS);
        check("maxAttempts", maxAttempts, 1, 1_000);
        check("retryPercent", retryPercent, 0, 1_000);
        check("retryBurst", retryBurst, 0, 1 << 20);
        check("retryBaseNs", retryBaseNs, MS, 60_000 * MS);
    }

    /** Creates settings with pipelining enabled. */
    public ClientSettings(
            final int slotsWanted,
            final int maxQueuedCalls,
            final int maxFunctions,
            final long resendNs,
            final long resendMaxNs,
            final long leaderChangeJitterNs,
            final long resyncIntervalNs,
            final long probeIntervalNs,
            final long resultWaitNs,
            final int maxAttempts,
            final int retryPercent,
            final int retryBurst,
            final long retryBaseNs,
            final boolean bookings,
            final boolean runsOutlive) {
        this(
                slotsWanted,
                maxQueuedCalls,
                maxFunctions,
                resendNs,
                resendMaxNs,
                leaderChangeJitterNs,
                resyncIntervalNs,
                probeIntervalNs,
                resultWaitNs,
                maxAttempts,
                retryPercent,
                retryBurst,
                retryBaseNs,
                bookings,
                runsOutlive,
                true,
                false);
    }

    /** Creates settings with bookings enabled and {@code runsOutlive} off. */
    public ClientSettings(
            final int slotsWanted,
            final int maxQueuedCalls,
            final int maxFunctions,
            final long resendNs,
            final long resendMaxNs,
            final long leaderChangeJitterNs,
            final long resyncIntervalNs,
            final long probeIntervalNs,
            final long resultWaitNs,
            final int maxAttempts,
            final int retryPercent,
            final int retryBurst,
            final long retryBaseNs) {
        this(
                slotsWanted,
                maxQueuedCalls,
                maxFunctions,
                resendNs,
                resendMaxNs,
                leaderChangeJitterNs,
                resyncIntervalNs,
                probeIntervalNs,
                resultWaitNs,
                maxAttempts,
                retryPercent,
                retryBurst,
                retryBaseNs,
                true,
                false);
    }

    /**
     * The defaults: 256 slots, 4,096 waiting calls, resend after 250 ms to 2 s, at most 4 attempts,
     * retries 20 %, bookings.
     */
    public static ClientSettings defaults() {
        return Drafts.record(ClientSettings.class, new Draft());
    }

    /** Returns a copy with different numbers of request slots and waiting calls. */
    public ClientSettings withSlots(final int slots, final int queuedCalls) {
        return with(
                draft -> {
                    draft.slotsWanted = slots;
                    draft.maxQueuedCalls = queuedCalls;
                });
    }

    /** Returns a copy with a different size of the function name cache. */
    public ClientSettings withFunctions(final int names) {
        return with(draft -> draft.maxFunctions = names);
    }

    /** Returns a copy with a different retry policy. */
    public ClientSettings withRetries(final int attempts, final int percent, final int burst) {
        return with(
                draft -> {
                    draft.maxAttempts = attempts;
                    draft.retryPercent = percent;
                    draft.retryBurst = burst;
                });
    }

    /** Returns a copy with bookings enabled or disabled. */
    public ClientSettings withBookings(final boolean allowed) {
        return with(draft -> draft.bookings = allowed);
    }

    /** Returns a copy with the given change applied. */
    public ClientSettings with(final Consumer<Draft> change) {
        return Drafts.changed(this, new Draft(), change);
    }

    private static void check(
            final String name, final long value, final long least, final long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    name + " must be " + least + " to " + most + ", not " + value);
        }
    }

    /** A mutable copy of the settings, initialised with the defaults. */
    public static final class Draft {
        public int slotsWanted = 256;
        public int maxQueuedCalls = 4_096;
        public int maxFunctions = 16_384;
        public long resendNs = 250 * MS;
        public long resendMaxNs = 2_000 * MS;
        public long leaderChangeJitterNs = 20 * MS;
        public long resyncIntervalNs = 2_000 * MS;
        public long probeIntervalNs = 2_000 * MS;
        public long resultWaitNs = 30_000 * MS;
        public int maxAttempts = 4;
        public int retryPercent = 20;
        public int retryBurst = 100;
        public long retryBaseNs = 20 * MS;
        public boolean bookings = true;
        public boolean runsOutlive;
        public boolean pipelining = true;
        public boolean standingBookings;
    }
}
