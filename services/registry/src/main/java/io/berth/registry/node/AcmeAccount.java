package io.berth.registry.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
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

    /** The orders that the server has not finished, with the keys of their certificates. */
    public static final String ORDERS = "orders";

    /** Fields of a host's entry, in seconds since 1970. */
    public static final String EXPIRES = "expires";

    public static final String RENEWS = "renews";

    /** Marks a certificate that the leader revokes once it has the next. */
    public static final String EXPOSED = "exposed";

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

    /** Has the leader replace and then revoke all certificates, and returns their number. */
    public static int replaceCertificates(final TenantDocuments documents) throws IOException {
        documents.change(NameText.CLUSTER_TENANT, SECTION, AcmeAccount::markExposed);
        return documents.read(NameText.CLUSTER_TENANT, SECTION).path(CERTIFICATES).size();
    }

    /** Returns a note for the audit log, or null if the section has no key of a certificate. */
    public static String markExposed(final ObjectNode section) {
        section.path(CERTIFICATES)
                .forEach(entry -> ((ObjectNode) entry).put(RENEWS, 0).put(EXPOSED, true));
        return section.remove(ORDERS) == null && section.path(CERTIFICATES).isEmpty()
                ? null
                : "replace-certificates";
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
