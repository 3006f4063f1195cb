package io.berth.metrics;

/** A process as its {@link MetricsServer} sees it. Asked from that one's threads. */
public interface Monitored {
    /** Why the process should be started again; null: it lives. */
    String whyNotLive();

    /** Why it is of no use to the cell now; null: it is ready. */
    String whyNotReady();

    /** Adds its metrics. */
    void collect(Samples samples);
}
