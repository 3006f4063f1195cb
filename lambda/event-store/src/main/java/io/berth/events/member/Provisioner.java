package io.berth.events.member;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.StoredFunction;
import io.berth.client.AdminClient;
import io.berth.client.AdminException;
import io.berth.client.ClusterHandle;
import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Failure;
import io.berth.events.Target;
import io.berth.functions.LambdaCatalog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/**
 * Sets provisioned concurrency with the node's key, one change at a time. It has a session with the
 * placement cluster only while changes wait. Thread-safe.
 */
final class Provisioner {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A member that has stalled for longer may have missed a new leader and its newer step. */
    private static final Duration FRESH = Duration.ofSeconds(20);

    private final Supplier<ClusterHandle> cluster;
    private final Executor thread = BackgroundThread.onDemand("berth-events-provisioner");
    private final AtomicInteger waiting = new AtomicInteger();

    // Owned by the thread.
    private Catalog catalog;
    private AdminClient session;

    Provisioner(final Supplier<ClusterHandle> cluster) {
        this.cluster = cluster;
    }

    /** Makes no change once {@code isLeader} is false. */
    CompletableFuture<?> set(
            final Target target, final int sandboxes, final BooleanSupplier isLeader) {
        final long askedNs = System.nanoTime();
        final BooleanSupplier isCurrent =
                () -> isLeader.getAsBoolean() && System.nanoTime() - askedNs < FRESH.toNanos();
        waiting.incrementAndGet();
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        change(target, sandboxes, isCurrent);
                    } finally {
                        if (waiting.decrementAndGet() == 0) {
                            disconnect();
                        }
                    }
                },
                thread);
    }

    private void change(final Target target, final int sandboxes, final BooleanSupplier isCurrent) {
        require(isCurrent);
        if (catalog == null) {
            catalog = new Catalog(this::ask, cluster.get(), TIMEOUT, true, warning -> {});
        }
        final StoredFunction function =
                catalog.read(
                        new FunctionName(
                                target.tenant(),
                                target.region(),
                                target.function(),
                                target.qualifier().isEmpty() ? null : target.qualifier()));
        // From here on, the cluster rejects the change if another one comes first.
        require(isCurrent);
        LambdaCatalog.of(catalog).provision(function, sandboxes);
    }

    private static void require(final BooleanSupplier isCurrent) {
        if (!isCurrent.getAsBoolean()) {
            throw new Failure(Failure.Kind.UNAVAILABLE, "the nodes have not responded in time");
        }
    }

    private <T> T ask(final Function<AdminClient, T> request) {
        try {
            if (session == null) {
                session = AdminClient.connect(cluster.get(), TIMEOUT);
            }
            return request.apply(session);
        } catch (final AdminException failure) {
            disconnect();
            throw new Failure(Failure.Kind.UNAVAILABLE, failure.getMessage());
        }
    }

    private void disconnect() {
        CloseHelper.quietClose(session);
        session = null;
    }
}
