package io.berth.functions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.code.BadCode;
import io.berth.manifest.Layer;
import io.berth.packaging.Archive;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A published version of a layer, with its metadata.
 *
 * @param policy the statements of its resource policy as JSON, by ID. They have no effect.
 * @param revisionId a random ID that changes with the policy.
 */
public record LayerVersion(
        Layer layer,
        Instant created,
        Details details,
        Map<String, String> policy,
        String revisionId) {
    /**
     * What the publisher says about a version. The lists only serve to filter listings.
     *
     * @param license null if none was given.
     * @param runtimes the compatible runtimes, or null if none were given.
     * @param architectures the compatible architectures, or null if none were given.
     */
    public record Details(
            String description, String license, List<String> runtimes, List<String> architectures) {
        public static final Details NONE = new Details("", null, null, null);
        public static final int MAX_DESCRIPTION = 256;
        public static final int MAX_LICENSE = 512;
        public static final int MAX_RUNTIMES = 15;
        public static final List<String> ARCHITECTURES = List.of("x86_64", "arm64");

        /** Also matches the names of runtimes that Lambda adds later. */
        private static final String RUNTIME =
                "(nodejs|python|java|dotnet|dotnetcore|ruby|go|provided)([0-9.][0-9a-z.-]{0,20})?";

        /**
         * @throws BadCode if a field is invalid.
         */
        public Details {
            checkAtMost(description.length(), MAX_DESCRIPTION, "characters of description");
            checkAtMost(
                    license == null ? 0 : license.length(),
                    MAX_LICENSE,
                    "characters of licence information");
            if (runtimes != null) {
                checkAtMost(runtimes.size(), MAX_RUNTIMES, "compatible runtimes");
                for (final String runtime : runtimes) {
                    if (!isRuntime(runtime)) {
                        throw new BadCode(
                                "a compatible runtime is one of Lambda's names, such as python3.12 or nodejs22.x, not '"
                                        + runtime
                                        + "'");
                    }
                }
            }
            if (architectures != null && !ARCHITECTURES.containsAll(architectures)) {
                throw new BadCode(
                        "a compatible architecture is x86_64 or arm64, not " + architectures);
            }
        }

        /** Whether the name has the form of a runtime's name in Lambda. */
        public static boolean isRuntime(final String name) {
            return name.matches(RUNTIME);
        }

        /** Whether the version declares this runtime and architecture. Null matches anything. */
        public boolean declares(final String runtime, final String architecture) {
            return has(runtimes, runtime) && has(architectures, architecture);
        }

        private static boolean has(final List<String> declared, final String wanted) {
            return wanted == null || declared != null && declared.contains(wanted);
        }

        private static void checkAtMost(final int actual, final int most, final String what) {
            if (actual > most) {
                throw new BadCode("a layer has at most " + most + " " + what + ", not " + actual);
            }
        }
    }

    /** Returns the stored form of a new version. The field {@code archive} keeps its zip stored. */
    static ObjectNode toJson(final Archive archive, final Details details, final String id) {
        final ObjectNode json =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("id", id)
                        .put("archive", archive.digest())
                        .put("archiveBytes", archive.bytes())
                        .put("unpackedBytes", archive.unpackedBytes())
                        .put("createdMs", System.currentTimeMillis())
                        .put("description", details.description());
        if (details.license() != null) {
            json.put("license", details.license());
        }
        putList(json, "runtimes", details.runtimes());
        putList(json, "architectures", details.architectures());
        return json;
    }

    /** Replaces the policy in the stored form. */
    static void putPolicy(
            final ObjectNode json, final Map<String, String> policy, final String revisionId) {
        json.put("revisionId", revisionId);
        final ArrayNode statements = json.putArray("policy");
        policy.forEach(
                (id, statement) ->
                        statements.addObject().put("id", id).put("statement", statement));
    }

    /** Reads the stored form. */
    static LayerVersion of(final String name, final long version, final JsonNode json) {
        final Map<String, String> policy = new LinkedHashMap<>();
        json.path("policy")
                .forEach(
                        one -> policy.put(one.path("id").asText(), one.path("statement").asText()));
        return new LayerVersion(
                new Layer(
                        name,
                        version,
                        json.path("archive").asText(),
                        json.path("archiveBytes").asLong(),
                        json.path("unpackedBytes").asLong()),
                Instant.ofEpochMilli(json.path("createdMs").asLong()),
                new Details(
                        json.path("description").asText(),
                        json.path("license").textValue(),
                        listOf(json.path("runtimes")),
                        listOf(json.path("architectures"))),
                Collections.unmodifiableMap(policy),
                json.path(json.has("revisionId") ? "revisionId" : "id").asText());
    }

    private static void putList(
            final ObjectNode json, final String field, final List<String> list) {
        if (list != null) {
            list.forEach(json.putArray(field)::add);
        }
    }

    private static List<String> listOf(final JsonNode json) {
        return json.isArray() ? json.valueStream().map(JsonNode::asText).toList() : null;
    }
}
