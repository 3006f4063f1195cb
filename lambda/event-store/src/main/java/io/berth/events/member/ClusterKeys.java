package io.berth.events.member;

import io.berth.client.ClusterHandle;
import io.berth.concurrent.BackgroundThread;
import io.berth.control.AnyNode;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.wire.AccessList;
import io.berth.wire.KeyPages;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The placement cluster's keys, which the member accepts too. It asks for them only while requests
 * arrive. Thread-safe.
 */
final class ClusterKeys {
    /** How long a revoked key or a changed permission may go unnoticed. */
    private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int RESPONSE_MS = 1_000;
    private static final long WAIT_MS = 500;

    /** Limits how often unknown keys can make the member ask a node. */
    private static final long PAUSE_MS = 50;

    private final NodeConfiguration node;
    private final Consumer<String> log;
    private final NodeAccess access;
    private final AnyNode nodes;
    private final Executor thread = BackgroundThread.onDemand("berth-events-keys");
    private CompletableFuture<Void> update = CompletableFuture.completedFuture(null);

    /** Whether {@link #update} has yet to ask, so that it will see every key added until now. */
    private boolean isPending;

    private long startedNs = System.nanoTime() - 2 * FRESH_NS;
    private long updatedNs = startedNs;

    /** When the list that is in use was read, in milliseconds since 1970. */
    private long readAtMs;

    ClusterKeys(final NodeConfiguration node, final Consumer<String> log) {
        this.node = node;
        this.log = log;
        access = new NodeAccess(node, log);
        nodes = new AnyNode(node.ingress(), access::identity);
    }

    NodeAccess access() {
        return access;
    }

    /** Returns a client of the nodes' control services. */
    AnyNode nodes() {
        return nodes;
    }

    /** Returns the placement cluster, with the node's key. */
    ClusterHandle cluster() {
        access.identity(); // creates the file
        return new ClusterHandle(node.ingress(), node.nodeDir().resolve(NodeAccess.KEY_FILE));
    }

    /**
     * Waits briefly for the current keys. Under load they are renewed before anybody has to wait.
     */
    void refresh() {
        final CompletableFuture<Void> awaited;
        final long waitMs;
        synchronized (this) {
            final long nowNs = System.nanoTime();
            if (update.isDone() && nowNs - updatedNs >= FRESH_NS / 2) {
                // A follower may not have asked for days, and is needed just when a node no longer
                // responds.
                if (nowNs - updatedNs >= FRESH_NS) {
                    adoptSaved();
                }
                startedNs = nowNs;
                update = CompletableFuture.runAsync(this::update, thread);
            }
            waitMs = WAIT_MS - TimeUnit.NANOSECONDS.toMillis(nowNs - startedNs);
            if (nowNs - updatedNs < FRESH_NS || waitMs <= 0) {
                return;
            }
            awaited = update;
        }
        awaited.copy().completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS).join();
    }

    /** Waits briefly for a list that is read after this call, because a key may be new. */
    void refreshNow() {
        final CompletableFuture<Void> awaited;
        synchronized (this) {
            if (!isPending) {
                isPending = true;
                update =
                        update.exceptionally(failure -> null)
                                .thenRunAsync(
                                        this::updatePending,
                                        CompletableFuture.delayedExecutor(
                                                PAUSE_MS, TimeUnit.MILLISECONDS, thread));
            }
            awaited = update;
        }
        awaited.copy().completeOnTimeout(null, WAIT_MS, TimeUnit.MILLISECONDS).join();
    }

    private void updatePending() {
        synchronized (this) {
            isPending = false;
        }
        update();
    }

    private void update() {
        try {
            adopt(
                    KeyPages.parse(nodes.ask(NodeAccess.LIST_PATH, null, RESPONSE_MS)),
                    System.currentTimeMillis());
        } catch (final IOException | RuntimeException unreachable) {
            // The nodes are down, or have just begun to require a key that is not enrolled yet.
            adoptSaved();
        }
        synchronized (this) {
            updatedNs = System.nanoTime();
        }
    }

    /** Takes the keys that this host's node has saved, if they are newer than those in use. */
    private synchronized void adoptSaved() {
        final long savedAtMs =
                node.nodeDir().resolve(NodeAccess.KNOWN_FILE).toFile().lastModified();
        if (savedAtMs > readAtMs) {
            adopt(new NodeAccess(node, log).known(), savedAtMs);
        }
    }

    private synchronized void adopt(final AccessList list, final long atMs) {
        access.adopt(list);
        readAtMs = atMs;
    }
}
