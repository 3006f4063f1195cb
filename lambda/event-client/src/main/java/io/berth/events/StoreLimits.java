package io.berth.events;

import io.berth.events.wire.Ranges;

/**
 * The event store's replicated settings.
 *
 * @param storeBytes the limit on all that the store keeps.
 * @param tenantBytes the limit on each tenant's events, schedules and configurations.
 * @param sharePercent how much of a concurrency limit, and of the workers' memory, events may use.
 * @param retryDelayMs the time before the first retry. The second waits twice as long.
 */
public record StoreLimits(long storeBytes, long tenantBytes, int sharePercent, long retryDelayMs) {
    public static final StoreLimits DEFAULT = new StoreLimits(16L << 30, 4L << 30, 80, 60_000);

    public StoreLimits {
        Ranges.within("the size of the store in bytes", storeBytes, 1 << 10, 1L << 44);
        Ranges.within("the quota of a tenant in bytes", tenantBytes, 1 << 10, 1L << 44);
        Ranges.within("the share in percent", sharePercent, 1, 100);
        Ranges.within("the retry delay in ms", retryDelayMs, 1, 3_600_000);
    }
}
