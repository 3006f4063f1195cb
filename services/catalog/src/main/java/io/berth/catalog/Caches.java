package io.berth.catalog;

import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;

/** Caches for the immutable files of the code store. */
final class Caches {
    private Caches() {}

    /**
     * A server's cache holds 16 MB. A command reads few files, and would only start more slowly.
     */
    static <V> Map<String, V> create(final boolean isServer, final ToIntFunction<V> bytes) {
        return isServer
                ? Caffeine.newBuilder()
                        .executor(Runnable::run)
                        .maximumWeight(16 << 20)
                        .weigher((String key, V file) -> Math.max(4_096, bytes.applyAsInt(file)))
                        .build()
                        .asMap()
                : new ConcurrentHashMap<>();
    }
}
