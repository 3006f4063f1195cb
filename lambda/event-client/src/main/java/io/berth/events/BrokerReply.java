package io.berth.events;

import java.util.List;

/**
 * The response to a request that the leader passes on to a broker.
 *
 * @param found the queue, if it exists.
 * @param problem why the request failed at the broker, or empty.
 * @param isLate whether the broker is still working on it, so that a repeat may succeed.
 */
public record BrokerReply(List<BrokerQueueState> found, String problem, boolean isLate) {}
