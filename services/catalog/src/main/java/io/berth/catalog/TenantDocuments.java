package io.berth.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.code.StoredDocument;
import io.berth.control.ControlException;
import io.berth.json.Json;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

/**
 * Reads and changes the documents of tenants. A document is a JSON object with one section for each
 * feature, and a change preserves the other sections. Nodes keep every file whose digest is the
 * value of a field named {@code archive}. Blocking and thread-safe.
 */
public final class TenantDocuments {

    private final TenantStorage storage;
    private final Retries retries = new Retries();

    /** A change to one section. It runs again if someone else has changed the document. */
    public interface Edit {
        /** Returns a note for the audit log, or null if there is nothing to change. */
        String apply(ObjectNode section) throws IOException;
    }

    public TenantDocuments(final TenantStorage storage) {
        this.storage = storage;
    }

    public TenantStorage storage() {
        return storage;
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
        if (retries.run(tenant, "", () -> attempt(tenant, section, edit)).isEmpty()) {
            throw new ControlException(
                    ControlException.BUSY,
                    "too many changes to tenant " + tenant + " are in progress: try again");
        }
    }

    private Optional<ObjectNode> attempt(final String tenant, final String section, final Edit edit)
            throws IOException {
        final String read = storage.digest(tenant);
        final ObjectNode document = load(tenant, read);
        final String note = edit.apply(objectIn(document, section));
        return note == null || storage.replace(tenant, read, store(tenant, document), note)
                ? Optional.of(document)
                : Optional.empty();
    }

    private ObjectNode load(final String tenant, final String digest) throws IOException {
        return digest.isEmpty() ? Json.object() : Json.objectOf(storage.get(tenant, digest));
    }

    private String store(final String tenant, final ObjectNode document) throws IOException {
        // A unique revision keeps a digest from recurring, so comparing digests is safe.
        final byte[] bytes = Json.bytes(document.put("revision", UUID.randomUUID().toString()));
        if (bytes.length > StoredDocument.MAX_BYTES) {
            throw new ControlException(
                    ControlException.FULL,
                    "the metadata of tenant %s would exceed %d KiB: delete old layer versions"
                            .formatted(tenant, StoredDocument.MAX_BYTES >> 10));
        }
        return storage.put(tenant, bytes);
    }

    /** Returns the object in a field, after replacing anything else with an empty object. */
    public static ObjectNode objectIn(final ObjectNode parent, final String field) {
        return parent.get(field) instanceof final ObjectNode object
                ? object
                : parent.putObject(field);
    }
}
