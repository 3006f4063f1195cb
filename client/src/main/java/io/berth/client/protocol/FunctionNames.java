package io.berth.client.protocol;

import io.berth.schemas.protocol.FunctionRouteDecoder;
import io.berth.wire.Route;
import io.berth.wire.SplitMix;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.agrona.collections.Object2ObjectHashMap;

/** Names of functions and the ids that they resolved to; a name travels once. */
final class FunctionNames {
    static final int FULL = -1;
    private static final long FRESH_NS = 1_000_000_000L;

    /** One name. */
    static final class Entry {
        final int handle;
        final String tenant;
        final String name;
        long generation;
        int waiting;
        boolean resolved;
        long askAtNs = Alarm.NEVER;
        long delayNs;

        /** The id of the function whose alias the name is; 0: it is none. */
        long aliasOf;

        /** A call from then on has an alias asked for again, in case word of a change was lost. */
        long staleAtNs = Alarm.NEVER;

        long functionId;
        private int version;
        private long secondFunctionId;
        private int secondVersion;
        private int secondWeight;
        private long phase;

        Entry(final int handle, final String tenant, final String name) {
            this.handle = handle;
            this.tenant = tenant;
            this.name = name;
        }

        void take(final long nowNs, final FunctionRouteDecoder route, final Jitter jitter) {
            if (phase == 0) {
                phase = SplitMix.mix(jitter.upTo(Integer.MAX_VALUE));
            }
            aliasOf = route.aliasOf();
            staleAtNs = aliasOf == 0 ? Alarm.NEVER : nowNs + FRESH_NS;
            version = route.version();
            secondFunctionId = route.secondFunctionId();
            secondVersion = route.secondVersion();
            secondWeight = route.secondWeight();
        }

        /**
         * Gives the call its version. Steps of the golden ratio keep every stretch of calls close
         * to the weights, and fall in with no rhythm of the caller.
         */
        void route(final Call call) {
            boolean isSecond = false;
            if (secondWeight > 0) {
                phase += SplitMix.STEP;
                isSecond = (phase >>> 32) * Route.ALL >>> 32 < secondWeight;
            }
            call.functionId = isSecond ? secondFunctionId : functionId;
            call.outcome.version = isSecond ? secondVersion : version;
        }

        boolean leadsTo(final long id) {
            return resolved && (id == functionId || id == secondFunctionId);
        }

        long correlationId() {
            return generation << 32 | (handle + 1);
        }
    }

    private final int capacity;
    private final List<Entry> entries = new ArrayList<>();
    private final Object2ObjectHashMap<String, Entry> byName = new Object2ObjectHashMap<>();

    private int lastReplaced;

    FunctionNames(final int capacity) {
        this.capacity = capacity;
    }

    /**
     * @return handle of the name, {@link #FULL} where there is no room for another.
     */
    int handle(final String tenant, final String name) {
        final String key = tenant + '/' + name;
        Entry entry = byName.get(key);
        if (entry == null) {
            if (entries.size() == capacity) {
                return FULL;
            }
            entry = new Entry(entries.size(), tenant, name);
            entries.add(entry);
            byName.put(key, entry);
        }
        return entry.handle;
    }

    /**
     * Gives a new name the handle of one that no open call has, each in turn.
     *
     * @return {@link #FULL} where all are in use.
     */
    int replace(final String tenant, final String name, final CallTable calls) {
        final BitSet used = new BitSet(entries.size());
        for (int i = 0; i < calls.used(); i++) {
            final Call call = calls.at(i);
            if (call.state != Call.State.FREE && find(call.request.functionHandle()) != null) {
                used.set(call.request.functionHandle());
            }
        }
        final int later = used.nextClearBit(lastReplaced + 1);
        final Entry old = find(later < entries.size() ? later : used.nextClearBit(0));
        if (old == null) {
            return FULL;
        }
        forget(old); // an answer for it may be under way
        final Entry entry = new Entry(old.handle, tenant, name);
        entry.generation = old.generation;
        entries.set(entry.handle, entry);
        byName.remove(old.tenant + '/' + old.name);
        byName.put(tenant + '/' + name, entry);
        lastReplaced = entry.handle;
        return entry.handle;
    }

    /**
     * @return the entry, or null where there is no such handle.
     */
    Entry find(final int handle) {
        return handle >= 0 && handle < entries.size() ? entries.get(handle) : null;
    }

    /**
     * @return the entry that asked under this number and still wants to know, or null.
     */
    Entry findAsked(final long correlationId) {
        final Entry entry = find((int) (correlationId & 0xFFFF_FFFFL) - 1);
        return entry != null
                        && entry.correlationId() == correlationId
                        && entry.askAtNs != Alarm.NEVER
                ? entry
                : null;
    }

    int size() {
        return entries.size();
    }

    /** The balancer no longer knows the id that this name had. */
    void forget(final Entry entry) {
        entry.resolved = false;
        entry.functionId = 0;
        entry.generation = entry.generation + 1 & 0x7FFF_FFFF;
        entry.askAtNs = Alarm.NEVER;
    }

    /** The aliases of this function, for 0 of any, may lead elsewhere now. */
    void forgetAliases(final long functionId) {
        for (int i = 0; i < entries.size(); i++) {
            final Entry entry = entries.get(i);
            if (entry.resolved
                    && entry.aliasOf != 0
                    && (functionId == 0 || functionId == entry.aliasOf)) {
                forget(entry);
            }
        }
    }
}
