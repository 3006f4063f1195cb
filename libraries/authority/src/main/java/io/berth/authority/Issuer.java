package io.berth.authority;

import io.berth.tls.CertificateMarks;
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
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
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

    /** Returns a new key with a node's certificate that names no holder. */
    public static IssuedCertificate forNode(final MasterKey master, final Duration life)
            throws IOException {
        return forNode(master, CertificateMarks.NONE, life);
    }

    /** Returns a new key with the certificate of a node or an event store member. */
    public static IssuedCertificate forNode(
            final MasterKey master, final CertificateMarks marks, final Duration life)
            throws IOException {
        final KeyPair pair = IssuedCertificate.newKeyPair();
        return new IssuedCertificate(
                pair.getPrivate(),
                master.chainOf(
                        issue(master, ServerRole.NODE, pair.getPublic(), List.of(), marks, life)),
                master.trusted());
    }

    /**
     * Returns a server's certificate for a role, and for a front end's hosts or a worker's name.
     */
    public static X509Certificate issue(
            final MasterKey master,
            final ServerRole role,
            final PublicKey key,
            final List<String> names,
            final CertificateMarks marks,
            final Duration life)
            throws IOException {
        final List<GeneralName> alternatives = new ArrayList<>();
        if (role != ServerRole.FRONT_END || names.isEmpty()) {
            // The extension cannot be empty, and scrapers check a name: this one no host can have.
            alternatives.add(new GeneralName(GeneralName.dNSName, "berth.invalid"));
        }
        names.forEach(name -> alternatives.add(alternative(role, name)));
        marks.uris()
                .forEach(
                        uri ->
                                alternatives.add(
                                        new GeneralName(
                                                GeneralName.uniformResourceIdentifier, uri)));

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
                                    new GeneralNames(alternatives.toArray(GeneralName[]::new)))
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

    /**
     * Returns a CA's certificate, which the CA itself or its predecessor signs. All CAs of a
     * cluster have one name, because the first allows only such certificates between itself and a
     * server's.
     */
    static X509Certificate forAuthority(
            final X500Principal name, final PublicKey key, final KeyPair signer)
            throws IOException {
        try {
            return sign(
                    begin(name, name, key, AUTHORITY_LIFE)
                            .addExtension(
                                    Extension.basicConstraints, true, new BasicConstraints(true))
                            .addExtension(
                                    Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign))
                            .addExtension(
                                    Extension.authorityKeyIdentifier,
                                    false,
                                    new JcaX509ExtensionUtils()
                                            .createAuthorityKeyIdentifier(signer.getPublic())),
                    signer.getPrivate());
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
