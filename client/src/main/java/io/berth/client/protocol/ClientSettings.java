package io.berth.client.protocol;

import io.berth.wire.Drafts;
import java.util.function.Consumer;

/**
 * Settings of {@link ClientProtocol}. Durations in nanoseconds.
 *
 * @param slotsWanted request slots asked for, 1 to 4096.
 * @param maxQueuedCalls calls that may wait locally for a request slot, a name or a session; 0:
 *     reject at once.
 * @param maxFunctions names kept resolved.
 * @param resendNs first wait for an answer before the same bytes are sent again.
 * @param resendMaxNs longest such wait; it doubles from the first, with jitter.
 * @param leaderChangeJitterNs open requests are resynced within this after a leader change.
 * @param resyncIntervalNs a request with an answer that is not final is asked for again after this
 *     silence.
 * @param probeIntervalNs a run known to have begun is asked for again after this silence of its
 *     worker.
 * @param resultWaitNs how long a result is still sought at the worker when the log says that the
 *     run ended.
 * @param maxAttempts requests made for one call, 1: never retried.
 * @param retryPercent retries allowed in percent of calls, beyond {@code retryBurst}.
 * @param retryBurst retries allowed at once.
 * @param retryBaseNs first wait before a retry that the balancer gave no time for; doubles, with
 *     jitter.
 * @param bookings whether calls may run under bookings, without an entry of the log for each.
 * @param runsOutlive whether runs that have begun go on when this client has died, as others may
 *     come for their results. Streams do not, unless they run under a booking.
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
        boolean runsOutlive) {
    private static final long MS = 1_000_000L;

    /** Most request slots of one client. */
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

    /** With bookings. */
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

    /** The same with another number of request slots and of waiting calls. */
    public ClientSettings withSlots(final int slots, final int queuedCalls) {
        return with(
                draft -> {
                    draft.slotsWanted = slots;
                    draft.maxQueuedCalls = queuedCalls;
                });
    }

    /** The same with room for another number of names. */
    public ClientSettings withFunctions(final int names) {
        return with(draft -> draft.maxFunctions = names);
    }

    /** The same with another retry policy. */
    public ClientSettings withRetries(final int attempts, final int percent, final int burst) {
        return with(
                draft -> {
                    draft.maxAttempts = attempts;
                    draft.retryPercent = percent;
                    draft.retryBurst = burst;
                });
    }

    /** The same with or without bookings. */
    public ClientSettings withBookings(final boolean allowed) {
        return with(draft -> draft.bookings = allowed);
    }

    /** The same with what this changes. */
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

    /** Settings on their way to be others. */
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
    }
}
