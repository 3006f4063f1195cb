package io.berth.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.TextFile;
import io.berth.errors.Errors;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The CA that this process trusts for one cluster, and what it has learnt from the nodes'
 * certificates. It moves on to a CA that its own has certified once a node shows that the rotation
 * is over, and never moves back. Thread-safe.
 */
public final class Trust {
    /** By the fingerprint and the file. The JDK reuses connections only for the same client. */
    private static final Map<List<?>, Trust> SHARED = new ConcurrentHashMap<>();

    private static final int MAX_REVOKED = 10_000;

    private final Path file;
    private final Map<ServerRole, TlsClient> clients = new EnumMap<>(ServerRole.class);
    private final Set<String> revoked = new HashSet<>();

    /** The CAs of the nodes' valid chains. A connection may outlast a rotation. */
    private final Set<String> shown = new HashSet<>();

    private String fingerprint;

    /** Null if only the fingerprint is known, as from a token. */
    private X509Certificate authority;

    private String issuer = "";

    private long sightings;
    private String problem = "";

    private Trust(final String fingerprint, final X509Certificate authority, final Path file) {
        this.fingerprint = fingerprint;
        this.authority = authority;
        this.file = file;
    }

    static Trust pinned(final byte[] fingerprint) {
        final String hex = HexFormat.of().formatHex(fingerprint);
        return SHARED.computeIfAbsent(List.of(hex), key -> new Trust(hex, null, null));
    }

    static Trust ofFile(final X509Certificate authority, final Path file) {
        final String hex = fingerprintOf(authority);
        return SHARED.computeIfAbsent(List.of(hex, file), key -> new Trust(hex, authority, file));
    }

    /**
     * Returns the trust of a node in its peers, which lasts only as long as its own certificate.
     */
    static Trust ofNode(final X509Certificate authority, final X509Certificate own) {
        final Trust trust = new Trust(fingerprintOf(authority), authority, null);
        trust.learnRevoked(CertificateMarks.of(own));
        return trust;
    }

    /** Returns {@link ClusterTls#fingerprint} in hexadecimal. */
    public static String fingerprintOf(final X509Certificate certificate) {
        return HexFormat.of().formatHex(ClusterTls.fingerprint(certificate));
    }

    public synchronized String fingerprint() {
        return fingerprint;
    }

    /** Returns the CA's file, or null. */
    Path file() {
        return file;
    }

    synchronized TlsClient client(final ServerRole role) {
        return clients.computeIfAbsent(role, any -> new TlsClient(this, role));
    }

    /** Returns whether a chain ends in the trusted CA, or in one that succeeds it. */
    boolean reaches(final X509Certificate[] chain) {
        final X509Certificate last = chain[chain.length - 1];
        final X509Certificate trusted;
        synchronized (this) {
            if (fingerprintOf(last).equals(fingerprint)) {
                return true;
            }
            trusted = authority;
        }
        X509Certificate signed = last;
        for (int i = 1; trusted != null && i < chain.length - 1; i++) {
            // A server's certificate must not count, because any worker can get one for its key.
            if (chain[i].getBasicConstraints() < 0 || !hasSigned(chain[i], signed)) {
                return false;
            }
            signed = chain[i];
            if (hasSigned(trusted, signed)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the key in one certificate has signed another. */
    public static boolean hasSigned(final X509Certificate signer, final X509Certificate signed) {
        try {
            signed.verify(signer.getPublicKey());
            return true;
        } catch (final GeneralSecurityException other) {
            return false;
        }
    }

    synchronized boolean isRevoked(final CertificateMarks marks) {
        return revoked.contains(marks.holder());
    }

    /** Learns from a certificate that this process has issued to itself. */
    public void onOwn(final IssuedCertificate own) {
        onNode(own.chain().toArray(X509Certificate[]::new), own.marks());
    }

    /** Learns from the valid chain of a node. */
    synchronized void onNode(final X509Certificate[] chain, final CertificateMarks marks) {
        final X509Certificate last = chain[chain.length - 1];
        learnRevoked(marks);
        shown.add(fingerprintOf(last));
        if (marks.isRotating()) {
            sightings++;
        } else if (authority != null && !authority.equals(last) && reaches(chain)) {
            final X509Certificate former = authority;
            authority = last;
            fingerprint = fingerprintOf(last);
            issuer = fingerprint;
            sightings++;
            // A resumed session would skip the check of its certificate.
            clients.clear();
            store(former);
        }
    }

    /** Returns whether a nonce names a CA under which a node has proved itself to this process. */
    synchronized boolean isNamedBy(final byte[] nonce) {
        return shown.stream().anyMatch(one -> Nonces.names(nonce, HexFormat.of().parseHex(one)));
    }

    /** A node may lag, and anybody can replay its certificate, so the list only grows. */
    private void learnRevoked(final CertificateMarks marks) {
        if (revoked.size() > MAX_REVOKED) {
            revoked.clear();
        }
        revoked.addAll(marks.revoked());
    }

    private void store(final X509Certificate former) {
        try {
            if (file != null) {
                SHARED.put(List.of(fingerprint, file), this);
                AuthorityFiles.replace(file, former, authority);
            }
            problem = "";
        } catch (final IOException failure) {
            problem = "it cannot write %s (%s)".formatted(file, Errors.reason(failure));
        }
    }

    /** Returns why the CA's file cannot follow a rotation, or an empty string. */
    public synchronized String problem() {
        return problem.isEmpty() && file != null && !Files.isWritable(file)
                ? "it may not write " + file
                : problem;
    }

    /** Returns a number that grows with each handshake that shows a rotation. */
    public synchronized long sightings() {
        return sightings;
    }

    /** Returns what {@link #onIssuer} has noted, or an empty string. */
    public synchronized String issuer() {
        return issuer;
    }

    /** Notes the fingerprint of the CA under which the nodes now issue certificates. */
    public synchronized void onIssuer(final String current) {
        issuer = current;
    }

    /** Returns whether the nodes are known to use another CA than that of this certificate. */
    public synchronized boolean isOutdated(final IssuedCertificate certificate) {
        return !issuer.isEmpty() && !issuer.equals(fingerprintOf(certificate.authority()));
    }

    /** Puts a cluster's new CA into the files that have its former one. */
    private static final class AuthorityFiles {
        private static final int MAX_BYTES = 1 << 20;

        private AuthorityFiles() {}

        /**
         * Keeps the file's other lines. A user has a copy for each node's address, and all change.
         */
        static void replace(
                final Path file, final X509Certificate former, final X509Certificate next)
                throws IOException {
            replaceIn(file, former, next);
            final Path directory = file.toAbsolutePath().getParent();
            if (directory.endsWith("berth/ca")) {
                try (Stream<Path> copies = Files.list(directory)) {
                    for (final Path copy :
                            copies.filter(one -> one.toString().endsWith(".crt")).toList()) {
                        replaceIn(copy, former, next);
                    }
                }
            }
        }

        private static void replaceIn(
                final Path file, final X509Certificate former, final X509Certificate next)
                throws IOException {
            final String text = String.join("\n", TextFile.lines(file, MAX_BYTES)) + '\n';
            try {
                if (new PemFile(text).certificates().equals(List.of(former))) {
                    DurableFiles.write(
                            file,
                            text.replaceFirst(
                                            "(?s)-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----",
                                            PemFile.format(next).strip())
                                    .getBytes(UTF_8));
                }
            } catch (final GeneralSecurityException damaged) {
                // The file is not this cluster's, or another process is writing the same CA into
                // it.
            }
        }
    }
}
