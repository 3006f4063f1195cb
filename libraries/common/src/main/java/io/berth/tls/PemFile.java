package io.berth.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The certificates and the private key in the text of a PEM file. Keys may be in PKCS #8, or in the
 * older forms for RSA (PKCS #1) and elliptic curves (SEC 1), which Java does not read by itself.
 */
public final class PemFile {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
    private static final String PRIVATE_KEY = "PRIVATE KEY";
    private static final int LINE_LENGTH = 64;
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final int LONG_LENGTH = 0x80;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    private final String text;
    private final List<MatchResult> blocks;

    public PemFile(final String text) {
        this.text = text;
        blocks = BLOCK.matcher(text).results().toList();
    }

    /** Returns false if a block lacks its END line, for example while the file is being written. */
    public boolean isComplete() {
        return text.split("-----BEGIN ", -1).length - 1 == blocks.size();
    }

    public List<X509Certificate> certificates() throws GeneralSecurityException {
        return certificates("CERTIFICATE");
    }

    /** Returns the certificates in the blocks with this label. */
    public List<X509Certificate> certificates(final String label) throws GeneralSecurityException {
        final CertificateFactory factory = CertificateFactory.getInstance("X.509");
        final List<X509Certificate> certificates = new ArrayList<>();
        for (final byte[] block : blocks(label)) {
            certificates.add(
                    (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block)));
        }
        return certificates;
    }

    /** Returns the content of each block with this label. */
    public List<byte[]> blocks(final String label) throws GeneralSecurityException {
        final List<byte[]> contents = new ArrayList<>();
        for (final MatchResult block : blocks) {
            if (block.group(1).equals(label)) {
                contents.add(bytes(block));
            }
        }
        return contents;
    }

    public static String format(final String label, final byte[] content) {
        return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n"
                .formatted(
                        label,
                        Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'})
                                .encodeToString(content));
    }

    public static String format(final List<X509Certificate> chain) {
        return chain.stream().map(PemFile::format).collect(Collectors.joining());
    }

    public static String format(final X509Certificate certificate) {
        return format("CERTIFICATE", certificate);
    }

    public static String format(final String label, final X509Certificate certificate) {
        try {
            return format(label, certificate.getEncoded());
        } catch (final GeneralSecurityException ex) {
            throw new IllegalArgumentException(ex);
        }
    }

    public boolean hasKey() {
        return keyBlock() != null;
    }

    public boolean isKeyEncrypted() {
        return keyBlock().group(1).startsWith("ENCRYPTED")
                || keyBlock().group(2).contains("Proc-Type:");
    }

    /** Parses the private key, assuming that it has the algorithm of {@code publicKey}. */
    public PrivateKey keyLike(final PublicKey publicKey) throws GeneralSecurityException {
        final MatchResult block = keyBlock();
        final byte[] pkcs8 =
                block.group(1).equals(PRIVATE_KEY)
                        ? bytes(block)
                        : der(
                                SEQUENCE,
                                VERSION_0,
                                algorithmOf(publicKey),
                                der(OCTET_STRING, bytes(block)));
        return KeyFactory.getInstance(publicKey.getAlgorithm())
                .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    }

    private MatchResult keyBlock() {
        return blocks.stream()
                .filter(block -> block.group(1).endsWith(PRIVATE_KEY))
                .findFirst()
                .orElse(null);
    }

    private static byte[] bytes(final MatchResult block) throws GeneralSecurityException {
        try {
            return Base64.getMimeDecoder().decode(block.group(2));
        } catch (final IllegalArgumentException ex) {
            throw new GeneralSecurityException("a block is not in base64", ex);
        }
    }

    /** Returns the AlgorithmIdentifier, which is the first element of an encoded public key. */
    private static byte[] algorithmOf(final PublicKey key) {
        final ByteBuffer encoded = ByteBuffer.wrap(key.getEncoded());
        readHeader(encoded);
        final int start = encoded.position();
        final int length = readHeader(encoded);
        return Arrays.copyOfRange(encoded.array(), start, encoded.position() + length);
    }

    /** Skips the tag and the length of a DER element, and returns the length. */
    private static int readHeader(final ByteBuffer der) {
        der.get();
        final int first = Byte.toUnsignedInt(der.get());
        int length = first < LONG_LENGTH ? first : 0;
        for (int i = LONG_LENGTH; i < first; i++) {
            length = length << Byte.SIZE | Byte.toUnsignedInt(der.get());
        }
        return length;
    }

    static byte[] der(final int tag, final byte[]... parts) {
        final int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length >= 1 << Byte.SIZE) {
            out.write(LONG_LENGTH | 2);
            out.write(length >> Byte.SIZE);
        } else if (length >= LONG_LENGTH) {
            out.write(LONG_LENGTH | 1);
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
