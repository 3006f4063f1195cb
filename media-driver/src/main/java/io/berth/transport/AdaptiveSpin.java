package io.berth.transport;

import java.util.function.BooleanSupplier;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Looks out for a moment before a thread blocks, for as long as that pays: to wake a thread takes
 * as long as a datagram's way. Between two looks the processor is anybody's. Spins in vain get
 * rarer, so rare events and busy machines cost next to nothing.
 */
public final class AdaptiveSpin {

    private final long longestNs;
    private final NanoClock clock;
    private final Backoff backoff = new Backoff();

    /**
     * @param longestNs of a spin.
     */
    public AdaptiveSpin(final long longestNs) {
        this(longestNs, SystemNanoClock.INSTANCE);
    }

    AdaptiveSpin(final long longestNs, final NanoClock clock) {
        this.longestNs = longestNs;
        this.clock = clock;
    }

    /** Returns when the condition holds, or it is better to block. */
    public void until(final BooleanSupplier condition) {
        if (!backoff.tries()) {
            return;
        }
        final long endNs = clock.nanoTime() + longestNs;
        while (!condition.getAsBoolean()) {
            Thread.yield();
            // Also where it holds by now: a thread that is woken need not queue for a processor.
            if (clock.nanoTime() - endNs > 0) {
                backoff.inVain();
                return;
            }
        }
        backoff.paid();
    }
}
