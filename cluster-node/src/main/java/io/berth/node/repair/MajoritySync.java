package io.berth.node.repair;

import io.berth.cluster.Durability;
import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlChannel;
import io.berth.node.member.MemberContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Tells the leader's service how far a majority has synced the log. Every node syncs a change when
 * it applies it. While a response is held, one thread per follower polls for its position.
 */
public final class MajoritySync implements AutoCloseable {
    public static final String PATH = "/synced";

    /** How long a node waits for its own sync before it responds with a lower position. */
    static final int RESPONSE_MS = 1_000;

    /**
     * How long a change waits for unreachable followers before the log says so. A leader without a
     * majority steps down much sooner, so only their TCP ports can be blocked.
     */
    private static final long UNREACHABLE_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long RETRY_MS = 100;
    private static final long IDLE_MS = 60_000;

    /** Asks a node to respond once it has synced up to a position. */
    interface Peer {
        long synced(long position) throws IOException;
    }

    private final Durability durability;
    private final LongSupplier ownSynced;
    private final Consumer<String> log;
    private final long unreachableNs;
    private final List<Follower> followers = new ArrayList<>();
    private volatile boolean isClosed;
    private boolean hasWarned;

    MajoritySync(
            final Durability durability,
            final LongSupplier ownSynced,
            final List<Peer> peers,
            final long unreachableNs,
            final Consumer<String> log) {
        this.durability = durability;
        this.ownSynced = ownSynced;
        this.unreachableNs = unreachableNs;
        this.log = log;
        peers.forEach(peer -> followers.add(new Follower(peer)));
        followers.forEach(follower -> follower.thread.start());
    }

    static MajoritySync start(final MemberContext ctx, final LongSupplier ownSynced) {
        final List<Peer> peers = new ArrayList<>();
        for (final ControlChannel channel : ctx.configuration().otherNodes(() -> null)) {
            peers.add(
                    position ->
                            channel.ask(
                                            ControlChannel.request(PATH, "position", position),
                                            null,
                                            2 * RESPONSE_MS)
                                    .number("position"));
        }
        return new MajoritySync(
                ctx.storage().durability(),
                ownSynced,
                peers,
                ctx.configuration().failover().outlasting(UNREACHABLE_NS)
                        + ctx.configuration().pausesNs(),
                ctx.log());
    }

    /** Recomputes the majority's position. Called whenever a node's synced position changes. */
    synchronized void update() {
        final long[] positions = new long[followers.size() + 1];
        Arrays.setAll(positions, i -> i == 0 ? ownSynced.getAsLong() : followers.get(i - 1).synced);
        Arrays.sort(positions);
        durability.onMajority(positions[positions.length - majority()]);
    }

    private int majority() {
        return (followers.size() + 1) / 2 + 1;
    }

    private synchronized void warnIfOutOfReach() {
        final boolean isOutOfReach =
                1 + followers.stream().filter(follower -> follower.responds).count() < majority();
        if (isOutOfReach && !hasWarned) {
            log.accept(
                    "warning: no change is acknowledged, because too few nodes report that they have synced it:"
                            + " open the TCP port of their ingress between them");
        }
        hasWarned = isOutOfReach;
    }

    private final class Follower {
        private final Peer peer;
        private final BackgroundThread thread =
                new BackgroundThread("berth-sync-peer", 0, this::run);
        private volatile long synced;
        private volatile boolean responds = true;

        Follower(final Peer peer) {
            this.peer = peer;
        }

        private void run() {
            while (!isClosed) {
                if (durability.await(() -> isClosed || isNeeded(durability.awaited()), IDLE_MS)) {
                    follow(durability.awaited());
                }
            }
        }

        private boolean isNeeded(final long position) {
            return !isClosed && position > Math.max(durability.onMajority(), synced);
        }

        private void follow(final long position) {
            final long sinceNs = System.nanoTime();
            while (isNeeded(position)) {
                try {
                    synced = peer.synced(position);
                    responds = true;
                } catch (final IOException failure) {
                    responds = false;
                }
                update();
                if (System.nanoTime() - sinceNs >= unreachableNs) {
                    warnIfOutOfReach();
                }
                thread.pause(isNeeded(position) ? RETRY_MS : 0);
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        durability.signal();
    }
}
