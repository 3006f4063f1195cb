package io.berth.code;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.berth.json.Json;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the balancer reads of the JSON documents in the code store. Only the platform writes
 * manifests and secrets, but every node keeps, copies and backs up the files that they name.
 */
public final class StoredDocument {
    /** The maximum size of a manifest or any other document. */
    public static final int MAX_BYTES = 256 << 10;

    public static final int MAX_LAYERS = 5;
    public static final String ARCHIVE = "archive";
    public static final String ARCHIVE_BYTES = "archiveBytes";

    /** The path of the tenant isolation mode among a manifest's fields of Lambda's API. */
    public static final String TENANT_ISOLATION = "/TenancyConfig/TenantIsolationMode";

    /** The characters and the length that Systems Manager or Secrets Manager allow. */
    public static final String SECRET_NAME = "[\\w/+=.@-]{1,1011}+";

    /** Disables the field name cache, which would retain thousands of long user-chosen names. */
    private static final JsonFactory JSON =
            JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();

    private StoredDocument() {}

    public static boolean isolatesTenantIds(final byte[] manifest) {
        final String api = fields(manifest).getOrDefault("attributes.lambda", "{}");
        return !Json.objectOf(api.getBytes(StandardCharsets.UTF_8))
                .at(TENANT_ISOLATION)
                .asText()
                .isEmpty();
    }

    /** Returns the zips of code and layers in a document, even in a manifest of a later release. */
    public static List<String> archivesIn(final byte[] document) {
        final Map<String, String> fields = fields(document);
        return Stream.concat(
                        Stream.of(ARCHIVE),
                        IntStream.range(0, MAX_LAYERS).mapToObj(i -> layerField(i, ARCHIVE)))
                .map(fields::get)
                .filter(Sha256::isDigest)
                .toList();
    }

    /** Returns the digests in all fields named {@code archive}, at any depth of a JSON document. */
    public static Set<String> archivesAnywhereIn(final byte[] document) {
        final Set<String> archives = new LinkedHashSet<>();
        try (JsonParser json = JSON.createParser(new String(document, StandardCharsets.UTF_8))) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                if (token == JsonToken.VALUE_STRING
                        && ARCHIVE.equals(json.currentName())
                        && Sha256.isDigest(json.getText())) {
                    archives.add(json.getText());
                }
            }
            return archives;
        } catch (final IOException e) {
            return Set.of();
        }
    }

    /** Returns the string fields of a JSON object, or an empty map for any other input. */
    public static Map<String, String> fields(final byte[] bytes) {
        final Map<String, String> fields = new HashMap<>();
        try (JsonParser json = JSON.createParser(new String(bytes, StandardCharsets.UTF_8))) {
            json.nextToken();
            for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                if (json.nextToken() == JsonToken.VALUE_STRING) {
                    fields.put(name, json.getText());
                }
                json.skipChildren();
            }
            return fields;
        } catch (final IOException e) {
            return Map.of();
        }
    }

    public static String layerField(final int index, final String name) {
        return "layer." + index + "." + name;
    }
}
