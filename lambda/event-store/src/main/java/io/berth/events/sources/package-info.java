/**
 * The leader's clients of SQS and Kafka: the pollers of event source mappings, and the sender of
 * messages to queues.
 */
package io.berth.events.sources;
