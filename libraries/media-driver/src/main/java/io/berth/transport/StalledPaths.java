package io.berth.transport;

import io.aeron.driver.media.ImageConnection;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Detects paths that drop large datagrams. On such a path, a receiver requests the same data again
 * and again, while the sender's small heartbeats keep arriving. It sees only requests for lost
 * data, and so costs nothing on a healthy path.
 *
 * <p>An instance belongs to one endpoint and its driver's receiver thread. The findings are those
 * of the whole process.
 */
public final class StalledPaths {
    public static final String METRIC = "berth_network_stalled_peers";
    public static final String HELP =
            "Hosts whose large datagrams failed to arrive in the last minute, while small ones arrived";

    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int STALL_REQUESTS = 20;
    private static final long HEARD_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MEMORY_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_ENTRIES = 1_024;

    /** Every path carries this many bytes, so a shorter gap has another cause. */
    private static final int ALWAYS_FITS = 512;

    /** When each host was reported. */
    private static final Map<InetAddress, Long> REPORTED_NS = new HashMap<>();

    private static volatile Consumer<String> processLog;

    private final Long2ObjectHashMap<Gap> gaps = new Long2ObjectHashMap<>();
    private final Consumer<String> driverLog;

    private static final class Gap {
        private long position;
        private long sinceNs;
        private int requests;
    }

    /** {@code driverLog} receives the reports if the process has set no log. */
    StalledPaths(final Consumer<String> driverLog) {
        this.driverLog = driverLog;
    }

    static void logTo(final Consumer<String> log) {
        processLog = log;
    }

    /** Returns the value of {@link #METRIC}. */
    public static synchronized int count() {
        REPORTED_NS.values().removeIf(atNs -> System.nanoTime() - atNs >= MEMORY_NS);
        return REPORTED_NS.size();
    }

    private static synchronized boolean isNews(final InetAddress host) {
        return count() < MAX_ENTRIES && REPORTED_NS.putIfAbsent(host, System.nanoTime()) == null;
    }

    /** Notes a request for {@code length} missing bytes of a stream. */
    void onRequest(
            final ImageConnection[] senders,
            final long stream,
            final long position,
            final int length,
            final long nowNs) {
        if (length <= ALWAYS_FITS) {
            return;
        }
        if (gaps.size() >= MAX_ENTRIES) {
            gaps.clear();
        }
        Gap gap = gaps.get(stream);
        if (gap == null) {
            gap = new Gap();
            gaps.put(stream, gap);
        }
        if (gap.requests == 0 || gap.position != position) {
            gap.position = position;
            gap.sinceNs = nowNs;
            gap.requests = 0;
        }
        if (++gap.requests < STALL_REQUESTS || nowNs - gap.sinceNs < STALL_NS) {
            return;
        }
        for (final ImageConnection sender : senders) {
            if (sender != null && nowNs - sender.timeOfLastFrameNs < HEARD_NS) {
                report(sender.controlAddress.getAddress());
            }
        }
    }

    private void report(final InetAddress host) {
        if (isNews(host)) {
            Objects.requireNonNullElse(processLog, driverLog)
                    .accept(
                            "large datagrams from "
                                    + host.getHostAddress()
                                    + " do not arrive, although small ones do: raise that path's MTU or let IP fragments pass;"
                                    + " see 'berth cluster check-network' and docs/operate/network.md");
        }
    }
}
