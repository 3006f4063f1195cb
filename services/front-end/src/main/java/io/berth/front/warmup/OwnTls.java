package io.berth.front.warmup;

import io.berth.client.warmup.StandInLink;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A TLS client that trusts only the front end's own certificate. */
final class OwnTls {
    private final TrustManagerFactory trust;

    OwnTls(final X509Certificate own) throws IOException {
        try {
            final KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry("own", own);
            trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
        } catch (final GeneralSecurityException problem) {
            throw new IOException(problem);
        }
    }

    /** Uses a new context, because a resumed session would skip most of the handshake. */
    Socket secure(final Socket plain) throws IOException {
        try {
            final SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory()
                    .createSocket(plain, StandInLink.HOST, plain.getPort(), true);
        } catch (final GeneralSecurityException problem) {
            throw new IOException(problem);
        }
    }
}
