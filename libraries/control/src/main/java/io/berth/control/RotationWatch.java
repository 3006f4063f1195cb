package io.berth.control;

import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Errors;
import io.berth.tls.Trust;
import io.berth.wire.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Takes a worker or front end through the replacement of the cluster's CA and of its own key. It
 * sends nothing until a handshake with a node has shown a rotation.
 */
public final class RotationWatch implements AutoCloseable {
    private static final long PERIOD_MS = 1_000;
    private static final int RESPONSE_MS = 2_000;

    private final AnyNode nodes;
    private final String name;
    private final Path keyFile;
    private final Outdated certificates;
    private final Consumer<String> log;
    private final long run = ThreadLocalRandom.current().nextLong();
    private final BackgroundThread thread = new BackgroundThread("berth-rotation", 0, this::watch);
    private long sightings;
    private boolean isActive;
    private String lastFailure = "";

    /** It is stored only once the cluster knows it, so that a crash locks nobody out. */
    private Identity next;

    /** Tells whether the process still has a certificate to renew. */
    public interface Outdated {
        boolean exists() throws IOException;
    }

    /**
     * Starts the thread. Call it only if TLS is on.
     *
     * @param name a worker's name, or an empty string.
     * @param keyFile the file of the process's own key, or null.
     */
    public RotationWatch(
            final AnyNode nodes,
            final String name,
            final Path keyFile,
            final Outdated certificates,
            final Consumer<String> log) {
        this.nodes = nodes;
        this.name = name;
        this.keyFile = keyFile;
        this.certificates = certificates;
        this.log = log;
        thread.start();
    }

    private void watch() {
        while (!thread.pause(PERIOD_MS)) {
            try {
                final Trust trust = nodes.trust();
                isActive |= sightings != trust.sightings();
                sightings = trust.sightings();
                if (isActive) {
                    report(trust);
                }
            } catch (final IOException | RuntimeException failure) {
                if (isActive && !lastFailure.equals(Errors.reason(failure))) {
                    lastFailure = Errors.reason(failure);
                    log.accept("warning: cannot follow the rotation of the CA: " + lastFailure);
                }
            }
        }
    }

    private void report(final Trust trust) throws IOException {
        if (next == null && keyFile != null && Files.isWritable(keyFile)) {
            next = Identity.generate();
        }
        final RotationReport report =
                new RotationReport(
                        name,
                        run,
                        trust.fingerprint(),
                        certificates.exists() ? "" : trust.issuer(),
                        next == null ? "" : next.publicKey().toString(),
                        trust.problem());
        final RotationReport.Progress progress =
                ControlJson.read(
                        nodes.ask(RotationReport.PATH, ControlJson.write(report), RESPONSE_MS),
                        RotationReport.Progress.class);
        trust.onIssuer(progress.issuer());
        if (next != null && progress.currentKey().equals(report.nextKey())) {
            next.replace(keyFile);
            next = null;
            log.accept("has a new key in " + keyFile);
        } else if (!progress.rotating()
                && progress.issuer().equals(report.trusted())
                && progress.issuer().equals(report.issuer())) {
            isActive = false;
            next = null;
            log.accept(
                    "trusts only the cluster's new CA"
                            + (report.problem().isEmpty() ? "" : ", but " + report.problem()));
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
