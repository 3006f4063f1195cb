package io.berth.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.code.StoredDocument;
import io.berth.json.Json;
import io.berth.storage.Sha256;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A secret's entry in its tenant's document.
 *
 * @param archive the digest of the file with the encrypted value. It differs even between equal
 *     values.
 * @param changed when it was set, in ISO 8601.
 * @param identity the first such digest, which stays when the master key is replaced.
 */
public record StoredSecret(String archive, String changed, String identity) {
    public static final String SECTION = "secrets";

    /** The field that keeps the identity of a value that was encrypted again. */
    public static final String FIRST = "first";

    /** Returns the secrets of a tenant's document by name. */
    public static SortedMap<String, StoredSecret> allIn(final byte[] document) {
        return allIn(Json.objectOf(document).path(SECTION));
    }

    /** Skips malformed entries, because an owner can store any document. */
    public static SortedMap<String, StoredSecret> allIn(final JsonNode section) {
        final SortedMap<String, StoredSecret> secrets = new TreeMap<>();
        for (final Map.Entry<String, JsonNode> entry : section.properties()) {
            final String archive = entry.getValue().path("archive").asText();
            if (entry.getKey().matches(StoredDocument.SECRET_NAME) && Sha256.isDigest(archive)) {
                secrets.put(
                        entry.getKey(),
                        new StoredSecret(
                                archive,
                                entry.getValue().path("changed").asText(),
                                entry.getValue().path(FIRST).asText(archive)));
            }
        }
        return secrets;
    }

    /** Returns what a value is encrypted for. A name has no space, so no two are equal. */
    public static String purpose(final String tenant, final String name) {
        return "secret " + name + ' ' + tenant;
    }

    /** Returns the command that sets a secret. */
    public static String command(final String tenant, final String name) {
        return "berth secrets set "
                + (tenant.equals("default") ? "" : "--tenant " + tenant + ' ')
                + (name.startsWith("-") ? "-- " : "")
                + name;
    }

    /** Returns the cause and the remedy for a secret that does not exist. */
    public static String missing(final String tenant, final String name) {
        return "the secret "
                + name
                + " does not exist: set it with '"
                + command(tenant, name)
                + "'";
    }
}
