package io.berth.templates;

/**
 * Where a template's queues are created.
 *
 * @param address the URL of the tenant's SQS broker, or null if there is an obstacle.
 * @param obstacle why no queue can be created, with the remedy, or null.
 */
public record QueueBroker(String address, String obstacle) {
    /** Stands for the broker in a plan that is not compared with a cluster. */
    public static final QueueBroker ASSUMED = at("http://broker.invalid");

    public static QueueBroker at(final String address) {
        return new QueueBroker(address.replaceFirst("/+$", ""), null);
    }

    public static QueueBroker none(final String obstacle) {
        return new QueueBroker(null, obstacle);
    }
}
