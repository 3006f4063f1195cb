package io.berth.front.tls;

import io.berth.front.access.ServedCertificate;
import io.berth.tls.IssuedCertificate;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.security.cert.X509Certificate;

/** An issued certificate with its context for Netty. */
record HeldCertificate(IssuedCertificate issued, SslContext context) implements ServedCertificate {
    HeldCertificate(final IssuedCertificate issued) {
        this(
                issued,
                new JdkSslContext(
                        issued.context(),
                        false,
                        null,
                        IdentityCipherSuiteFilter.INSTANCE,
                        null,
                        ClientAuth.NONE,
                        null,
                        false));
    }

    @Override
    public X509Certificate own() {
        return issued.own();
    }
}
