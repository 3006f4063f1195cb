package io.berth.front.tls;

import io.berth.config.ConfigurationException;
import io.berth.config.LowPorts;
import io.berth.config.ProcessProperties;
import io.berth.metrics.HttpAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The ports at which a front end serves the public, besides {@code berth.http.address}.
 *
 * @param https serves everything but the metrics, with public certificates; null for none.
 * @param http responds to the ACME server, and redirects all else; null for none.
 */
public record PublicPorts(InetSocketAddress https, InetSocketAddress http) {
    public static final String HTTPS = "berth.front.public.https";
    public static final String HTTP = "berth.front.public.http";
    public static final PublicPorts NONE = new PublicPorts(null, null);

    public static PublicPorts read(final ProcessProperties properties) {
        final PublicPorts ports =
                new PublicPorts(resolve(properties, HTTPS), resolve(properties, HTTP));
        if (ports.https == null && ports.http != null) {
            throw new ConfigurationException(
                    HTTP + " only redirects to HTTPS: set " + HTTPS + " too");
        }
        return ports;
    }

    private static InetSocketAddress resolve(final ProcessProperties properties, final String key) {
        final InetSocketAddress named = HttpAddress.read(properties, key);
        final InetSocketAddress address =
                named == null
                        ? null
                        : new InetSocketAddress(named.getHostString(), named.getPort());
        if (address != null && address.isUnresolved()) {
            throw ProcessProperties.bad(key, properties.text(key), "an address of this host");
        }
        return address;
    }

    public boolean isOn() {
        return https != null;
    }

    /** Returns whether this process has the right to bind them. */
    public boolean areAllowed() {
        return Stream.of(https, http)
                .filter(Objects::nonNull)
                .allMatch(address -> LowPorts.mayBind(address.getPort()));
    }
}
