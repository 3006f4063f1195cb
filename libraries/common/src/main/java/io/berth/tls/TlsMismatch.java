package io.berth.tls;

import java.io.IOException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;

/**
 * Client and server disagree about TLS, so the request had no effect. The message has the remedy.
 */
public final class TlsMismatch extends SSLException {
    private static final long serialVersionUID = 1;
    private final boolean isServerPlain;
    private final boolean isOfAnotherAuthority;

    private TlsMismatch(
            final String reason, final boolean isServerPlain, final boolean isOfAnotherAuthority) {
        super(reason);
        this.isServerPlain = isServerPlain;
        this.isOfAnotherAuthority = isOfAnotherAuthority;
    }

    /** The return type keeps the verifier from loading this class in a process without TLS. */
    public static IOException of(final String reason) {
        return new TlsMismatch(reason, false, false);
    }

    static IOException ofPlainServer(final String reason) {
        return new TlsMismatch(reason, true, false);
    }

    static IOException ofCertificate(final CertificateException problem) {
        return new TlsMismatch(
                problem.getMessage(), false, problem instanceof RoleTrust.AnotherAuthority);
    }

    /** Returns whether the server has a certificate, but not from the expected CA. */
    public boolean isOfAnotherAuthority() {
        return isOfAnotherAuthority;
    }

    /** Returns whether the server offers no TLS. */
    public boolean isServerPlain() {
        return isServerPlain;
    }
}
