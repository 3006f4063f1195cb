package io.berth.simulation;

import java.util.AbstractMap;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * A list whose values are also found by their ids; not to be changed. Several are made for each
 * entry of the log and read by every checker, so it has no object for a key.
 *
 * @param <V> what has an id.
 */
public final class IdMap<V> extends AbstractMap<Long, V> {
    private final List<V> values;
    private final long[] ids;

    /** Open addressing: position in the list plus one, 0 where free. */
    private final int[] table;

    /** Of two with the same id the later is found: it is for the checkers to say what is wrong. */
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
