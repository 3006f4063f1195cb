package io.berth.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** A server's certificate from the cluster's CA, with its private key. Immutable. */
public final class IssuedCertificate {
    /** A new certificate is already valid on a host whose clock is this far behind. */
    public static final Duration CLOCK_SKEW = Duration.ofDays(1);

    private final PrivateKey key;
    private final List<X509Certificate> chain;
    private final CertificateMarks marks;
    private final SSLContext context;
    private final SSLContext nodeContext;

    public IssuedCertificate(
            final PrivateKey key, final X509Certificate own, final X509Certificate authority)
            throws IOException {
        this(key, Stream.of(own, authority).distinct().toList(), authority);
    }

    /**
     * @param chain the server's certificate, then those that link its CA to earlier ones, then the
     *     CA.
     * @param trusted the CA of the nodes that {@link #nodeContext} accepts.
     */
    public IssuedCertificate(
            final PrivateKey key, final List<X509Certificate> chain, final X509Certificate trusted)
            throws IOException {
        this.key = key;
        this.chain = List.copyOf(chain);
        marks = CertificateMarks.of(chain.get(0));
        try {
            // The store stays in memory, where PKCS #12 would only spend time on deriving keys.
            final KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry("own", key, new char[0], shown().toArray(X509Certificate[]::new));
            final KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
            keys.init(store, new char[0]);
            context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), new TrustManager[0], null);
            nodeContext = SSLContext.getInstance(TlsClient.PROTOCOL);
            final RoleTrust nodes =
                    new RoleTrust(Trust.ofNode(trusted, chain.get(0)), ServerRole.NODE);
            nodeContext.init(keys.getKeyManagers(), new TrustManager[] {nodes}, null);
        } catch (final GeneralSecurityException ex) {
            throw new IOException("the certificate cannot be used: " + ex.getMessage(), ex);
        }
    }

    /**
     * The cluster's processes need the CA last, but a Java client with an earlier one would refuse
     * it.
     */
    private List<X509Certificate> shown() {
        final boolean isForOthers =
                own().getSubjectX500Principal().equals(ServerRole.FRONT_END.subject());
        return isForOthers && chain.size() > 2 ? chain.subList(0, chain.size() - 1) : chain;
    }

    /** Returns a key pair on the curve P-256, which browsers accept too. */
    public static KeyPair newKeyPair() throws IOException {
        try {
            final KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (final GeneralSecurityException ex) {
            throw new IOException("cannot create a key: " + ex.getMessage(), ex);
        }
    }

    /**
     * Reads a certificate, its issuers and its key in PEM. The exception never shows any of the
     * text.
     */
    public static IssuedCertificate parse(final String text) throws IOException {
        final PemFile pem = new PemFile(text);
        try {
            final List<X509Certificate> chain = pem.certificates();
            if (chain.size() >= 2 && pem.hasKey()) {
                chain.get(0).verify(chain.get(1).getPublicKey());
                return new IssuedCertificate(
                        pem.keyLike(chain.get(0).getPublicKey()),
                        chain,
                        chain.get(chain.size() - 1));
            }
        } catch (final GeneralSecurityException ignored) {
            // The parser's message could reveal a part of the key.
        }
        throw new IOException("the certificate is truncated or damaged");
    }

    /** Returns what {@link #parse} reads, which includes the private key. */
    public String text() {
        return PemFile.format(chain) + PemFile.format("PRIVATE KEY", key.getEncoded());
    }

    public X509Certificate own() {
        return chain.get(0);
    }

    public X509Certificate authority() {
        return chain.get(chain.size() - 1);
    }

    List<X509Certificate> chain() {
        return chain;
    }

    /** Returns whether a client that trusts this CA accepts the chain. */
    public boolean isTrustedUnder(final X509Certificate trusted) {
        return Trust.ofNode(trusted, own()).reaches(chain.toArray(X509Certificate[]::new));
    }

    public CertificateMarks marks() {
        return marks;
    }

    /** Returns whether this node must close a link whose other node has once shown these. */
    public boolean disowns(final X509Certificate peersAuthority, final String peersHolder) {
        return marks.revoked().contains(peersHolder)
                || !marks.isRotating() && !authority().equals(peersAuthority);
    }

    public SSLContext context() {
        return context;
    }

    /**
     * Returns a context that shows this certificate, and trusts nodes as servers and as clients.
     */
    public SSLContext nodeContext() {
        return nodeContext;
    }

    public Instant expires() {
        return own().getNotAfter().toInstant();
    }

    /** Whether a third of its life is over, or it was issued by a clock that was far ahead. */
    public boolean needsRenewal(final Instant now) {
        final Instant start = own().getNotBefore().toInstant();
        final Instant issued = start.plus(CLOCK_SKEW);
        return now.isBefore(start)
                || now.isAfter(issued.plus(Duration.between(issued, expires()).dividedBy(3)));
    }
}
