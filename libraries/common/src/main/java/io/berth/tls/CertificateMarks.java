package io.berth.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.storage.Sha256;
import java.net.URI;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the cluster's CA states in a certificate besides its role, as URIs among the alternative
 * names. Every peer of a node thus learns of rotations and revocations during the handshake.
 *
 * @param holder the ID of the key with which its process logs in, or an empty string.
 * @param isRotating for a node, whether the CA is being replaced.
 * @param revoked for a node, the holders whose certificates are no longer valid.
 */
public record CertificateMarks(String holder, boolean isRotating, Set<String> revoked) {
    public static final CertificateMarks NONE = new CertificateMarks("", false, Set.of());

    private static final String HOLDER = "urn:berth:holder:";
    private static final String ROTATING = "urn:berth:rotating";
    private static final String REVOKED = "urn:berth:revoked:";
    private static final int ID_DIGITS = 12;
    private static final int URI = 6;

    /** Returns the ID of a holder, from the text of its public key. */
    public static String idOf(final Object publicKey) {
        return Sha256.of(publicKey.toString().getBytes(UTF_8)).substring(0, ID_DIGITS);
    }

    public static CertificateMarks of(final X509Certificate certificate) {
        final List<String> uris = urisOf(certificate);
        return new CertificateMarks(
                valuesOf(HOLDER, uris).findFirst().orElse(""),
                uris.contains(ROTATING),
                valuesOf(REVOKED, uris)
                        .flatMap(ids -> Stream.of(ids.split(":")))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    static List<String> urisOf(final X509Certificate certificate) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> name.get(0).equals(URI))
                    .map(name -> name.get(1).toString())
                    .toList();
        } catch (final CertificateParsingException malformed) {
            return List.of();
        }
    }

    private static Stream<String> valuesOf(final String prefix, final List<String> uris) {
        return uris.stream()
                .filter(uri -> uri.startsWith(prefix))
                .map(uri -> uri.substring(prefix.length()));
    }

    public List<String> uris() {
        final List<String> uris = new ArrayList<>();
        if (!holder.isEmpty()) {
            uris.add(HOLDER + holder);
        }
        if (isRotating) {
            uris.add(ROTATING);
        }
        if (!revoked.isEmpty()) {
            uris.add(REVOKED + String.join(":", revoked));
        }
        return uris;
    }
}
