package io.berth.link;

import io.berth.tls.LinkSettings;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Logs the addresses whose UDP is refused, because their own processes see only a timeout. */
final class UdpRefusals {
    /** A peer with optional links sends UDP for a moment, until its link is open. */
    private static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final long MEMORY_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_ADDRESSES = 32;
    private static final long REPORTED = -1;

    private final LinkLoop loop;
    private final Consumer<String> log;
    private final Map<InetAddress, Long> sinceNs = new HashMap<>();
    private long forgottenNs;

    UdpRefusals(final LinkLoop loop, final Consumer<String> log) {
        this.loop = loop;
        this.log = log;
    }

    void onRefused(final InetAddress source) {
        LinkCounts.REFUSED.add(1);
        final long nowNs = loop.runningNs();
        if (nowNs - forgottenNs > MEMORY_NS) {
            forgottenNs = nowNs;
            sinceNs.clear();
        }
        final Long firstNs =
                sinceNs.size() < MAX_ADDRESSES
                        ? sinceNs.putIfAbsent(source, nowNs)
                        : sinceNs.get(source);
        if (firstNs != null && firstNs != REPORTED && nowNs - firstNs >= PATIENCE_NS) {
            sinceNs.put(source, REPORTED);
            log.accept(
                    ("refusing UDP from %s, because links are required: give that peer release 0.5, the cluster's CA and berth.links=required,"
                                    + " or add its address to %s on the nodes")
                            .formatted(source.getHostAddress(), LinkSettings.EXCEPT));
        }
    }
}
