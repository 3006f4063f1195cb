package io.berth.catalog;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** Repeats a compare-and-set until no other change comes between. Thread-safe. */
final class Retries {
    private static final int ATTEMPTS = 30;
    private static final long PAUSE_NS = 20_000_000;

    /**
     * This process's own changes take turns. Tenants share no lock, as a handover takes seconds.
     */
    private final Map<String, Object> locks = new ConcurrentHashMap<>();

    /** Returns nothing after a conflict. */
    interface Attempt<T, E extends Exception> {
        Optional<T> run() throws E;
    }

    /** Returns nothing if every attempt met a conflict. */
    <T, E extends Exception> Optional<T> run(
            final String tenant, final String subject, final Attempt<T, E> attempt) throws E {
        synchronized (
                locks.computeIfAbsent(
                        tenant + '/' + (subject.hashCode() & 63), any -> new Object())) {
            Optional<T> result = attempt.run();
            for (int count = 1; result.isEmpty() && count < ATTEMPTS; count++) {
                LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(count * PAUSE_NS));
                result = attempt.run();
            }
            return result;
        }
    }
}
