package io.berth.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Mirrors a media driver's publications or images, and knows which of them are awake. It belongs to
 * the driver's thread.
 */
final class StreamSet<T> {

    private final ToLongFunction<T> keyOf;
    private final Predicate<T> mayRest;
    private final Consumer<T> onAdded;
    private final Consumer<T> onRemoved;
    private final Long2ObjectHashMap<Entry<T>> byKey = new Long2ObjectHashMap<>();
    private final List<Entry<T>> entries = new ArrayList<>();
    private final ArrayList<Entry<T>> awake = new ArrayList<>();
    private T[] followed;

    private static final class Entry<T> {
        private final T stream;
        private final boolean mayRest;
        private Entry<T> nextOfKey;
        private boolean isAwake;
        private long wakeForNs;
        private long awakeUntilNs = Long.MIN_VALUE;

        Entry(final T stream, final boolean mayRest) {
            this.stream = stream;
            this.mayRest = mayRest;
        }
    }

    /** Streams with the same key wake together. */
    StreamSet(
            final ToLongFunction<T> keyOf,
            final Predicate<T> mayRest,
            final Consumer<T> onAdded,
            final Consumer<T> onRemoved) {
        this.keyOf = keyOf;
        this.mayRest = mayRest;
        this.onAdded = onAdded;
        this.onRemoved = onRemoved;
    }

    /**
     * Takes over the changes of the driver's array, which keeps its order. This must precede each
     * visit, because the driver unmaps the memory of a stream that it has removed.
     */
    void follow(final T[] streams, final long newForNs) {
        if (streams == followed) {
            return;
        }
        followed = streams;
        int kept = 0;
        for (int i = 0; i < entries.size(); i++) {
            final Entry<T> entry = entries.get(i);
            if (kept < streams.length && streams[kept] == entry.stream) {
                entries.set(kept++, entry);
            } else {
                remove(entry);
            }
        }
        entries.subList(kept, entries.size()).clear();
        for (int i = kept; i < streams.length; i++) {
            final Entry<T> entry = new Entry<>(streams[i], mayRest.test(streams[i]));
            entry.nextOfKey = byKey.put(keyOf.applyAsLong(entry.stream), entry);
            entries.add(entry);
            wake(entry, newForNs);
            onAdded.accept(entry.stream);
        }
    }

    private void remove(final Entry<T> entry) {
        onRemoved.accept(entry.stream);
        if (entry.isAwake) {
            awake.remove(entry);
        }
        final long key = keyOf.applyAsLong(entry.stream);
        Entry<T> other = byKey.remove(key);
        while (other != null) {
            final Entry<T> next = other.nextOfKey;
            if (other != entry) {
                other.nextOfKey = byKey.put(key, other);
            }
            other = next;
        }
    }

    int size() {
        return entries.size();
    }

    /** Keeps the streams with this key awake for the next visit, and for this time after it. */
    void wake(final long key, final long forNs) {
        for (Entry<T> entry = byKey.get(key); entry != null; entry = entry.nextOfKey) {
            wake(entry, forNs);
        }
    }

    private void wake(final Entry<T> entry, final long forNs) {
        entry.wakeForNs = Math.max(entry.wakeForNs, forNs);
        if (!entry.isAwake) {
            entry.isAwake = true;
            awake.add(entry);
        }
    }

    /** Applies the step to each stream that is awake. One that had no work may then rest. */
    int visit(final ToIntFunction<T> step, final long nowNs) {
        int work = 0;
        for (int i = awake.size() - 1; i >= 0; i--) {
            final Entry<T> entry = awake.get(i);
            entry.awakeUntilNs = Math.max(entry.awakeUntilNs, nowNs + entry.wakeForNs);
            entry.wakeForNs = 0;
            final int done = step.applyAsInt(entry.stream);
            work += done;
            if (done == 0 && entry.mayRest && nowNs >= entry.awakeUntilNs) {
                entry.isAwake = false;
                ArrayListUtil.fastUnorderedRemove(awake, i);
            }
        }
        return work;
    }
}
