package io.berth.front.tls;

import io.berth.concurrent.Await;
import io.berth.front.access.CertificateDirectory;
import io.berth.front.access.ServedCertificate;
import io.berth.front.access.ServerCertificate;
import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.agrona.CloseHelper;

/**
 * All certificates of a front end. The operator's own take precedence for the hosts that they
 * cover. Thread-safe.
 */
public final class HttpsCertificates implements AutoCloseable {
    private static final Duration WARM_UP_WAIT = Duration.ofSeconds(5);

    private final ServerCertificate own;
    private final CertificateDirectory directory;
    private final ClusterCertificates cluster;

    /** Each source is null if it is not configured. */
    public HttpsCertificates(
            final ServerCertificate own,
            final CertificateDirectory directory,
            final ClusterCertificates cluster) {
        this.own = own;
        this.directory = directory;
        this.cluster = cluster;
    }

    /**
     * Completes with the context for the name that a client sends, which may be null. Fails while
     * there is no certificate.
     */
    public CompletableFuture<SslContext> select(final String host) {
        final ServedCertificate listed = ofOperator(host);
        return listed != null || cluster == null
                ? orDefault(listed)
                : cluster.find(host).thenCompose(this::orDefault);
    }

    /**
     * Like {@link #select}, for the public port, where a certificate from the ACME server precedes
     * the cluster's.
     */
    public CompletableFuture<SslContext> selectPublic(
            final String host, final AcmeCertificates acme) {
        return ofOperator(host) != null
                ? select(host)
                : acme.find(host)
                        .thenCompose(found -> found == null ? select(host) : orDefault(found));
    }

    private ServedCertificate ofOperator(final String host) {
        final ServedCertificate listed =
                host == null || directory == null ? null : directory.find(host);
        return listed == null && own != null && own.covers(host) ? own : listed;
    }

    private CompletableFuture<SslContext> orDefault(final ServedCertificate found) {
        final ServedCertificate chosen = found == null ? byDefault() : found;
        return chosen == null
                ? CompletableFuture.failedFuture(new SSLException("there is no certificate yet"))
                : CompletableFuture.completedFuture(chosen.context());
    }

    private ServedCertificate byDefault() {
        return own != null || cluster == null ? own : cluster.ofApi();
    }

    /** Whether HTTPS is configured, but cannot be served until a node issues a certificate. */
    public boolean isWaiting() {
        return cluster != null && byDefault() == null;
    }

    /** Returns the API's certificate, or null if there is none after a short wait. */
    public ServedCertificate forWarmUp() {
        Await.until(WARM_UP_WAIT, () -> !isWaiting());
        return byDefault();
    }

    /** Returns whether a certificate from the cluster is not from its newest CA yet. */
    public boolean hasOutdated() {
        return cluster != null && cluster.hasOutdated();
    }

    /** Reloads the operator's files. */
    public void refresh(final Consumer<String> log) {
        if (own != null) {
            own.refresh(log);
        }
        if (directory != null) {
            directory.refresh(log);
        }
    }

    /** Whether the last {@link #refresh} found files that it could not use. */
    public boolean isFaulty() {
        return own != null && own.isFaulty() || directory != null && directory.isFaulty();
    }

    /** Returns when the first of the certificates in use expires. */
    public Optional<Instant> firstExpiry() {
        return Stream.of(
                        Stream.ofNullable(own).map(ServerCertificate::expires),
                        Stream.ofNullable(directory).flatMap(all -> all.expires().stream()),
                        Stream.ofNullable(cluster).flatMap(ClusterCertificates::expiries))
                .flatMap(Function.identity())
                .min(Comparator.naturalOrder());
    }

    @Override
    public void close() {
        CloseHelper.close(cluster);
    }
}
