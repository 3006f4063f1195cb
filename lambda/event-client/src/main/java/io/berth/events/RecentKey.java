package io.berth.events;

import io.berth.wire.Identity;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Supplies a cluster's key, and reads its file at most once a second. Thread-safe. */
final class RecentKey implements Supplier<Identity> {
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
