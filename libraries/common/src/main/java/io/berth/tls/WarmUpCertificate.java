package io.berth.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HexFormat;

/**
 * A self-signed certificate for the worker that a warm-up plays on loopback. A process warms up
 * before it has reached a node, and has no library for certificates.
 */
public final class WarmUpCertificate {
    private static final int SEQUENCE = 0x30;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int URI = 0x86;
    private static final int EXTENSIONS = 0xA3;
    private static final byte[] VERSION_3_SERIAL_1 = HexFormat.of().parseHex("a003020102020101");
    private static final byte[] ECDSA_WITH_SHA256 =
            HexFormat.of().parseHex("300a06082a8648ce3d040302");
    private static final byte[] ALTERNATIVE_NAMES = HexFormat.of().parseHex("0603551d11");

    private WarmUpCertificate() {}

    /** Returns a certificate that is its own CA. */
    public static IssuedCertificate of(final String worker) throws IOException {
        final KeyPair pair = IssuedCertificate.newKeyPair();
        final byte[] subject = ServerRole.WORKER.subject().getEncoded();
        final byte[] names =
                PemFile.der(
                        SEQUENCE, PemFile.der(URI, WorkerNames.uriOf(worker).getBytes(US_ASCII)));
        final byte[] content =
                PemFile.der(
                        SEQUENCE,
                        VERSION_3_SERIAL_1,
                        ECDSA_WITH_SHA256,
                        subject,
                        PemFile.der(
                                SEQUENCE,
                                PemFile.der(UTC_TIME, "700101000000Z".getBytes(US_ASCII)),
                                PemFile.der(
                                        GENERALIZED_TIME, "99991231235959Z".getBytes(US_ASCII))),
                        subject,
                        pair.getPublic().getEncoded(),
                        PemFile.der(
                                EXTENSIONS,
                                PemFile.der(
                                        SEQUENCE,
                                        PemFile.der(
                                                SEQUENCE,
                                                ALTERNATIVE_NAMES,
                                                PemFile.der(OCTET_STRING, names)))));
        try {
            final Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(pair.getPrivate());
            signature.update(content);
            final byte[] signed =
                    PemFile.der(
                            SEQUENCE,
                            content,
                            ECDSA_WITH_SHA256,
                            PemFile.der(BIT_STRING, new byte[1], signature.sign()));
            final X509Certificate own =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509")
                                    .generateCertificate(new ByteArrayInputStream(signed));
            return new IssuedCertificate(pair.getPrivate(), own, own);
        } catch (final GeneralSecurityException ex) {
            throw new IOException(
                    "cannot create a certificate for the warm-up: " + ex.getMessage(), ex);
        }
    }
}
