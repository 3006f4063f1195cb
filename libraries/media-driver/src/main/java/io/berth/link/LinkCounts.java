package io.berth.link;

import java.util.concurrent.atomic.LongAdder;

/** The figures of all links in this process. Thread-safe. */
public enum LinkCounts {
    OPEN("berth_links_open", "Links that this process has opened or accepted, and that are open"),
    UDP(
            "berth_links_udp_datagrams_total",
            "Datagrams that this process accepted over UDP, although it has links"),
    REFUSED(
            "berth_links_refused_datagrams_total",
            "Datagrams that this process dropped, because links are required");

    public final String metric;
    public final String help;

    private final LongAdder count = new LongAdder();

    LinkCounts(final String metric, final String help) {
        this.metric = metric;
        this.help = help;
    }

    void add(final int more) {
        count.add(more);
    }

    public long get() {
        return count.sum();
    }
}
