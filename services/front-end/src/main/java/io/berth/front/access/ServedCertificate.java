package io.berth.front.access;

import io.netty.handler.ssl.SslContext;
import java.security.cert.X509Certificate;

/** A certificate with which a front end serves HTTPS. */
public interface ServedCertificate {
    /** Returns the context for a new connection. */
    SslContext context();

    /** Returns the server's own certificate, without its issuers. */
    X509Certificate own();
}
