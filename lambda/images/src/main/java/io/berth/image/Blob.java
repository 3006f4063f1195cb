package io.berth.image;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;

/** A manifest, a configuration or a layer, with its SHA-256 in hexadecimal digits. */
record Blob(String digest, long bytes) {
    /** Reads an OCI descriptor. Its digest becomes a part of paths and URLs. */
    static Blob of(final JsonNode descriptor) throws IOException {
        final JsonNode size = descriptor.path("size");
        if (!size.canConvertToLong() || size.asLong() < 0) {
            throw ImageDocuments.damaged("a part of it has no valid size");
        }
        return new Blob(digestOf(descriptor.path("digest").asText()), size.asLong());
    }

    static String digestOf(final String prefixed) throws IOException {
        if (!prefixed.matches("sha256:[0-9a-f]{64}")) {
            throw ImageDocuments.damaged("'%.80s' is not a SHA-256 digest".formatted(prefixed));
        }
        return prefixed.substring(ImageReference.SHA256.length());
    }
}
