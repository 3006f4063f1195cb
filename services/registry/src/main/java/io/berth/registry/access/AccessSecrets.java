package io.berth.registry.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.control.front.SharedAccess;
import io.berth.control.front.SharedKey;
import io.berth.json.Json;
import io.berth.registry.node.OwnNode;
import io.berth.wire.NameText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Seals and opens the secrets of access keys on a node. Thread-safe. */
final class AccessSecrets {
    private final OwnNode node;
    private Opened cached;

    /**
     * The keys in clear.
     *
     * @param document the digest of the cluster's document.
     * @param problem why some secrets are empty, or an empty string.
     */
    record Opened(String document, long revision, SharedAccess access, String problem) {}

    AccessSecrets(final OwnNode node) {
        this.node = node;
    }

    SharedKey seal(final SharedKey key) throws IOException {
        return key.withSecret(node.masterKey().get().seal(purpose(key), key.secret()));
    }

    SharedKey open(final SharedKey key) throws IOException {
        return key.withSecret(node.masterKey().get().open(purpose(key), key.secret()));
    }

    /** Opens all keys that it can, so that a missing master key holds up no revocation. */
    synchronized Opened openAll(final String document) throws IOException {
        if (cached != null && cached.document.equals(document) && cached.problem.isEmpty()) {
            return cached;
        }
        final JsonNode sections =
                document.isEmpty()
                        ? Json.object()
                        : Json.objectOf(node.file(NameText.CLUSTER_TENANT, document));
        final AccessCatalog.Stored stored =
                AccessCatalog.read(sections.path(AccessCatalog.SECTION), node::file);
        final List<SharedKey> keys = new ArrayList<>();
        String problem = "";
        for (final SharedKey key : stored.access().keys()) {
            try {
                keys.add(open(key));
            } catch (final IOException ex) {
                keys.add(key.withSecret(""));
                problem =
                        "node "
                                + node.configuration().nodeId()
                                + " cannot decrypt an access key: "
                                + ex.getMessage();
            }
        }
        cached = new Opened(document, stored.revision(), stored.access().withKeys(keys), problem);
        return cached;
    }

    static String purpose(final SharedKey key) {
        return "access key " + key.id() + '/' + key.tenant();
    }
}
