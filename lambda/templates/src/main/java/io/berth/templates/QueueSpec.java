package io.berth.templates;

import io.berth.document.Position;
import io.berth.events.BrokerQueue;

/**
 * An SQS queue.
 *
 * @param url what {@code Ref} gives.
 * @param isRequired false if nothing refers to a queue of the template. A failure with its queues
 *     is only a warning.
 */
public record QueueSpec(Position position, BrokerQueue queue, String url, boolean isRequired) {}
