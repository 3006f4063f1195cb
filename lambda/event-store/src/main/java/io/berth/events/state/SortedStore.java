package io.berth.events.state;

import java.util.List;
import java.util.Map;

/** Keys in unsigned byte order, with their values. A failure is an unchecked exception. */
public interface SortedStore {
    /** The first byte of the keys of payloads, which are large and are written in key order. */
    byte PAYLOADS = 'p';

    /** Returns the value, or null. */
    byte[] get(byte[] key);

    /**
     * Returns the first keys from {@code from} up to but excluding {@code to}. Both begin with the
     * same byte.
     */
    List<byte[]> keys(byte[] from, byte[] to, int limit);

    /** Applies the changes together. A null value deletes its key. */
    void write(Map<byte[], byte[]> changes);
}
