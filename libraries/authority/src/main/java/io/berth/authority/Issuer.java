package io.berth.authority;

import io.berth.tls.IssuedCertificate;
import io.berth.tls.ServerRole;
import io.berth.tls.WorkerNames;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** Issues the cluster's certificates. Bouncy Castle encodes them, and the JDK signs them. */
public final class Issuer {
    private static final Duration AUTHORITY_LIFE = Duration.ofDays(30 * 365);

    private static final int SERIAL_BITS = 127;

    private Issuer() {}

    /** Returns a new key with the certificate of a node or an event store member. */
    public static IssuedCertificate forNode(final MasterKey master, final Duration life)
            throws IOException {
        final KeyPair pair = IssuedCertificate.newKeyPair();
        return new IssuedCertificate(
                pair.getPrivate(),
                issue(master, ServerRole.NODE, pair.getPublic(), List.of(), life),
                master.authority());
    }

    /**
     * Returns a server's certificate for a role, and for a front end's hosts or a worker's name.
     */
    public static X509Certificate issue(
            final MasterKey master,
            final ServerRole role,
            final PublicKey key,
            final List<String> names,
            final Duration life)
            throws IOException {
        // The extension cannot be empty, and scrapers check a name: this one no host can have.
        final GeneralName[] alternatives =
                Stream.concat(
                                role != ServerRole.FRONT_END || names.isEmpty()
                                        ? Stream.of(
                                                new GeneralName(
                                                        GeneralName.dNSName, "berth.invalid"))
                                        : Stream.empty(),
                                names.stream().map(name -> alternative(role, name)))
                        .toArray(GeneralName[]::new);
        // A node also shows its certificate when it opens a link to another.
        final KeyPurposeId[] purposes =
                role == ServerRole.NODE
                        ? new KeyPurposeId[] {
                            KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                        }
                        : new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth};
        try {
            return sign(
                    begin(master.authority().getSubjectX500Principal(), role.subject(), key, life)
                            .addExtension(
                                    Extension.basicConstraints, true, new BasicConstraints(false))
                            .addExtension(
                                    Extension.keyUsage,
                                    true,
                                    new KeyUsage(KeyUsage.digitalSignature))
                            .addExtension(
                                    Extension.extendedKeyUsage,
                                    false,
                                    new ExtendedKeyUsage(purposes))
                            .addExtension(
                                    Extension.subjectAlternativeName,
                                    false,
                                    new GeneralNames(alternatives))
                            .addExtension(
                                    Extension.authorityKeyIdentifier,
                                    false,
                                    new JcaX509ExtensionUtils()
                                            .createAuthorityKeyIdentifier(
                                                    master.authority().getPublicKey())),
                    master.signingKey());
        } catch (final GeneralSecurityException | OperatorCreationException ex) {
            throw failure(ex);
        }
    }

    private static GeneralName alternative(final ServerRole role, final String name) {
        if (role == ServerRole.WORKER) {
            return new GeneralName(GeneralName.uniformResourceIdentifier, WorkerNames.uriOf(name));
        }
        return new GeneralName(
                IPAddress.isValid(name) ? GeneralName.iPAddress : GeneralName.dNSName, name);
    }

    static X509Certificate selfSigned(final KeyPair pair) throws IOException {
        final X500Principal name = new X500Principal("CN=Berth cluster " + UUID.randomUUID());
        try {
            return sign(
                    begin(name, name, pair.getPublic(), AUTHORITY_LIFE)
                            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                            .addExtension(
                                    Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign)),
                    pair.getPrivate());
        } catch (final GeneralSecurityException | OperatorCreationException ex) {
            throw failure(ex);
        }
    }

    private static X509v3CertificateBuilder begin(
            final X500Principal issuer,
            final X500Principal subject,
            final PublicKey key,
            final Duration life)
            throws IOException, GeneralSecurityException {
        final Instant now = Instant.now();
        return new JcaX509v3CertificateBuilder(
                        issuer,
                        new BigInteger(SERIAL_BITS, new SecureRandom()),
                        Date.from(now.minus(IssuedCertificate.CLOCK_SKEW)),
                        Date.from(now.plus(life)),
                        subject,
                        key)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static X509Certificate sign(final X509v3CertificateBuilder draft, final PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        return new JcaX509CertificateConverter()
                .getCertificate(
                        draft.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
    }

    private static IOException failure(final Exception cause) {
        return new IOException("cannot issue a certificate: " + cause.getMessage(), cause);
    }
}
