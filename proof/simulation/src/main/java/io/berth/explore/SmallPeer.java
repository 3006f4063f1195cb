package io.berth.explore;

import io.berth.simulation.model.Call;
import java.util.List;
import org.agrona.DirectBuffer;

/** A client or worker process with at most one session. */
abstract class SmallPeer {
    final SmallWorld world;
    final int index;
    final String name;
    private long entropy;

    /** The open session, or null. */
    Link link;

    /** Whether the link is stalled, without either side being notified. */
    boolean held;

    boolean running = true;

    SmallPeer(final SmallWorld world, final int index, final String name) {
        this.world = world;
        this.index = index;
        this.name = name;
    }

    /** Returns a pseudo-random number; replaying the same choices yields the same sequence. */
    final long entropy() {
        return SequenceHash.of(index + 1, ++entropy);
    }

    /** Returns the time on this process's monotonic clock. */
    final long localNowNs() {
        return world.nowNs + (index + 1) * 1_000_000_000L;
    }

    /** Sends a message to the Raft log. */
    final boolean say(final DirectBuffer message, final int length) {
        if (link == null) {
            return false;
        }
        final List<Call> entry = world.wire.decode(link.id, message, length);
        if (world.log.hears(link)) {
            link.in.addLast(Link.Ingress.of(entry));
        }
        return true;
    }

    final void connect() {
        link = world.log.open(this);
        world.trace(name, () -> "has session " + link.id);
        onConnected(link.id);
    }

    /** Closes the session on this side. The Raft log records the close later. */
    final void loseLink() {
        world.trace(name, () -> "lost session " + link.id);
        final Link lost = link;
        link = null;
        lost.clear();
        world.log.closeLater(lost);
        onDisconnected();
    }

    final void receive(final Link.Egress egress) {
        if (egress.message() == null) {
            world.trace(name, () -> "learns of the leader of term " + egress.term());
            link.ownerTerm = egress.term();
            onNewLeader(egress.term());
        } else {
            world.trace(
                    name,
                    () ->
                            "receives "
                                    + egress.number()
                                    + "@"
                                    + egress.term()
                                    + " "
                                    + egress.message());
            onMessage(egress.bytes());
        }
    }

    final void digestPeer(final SequenceHash hash) {
        hash.add(entropy).add(held ? 1 : 0).add(running ? 1 : 0);
        if (link == null) {
            hash.add(-1);
        } else {
            link.digest(hash);
        }
        if (running) {
            hash.add(world.objectDigest.of(protocol()));
        }
        digest(hash);
    }

    abstract Object protocol();

    abstract void onConnected(long sessionId);

    abstract void onDisconnected();

    abstract void onNewLeader(long term);

    abstract void onMessage(byte[] message);

    /** Performs any work that is due and returns the work count. */
    abstract int poll();

    abstract void digest(SequenceHash hash);
}
