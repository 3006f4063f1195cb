package io.berth.transport;

import java.util.function.BooleanSupplier;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Spins briefly before a thread blocks, because a wake-up takes as long as a datagram's transit. It
 * yields between polls and backs off after failed spins, so rare events and busy machines cost
 * almost nothing.
 */
public final class AdaptiveSpin {

    private final long longestNs;
    private final NanoClock clock;
    private final Backoff backoff = new Backoff();

    public AdaptiveSpin(final long longestNs) {
        this(longestNs, SystemNanoClock.INSTANCE);
    }

    AdaptiveSpin(final long longestNs, final NanoClock clock) {
        this.longestNs = longestNs;
        this.clock = clock;
    }

    /** Spins until the condition holds or the caller should block instead. */
    public void until(final BooleanSupplier condition) {
        if (!backoff.tries()) {
            return;
        }
        final long endNs = clock.nanoTime() + longestNs;
        while (!condition.getAsBoolean()) {
            Thread.yield();
            // A late success counts as a failure: on a busy CPU, a woken thread would run sooner.
            if (clock.nanoTime() - endNs > 0) {
                backoff.inVain();
                return;
            }
        }
        backoff.paid();
    }
}
