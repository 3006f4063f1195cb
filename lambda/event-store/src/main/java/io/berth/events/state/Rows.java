package io.berth.events.state;

import io.berth.events.StoreLimits;
import io.berth.wire.SplitMix;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** Typed access to the store. It collects an entry's changes, and digests them when it writes. */
final class Rows {
    private static final Object DELETED = new Object();
    private static final int MAX_PENDING_BYTES = 8 << 20;

    // The header's fields, and the wall clock of the current entry.
    long leadership;
    long nowMs;
    long lastNumber;
    boolean paused;
    long restoredAt;
    StoreLimits limits;
    long digest;
    int level;
    long wallMs;

    private final SortedStore store;
    private final Map<byte[], Object> pending = new TreeMap<>(Arrays::compareUnsigned);
    private final CRC32C checksum = new CRC32C();
    private int pendingBytes;

    /**
     * For each index that is read from its start, a key below which it is empty. Without it,
     * RocksDB would step over all deleted keys each time. It never changes a result.
     */
    private final Map<ByteBuffer, byte[]> floors = new HashMap<>();

    Rows(final SortedStore store) {
        this.store = store;
        final Header header =
                Objects.requireNonNullElse(get(Keys.header(), Header.class), Header.NEW);
        leadership = header.leadership();
        nowMs = header.nowMs();
        lastNumber = header.lastNumber();
        paused = header.paused();
        restoredAt = header.restoredAt();
        limits = header.limits();
        digest = header.digest();
        level = StoredFormat.requireSupported(header.level());
    }

    Header header() {
        return new Header(leadership, nowMs, lastNumber, paused, restoredAt, limits, digest, level);
    }

    /** Returns the row, or null. */
    <T> T get(final byte[] key, final Class<T> type) {
        final Object changed = pending.get(key);
        if (changed != null) {
            return changed == DELETED ? null : type.cast(changed);
        }
        final byte[] stored = store.get(key);
        return stored == null || type == byte[].class
                ? type.cast(stored)
                : StoredFormat.read(stored, type);
    }

    /** Stores a byte array as it is, and anything else as CBOR. */
    void put(final byte[] key, final Object row) {
        pending.put(key, row);
        pendingBytes += row instanceof byte[] bytes ? bytes.length : 0;
        if (pendingBytes > MAX_PENDING_BYTES) {
            flush();
        }
    }

    void delete(final byte[] key) {
        pending.put(key, DELETED);
    }

    void index(final byte[] index, final long timeMs, final long number, final byte[] value) {
        final byte[] key = Keys.with(index, timeMs, number);
        floors.computeIfPresent(
                ByteBuffer.wrap(index),
                (same, floor) -> Arrays.compareUnsigned(key, floor) < 0 ? key : floor);
        put(key, value);
    }

    /** Returns the first keys of an index whose time is below the bound. */
    List<byte[]> head(final byte[] index, final long beforeMs, final int limit) {
        final byte[] floor = floors.getOrDefault(ByteBuffer.wrap(index), index);
        final byte[] end = Keys.with(index, Math.max(0, beforeMs));
        final List<byte[]> keys = keys(floor, end, limit);
        if (limit > 0 && Arrays.compareUnsigned(floor, end) < 0) {
            floors.put(ByteBuffer.wrap(index), keys.isEmpty() ? end : keys.get(0));
        }
        return keys;
    }

    void forgetIndex(final byte[] index) {
        floors.remove(ByteBuffer.wrap(index));
    }

    List<byte[]> keys(final byte[] from, final byte[] to, final int limit) {
        flush();
        return Arrays.compareUnsigned(from, to) < 0 ? store.keys(from, to, limit) : List.of();
    }

    /** Ends an entry. Checkpoints are taken only between entries, so earlier flushes are safe. */
    void commit() {
        final Map<byte[], byte[]> changes = takeChanges();
        changes.put(Keys.header(), StoredFormat.write(header(), level));
        store.write(changes);
    }

    private void flush() {
        if (!pending.isEmpty()) {
            store.write(takeChanges());
        }
    }

    private Map<byte[], byte[]> takeChanges() {
        final Map<byte[], byte[]> changes = new LinkedHashMap<>();
        for (final Map.Entry<byte[], Object> change : pending.entrySet()) {
            final Object row = change.getValue();
            final byte[] value =
                    row == DELETED
                            ? null
                            : row instanceof byte[] bytes ? bytes : StoredFormat.write(row, level);
            changes.put(change.getKey(), value);
            digest =
                    SplitMix.mix(
                            digest
                                    + ((long) checksum(change.getKey()) << Integer.SIZE)
                                    + (value == null ? -1 : checksum(value)));
        }
        pending.clear();
        pendingBytes = 0;
        return changes;
    }

    int checksum(final byte[] bytes) {
        checksum.reset();
        checksum.update(bytes);
        return (int) checksum.getValue();
    }
}
