package io.berth.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.security.cert.X509Certificate;

/** How a certificate names its worker. The subject stays the role, which clients compare. */
public final class WorkerNames {
    /** The prefix of the URI among the certificate's alternative names. */
    public static final String PREFIX = "urn:berth:worker:";

    private WorkerNames() {}

    public static String uriOf(final String worker) {
        return PREFIX + URLEncoder.encode(worker, UTF_8);
    }

    public static boolean isOf(final X509Certificate certificate, final String worker) {
        return CertificateMarks.urisOf(certificate).contains(uriOf(worker));
    }
}
