package io.berth.simulation.model;

import java.util.AbstractMap;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * A read-only list whose values can also be looked up by ID. Keys are not boxed, because several
 * maps are created for each Raft log entry and read by every checker.
 */
public final class IdMap<V> extends AbstractMap<Long, V> {
    private final List<V> values;
    private final long[] ids;

    /** Open-addressing table that holds the list index plus one, or 0 for a free cell. */
    private final int[] table;

    /** If IDs are duplicated, a lookup finds the later value; the checkers report the error. */
    public IdMap(final List<V> values, final ToLongFunction<V> idOf) {
        this.values = values;
        ids = new long[values.size()];
        table = new int[4 * Integer.highestOneBit(ids.length + 1)];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = idOf.applyAsLong(values.get(i));
            table[placeOf(ids[i])] = i + 1;
        }
    }

    private int placeOf(final long id) {
        final int mask = table.length - 1;
        int place = (int) (id * 0x9E37_79B9_7F4A_7C15L >>> 40) & mask;
        while (table[place] != 0 && ids[table[place] - 1] != id) {
            place = (place + 1) & mask;
        }
        return place;
    }

    private V at(final int place) {
        return table[place] == 0 ? null : values.get(table[place] - 1);
    }

    @Override
    public V get(final Object key) {
        return key instanceof Long id ? at(placeOf(id)) : null;
    }

    @Override
    public boolean containsKey(final Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return ids.length;
    }

    @Override
    public Collection<V> values() {
        return values;
    }

    @Override
    public Set<Entry<Long, V>> entrySet() {
        final Set<Entry<Long, V>> entries = new LinkedHashSet<>();
        for (int i = 0; i < ids.length; i++) {
            entries.add(Map.entry(ids[i], values.get(i)));
        }
        return entries;
    }
}
