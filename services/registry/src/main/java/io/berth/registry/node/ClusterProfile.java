package io.berth.registry.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.catalog.TenantDocuments;
import io.berth.wire.NameText;
import java.io.IOException;

/**
 * What every host that joins takes from its cluster. It is a section of the cluster's document.
 *
 * @param domain that of the applications, or an empty string in a cluster that was set up by hand.
 * @param servesPublic whether front ends listen on the ports 443 and 80.
 */
public record ClusterProfile(String domain, boolean servesPublic) {
    public static final String SECTION = "settings";

    public static ClusterProfile in(final JsonNode section) {
        return new ClusterProfile(
                section.path("domain").asText(), section.path("public").asBoolean());
    }

    public static ClusterProfile read(final TenantDocuments documents) throws IOException {
        return in(documents.read(NameText.CLUSTER_TENANT, SECTION));
    }

    public void writeTo(final ObjectNode section) {
        section.put("domain", domain).put("public", servesPublic);
    }
}
