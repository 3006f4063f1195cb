package io.berth.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.config.ProcessProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Private CAs that a client of another system trusts, besides those of Java. */
public final class ExtraAuthorities {
    private ExtraAuthorities() {}

    /** Reads the PEM file that a setting names, if it is set. */
    public static List<X509Certificate> read(final ProcessProperties properties, final String key) {
        final Path file = properties.path(key);
        if (file == null) {
            return List.of();
        }
        final List<X509Certificate> certificates = in(file);
        if (certificates.isEmpty()) {
            throw ProcessProperties.bad(
                    key, file.toString(), "a readable PEM file with the certificate of a CA");
        }
        return certificates;
    }

    /** Returns the certificates of a PEM file, or none if it cannot be read. */
    public static List<X509Certificate> in(final Path file) {
        try {
            return new PemFile(Files.readString(file, ISO_8859_1)).certificates();
        } catch (final IOException | GeneralSecurityException unreadable) {
            return List.of();
        }
    }

    public static SSLContext trusting(final List<X509Certificate> authorities) {
        try {
            final TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init((KeyStore) null);
            final List<X509Certificate> all = new ArrayList<>(authorities);
            all.addAll(
                    List.of(((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers()));
            final KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (final X509Certificate certificate : all) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            trust.init(store);
            final SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (final GeneralSecurityException | IOException ex) {
            throw new IllegalStateException("Java's trusted certificates cannot be read", ex);
        }
    }
}
