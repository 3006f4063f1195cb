package io.berth.templates;

import io.berth.events.BrokerQueue;

/**
 * An SQS queue.
 *
 * @param url what {@code Ref} gives.
 * @param isRequired false if nothing refers to a queue of the template. Release 0.3 deployed the
 *     rest of such a template, so a failure with its queues is only a warning.
 */
public record QueueSpec(Position position, BrokerQueue queue, String url, boolean isRequired) {}
