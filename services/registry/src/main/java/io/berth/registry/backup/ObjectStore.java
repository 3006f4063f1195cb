package io.berth.registry.backup;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** A flat store of named objects. A name has parts that slashes separate. Methods block. */
interface ObjectStore extends AutoCloseable {
    /** Bounds what a store can make a reader allocate. */
    int MAX_BYTES = 128 << 20;

    /** The length of an object that is listed, but may not be readable until it is restored. */
    long ARCHIVED = -1;

    /** Creates or replaces an object, which appears whole or not at all. */
    void put(String name, byte[] content) throws IOException;

    /** Returns nothing if there is no such object. */
    Optional<byte[]> get(String name) throws IOException;

    /** Returns the lengths of the objects directly below a name, by their last parts. */
    Map<String, Long> list(String parent) throws IOException;

    /** Throws if this is not the storage that {@code berth backups enable} has tested. */
    default void requireTested() throws IOException {}

    void delete(String name) throws IOException;

    @Override
    void close();
}
