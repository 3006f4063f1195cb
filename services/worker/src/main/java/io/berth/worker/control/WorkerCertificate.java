package io.berth.worker.control;

import io.berth.control.AnyNode;
import io.berth.control.CertificateRequest;
import io.berth.control.RotationWatch;
import io.berth.tls.CertificateKeeper;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.ServerRole;
import io.berth.wire.Identity;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Keeps a worker's certificate and key current. The certificate need not outlast the process.
 * Thread-safe.
 */
public final class WorkerCertificate implements AutoCloseable {
    private final CertificateKeeper keeper;
    private final RotationWatch rotation;

    /**
     * Starts to ask the nodes for a certificate, and returns immediately.
     *
     * @param keyFile the file of its key pair, or null.
     * @param hasLinks whether the certificate must have the name, which callers check on a link.
     */
    public WorkerCertificate(
            final String ingress,
            final String name,
            final Path keyFile,
            final boolean hasLinks,
            final Consumer<String> log) {
        final AnyNode nodes =
                new AnyNode(ingress, () -> keyFile == null ? null : Identity.load(keyFile));
        final CertificateKeeper.Source source =
                CertificateRequest.source(
                        nodes, ServerRole.WORKER, hasLinks ? List.of(name) : List.of());
        keeper = new CertificateKeeper(null, source, log);
        rotation =
                new RotationWatch(
                        nodes,
                        name,
                        keyFile,
                        () -> current() == null || source.isOutdated(current()),
                        log);
    }

    /** Returns the certificate, or null if there is none yet. */
    public IssuedCertificate current() {
        return keeper.current();
    }

    @Override
    public void close() {
        CloseHelper.closeAll(rotation, keeper);
    }
}
