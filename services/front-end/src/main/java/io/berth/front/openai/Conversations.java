package io.berth.front.openai;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.berth.wire.SplitMix;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * Gives the turns of a conversation one sticky key: the hash of its messages up to the user's
 * first. A conversation has one request at a time, so a prefix with several at once is shared, as
 * examples are, and the key then takes in the next message. Thread-safe.
 */
public final class Conversations {
    private static final int SHARED_AT = 3;
    private static final int MAX_SHARED = 10_000;
    private static final int MAX_STEPS = 64;

    /** The number of open requests by key. */
    private final Map<Long, Integer> open = new ConcurrentHashMap<>();

    /** The shared prefixes. A first one leads to the latest that has followed it. */
    private final Cache<Long, Prefix> shared =
            Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumSize(MAX_SHARED)
                    .expireAfterAccess(Duration.ofMinutes(10))
                    .build();

    private record Prefix(long key, int length) {}

    /**
     * Returns the request's key, which {@link #end} must get, or 0 if all its prefixes are shared.
     */
    public long begin(final RequestFields request) {
        int length = request.nextPrefix(0);
        Checksum sum = request.add(new CRC32C(), 0, length);
        final long first = keyOf(sum);
        // Hashing shared messages is much faster than finding their ends.
        final Prefix known = shared.getIfPresent(first);
        final Checksum longer = known == null ? null : request.add(new CRC32C(), 0, known.length);
        if (known != null && keyOf(longer) == known.key) {
            sum = longer;
            length = known.length;
        }
        for (int step = 0; length > 0 && step < MAX_STEPS; step++) {
            final long key = keyOf(sum);
            if (shared.getIfPresent(key) == null) {
                if (open.merge(key, 1, Integer::sum) < SHARED_AT) {
                    return key;
                }
                shared.put(key, new Prefix(key, length));
                shared.put(first, new Prefix(key, length));
                end(key);
            }
            final int shorter = length;
            length = request.nextPrefix(shorter);
            request.add(sum, shorter, Math.max(shorter, length));
        }
        return 0;
    }

    private static long keyOf(final Checksum sum) {
        return SplitMix.mix(sum.getValue()) | 1;
    }

    public void end(final long key) {
        open.computeIfPresent(key, (same, requests) -> requests == 1 ? null : requests - 1);
    }
}
