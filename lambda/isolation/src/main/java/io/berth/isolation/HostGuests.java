package io.berth.isolation;

import io.netty.channel.Channel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

/** The running guests of one confinement, and one prepared for the next start. Thread safe. */
final class HostGuests implements AutoCloseable {
    private final HostLauncher.Parts parts;
    private final ExecutorService threads =
            Executors.newCachedThreadPool(new DefaultThreadFactory("berth-guest", true));
    private final Set<HostGuest> started = ConcurrentHashMap.newKeySet();
    private final Set<Long> places = ConcurrentHashMap.newKeySet();

    /** Launches hold the read lock, so that {@link #close} waits for them. */
    private final ReadWriteLock gate = new ReentrantReadWriteLock();

    private CompletableFuture<Optional<HostGuest>> next;
    private long lastSerial;
    private boolean closed;

    HostGuests(final HostLauncher.Parts parts) {
        this.parts = parts;
    }

    /** One way to start a prepared guest. It cleans the guest up if it fails. */
    interface Start<T> {
        T of(HostGuest guest) throws IOException;
    }

    Guest launch(final GuestSpec spec, final Consumer<Channel> connections) throws IOException {
        return launch(
                guest -> {
                    guest.start(spec, connections);
                    return guest;
                });
    }

    HostSpare launchSpare(final GuestSpec blank, final Consumer<Channel> connections)
            throws IOException {
        return launch(guest -> new HostSpare(guest, blank, connections, parts.ledger()));
    }

    <T> T launch(final Start<T> start) throws IOException {
        gate.readLock().lock();
        try {
            if (closed) {
                throw new IOException("the worker is shutting down");
            }
            HostGuest ready = takeNext().join().orElse(null);
            if (ready != null && !ready.isWaiting()) {
                ready.discard();
                ready = null;
            }
            final HostGuest guest = ready == null ? prepare() : ready;
            final T result = start.of(guest);
            started.add(guest);
            guest.end().thenRun(() -> started.remove(guest));
            orderNext();
            return result;
        } finally {
            gate.readLock().unlock();
        }
    }

    /** Adds the CPU time of spares to the ledger, since no sandbox reads it yet. */
    void measureSpares() {
        started.stream().filter(HostGuest::isSpare).forEach(Guest::cpuTime);
    }

    private synchronized CompletableFuture<Optional<HostGuest>> takeNext() {
        final CompletableFuture<Optional<HostGuest>> taken = next;
        next = null;
        return taken == null ? CompletableFuture.completedFuture(Optional.empty()) : taken;
    }

    private synchronized void orderNext() {
        if (next == null) {
            next =
                    CompletableFuture.supplyAsync(
                            () -> {
                                try {
                                    return Optional.of(prepare());
                                } catch (final IOException failed) {
                                    // The next launch retries and reports any failure.
                                    return Optional.empty();
                                }
                            },
                            threads);
        }
    }

    private HostGuest prepare() throws IOException {
        final long serial = nextSerial();
        final Runnable free = () -> places.remove(serial % Network.MAX_GUESTS);
        try {
            final HostGuest guest = new HostGuest(parts, serial, threads);
            guest.end().thenRun(free);
            return guest;
        } catch (final IOException | RuntimeException failed) {
            free.run();
            throw failed;
        }
    }

    /** Assigns serials round-robin, to reuse addresses and user IDs as late as possible. */
    private synchronized long nextSerial() throws IOException {
        while (places.size() < Network.MAX_GUESTS) {
            final long serial = ++lastSerial;
            if (places.add(serial % Network.MAX_GUESTS)) {
                return serial;
            }
        }
        throw new IOException(
                "a worker has at most " + Network.MAX_GUESTS + " sandboxes with processes");
    }

    @Override
    public void close() {
        gate.writeLock().lock();
        closed = true;
        gate.writeLock().unlock();
        started.forEach(Guest::kill);
        takeNext().join().ifPresent(HostGuest::discard);
        CompletableFuture.allOf(started.stream().map(Guest::end).toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, Programs.PATIENCE_SECONDS, TimeUnit.SECONDS)
                .join();
        threads.shutdown();
    }
}
