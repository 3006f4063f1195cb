package io.berth.registry.acme;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.registry.node.AcmeAccount;
import io.berth.registry.node.OwnNode;
import io.berth.registry.node.SealedFiles;
import io.berth.wire.NameText;
import java.io.IOException;

/** The section of {@link AcmeAccount} with its sealed files. Methods block. */
interface AcmeStore {
    /** Stores a secret, and returns its entry. */
    interface Sealer {
        ObjectNode seal(String purpose, String value) throws IOException;
    }

    /** Returns a note for the audit log, or null if there is nothing to change. */
    interface Edit {
        String apply(ObjectNode section, Sealer sealer) throws IOException;
    }

    /** Returns the section, which the caller must not change. */
    JsonNode read() throws IOException;

    String open(JsonNode entry) throws IOException;

    void change(Edit edit) throws IOException;

    /** The store of a node's cluster. */
    record OfCluster(OwnNode node) implements AcmeStore {
        @Override
        public JsonNode read() throws IOException {
            return node.section(AcmeAccount.SECTION);
        }

        @Override
        public String open(final JsonNode entry) throws IOException {
            return SealedFiles.open(node, entry);
        }

        @Override
        public void change(final Edit edit) throws IOException {
            node.withLeader(
                    (leader, documents) -> {
                        final Sealer sealer =
                                (purpose, value) ->
                                        SealedFiles.put(node, documents, purpose, value);
                        documents.change(
                                NameText.CLUSTER_TENANT,
                                AcmeAccount.SECTION,
                                section -> edit.apply(section, sealer));
                        return edit;
                    });
        }
    }
}
