package io.berth.ops.local;

import io.berth.client.transport.KeyFinder;
import io.berth.config.ConfigurationException;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.front.FrontEndSettings;
import io.berth.ops.admin.AdminSession;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyOrder;
import io.berth.wire.PublicKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Manages a local cluster's key pairs: for the operator, each worker and the front ends. */
public final class LocalKeys {
    private static final String OPERATOR = "operator";
    private static final String FRONT_END = "front-end";

    private final LocalCluster cluster;

    public LocalKeys(final LocalCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Generates missing keys and authorises them. Call it before the workers start.
     *
     * @param require true to require keys from now on, false to keep the current setting.
     */
    public void setUp(final AdminSession cell, final boolean require) {

        final AccessList known = cell.listKeys().list();
        try {
            introduce(cell, known, OPERATOR, KeyRole.OPERATOR);
            for (final LocalProcess worker : cluster.workers()) {
                introduce(cell, known, worker.name(), KeyRole.WORKER);
                PropertiesFile.update(
                        worker.directory().resolve("worker.properties"),
                        Map.of("berth.worker.key", file(worker.name()).toString()));
            }
            if (!cluster.frontEnds().processes().isEmpty()) {
                setUpFrontEnds(cell, known, require || known.isRequired());
            }
        } catch (final IOException | IllegalArgumentException | ConfigurationException ex) {
            throw new UserError("cannot set up keys: " + Errors.reason(ex), ex);
        }
        link();
        if (require) {
            cell.changeKeys(KeyOrder.require(true));
        }
    }

    private void setUpFrontEnds(
            final AdminSession cell, final AccessList known, final boolean areRequired)
            throws IOException {
        final LocalFrontEnds frontEnds = cluster.frontEnds();
        introduce(cell, known, FRONT_END, KeyRole.OWNER, "default");
        frontEnds.set(FrontEndSettings.KEY, file(FRONT_END));
        if (areRequired) {
            frontEnds.requireAccessKeys();
        }
    }

    private void introduce(
            final AdminSession cell,
            final AccessList known,
            final String name,
            final KeyRole role,
            final String... tenants) {
        final PublicKey key = Identity.loadOrMake(file(name)).publicKey();
        if (known.find(key) == null) {
            cell.changeKeys(
                    known.current(name) == null
                            ? KeyOrder.add(Grant.of(name, key, role, tenants))
                            : KeyOrder.rotate(name, key));
        }
    }

    /**
     * Lets this user's commands and programs find the operator's key by the cluster's addresses.
     */
    void link() {
        if (!Files.exists(file(OPERATOR))) {
            return;
        }
        for (final Path link : KeyFinder.localLinks(cluster.ingress())) {
            try {
                if (!isOwn(link)) {
                    Files.deleteIfExists(link);
                    Files.createSymbolicLink(link, file(OPERATOR));
                }
            } catch (final IOException ignored) {
                // Another user owns this link. Another node's link or BERTH_KEY still works.
            }
        }
    }

    /** Removes the links that {@link #link} created, unless a node is still running. */
    void unlink() {
        if (cluster.nodes().stream().anyMatch(LocalProcess::isRunning)) {
            return;
        }
        for (final Path link : KeyFinder.localLinks(cluster.ingress())) {
            try {
                if (isOwn(link)) {
                    Files.delete(link);
                }
            } catch (final IOException ignored) {
                // Another command is stopping the cluster at the same time.
            }
        }
    }

    private boolean isOwn(final Path link) throws IOException {
        return Files.isSymbolicLink(link) && Files.readSymbolicLink(link).equals(file(OPERATOR));
    }

    private Path file(final String name) {
        return cluster.directory()
                .toAbsolutePath()
                .normalize()
                .resolve("keys")
                .resolve(name + ".key");
    }
}
