package io.berth.registry.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.authority.MasterKey;
import io.berth.catalog.TenantDocuments;
import io.berth.json.Json;
import io.berth.wire.NameText;
import java.io.IOException;

/**
 * The secrets of the cluster's own features. Each is a file that an entry of the cluster's document
 * names with its purpose.
 */
public final class SealedFiles {
    private static final String PURPOSE = "sealedFor";

    private SealedFiles() {}

    /** Stores a value, and returns its entry. */
    public static ObjectNode put(
            final OwnNode node,
            final TenantDocuments documents,
            final String purpose,
            final String value)
            throws IOException {
        final byte[] sealed = node.masterKey().get().seal(purpose, value).getBytes(UTF_8);
        return Json.object()
                .put(PURPOSE, purpose)
                .put("archive", documents.storage().put(NameText.CLUSTER_TENANT, sealed));
    }

    public static String open(final OwnNode node, final JsonNode entry) throws IOException {
        return open(
                node.masterKey().get(),
                entry,
                node.file(NameText.CLUSTER_TENANT, entry.path("archive").asText()));
    }

    public static String open(final MasterKey master, final JsonNode entry, final byte[] file)
            throws IOException {
        final String purpose = entry.path(PURPOSE).asText();
        try {
            return master.open(purpose, new String(file, UTF_8));
        } catch (final IOException ex) {
            throw new IOException(
                    "the " + purpose + " cannot be decrypted, because " + ex.getMessage(), ex);
        }
    }

    /** Encrypts all entries in a section again. */
    public static void reseal(
            final TenantDocuments documents, final String name, final Resealing pass)
            throws IOException {
        documents.change(
                NameText.CLUSTER_TENANT,
                name,
                section -> {
                    boolean hasChanged = false;
                    for (final JsonNode entry : section.findParents(PURPOSE)) {
                        final String purpose = entry.path(PURPOSE).asText();
                        hasChanged |=
                                pass.ofFile(
                                        "the " + purpose,
                                        purpose,
                                        documents.storage(),
                                        NameText.CLUSTER_TENANT,
                                        (ObjectNode) entry);
                    }
                    return hasChanged ? "encrypt-again:" + name : null;
                });
    }
}
