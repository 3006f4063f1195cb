package io.berth.worker.control;

import io.berth.concurrent.Await;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.TlsClient;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslHandler;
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

    /** Lets a new connection start TLS, if there is a certificate. May block. */
    void addTo(final ChannelPipeline pipeline) {
        if (isRequired) {
            Await.until(FIRST_CERTIFICATE, () -> keeper.current() != null);
        }
        final IssuedCertificate certificate = keeper.current();
        if (certificate != null) {
            pipeline.addFirst(
                    new OptionalSslHandler(
                            new JdkSslContext(
                                    certificate.context(),
                                    false,
                                    null,
                                    IdentityCipherSuiteFilter.INSTANCE,
                                    null,
                                    ClientAuth.NONE,
                                    new String[] {TlsClient.PROTOCOL},
                                    false)));
        }
    }

    /** Whether requests on this connection may be served. */
    boolean admits(final ChannelPipeline pipeline) {
        return !isRequired || pipeline.get(SslHandler.class) != null;
    }

    @Override
    public void close() {
        keeper.close();
    }
}
