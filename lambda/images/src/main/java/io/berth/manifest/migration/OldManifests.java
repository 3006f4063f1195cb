package io.berth.manifest.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.json.Json;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Reads the manifests of code that release 0.1 or 0.2 deployed. They keep a sandbox's options only
 * among the fields of Lambda's API. Their bytes stay as they are, because functions refer to their
 * digests.
 */
public final class OldManifests {
    /** The field that is {@code false} in all other manifests. */
    public static final String MARK = "legacy";

    private OldManifests() {}

    /**
     * Returns a manifest's fields with its options. Tenants could store anything, so what does not
     * fit is ignored.
     */
    public static Map<String, String> upgraded(final Map<String, String> stored) {
        if ("false".equals(stored.get(MARK))) {
            return stored;
        }
        final Map<String, String> fields = new HashMap<>(stored);
        final JsonNode api =
                Json.objectOf(stored.getOrDefault("attributes.lambda", "{}").getBytes(UTF_8));
        final String runtime = stored.getOrDefault("runtime", "").replaceFirst("\\+.*", "");
        final String name = api.path("Runtime").asText();
        // The command line of 0.2 changed the runtime without changing this name.
        if (name.startsWith(runtime.equals("handler") ? "java" : runtime)) {
            fields.put("runtimeName", name.matches("[a-z]+") ? "" : name);
        }
        if (api.at("/Architectures/0").asText().equals("arm64")) {
            fields.put("architecture", "arm64");
        }
        final int tmpMb = api.at("/EphemeralStorage/Size").asInt();
        if (tmpMb >= 512 && tmpMb <= 10_240) {
            fields.put("tmpMb", Integer.toString(tmpMb));
        }
        final JsonNode logging = api.path("LoggingConfig");
        if (logging.isObject()) {
            fields.put(
                    "logging.json",
                    Boolean.toString(logging.path("LogFormat").asText().equals("JSON")));
            fields.put(
                    "logging.applicationLevel",
                    level(logging.path("ApplicationLogLevel"), "TRACE|DEBUG|WARN|ERROR|FATAL"));
            fields.put("logging.systemLevel", level(logging.path("SystemLogLevel"), "DEBUG|WARN"));
            fields.put("logging.group", logging.path("LogGroup").asText());
        }
        return fields;
    }

    private static String level(final JsonNode given, final String known) {
        final String level = given.asText().toUpperCase(Locale.ROOT);
        return level.matches(known) ? level : "INFO";
    }
}
