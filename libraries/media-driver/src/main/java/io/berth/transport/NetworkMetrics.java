package io.berth.transport;

import io.berth.link.LinkCounts;

/** The metrics of the network that every service has. */
public final class NetworkMetrics {
    /** Takes one sample. */
    public interface Sink {
        void add(String name, String help, long value);
    }

    private NetworkMetrics() {}

    public static void addTo(final Sink samples) {
        samples.add(StalledPaths.METRIC, StalledPaths.HELP, StalledPaths.count());
        for (final LinkCounts count : LinkCounts.values()) {
            samples.add(count.metric, count.help, count.get());
        }
    }
}
