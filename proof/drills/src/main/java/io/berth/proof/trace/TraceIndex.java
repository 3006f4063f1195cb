package io.berth.proof.trace;

import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Indexes one trace table by function or application, for joining it with another. A lookup falls
 * back to ignoring case if the match is unambiguous.
 */
final class TraceIndex<T> {
    private final Map<String, T> exact = new HashMap<>();
    private final Map<String, T> folded = new HashMap<>();

    /** Adds a value, and returns false if the key was already present. */
    boolean add(final String key, final T value) {
        final String other = key.toLowerCase(Locale.ROOT);
        folded.put(other, folded.containsKey(other) ? null : value);
        return exact.put(key, value) == null;
    }

    /** Returns the key's value, or null if there is none. */
    T get(final String key) {
        final T value = exact.get(key);
        return value == null ? folded.get(key.toLowerCase(Locale.ROOT)) : value;
    }

    Collection<T> values() {
        return exact.values();
    }
}
