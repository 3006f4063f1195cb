package io.berth.manifest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.code.StoredDocument;
import io.berth.json.Json;

/**
 * The text settings of a function that its manifest keeps under their names in Lambda's API. They
 * are published and rolled back with it. The API, deployment plans and {@code berth functions
 * describe} handle every setting in this list.
 */
public enum FunctionSetting {
    DESCRIPTION("/Description", "description", "description", 256),
    DEAD_LETTER_QUEUE("/DeadLetterConfig/TargetArn", "deadLetterQueue", "dead-letter queue", 1_000),
    /** It is {@link #PER_TENANT} or empty, and is fixed when the function is created. */
    TENANT_ISOLATION(
            StoredDocument.TENANT_ISOLATION, "tenantIsolationMode", "tenant isolation", 64);

    /** The only value of {@link #TENANT_ISOLATION}. */
    public static final String PER_TENANT = "PER_TENANT";

    /** The manifest's attribute that holds the fields of Lambda's API, as a JSON object. */
    public static final String ATTRIBUTE = "lambda";

    /** A field of Lambda's API, or the only member of one. */
    public final JsonPointer path;

    public final String jsonKey;
    public final String label;

    /** The limit of Lambda's API. Flags and templates accept longer values. */
    public final int maxLength;

    FunctionSetting(
            final String path, final String jsonKey, final String label, final int maxLength) {
        this.path = JsonPointer.compile(path);
        this.jsonKey = jsonKey;
        this.label = label;
        this.maxLength = maxLength;
    }

    /** Returns a copy of the attribute. A function without a manifest has an empty one. */
    public static ObjectNode fieldsOf(final Manifest manifest) {
        final String json = manifest == null ? null : manifest.attributes().get(ATTRIBUTE);
        return json == null ? Json.object() : Json.objectOf(json.getBytes(UTF_8));
    }

    /** Returns the value, which is empty if it is not set. */
    public String in(final Manifest manifest) {
        return fieldsOf(manifest).at(path).asText();
    }

    /** Sets the value, or removes it if it is null or empty. */
    public void set(final ObjectNode fields, final String value) {
        if (value != null && !value.isEmpty()) {
            fields.withObject(path.head(), JsonNode.OverwriteMode.ALL, false)
                    .put(path.last().getMatchingProperty(), value);
        } else if (!fields.at(path).asText().isEmpty()) {
            fields.remove(path.getMatchingProperty());
        }
    }
}
