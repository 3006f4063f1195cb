package io.berth.node.access;

import io.aeron.CommonContext;
import io.aeron.driver.media.PortManager;
import io.aeron.driver.media.UdpChannel;
import io.berth.config.AddressList;
import io.berth.node.member.MemberEndpoints;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Makes a member send UDP to the others from its own address in the list of members. The kernel
 * would take the interface's first address, which {@link MemberSources} drops if the list has
 * another. Aeron binds the channels of consensus and log itself, but not those of the archive and
 * of catch-ups.
 */
public final class MemberSenders implements PortManager {

    private final Supplier<List<MemberEndpoints>> members;
    private final PortManager ports;

    /**
     * The address of each own endpoint, or null if it does not resolve. Roles may use separate
     * networks.
     */
    private final List<InetAddress> own = new ArrayList<>();

    /** {@code ports} chooses the port, once this has chosen the address. */
    public MemberSenders(
            final MemberEndpoints self,
            final Supplier<List<MemberEndpoints>> members,
            final PortManager ports) {
        this.members = members;
        this.ports = ports;
        for (final String[] endpoint : self.endpoints()) {
            own.add(new InetSocketAddress(MemberEndpoints.host(endpoint[1]), 0).getAddress());
        }
    }

    @Override
    public InetSocketAddress getManagedPort(
            final UdpChannel channel, final InetSocketAddress wanted) throws BindException {
        final InetAddress source =
                wanted.getAddress().isAnyLocalAddress() ? sourceFor(channel) : null;
        return ports.getManagedPort(
                channel, source == null ? wanted : new InetSocketAddress(source, wanted.getPort()));
    }

    /** Returns null unless the channel leads to a member. */
    private InetAddress sourceFor(final UdpChannel channel) {
        final String endpoint = channel.channelUri().get(CommonContext.ENDPOINT_PARAM_NAME);
        if (endpoint == null) {
            return null;
        }
        final InetAddress destination = channel.remoteData().getAddress();
        final int role = roleOf(endpoint, destination);
        final InetAddress source = role < 0 ? null : own.get(role);
        return canReach(source, destination) ? source : null;
    }

    /**
     * A response port is in no list. It has the last role of its host, which is usually the
     * archive.
     */
    private int roleOf(final String endpoint, final InetAddress destination) {
        int role = -1;
        for (final MemberEndpoints member : members.get()) {
            final String[][] endpoints = member.endpoints();
            for (int i = 0; i < endpoints.length; i++) {
                final String host = MemberEndpoints.host(endpoints[i][1]);
                if (host.equals(MemberEndpoints.host(endpoint))
                        || destination != null && destination.equals(AddressList.literal(host))) {
                    if (MemberEndpoints.port(endpoints[i][1]) == MemberEndpoints.port(endpoint)) {
                        return i;
                    }
                    role = Math.max(role, i);
                }
            }
        }
        return role;
    }

    private static boolean canReach(final InetAddress source, final InetAddress destination) {
        return source != null
                && destination != null
                && source.getClass() == destination.getClass()
                && source.isLoopbackAddress() == destination.isLoopbackAddress();
    }

    @Override
    public void freeManagedPort(final InetSocketAddress address) {
        ports.freeManagedPort(address);
    }
}
