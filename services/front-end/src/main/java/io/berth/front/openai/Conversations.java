package io.berth.front.openai;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.berth.wire.SplitMix;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/**
 * Gives the turns of a conversation one sticky key: the hash of its messages up to the user's
 * first. A conversation has one request at a time, so a prefix with several at once is shared, as
 * examples are, and the key then takes in the next message. Thread-safe.
 */
public final class Conversations {
    private static final int SHARED_AT = 3;
    private static final int MAX_SHARED = 10_000;

    /** The number of open requests by key. */
    private final Map<Long, Integer> open = new ConcurrentHashMap<>();

    private final Cache<Long, Boolean> shared =
            Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumSize(MAX_SHARED)
                    .expireAfterAccess(Duration.ofMinutes(10))
                    .build();

    /**
     * Returns the request's key, which {@link #end} must get, or 0 if all its prefixes are shared.
     */
    public long begin(final RequestFields request) {
        final CRC32C sum = new CRC32C();
        for (int prefix = 0; prefix < request.prefixes(); prefix++) {
            request.addPrefix(prefix, sum);
            final long key = SplitMix.mix(sum.getValue()) | 1;
            if (shared.getIfPresent(key) == null) {
                if (open.merge(key, 1, Integer::sum) < SHARED_AT) {
                    return key;
                }
                shared.put(key, true);
                end(key);
            }
        }
        return 0;
    }

    public void end(final long key) {
        open.computeIfPresent(key, (same, requests) -> requests == 1 ? null : requests - 1);
    }
}
