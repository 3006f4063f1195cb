package io.berth.worker.process;

import io.berth.isolation.GuestSpec;
import io.berth.packaging.RuntimeChoice;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Map;

/**
 * One sandbox's claim to the port of its web application, in the host's network. The Lambda Web
 * Adapter forwards calls to whatever listens there, even to another function.
 *
 * <p>The claim is the UDP port of the same number. It therefore holds before the application
 * listens, holds against other workers, and does not outlive its worker.
 */
final class AdapterPort implements AutoCloseable {
    static final AdapterPort NONE = new AdapterPort(null);

    private static final String VARIABLE = "AWS_LWA_PORT";
    private static final int MAX_PORT = 65_535;

    private final DatagramSocket lock;

    private AdapterPort(final DatagramSocket lock) {
        this.lock = lock;
    }

    /** Claims the port if the guest has a web adapter, and throws if it is taken. */
    static AdapterPort claim(final GuestSpec guest) throws IOException {
        final int port = portOf(guest);
        if (port == 0 || port > MAX_PORT) {
            return NONE;
        }
        final InetSocketAddress address = new InetSocketAddress("127.0.0.1", port);
        AdapterPort claim = NONE;
        try (ServerSocket probe = new ServerSocket()) {
            claim = new AdapterPort(new DatagramSocket(address));
            probe.setReuseAddress(true);
            probe.bind(address);
            return claim;
        } catch (final IOException taken) {
            claim.close();
            throw new IOException(
                    "port "
                            + port
                            + " of the function's web adapter is not free, and the launcher 'plain' shares the host's ports:"
                            + " install bubblewrap, or give each function a different PORT and a reserved concurrency of 1",
                    taken);
        }
    }

    /** Returns 0 for a guest without a web adapter, for which {@code PORT} can mean anything. */
    private static int portOf(final GuestSpec guest) {
        if (guest.extensions().isEmpty()) {
            return 0;
        }
        final Map<String, String> variables = guest.environment();
        final boolean hasAdapter =
                guest.extensions().stream().anyMatch(path -> path.endsWith("/lambda-adapter"))
                        || variables.containsKey(VARIABLE)
                        || variables.containsKey("PORT")
                                && "/opt/bootstrap".equals(variables.get(RuntimeChoice.WRAPPER));
        final String port =
                variables.getOrDefault(VARIABLE, variables.getOrDefault("PORT", "8080"));
        return hasAdapter && port.matches("\\d{1,5}") ? Integer.parseInt(port) : 0;
    }

    @Override
    public void close() {
        if (lock != null) {
            lock.close();
        }
    }
}
