package io.berth.transport;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;

/** Sockets and clients for tests that run a driver by hand. */
final class Fixtures {
    private Fixtures() {}

    /** Opens a non-blocking socket on a free port of loopback. */
    static DatagramChannel loopbackSocket() throws IOException {
        final DatagramChannel channel = DatagramChannel.open();
        channel.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        channel.configureBlocking(false);
        return channel;
    }

    /** Describes a client without a thread, which runs the driver while it waits for it. */
    static Aeron.Context invokedClient(final MediaDriver driver) {
        return DriverSetup.newClientContext(driver.aeronDirectoryName())
                .useConductorAgentInvoker(true)
                .driverAgentInvoker(driver.sharedAgentInvoker());
    }
}
