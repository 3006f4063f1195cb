package io.berth.transport;

import io.aeron.driver.SendChannelEndpointSupplier;
import io.aeron.exceptions.AeronEvent;
import io.aeron.exceptions.AeronException;
import io.berth.tls.LinkSettings;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import org.agrona.CloseHelper;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The one port from which a node sends to all its sessions. Clients know it in advance, and so can
 * open {@link Pinholes} for it. Each session still has a socket of its own, which the kernel finds
 * by its peer's address.
 */
public final class SessionPort {
    /** The distance from the node's ingress port. */
    public static final int OFFSET = LinkSettings.PORT_OFFSET;

    private SessionPort() {}

    /** Returns the session port of the node with this ingress, or null if it cannot have one. */
    public static InetSocketAddress of(final InetSocketAddress ingress) {
        final int port = ingress.getPort() + OFFSET;
        return ingress.isUnresolved() || port > 65_535
                ? null
                : new InetSocketAddress(ingress.getAddress(), port);
    }

    /**
     * Opens a socket from the port to a peer. Only processes of the same user can share the port.
     */
    public static DatagramChannel connect(
            final InetSocketAddress port, final InetSocketAddress peer) throws IOException {
        final DatagramChannel socket =
                DatagramChannel.open(
                        peer.getAddress() instanceof Inet6Address
                                ? StandardProtocolFamily.INET6
                                : StandardProtocolFamily.INET);
        try {
            socket.setOption(StandardSocketOptions.SO_REUSEPORT, true)
                    .bind(port)
                    .connect(peer)
                    .configureBlocking(false);
            return socket;
        } catch (final IOException | RuntimeException failure) {
            socket.close();
            throw new IOException(
                    "UDP port " + port.getPort() + " cannot be used for sessions: " + failure,
                    failure);
        }
    }

    /** Returns endpoints that send from the port, or from an ephemeral one if that fails. */
    public static SendChannelEndpointSupplier endpoints(
            final InetSocketAddress port, final SocketWaiter waiter) {
        return (channel, status, driver) ->
                new DrainingSendEndpoint(channel, status, driver, waiter) {
                    @Override
                    void openSocket(final AtomicCounter statusIndicator) {
                        try {
                            sendDatagramChannel = connect(port, connectAddress);
                            receiveDatagramChannel = sendDatagramChannel;
                            sendDatagramChannel
                                    .setOption(
                                            StandardSocketOptions.SO_SNDBUF, socketSndbufLength())
                                    .setOption(
                                            StandardSocketOptions.SO_RCVBUF, socketRcvbufLength());
                        } catch (final IOException failure) {
                            CloseHelper.quietClose(sendDatagramChannel);
                            errorHandler.onError(
                                    new AeronEvent(
                                            failure.getMessage()
                                                    + "; clients behind a firewall get no responses until that port is free",
                                            AeronException.Category.WARN));
                            super.openSocket(statusIndicator);
                        }
                    }
                };
    }
}
