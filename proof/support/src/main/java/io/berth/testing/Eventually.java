package io.berth.testing;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for a condition with a deadline. */
public final class Eventually {
    private Eventually() {}

    /** Runs {@code work}, which drives what is tested, until the condition holds. */
    public static void await(
            final Duration limit,
            final Supplier<?> what,
            final Runnable work,
            final BooleanSupplier condition) {
        final long deadlineNs = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new AssertionError("not within " + limit + ": " + what.get());
            }
            work.run();
            Thread.yield();
        }
    }

    public static void await(
            final Duration limit, final Supplier<?> what, final BooleanSupplier condition) {
        await(limit, what, () -> LockSupport.parkNanos(20_000_000), condition);
    }
}
