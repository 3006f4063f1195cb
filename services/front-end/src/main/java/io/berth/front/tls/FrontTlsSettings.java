package io.berth.front.tls;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.tls.TlsSettings;
import java.nio.file.Path;

/**
 * How a front end uses the cluster's CA, and where it serves the public.
 *
 * @param internal applies to its requests to nodes and event store members.
 * @param issued the directory that keeps its certificates from the cluster, or null if it asks for
 *     none.
 */
public record FrontTlsSettings(TlsSettings internal, Path issued, PublicPorts open) {
    public static final String KEY = "berth.front.tls";

    /** The name of {@link #issued}, which is next to the front end's key. */
    public static final String DIRECTORY = "cluster-certificates";

    public static final FrontTlsSettings OFF =
            new FrontTlsSettings(TlsSettings.OFF, null, PublicPorts.NONE);

    private enum Source {
        OWN,
        CLUSTER
    }

    /** {@code keyFile} is the front end's key, which need not exist. */
    public static FrontTlsSettings read(final ProcessProperties properties, final Path keyFile) {
        final TlsSettings internal = TlsSettings.read(properties);
        final boolean isIssued = properties.choice(KEY, Source.class, Source.OWN) == Source.CLUSTER;
        if (isIssued && !internal.isOn()) {
            throw new ConfigurationException(
                    KEY
                            + "=cluster needs TLS in the cluster: set berth.tls as docs/operate/encryption.md describes");
        }
        return new FrontTlsSettings(
                internal,
                isIssued ? keyFile.resolveSibling(DIRECTORY) : null,
                PublicPorts.read(properties));
    }
}
