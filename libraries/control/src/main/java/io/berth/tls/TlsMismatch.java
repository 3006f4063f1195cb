package io.berth.tls;

import java.io.IOException;
import javax.net.ssl.SSLException;

/**
 * Client and server disagree about TLS, so the request had no effect. The message has the remedy.
 */
public final class TlsMismatch extends SSLException {
    private static final long serialVersionUID = 1;
    private final boolean isServerPlain;

    private TlsMismatch(final String reason, final boolean isServerPlain) {
        super(reason);
        this.isServerPlain = isServerPlain;
    }

    /** The return type keeps the verifier from loading this class in a process without TLS. */
    public static IOException of(final String reason) {
        return new TlsMismatch(reason, false);
    }

    static IOException ofPlainServer(final String reason) {
        return new TlsMismatch(reason, true);
    }

    boolean isServerPlain() {
        return isServerPlain;
    }
}
