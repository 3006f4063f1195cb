package io.berth.worker.control;

import io.berth.concurrent.Await;
import io.berth.tls.IssuedCertificate;
import java.time.Duration;

/** TLS on a worker's control port. Thread-safe. */
public final class ControlTls implements AutoCloseable {
    /**
     * A node may connect just after the worker's key was authorised, and before the next attempt.
     */
    private static final Duration FIRST_CERTIFICATE = Duration.ofSeconds(2);

    private final boolean isRequired;
    private final WorkerCertificate keeper;

    /** Closing this closes the certificate too. */
    public ControlTls(final boolean isRequired, final WorkerCertificate keeper) {
        this.isRequired = isRequired;
        this.keeper = keeper;
    }

    /** Returns the certificate, which also serves for links, or null if there is none yet. */
    public IssuedCertificate certificate() {
        return keeper.current();
    }

    /** Like {@link #certificate}, for a connection that starts TLS. May block. */
    IssuedCertificate awaitCertificate() {
        if (isRequired) {
            Await.until(FIRST_CERTIFICATE, () -> keeper.current() != null);
        }
        return keeper.current();
    }

    boolean isRequired() {
        return isRequired;
    }

    @Override
    public void close() {
        keeper.close();
    }
}
