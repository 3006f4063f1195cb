package io.berth.events.state;

import io.berth.events.Counts;

/** The events of a function. The row exists while it is paused or any event is remembered. */
public record QueueRow(String tenant, String function, boolean paused, Counts counts) {}
