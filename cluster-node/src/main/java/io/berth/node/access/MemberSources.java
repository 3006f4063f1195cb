package io.berth.node.access;

import io.aeron.CommonContext;
import io.aeron.driver.media.UdpChannel;
import io.berth.code.FileTrees;
import io.berth.concurrent.BackgroundThread;
import io.berth.node.member.AccessSettings;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.Membership;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.transport.SourceFilter;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Accepts only members' datagrams on all ports except the ingress, because the archive and
 * consensus protocols have no authentication. An unknown source triggers a background DNS refresh,
 * in case a member has moved.
 *
 * <p>A node whose data comes from elsewhere, as after a restore, may have unlisted sources. It only
 * warns, until the cluster requires keys or {@code berth.cluster.sources} is set.
 */
public final class MemberSources implements SourceFilter {
    private static final long LOOK_UP_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_TOLD = 32;

    // Marker files in the node's directory. The first start creates one of the two.
    private static final String CHECKED = "sources-checked";
    private static final String UNCHECKED = "sources-unchecked";

    private final NodeAccess access;
    private final boolean alwaysDrops;
    private final String ingress;
    private final NodeConfiguration configuration;
    private final Consumer<String> log;
    private final Executor resolver = BackgroundThread.onDemand("berth-member-names");
    private final Map<String, List<InetAddress>> resolved = new HashMap<>();
    private final Set<String> told = new HashSet<>();
    private volatile Set<InetAddress> members;
    private volatile boolean isLookingUp;
    private long lookedUpNs = System.nanoTime() - LOOK_UP_NS;

    public MemberSources(
            final NodeConfiguration configuration,
            final NodeAccess access,
            final Consumer<String> log) {
        this.access = access;
        this.log = log;
        alwaysDrops =
                beganEmpty(configuration.nodeDir()) || !configuration.access().sources().isEmpty();
        ingress = configuration.self().ingress();
        this.configuration = configuration;
        lookUp();
    }

    /** Returns whether the node first started without data, and saves the result in a marker. */
    private boolean beganEmpty(final Path nodeDir) {
        final boolean wasEmpty =
                Files.exists(nodeDir.resolve(CHECKED))
                        || !Files.exists(nodeDir.resolve(UNCHECKED))
                                && !Membership.hasData(nodeDir);
        final Path mark = nodeDir.resolve(wasEmpty ? CHECKED : UNCHECKED);
        try {
            if (!Files.isDirectory(nodeDir)) {
                Files.createDirectories(nodeDir);
            }
            Files.write(mark, new byte[0]);
        } catch (final IOException failure) {
            log.accept("warning: " + mark + " can't be written: " + FileTrees.reason(failure));
        }
        return wasEmpty;
    }

    private boolean drops() {
        return alwaysDrops || access.logRequiresKeys();
    }

    @Override
    public Predicate<InetAddress> of(final UdpChannel channel) {
        return isIngress(channel) ? source -> true : source -> isMember(source) || !drops();
    }

    /** Returns the filter for a group without clients. Aeron listens on the ingress regardless. */
    public SourceFilter withClosedIngress() {
        return channel -> isIngress(channel) ? source -> false : this::isMember;
    }

    private boolean isIngress(final UdpChannel channel) {
        return ingress.equals(channel.channelUri().get(CommonContext.ENDPOINT_PARAM_NAME));
    }

    private boolean isMember(final InetAddress source) {
        if (members.contains(source)) {
            return true;
        }
        if (!isLookingUp && System.nanoTime() - lookedUpNs >= LOOK_UP_NS) {
            isLookingUp = true;
            lookedUpNs = System.nanoTime();
            resolver.execute(() -> onStranger(source));
        }
        return false;
    }

    private void onStranger(final InetAddress source) {
        lookUp();
        final String what =
                source.getHostAddress()
                        + " sends to node-only ports; if that address belongs to a node, add it to "
                        + AccessSettings.SOURCES;
        final String line =
                drops()
                        ? "dropping packets: " + what
                        : "warning: "
                                + what
                                + " before keys are required, or its packets will be dropped";
        if (!members.contains(source) && told.size() < MAX_TOLD && told.add(line)) {
            log.accept(
                    isReplaced(source)
                            ? "ignoring "
                                    + source.getHostAddress()
                                    + ", whose node was replaced: stop Berth on that host"
                            : line);
        }
        isLookingUp = false;
    }

    private boolean isReplaced(final InetAddress source) {
        final String host =
                source instanceof Inet6Address
                        ? '[' + source.getHostAddress() + ']'
                        : source.getHostAddress();
        return configuration.memberList().roster().successors().values().stream()
                .anyMatch(successor -> successor.formerHosts().contains(host));
    }

    private void lookUp() {
        final Set<String> hosts = new HashSet<>(configuration.access().sources());
        for (final MemberEndpoints member : configuration.members()) {
            for (final String[] endpoint : member.endpoints()) {
                hosts.add(MemberEndpoints.host(endpoint[1]));
            }
        }
        resolved.keySet().retainAll(hosts);
        for (final String host : hosts) {
            try {
                resolved.put(host, List.of(InetAddress.getAllByName(host)));
            } catch (final UnknownHostException ignored) {
                // Keep the host's previously resolved addresses.
            }
        }
        final Set<InetAddress> all = new HashSet<>();
        resolved.values().forEach(all::addAll);
        if (all.stream().anyMatch(InetAddress::isLoopbackAddress)) {
            // Packets sent to any loopback address have this source address.
            all.add(InetAddress.getLoopbackAddress());
        }
        members = all;
    }
}
