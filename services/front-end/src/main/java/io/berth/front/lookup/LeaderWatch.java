package io.berth.front.lookup;

import io.berth.client.protocol.LeaderContact;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Interprets a front end's last contact with a leader. Thread-safe. */
public record LeaderWatch(Supplier<LeaderContact> contact, LongSupplier clock) {
    /** Behaves as in a cluster whose outage policy is off. */
    public static final LeaderWatch OFF =
            new LeaderWatch(() -> LeaderContact.NONE, System::nanoTime);

    /** The cause that requests are refused with while the leader {@link #isAway is away}. */
    public static final String AWAY = "the cluster has no leader or is unreachable";

    public static final long NO_GENERATION = -1;

    /** Longer than a failover, during which requests should wait instead of failing. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(5);

    /** Returns whether it is useless to wait for a leader. Always false if the policy is off. */
    public boolean isAway() {
        final LeaderContact last = contact.get();
        return last.outageNs() > 0 && clock.getAsLong() - last.heardNs() >= PATIENCE_NS;
    }

    /** Returns whether the outage policy allows serving what was current at the last contact. */
    public boolean isWithinPolicy() {
        return generation() != NO_GENERATION;
    }

    /**
     * Returns the generation of the configuration that may be served, or {@link #NO_GENERATION}.
     */
    public long generation() {
        final LeaderContact last = contact.get();
        return last.isWithinPolicy(clock.getAsLong()) ? last.generation() : NO_GENERATION;
    }
}
