package io.berth.registry.restore;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.json.Json;
import io.berth.node.disk.RecordedKeys;
import io.berth.registry.join.TokenLedger;
import io.berth.wire.NameText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Gives public keys, access keys and join tokens IDs of one kind. A public key's is its text. */
final class Credentials {
    private static final String TOKEN = "token ";

    private Credentials() {}

    static String ofAccessKey(final String id) {
        return "access key " + id;
    }

    /** Each use gives a token another ID, so that a restore does not bring spent uses back. */
    static String ofToken(final String id, final JsonNode token) {
        return TOKEN + id + ' ' + token.path("usedBy").size();
    }

    static boolean isToken(final String id) {
        return id.startsWith(TOKEN);
    }

    /**
     * Returns the IDs in a backup, with the names that commands show. It includes some that were
     * revoked before the backup.
     */
    static Map<String, String> in(final Path backup) throws IOException {
        final Map<String, String> names = new LinkedHashMap<>();
        RecordedKeys.in(backup).forEach((key, name) -> names.put(key.toString(), name));
        for (final Path file : CodeStore.filesOf(backup)) {
            if (CodeKey.isOfTenant(file, NameText.CLUSTER_TENANT)) {
                final JsonNode json = Json.objectOf(Files.readAllBytes(file));
                for (final JsonNode key : json.path("keys")) {
                    names.put(ofAccessKey(key.path("id").asText()), key.path("id").asText());
                }
                json.path(TokenLedger.SECTION)
                        .forEachEntry(
                                (id, token) -> {
                                    if (token.path("expires").asLong()
                                            > Instant.now().getEpochSecond()) {
                                        names.put(ofToken(id, token), id);
                                    }
                                });
            }
        }
        return names;
    }
}
