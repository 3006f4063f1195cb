package io.berth.proof.front;

/**
 * What the callers of one server measured in one turn.
 *
 * @param callsPerSecond successful calls per second.
 * @param failed calls that were rejected, timed out or lost their connection.
 */
public record Turn(double callsPerSecond, double p50Ms, double p99Ms, long failed) {}
