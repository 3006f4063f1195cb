package io.berth.concurrent;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polls a condition until it holds or a timeout expires. */
public final class Await {
    private static final Duration INTERVAL = Duration.ofMillis(20);

    private Await() {}

    /** Polls the condition every 20 ms. Returns false on timeout or interrupt. */
    public static boolean until(final Duration limit, final BooleanSupplier condition) {
        return until(limit, INTERVAL, condition);
    }

    /**
     * Polls every 20 ms until a value is present, and returns it; a later poll might not find it
     * again. Returns empty on timeout or interrupt, or once {@code isHopeless} is true.
     */
    public static OptionalInt find(
            final Duration limit,
            final Supplier<OptionalInt> value,
            final BooleanSupplier isHopeless) {
        final OptionalInt[] seen = {OptionalInt.empty()};
        until(
                limit,
                () -> {
                    seen[0] = value.get();
                    return seen[0].isPresent() || isHopeless.getAsBoolean();
                });
        return seen[0];
    }

    /** Polls an expensive condition at the given interval. Returns whether it holds. */
    public static boolean until(
            final Duration limit, final Duration interval, final BooleanSupplier condition) {
        final long deadlineNs = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs >= 0 || Thread.currentThread().isInterrupted()) {
                return condition.getAsBoolean();
            }
            LockSupport.parkNanos(interval.toNanos());
        }
        return true;
    }
}
