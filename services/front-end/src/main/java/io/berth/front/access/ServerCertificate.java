package io.berth.front.access;

import io.berth.config.ConfigurationException;
import io.berth.config.TextFile;
import io.berth.tls.PemFile;
import io.berth.upstream.Http2Tls;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/** A front end's TLS certificate, which is reloaded when its PEM files change. Thread-safe. */
public final class ServerCertificate implements ServedCertificate {
    private static final int MAX_BYTES = 1 << 20;
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private final Path certificateFile;
    private final Path keyFile;
    private final Clock clock;
    private volatile Loaded current;
    private volatile String problem;

    private record Loaded(
            List<String> texts, SslContext context, X509Certificate own, List<String> names) {
        Instant expires() {
            return own.getNotAfter().toInstant();
        }
    }

    /**
     * Loads the certificate, even if it has expired, since there is no other to serve.
     *
     * @param keyFile the private key's file, which may be the same as {@code certificateFile}.
     * @throws ConfigurationException if the files can't be used.
     */
    public ServerCertificate(final Path certificateFile, final Path keyFile, final Clock clock) {
        this.certificateFile = certificateFile;
        this.keyFile = keyFile;
        this.clock = clock;
        current = load(readFiles());
    }

    @Override
    public SslContext context() {
        return current.context;
    }

    @Override
    public X509Certificate own() {
        return current.own;
    }

    /** Returns the host names and wildcards that the certificate is valid for. */
    List<String> names() {
        return current.names;
    }

    /** Whether it is valid for a host in lower case. Null stands for any IP address. */
    public boolean covers(final String host) {
        return host == null
                ? !namesIn(own(), IP_ADDRESS).isEmpty()
                : names().contains(host) || names().contains(host.replaceFirst("^[^.]+", "*"));
    }

    public Instant expires() {
        return current.expires();
    }

    /** Returns whether the last {@link #refresh} found files that it could not use. */
    public boolean isFaulty() {
        return problem != null;
    }

    /** Reloads the files. If they are unusable, the previous certificate stays in use. */
    public synchronized void refresh(final Consumer<String> log) {
        try {
            final List<String> texts = readFiles();
            final boolean hasChanged = !texts.equals(current.texts);
            if (hasChanged) {
                final Loaded next = load(texts);
                if (next.expires().isBefore(clock.instant())) {
                    throw bad(certificateFile, "expired at " + next.expires() + ": renew it");
                }
                current = next;
            }
            if (hasChanged || problem != null) {
                log.accept(toString());
            }
            problem = null;
        } catch (final ConfigurationException ex) {
            if (!ex.getMessage().equals(problem)) {
                problem = ex.getMessage();
                log.accept(problem + "; the previous certificate stays in use");
            }
        }
    }

    @Override
    public String toString() {
        return "the TLS certificate in "
                + certificateFile
                + (expires().isBefore(clock.instant()) ? " expired at " : " is valid until ")
                + expires();
    }

    private List<String> readFiles() {
        return List.of(read(certificateFile), read(keyFile));
    }

    private static String read(final Path file) {
        try {
            return String.join("\n", TextFile.lines(file, MAX_BYTES));
        } catch (final NoSuchFileException ex) {
            throw bad(file, "does not exist");
        } catch (final AccessDeniedException ex) {
            throw bad(file, "can't be read: give the front end's user access to it");
        } catch (final CharacterCodingException ex) {
            throw bad(file, "is not text: convert it to PEM");
        } catch (final IOException ex) {
            throw bad(file, "can't be read (" + ex.getMessage() + ")");
        }
    }

    private Loaded load(final List<String> texts) {
        final List<X509Certificate> chain = chainIn(new PemFile(texts.get(0)));
        final PrivateKey key = keyIn(new PemFile(texts.get(1)), chain.get(0).getPublicKey());
        try {
            return new Loaded(
                    texts,
                    SslContextBuilder.forServer(key, chain)
                            .applicationProtocolConfig(
                                    Http2Tls.offering(
                                            ApplicationProtocolNames.HTTP_2,
                                            ApplicationProtocolNames.HTTP_1_1))
                            .build(),
                    chain.get(0),
                    namesIn(chain.get(0), DNS_NAME));
        } catch (final SSLException | IllegalArgumentException ex) {
            throw bad(
                    certificateFile,
                    "can't be used ("
                            + (ex.getCause() == null ? ex : ex.getCause()).getMessage()
                            + "): it must hold the server's certificate and then its issuers, in order");
        }
    }

    private List<String> namesIn(final X509Certificate certificate, final int kind) {
        try {
            return Objects.requireNonNullElse(
                            certificate.getSubjectAlternativeNames(), List.<List<?>>of())
                    .stream()
                    .filter(name -> name.get(0).equals(kind))
                    .map(name -> name.get(1).toString().toLowerCase(Locale.ROOT))
                    .toList();
        } catch (final GeneralSecurityException ex) {
            throw bad(certificateFile, "holds a damaged certificate (" + ex.getMessage() + ")");
        }
    }

    private List<X509Certificate> chainIn(final PemFile file) {
        try {
            final List<X509Certificate> chain = file.certificates();
            if (chain.isEmpty() || !file.isComplete()) {
                throw bad(
                        certificateFile,
                        "holds no complete certificate chain in PEM, such as certbot's fullchain.pem");
            }
            return chain;
        } catch (final GeneralSecurityException ex) {
            throw bad(certificateFile, "holds a damaged certificate (" + ex.getMessage() + ")");
        }
    }

    private PrivateKey keyIn(final PemFile file, final PublicKey publicKey) {
        if (!file.hasKey()) {
            throw bad(
                    keyFile,
                    "holds no private key in PEM: set berth.front.tls.key to a file such as certbot's privkey.pem, or in berth.front.tls.directory add NAME.key");
        }
        if (file.isKeyEncrypted()) {
            throw bad(
                    keyFile,
                    "is encrypted: 'openssl pkey -in FILE -out NEW' removes the passphrase");
        }
        String cause = "";
        try {
            final PrivateKey key = file.keyLike(publicKey);
            if (arePair(key, publicKey)) {
                return key;
            }
        } catch (final GeneralSecurityException ex) {
            cause = " (" + ex.getMessage() + ")";
        }
        throw bad(
                keyFile,
                "does not hold the key of the first certificate in " + certificateFile + cause);
    }

    /** Checks that the keys match. Java accepts a mismatch, and every handshake would then fail. */
    private static boolean arePair(final PrivateKey key, final PublicKey publicKey)
            throws GeneralSecurityException {
        final Signature signature =
                Signature.getInstance(
                        switch (key.getAlgorithm()) {
                            case "RSA", "RSASSA-PSS" -> "SHA256withRSA";
                            case "EC" -> "SHA256withECDSA";
                            default -> key.getAlgorithm();
                        });
        signature.initSign(key);
        signature.update(publicKey.getEncoded());
        final byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(publicKey.getEncoded());
        return signature.verify(signed);
    }

    private static ConfigurationException bad(final Path file, final String what) {
        return new ConfigurationException("the TLS file " + file + " " + what);
    }
}
