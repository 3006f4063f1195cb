package io.berth.events;

import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.EventStoreAddress;
import io.berth.events.wire.Operation;
import io.berth.wire.Identity;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Finds the event store through the nodes, and sends requests to its leader. Thread-safe. */
final class StoreLeader {
    private static final int RESPONSE_MS = 4_000;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * The members to which the JDK may keep a connection. Its cache is shared by the whole process.
     */
    private static final Set<String> CONNECTED = ConcurrentHashMap.newKeySet();

    private final AnyNode nodes;
    private final Supplier<Identity> key;
    private volatile AnyNode members;

    /** A response. {@code isRepeat} means that an earlier attempt may have had an effect. */
    record Reply(byte[] body, boolean isRepeat) {}

    StoreLeader(final String ingress, final Supplier<Identity> keyFile) {
        key = new RecentKey(keyFile);
        nodes = new AnyNode(ingress, key);
    }

    /** Asks the nodes for the members' endpoints. */
    String endpoints() {
        try {
            return EventStoreAddress.ask(nodes)
                    .orElseThrow(
                            () ->
                                    new EventStoreException(
                                            Outcome.NO_STORE,
                                            "the cluster has no event store; docs/operate/event-store.md shows how to add one"))
                    .ingress();
        } catch (final IOException failure) {
            throw new EventStoreException(
                    Outcome.UNAVAILABLE,
                    "no node says where the event store is: " + failure.getMessage());
        }
    }

    /** Repeats the request until the leader responds or the deadline has passed. */
    Reply ask(final String request, final byte[] body, final long deadlineNs) {
        if (members == null) {
            members = new AnyNode(endpoints(), key);
        }
        boolean isInDoubt = false;
        String reason = "";
        do {
            for (final ControlChannel member : members.known()) {
                final boolean wasConnected = CONNECTED.contains(member.address());
                try (InputStream in = member.open(request, body, RESPONSE_MS)) {
                    CONNECTED.add(member.address());
                    return new Reply(in.readNBytes(ControlJson.MAX_BYTES), isInDoubt);
                } catch (final IOException failure) {
                    throwIfFinal(failure, isInDoubt);
                    isInDoubt |= mayHaveArrived(member, failure, wasConnected);
                    reason = member.address() + ": " + failure.getMessage();
                    members.tryLast(member);
                }
            }
            LockSupport.parkNanos(RETRY_NS);
        } while (System.nanoTime() - deadlineNs < 0 && !Thread.currentThread().isInterrupted());
        findMovedMembers();
        throw new EventStoreException(
                isInDoubt ? Outcome.UNKNOWN : Outcome.UNAVAILABLE,
                "the event store has no leader that responds (" + reason + ")");
    }

    /**
     * If a kept connection breaks, the JDK silently connects again, and reports only that failure.
     */
    private static boolean mayHaveArrived(
            final ControlChannel member, final IOException failure, final boolean wasConnected) {
        if (failure instanceof ConnectException || failure instanceof NoRouteToHostException) {
            return CONNECTED.remove(member.address()) || wasConnected;
        }
        CONNECTED.add(member.address());
        return !ControlException.is(failure, ControlException.BUSY);
    }

    private static void throwIfFinal(final IOException failure, final boolean isInDoubt) {
        if (ControlException.is(failure, Operation.INVALID)) {
            throw new IllegalArgumentException(failure.getMessage());
        }
        if (ControlException.is(failure, ControlException.REFUSED)) {
            throw new EventStoreException(
                    isInDoubt ? Outcome.UNKNOWN : Outcome.NOT_ALLOWED, failure.getMessage());
        }
    }

    private void findMovedMembers() {
        try {
            members = new AnyNode(endpoints(), key);
        } catch (final EventStoreException ignored) {
            // The known members may come back before the nodes do.
        }
    }
}
