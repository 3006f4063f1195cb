package io.berth.templates.document;

import io.berth.text.Spelling;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Explains a key that no reader uses. Most are valid settings that Berth lacks, so it suspects a
 * typing error only if a reader has looked in vain for that key or a similar one.
 */
public final class UnknownKeys {
    /** Bounds the time for a file with very many unknown keys. */
    private static final int MAX_SEARCHES = 1_000;

    private static final int MAX_MISTAKES = 2;

    private final Set<String> sought = new HashSet<>();
    private int searches;

    /** Notes that a reader has looked for a key in a map that lacks it. */
    public void noteAbsent(final String key) {
        sought.add(key);
    }

    /**
     * Returns the reason for leaving out a key.
     *
     * @param asked the keys that readers have looked for in its map, and perhaps found.
     * @param known the keys that have a reason of their own.
     */
    public String explain(
            final String key, final Collection<String> asked, final Collection<String> known) {
        final String cause = "Berth does not support this setting here";
        if (sought.contains(key)) {
            return cause + ": check its indentation";
        }
        if (++searches > MAX_SEARCHES) {
            return cause;
        }
        final List<String> names =
                Stream.concat(asked.stream().filter(sought::contains), known.stream())
                        .sorted()
                        .toList();
        return Spelling.nearest(key, names, MAX_MISTAKES)
                .map(name -> cause + ": check its spelling, which resembles " + name)
                .orElse(cause);
    }
}
