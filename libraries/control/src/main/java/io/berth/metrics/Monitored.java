package io.berth.metrics;

/** The health and metrics of a process. Called from the threads of its {@link MetricsServer}. */
public interface Monitored {
    /** Returns why the process should be restarted, or null if it is live. */
    String whyNotLive();

    /** Returns why the process cannot serve the cluster now, or null if it is ready. */
    String whyNotReady();

    /** Adds the process's metrics to a scrape. */
    void collect(Samples samples);
}
