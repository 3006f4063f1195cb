package io.berth.front;

import io.berth.config.ConfigurationException;
import io.berth.control.AnyNode;
import io.berth.control.CertificateRequest;
import io.berth.front.access.CertificateDirectory;
import io.berth.front.access.ServerCertificate;
import io.berth.front.tls.ClusterCertificates;
import io.berth.front.tls.HttpsCertificates;
import io.berth.tls.ServerRole;
import java.io.IOException;
import java.time.Clock;
import java.util.function.Consumer;

/** Opens the sources of certificates that a front end's settings name. */
final class CertificateSources {
    private CertificateSources() {}

    static HttpsCertificates open(
            final FrontEndSettings settings, final AnyNode nodes, final Consumer<String> log) {
        final ServerCertificate own =
                settings.tlsCertificate() == null
                        ? null
                        : new ServerCertificate(
                                settings.tlsCertificate(), settings.tlsKey(), Clock.systemUTC());
        if (own != null) {
            log.accept(own.toString());
        }
        return new HttpsCertificates(
                own,
                settings.tlsDirectory() == null
                        ? null
                        : new CertificateDirectory(settings.tlsDirectory(), Clock.systemUTC(), log),
                settings.tls().issued() == null ? null : ofCluster(settings, nodes, log));
    }

    private static ClusterCertificates ofCluster(
            final FrontEndSettings settings, final AnyNode nodes, final Consumer<String> log) {
        try {
            return new ClusterCertificates(
                    settings.tls(),
                    settings.address(),
                    settings.hosts(),
                    (names, tenant) ->
                            CertificateRequest.send(nodes, ServerRole.FRONT_END, names, tenant),
                    nodes.trust()::isOutdated,
                    log);
        } catch (final IOException unreadable) {
            throw new ConfigurationException(unreadable.getMessage());
        }
    }
}
