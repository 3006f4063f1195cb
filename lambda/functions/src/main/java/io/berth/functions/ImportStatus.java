package io.berth.functions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.json.Json;

/**
 * A front end's import of an image that has not been deployed. It is in the function's notes, so
 * every front end sees it, and it changes no sandbox.
 *
 * @param digest the image's SHA-256, in hexadecimal digits.
 * @param version the version that it is to publish, or 0.
 * @param code Lambda's reason code for its failure, or empty while it runs.
 */
public record ImportStatus(
        String id, String digest, String architecture, int version, String code, String reason) {
    /** The reason for an import that its front end has not finished. */
    public static final String ABANDONED =
            "the front end that imported the image has stopped or lost the cluster: deploy the image again";

    /** The code for a failure that the image has not caused. */
    public static final String INTERNAL_ERROR = "InternalError";

    public boolean isRunning() {
        return code.isEmpty();
    }

    public ImportStatus failed(final String newCode, final String newReason) {
        return new ImportStatus(id, digest, architecture, version, newCode, newReason);
    }

    /** Describes it for commands and the console. */
    public String text() {
        return "sha256:%.12s %s"
                .formatted(digest, isRunning() ? "is being imported" : "has failed: " + reason);
    }

    static ImportStatus parse(final JsonNode note, final long nowNs) {
        final ImportStatus stored =
                new ImportStatus(
                        note.path("Id").asText(),
                        note.path("Digest").asText(),
                        note.path("Architecture").asText(),
                        note.path("Version").asInt(),
                        note.path("Code").asText(),
                        note.path("Reason").asText());
        return stored.isRunning() && nowNs > note.path("ExpiresAtNs").asLong()
                ? stored.failed(INTERNAL_ERROR, ABANDONED)
                : stored;
    }

    ObjectNode toJson(final long expiresAtNs) {
        return Json.object()
                .put("Id", id)
                .put("Digest", digest)
                .put("Architecture", architecture)
                .put("Version", version)
                .put("Code", code)
                .put("Reason", reason)
                .put("ExpiresAtNs", expiresAtNs);
    }
}
