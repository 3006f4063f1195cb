package io.berth.ops.join;

import io.berth.catalog.TenantDocuments;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.Output;
import io.berth.registry.join.Departure;
import io.berth.registry.node.AcmeAccount;
import io.berth.registry.rotation.AuthorityRotation;
import io.berth.registry.rotation.RotationContext;
import io.berth.text.PlainText;
import io.berth.wire.NameText;
import java.io.IOException;
import java.time.Duration;

/**
 * Ends the certificates that a removed front end still has. They may be for any name, and functions
 * and other HTTPS clients check no revocations, so only a new CA ends them.
 */
record FormerFrontEnd(Departure departure, ConnectOptions connection, Output output) {
    /** The section of the cluster's document with the hosts whose certificates are still valid. */
    private static final String SECTION = "departures";

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(500);

    /** Call this before the key is revoked, so that a repeated command knows what is left to do. */
    void remember(final AdminSession cluster) throws IOException {
        documentsOf(cluster)
                .change(
                        NameText.CLUSTER_TENANT,
                        SECTION,
                        hosts -> {
                            hosts.put(departure.host(), true);
                            return "begin-departure";
                        });
    }

    /** Returns false if the host has no such certificates. */
    boolean replaceCertificates(final boolean skipsLate) throws IOException {
        try (AdminSession cluster = connection.connect()) {
            if (!documentsOf(cluster)
                    .read(NameText.CLUSTER_TENANT, SECTION)
                    .has(departure.host())) {
                return false;
            }
            output.out()
                    .println(
                            "Replacing the CA, so that the certificates of that front end stop working.");
            // The rotation would wait for the host's worker, which can no longer follow it.
            Await.until(PATIENCE, POLL, () -> departure.remainder(cluster.listWorkers()).isEmpty());
        }
        rotate(skipsLate);
        try (AdminSession cluster = connection.connect()) {
            final TenantDocuments documents = documentsOf(cluster);
            if (AcmeAccount.replaceCertificates(documents) > 0) {
                output.out()
                        .println(
                                "The leader replaces and revokes the public certificates: see 'berth certificates list'.");
            }
            documents.change(
                    NameText.CLUSTER_TENANT,
                    SECTION,
                    hosts -> hosts.remove(departure.host()) == null ? null : "end-departure");
        }
        output.out().println(AuthorityRotation.NEXT_STEPS);
        return true;
    }

    private void rotate(final boolean skipsLate) {
        try {
            new AuthorityRotation(
                            new RotationContext(
                                    connection.nodes().handle(),
                                    PATIENCE,
                                    skipsLate,
                                    line -> output.out().println(PlainText.printable(line)),
                                    output::warn))
                    .run(false);
        } catch (final Failure failure) {
            throw new Failure(
                    "the keys of %s are revoked, but its front end's certificates may still work, because %s"
                            .formatted(departure.host(), failure.getMessage()),
                    failure);
        }
    }

    private TenantDocuments documentsOf(final AdminSession cluster) {
        return new TenantDocuments(cluster.catalog(output::warn).storage);
    }
}
