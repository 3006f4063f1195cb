package io.berth.events;

/**
 * The whole event store, as its leader sees it.
 *
 * @param paused whether all runs and schedules are paused, as they are after a restore.
 * @param bytes what counts against {@link StoreLimits#storeBytes}.
 */
public record StoreInfo(
        int leader, boolean paused, StoreLimits limits, long bytes, Counts counts) {}
