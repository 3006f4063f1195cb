package io.berth.events.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A store in the heap, for tests and the simulation. */
public record MemoryStore(NavigableMap<byte[], byte[]> rows) implements SortedStore {
    public MemoryStore() {
        this(new TreeMap<>(Arrays::compareUnsigned));
    }

    /** Returns what a checkpoint would hold. */
    public MemoryStore copy() {
        return new MemoryStore(new TreeMap<>(rows));
    }

    @Override
    public byte[] get(final byte[] key) {
        return rows.get(key);
    }

    @Override
    public List<byte[]> keys(final byte[] from, final byte[] to, final int limit) {
        final List<byte[]> keys = new ArrayList<>();
        final Iterator<byte[]> all = rows.subMap(from, to).keySet().iterator();
        while (keys.size() < limit && all.hasNext()) {
            keys.add(all.next());
        }
        return keys;
    }

    @Override
    public void write(final Map<byte[], byte[]> changes) {
        changes.forEach((key, value) -> rows.compute(key, (same, old) -> value));
    }
}
