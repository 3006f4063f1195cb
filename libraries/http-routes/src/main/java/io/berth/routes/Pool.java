package io.berth.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What front ends know of a pool. The balancer has its servers and the limits of its teams.
 *
 * @param isOpenAi whether its servers have OpenAI's API.
 * @param models those that its servers list, or none if any server takes any request.
 * @param keys the SHA-256 digests of each team's keys.
 * @param teamClaim the claim of an authorizer's result that names the team.
 * @param isStickyByPrefix whether the beginning of a conversation is its sticky key.
 * @param homeWaitMs how long a request waits for its key's server, or {@link #NO_WAIT}.
 */
public record Pool(
        boolean isOpenAi,
        List<String> models,
        Map<String, List<String>> keys,
        String teamClaim,
        boolean isStickyByPrefix,
        long homeWaitMs) {
    /** A request with a key tries three servers, and waits for none. */
    public static final long NO_WAIT = -1;

    public static final String TEAM_CLAIM = "team";

    /** The settings of a function whose servers were attached by commands. */
    public static final Pool PLAIN =
            new Pool(false, List.of(), Map.of(), TEAM_CLAIM, false, NO_WAIT);

    public Pool {
        models = models.stream().distinct().sorted().toList();
        final Map<String, List<String>> sorted = new TreeMap<>();
        keys.forEach((team, digests) -> sorted.put(team, digests.stream().sorted().toList()));
        keys = Collections.unmodifiableMap(sorted);
    }

    /** Reads the output of {@link #toJson}. */
    public static Pool of(final JsonNode json) {
        final Map<String, List<String>> keys = new HashMap<>();
        json.path("keys").forEachEntry((team, digests) -> keys.put(team, SiteJson.texts(digests)));
        return new Pool(
                json.path("protocol").asText().equals("openai"),
                SiteJson.texts(json.path("models")),
                keys,
                json.path("teamClaim").asText(TEAM_CLAIM),
                json.path("stickyByPrefix").asBoolean(),
                json.path("homeWaitMs").asLong(NO_WAIT));
    }

    public ObjectNode toJson() {
        final ObjectNode json =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("protocol", protocol())
                        .put("teamClaim", teamClaim)
                        .put("stickyByPrefix", isStickyByPrefix)
                        .put("homeWaitMs", homeWaitMs);
        SiteJson.putTexts(json, "models", models);
        final ObjectNode teams = json.putObject("keys");
        keys.forEach((team, digests) -> digests.forEach(teams.putArray(team)::add));
        return json;
    }

    public String protocol() {
        return isOpenAi ? "openai" : "http";
    }
}
