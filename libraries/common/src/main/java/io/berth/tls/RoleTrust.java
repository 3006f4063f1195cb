package io.berth.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Trusts the peers of one role under one CA, at any address. Peers send the CA in their chain. */
final class RoleTrust extends X509ExtendedTrustManager {
    private final Trust trust;
    private final ServerRole role;

    /** The server belongs to another cluster. */
    static final class AnotherAuthority extends CertificateException {
        private static final long serialVersionUID = 1;

        private AnotherAuthority(final String reason) {
            super(reason);
        }
    }

    RoleTrust(final Trust trust, final ServerRole role) {
        this.trust = trust;
        this.role = role;
    }

    @Override
    public void checkServerTrusted(final X509Certificate[] chain, final String type)
            throws CertificateException {
        final X509Certificate own = chain[0];
        final X509Certificate authority = chain[chain.length - 1];
        if (!trust.reaches(chain)) {
            throw ofAnotherAuthority();
        }
        try {
            own.checkValidity();
        } catch (final CertificateException ex) {
            throw new CertificateException(
                    "its certificate has expired or is not valid yet (%s to %s): check the clocks of both hosts, and its log for a failed renewal"
                            .formatted(
                                    own.getNotBefore().toInstant(), own.getNotAfter().toInstant()));
        }
        try {
            final PKIXParameters rules =
                    new PKIXParameters(Set.of(new TrustAnchor(authority, null)));
            rules.setRevocationEnabled(false);
            CertPathValidator.getInstance("PKIX")
                    .validate(
                            CertificateFactory.getInstance("X.509").generateCertPath(List.of(own)),
                            rules);
        } catch (final GeneralSecurityException ex) {
            throw ofAnotherAuthority();
        }
        if (!own.getSubjectX500Principal().equals(role.subject())) {
            throw new CertificateException(
                    "its certificate is not that of a "
                            + role
                            + ": check the address and the port");
        }
        final CertificateMarks marks = CertificateMarks.of(own);
        if (trust.isRevoked(marks)) {
            throw new CertificateException(
                    "its certificate was revoked with its key: let that host join again, or stop it");
        }
        if (role == ServerRole.NODE) {
            trust.onNode(chain, marks);
        }
    }

    private CertificateException ofAnotherAuthority() {
        return new AnotherAuthority(
                trust.file() == null
                        ? "its certificate is from another CA than the expected one: check that the address belongs to this cluster"
                        : "its certificate is not from the CA in "
                                + trust.file()
                                + ": check the address, or replace that file with this cluster's ca.crt");
    }

    @Override
    public void checkServerTrusted(
            final X509Certificate[] chain, final String type, final Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(
            final X509Certificate[] chain, final String type, final SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(final X509Certificate[] chain, final String type)
            throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(
            final X509Certificate[] chain, final String type, final Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(
            final X509Certificate[] chain, final String type, final SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
