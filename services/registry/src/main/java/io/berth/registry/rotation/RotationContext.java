package io.berth.registry.rotation;

import io.berth.catalog.Admin;
import io.berth.catalog.TenantDocuments;
import io.berth.catalog.TenantStorage;
import io.berth.client.AdminClient;
import io.berth.client.AdminException;
import io.berth.client.ClusterHandle;
import io.berth.code.CodeClient;
import io.berth.concurrent.Await;
import io.berth.control.AnyNode;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What a rotation needs of the command that runs it.
 *
 * @param cluster has the addresses of all nodes.
 * @param patience how long each step may wait for the hosts.
 * @param skipsLate whether to go on without the services and tenants that are behind by then.
 */
public record RotationContext(
        ClusterHandle cluster,
        Duration patience,
        boolean skipsLate,
        Consumer<String> lines,
        Consumer<String> warnings) {
    static final int RESPONSE_MS = 60_000;

    /** Stands for a failure that no single host has caused. */
    private static final String CLUSTER = "the cluster";

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(500);

    /** Takes a step that can be repeated, and returns the reason for each host that is behind. */
    interface Step {
        Map<String, String> run() throws IOException;
    }

    interface Change {
        void applyTo(TenantDocuments documents) throws IOException;
    }

    /** Each request reads the key again, which the rotation may have replaced. */
    AnyNode anyNode() {
        return new AnyNode(cluster.ingress(), cluster::identity);
    }

    /** Uses a new session, since a change of keys closes the open ones. */
    <T> T withLeader(final Function<AdminClient, T> request) {
        try (AdminClient leader = AdminClient.connect(cluster, TIMEOUT)) {
            return request.apply(leader);
        }
    }

    /** Repeats a step until no host is behind. */
    void require(final Step step) {
        fail(repeat(step), "");
    }

    /** Like {@link #require}, but may go on without some. Returns those. */
    Set<String> await(final Step step) {
        final Map<String, String> behind = repeat(step);
        if (!skipsLate || behind.containsKey(CLUSTER)) {
            fail(behind, ", or add --skip-late to go on without them");
        }
        behind.forEach(
                (name, reason) -> warnings.accept("going on without " + name + ": " + reason));
        return behind.keySet();
    }

    /** Like {@link #require}, but only warns of those that stay behind. Returns those. */
    Set<String> tolerate(final Step step) {
        final Map<String, String> behind = repeat(step);
        behind.forEach((name, reason) -> warnings.accept(name + " is behind: " + reason));
        return behind.keySet();
    }

    /** Repeats a change of the cluster's document until it succeeds. */
    void withDocuments(final Change change) {
        require(
                () -> {
                    try (AdminClient leader = AdminClient.connect(cluster, TIMEOUT)) {
                        change.applyTo(
                                new TenantDocuments(
                                        TenantStorage.of(
                                                new CodeClient(
                                                        cluster.ingress(), cluster::identity),
                                                Admin.of(leader))));
                        return Map.of();
                    }
                });
    }

    private Map<String, String> repeat(final Step step) {
        final AtomicReference<Map<String, String>> behind = new AtomicReference<>();
        Await.until(
                patience,
                POLL,
                () -> {
                    try {
                        behind.set(step.run());
                    } catch (final IOException | AdminException ex) {
                        behind.set(Map.of(CLUSTER, Errors.reason(ex)));
                    }
                    return behind.get().isEmpty();
                });
        return behind.get();
    }

    private void fail(final Map<String, String> behind, final String otherRemedy) {
        if (!behind.isEmpty()) {
            behind.forEach((name, reason) -> warnings.accept(name + " is behind: " + reason));
            throw new Failure(
                    "the rotation is not finished, and the cluster keeps serving: correct that and repeat this command"
                            + otherRemedy);
        }
    }
}
