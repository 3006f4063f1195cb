package io.berth.events;

import io.berth.concurrent.BackgroundThread;
import io.berth.concurrent.Throttle;
import io.berth.control.AnyNode;
import io.berth.control.EventStoreAddress;
import io.berth.wire.Identity;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Finds the event store through the nodes, and sends requests to its leader. Thread-safe. */
final class StoreLeader {

    private final AnyNode nodes;

    private final Executor finder = BackgroundThread.onDemand("berth-event-members");
    private final Throttle searches = new Throttle(TimeUnit.SECONDS.toNanos(1), System::nanoTime);
    private final AtomicBoolean isSearching = new AtomicBoolean();
    private volatile AnyNode members;

    /**
     * A response. {@code isRepeat} waits for the other attempts, and tells whether one may have had
     * an effect.
     */
    record Reply(byte[] body, BooleanSupplier isRepeat) {}

    StoreLeader(final String ingress, final Supplier<Identity> keyFile) {
        nodes = new AnyNode(ingress, new RecentKey(keyFile));
    }

    /** Asks the nodes for the members' endpoints. */
    String endpoints() {
        try {
            return EventStoreAddress.ask(nodes)
                    .orElseThrow(
                            () ->
                                    new EventStoreException(
                                            Outcome.NO_STORE,
                                            "the cluster has no event store; docs/lambda/operate/event-store.md shows how to add one"))
                    .ingress();
        } catch (final IOException failure) {
            throw new EventStoreException(
                    Outcome.UNAVAILABLE,
                    "no node says where the event store is: " + failure.getMessage());
        }
    }

    /** Repeats the request until the leader responds or the deadline has passed. */
    Reply ask(final String request, final byte[] body, final long deadlineNs) {
        return ask(request, body, false, deadlineNs);
    }

    Reply ask(
            final String request,
            final byte[] body,
            final boolean isSecret,
            final long deadlineNs) {
        if (members == null) {
            members = nodes.at(endpoints());
        }
        final StoreRequest attempts =
                new StoreRequest(members, request, body)
                        .secret(isSecret)
                        .onSilence(this::askForMembers);
        final byte[] response = attempts.send(deadlineNs);
        if (response != null) {
            return new Reply(response, attempts::isInDoubt);
        }
        findMovedMembers();
        throw new EventStoreException(
                attempts.isInDoubt() ? Outcome.UNKNOWN : Outcome.UNAVAILABLE,
                "the event store has no leader that responds (" + attempts.reason() + ")");
    }

    /** All known members may have been replaced since the last request. */
    private void askForMembers() {
        if (searches.admits("") && isSearching.compareAndSet(false, true)) {
            CompletableFuture.runAsync(this::findMovedMembers, finder)
                    .whenComplete((done, failure) -> isSearching.set(false));
        }
    }

    private void findMovedMembers() {
        try {
            members.announced().learn(endpoints());
        } catch (final EventStoreException ignored) {
            // The known members may come back before the nodes do.
        }
    }

    /** Supplies a cluster's key, and reads its file at most once a second. Thread-safe. */
    private static final class RecentKey implements Supplier<Identity> {
        private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(1);

        private final Supplier<Identity> file;
        private Identity identity;
        private long readNs = System.nanoTime() - FRESH_NS;

        RecentKey(final Supplier<Identity> file) {
            this.file = file;
        }

        @Override
        public synchronized Identity get() {
            if (System.nanoTime() - readNs >= FRESH_NS) {
                identity = file.get();
                readNs = System.nanoTime();
            }
            return identity;
        }
    }
}
