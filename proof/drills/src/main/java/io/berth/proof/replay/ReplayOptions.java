package io.berth.proof.replay;

import java.time.Duration;

/**
 * The options of a replay.
 *
 * @param clients the number of clients, all on one thread, each with 4,096 request slots.
 * @param tenantConcurrency the concurrency limit of each of the trace's tenants.
 * @param patience how long a call may take beyond the longest run time.
 * @param mostLate the replay fails if over 0.1 % of the calls are sent later than this.
 * @param minCompletedPercent the share of the invocations that must complete.
 */
public record ReplayOptions(
        int clients,
        int tenantConcurrency,
        Duration patience,
        Duration mostLate,
        double minCompletedPercent) {}
