package io.berth.events;

/**
 * The events of one function with all its versions. The counts start again when none is remembered.
 *
 * @param overdueMs how long the oldest due event has been waiting, or 0.
 */
public record QueueInfo(
        String tenant, String function, boolean paused, Counts counts, long overdueMs) {}
