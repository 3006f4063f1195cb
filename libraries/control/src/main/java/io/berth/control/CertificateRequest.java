package io.berth.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.tls.CertificateKeeper;
import io.berth.tls.CertificateMarks;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.PemFile;
import io.berth.tls.ServerRole;
import java.io.IOException;
import java.security.KeyPair;
import java.util.List;

/**
 * Asks a node to certify a key. The private key never leaves its host.
 *
 * @param publicKey an elliptic curve key in X.509's encoding.
 * @param names the host names and IP addresses of a front end, or the name of a worker that has
 *     links.
 * @param tenant the tenant that must exist, or an empty string.
 */
public record CertificateRequest(
        ServerRole role, byte[] publicKey, List<String> names, String tenant) {
    public static final String PATH = "/certificate";
    private static final int RESPONSE_MS = 5_000;

    /** Creates a key pair, and returns its certificate from the first node that issues one. */
    public static IssuedCertificate send(
            final AnyNode nodes,
            final ServerRole role,
            final List<String> names,
            final String tenant)
            throws IOException {
        final KeyPair pair = IssuedCertificate.newKeyPair();
        final byte[] chain =
                nodes.ask(
                        PATH,
                        ControlJson.write(
                                new CertificateRequest(
                                        role, pair.getPublic().getEncoded(), names, tenant)),
                        RESPONSE_MS);
        return IssuedCertificate.parse(
                new String(chain, UTF_8)
                        + PemFile.format("PRIVATE KEY", pair.getPrivate().getEncoded()));
    }

    /**
     * Returns a source of such certificates, which replaces one after a change of the CA or of its
     * holder's key.
     */
    public static CertificateKeeper.Source source(
            final AnyNode nodes, final ServerRole role, final List<String> names) {
        return new CertificateKeeper.Source() {
            @Override
            public IssuedCertificate next() throws IOException {
                return send(nodes, role, names, "");
            }

            @Override
            public boolean isOutdated(final IssuedCertificate certificate) throws IOException {
                final String holder = certificate.marks().holder();
                return nodes.trust().isOutdated(certificate)
                        || !holder.isEmpty()
                                && !holder.equals(CertificateMarks.idOf(nodes.key().publicKey()));
            }
        };
    }
}
