package io.berth.front.tls;

import io.berth.front.host.Hosts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;

/** Lists the host names and addresses at which clients and functions reach a front end's API. */
final class ApiNames {
    /** The host's loopback, as the host and as a sandbox see it. */
    private static final List<String> LOOPBACK =
            List.of("127.0.0.1", "::1", "host.berth.internal", "169.254.100.2", "fd00::2");

    private ApiNames() {}

    static List<String> of(final InetSocketAddress listener, final Hosts hosts) throws IOException {
        final InetAddress bound = listener.getAddress();
        final List<String> names = new ArrayList<>(hosts.apiNames());
        if (bound.isAnyLocalAddress()) {
            NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLinkLocalAddress())
                    .forEach(address -> names.add(address.getHostAddress()));
        } else {
            names.add(listener.getHostString());
            names.add(bound.getHostAddress());
        }
        if (bound.isAnyLocalAddress() || bound.isLoopbackAddress()) {
            names.addAll(LOOPBACK);
        }
        return names.stream().map(name -> name.replaceFirst("%.*", "")).distinct().toList();
    }
}
