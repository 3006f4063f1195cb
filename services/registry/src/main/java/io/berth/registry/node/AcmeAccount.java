package io.berth.registry.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.catalog.TenantDocuments;
import io.berth.control.ControlJson;
import io.berth.json.Json;
import io.berth.wire.NameText;
import java.io.IOException;
import java.util.Optional;

/**
 * The cluster's account at an ACME server. With its key and its certificates, it is a section of
 * the cluster's document.
 *
 * @param server the URL of the server's directory.
 * @param authorities the private CAs of that URL in PEM, or an empty string.
 * @param url that of the account.
 * @param thumbprint that of the account's key, with which any front end can respond to a challenge.
 */
public record AcmeAccount(String server, String authorities, String url, String thumbprint) {
    public static final int FEATURE_LEVEL = 5;
    public static final String SECTION = "acme";

    public static final String ACCOUNT = "account";
    public static final String KEY = "key";
    public static final String CERTIFICATES = "certificates";

    public static Optional<AcmeAccount> in(final JsonNode section) throws IOException {
        return section.has(ACCOUNT)
                ? Optional.of(ControlJson.read(Json.bytes(section.get(ACCOUNT)), AcmeAccount.class))
                : Optional.empty();
    }

    /** Returns an empty string without an account. */
    public static String thumbprintIn(final JsonNode section) {
        return section.path(ACCOUNT).path("thumbprint").asText();
    }

    public static boolean hasCertificate(final JsonNode section, final String host) {
        return section.path(CERTIFICATES).has(host);
    }

    /**
     * Deletes the account and its certificates from the cluster, and returns whether there was one.
     */
    public static boolean remove(final TenantDocuments documents) throws IOException {
        final boolean existed = documents.read(NameText.CLUSTER_TENANT, SECTION).has(ACCOUNT);
        documents.change(
                NameText.CLUSTER_TENANT,
                SECTION,
                section -> {
                    section.removeAll();
                    return existed ? "disable-certificates" : null;
                });
        return existed;
    }
}
