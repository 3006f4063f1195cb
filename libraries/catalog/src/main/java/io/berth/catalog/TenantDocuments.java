package io.berth.catalog;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.code.Manifest;
import io.berth.control.ControlException;
import java.io.CharConversionException;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Reads and changes the documents of tenants. A document is a JSON object with one section for each
 * feature, and a change preserves the other sections. Nodes keep every file whose digest is the
 * value of a field named {@code archive}. Blocking and thread-safe.
 */
public final class TenantDocuments {
    private static final int ATTEMPTS = 30;
    private static final long PAUSE_NS = 20_000_000;
    private static final ObjectMapper JSON =
            new ObjectMapper(
                    JsonFactory.builder()
                            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                            .build());

    private final TenantStorage storage;

    /** Striped locks that serialise this process's changes to a document, to avoid retries. */
    private final Object[] turns = Stream.generate(Object::new).limit(64).toArray();

    /** A change to one section. It runs again if someone else has changed the document. */
    public interface Edit {
        /** Returns a note for the audit log, or null if there is nothing to change. */
        String apply(ObjectNode section) throws IOException;
    }

    public TenantDocuments(final TenantStorage storage) {
        this.storage = storage;
    }

    /** Returns a section, which is empty if the tenant or the section does not exist. */
    public ObjectNode read(final String tenant, final String section) throws IOException {
        return readAt(tenant, storage.digest(tenant), section);
    }

    /** Like {@link #read}, for the document with this digest. */
    public ObjectNode readAt(final String tenant, final String digest, final String section)
            throws IOException {
        return objectIn(load(tenant, digest), section);
    }

    /**
     * Changes a section atomically.
     *
     * @throws ControlException with the status FULL if the document would become too large, or BUSY
     *     if it keeps changing.
     */
    public void change(final String tenant, final String section, final Edit edit)
            throws IOException {
        synchronized (turns[Math.floorMod(tenant.hashCode(), turns.length)]) {
            for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
                final String read = storage.digest(tenant);
                final ObjectNode document = load(tenant, read);
                final String note = edit.apply(objectIn(document, section));
                if (note == null || storage.replace(tenant, read, store(tenant, document), note)) {
                    return;
                }
                LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(attempt * PAUSE_NS));
            }
        }
        throw new ControlException(
                ControlException.BUSY,
                "too many changes to tenant " + tenant + " are in progress: try again");
    }

    private ObjectNode load(final String tenant, final String digest) throws IOException {
        return digest.isEmpty() ? JSON.createObjectNode() : objectOf(storage.get(tenant, digest));
    }

    /** Parses a tenant's file. Anything but a JSON object counts as an empty one. */
    public static ObjectNode objectOf(final byte[] file) throws IOException {
        try {
            if (JSON.readTree(file) instanceof final ObjectNode document) {
                return document;
            }
        } catch (final JsonProcessingException | CharConversionException ignored) {
            // An owner can store any bytes. They count as empty, so that a change can repair them.
        }
        return JSON.createObjectNode();
    }

    private String store(final String tenant, final ObjectNode document) throws IOException {
        // A unique revision keeps a digest from recurring, so comparing digests is safe.
        final byte[] bytes =
                JSON.writeValueAsBytes(document.put("revision", UUID.randomUUID().toString()));
        if (bytes.length > Manifest.MAX_BYTES) {
            throw new ControlException(
                    ControlException.FULL,
                    "the metadata of tenant %s would exceed %d KiB: delete old layer versions"
                            .formatted(tenant, Manifest.MAX_BYTES >> 10));
        }
        return storage.put(tenant, bytes);
    }

    /** Returns the object in a field, after replacing anything else with an empty object. */
    static ObjectNode objectIn(final ObjectNode parent, final String field) {
        return parent.get(field) instanceof final ObjectNode object
                ? object
                : parent.putObject(field);
    }
}
