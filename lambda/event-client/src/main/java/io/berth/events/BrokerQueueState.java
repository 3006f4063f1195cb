package io.berth.events;

/**
 * A queue that exists on a broker.
 *
 * @param queue has only the attributes that the broker reports.
 * @param url the URL as the broker gives it.
 * @param application the application that created it: empty for none, or {@link #OTHER_TENANT}.
 */
public record BrokerQueueState(BrokerQueue queue, String url, String application) {
    /** Stands for any application of another tenant, whose name stays hidden. */
    public static final String OTHER_TENANT = "*";
}
