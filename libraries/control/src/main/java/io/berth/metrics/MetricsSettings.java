package io.berth.metrics;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.tls.TlsSettings;
import java.net.InetSocketAddress;

/**
 * Where and how a process serves its metrics.
 *
 * @param key the setting that gives the address.
 * @param address unresolved, or null if the process has no port for metrics.
 * @param tls applies only to {@code /metrics}: probes may always use clear text. Unless it is off,
 *     the token counts only over TLS.
 * @param token null if there is no port.
 */
public record MetricsSettings(
        String key, InetSocketAddress address, TlsSettings.Mode tls, MetricsToken token) {
    public static final String TLS = "berth.metrics.tls";

    public static final MetricsSettings OFF =
            new MetricsSettings(HttpAddress.KEY, null, TlsSettings.Mode.OFF, null);

    /** Reads the settings of a node, an event store member or a worker. */
    public static MetricsSettings read(final ProcessProperties properties) {
        return read(properties, HttpAddress.KEY);
    }

    /** Takes the address from this key. Throws {@link ConfigurationException}. */
    public static MetricsSettings read(final ProcessProperties properties, final String key) {
        final boolean hasCertificates = TlsSettings.read(properties).isOn();
        final TlsSettings.Mode tls =
                properties.choice(
                        TLS,
                        TlsSettings.Mode.class,
                        hasCertificates ? TlsSettings.Mode.OPTIONAL : TlsSettings.Mode.OFF);
        if (tls != TlsSettings.Mode.OFF && !hasCertificates) {
            throw new ConfigurationException(
                    "%s=%s needs TLS in the cluster: set %s as docs/operate/encryption.md describes"
                            .formatted(TLS, properties.text(TLS), TlsSettings.KEY));
        }
        return new MetricsSettings(
                key,
                HttpAddress.read(properties, key),
                tls,
                new MetricsToken(properties.pathOrSibling(MetricsToken.KEY, MetricsToken.FILE)));
    }

    public boolean requiresTls() {
        return tls == TlsSettings.Mode.REQUIRED;
    }
}
