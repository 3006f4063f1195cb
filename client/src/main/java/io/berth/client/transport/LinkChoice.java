package io.berth.client.transport;

import io.berth.config.IngressEndpoints;
import io.berth.tls.ClusterTls;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.LinkSettings;
import io.berth.tls.WarmUpCertificate;
import java.io.IOException;
import java.util.List;

/**
 * Whether a client or worker uses links, and whom it trusts.
 *
 * @param standIn the certificate of a warm-up's worker, or null for a real cluster.
 */
public record LinkChoice(LinkSettings settings, ClusterTls tls, IssuedCertificate standIn) {
    public static final LinkChoice OFF = new LinkChoice(LinkSettings.OFF, null, null);

    /** Returns what this process's settings, environment or saved CA choose for a cluster. */
    public static LinkChoice of(final String ingress) {
        final List<String> addresses = IngressEndpoints.addresses(ingress);
        final ClusterTls tls = ClusterTls.of(addresses);
        return new LinkChoice(tls.links(addresses), tls, null);
    }

    /** Returns the choice for a warm-up, which uses links if the process's real calls do. */
    public static LinkChoice forWarmUp(final String ingress, final String worker)
            throws IOException {
        if (!of(ingress).settings.isOn()) {
            return OFF;
        }
        final IssuedCertificate own = WarmUpCertificate.of(worker);
        return new LinkChoice(
                LinkSettings.REQUIRED, ClusterTls.pinned(ClusterTls.fingerprint(own.own())), own);
    }
}
