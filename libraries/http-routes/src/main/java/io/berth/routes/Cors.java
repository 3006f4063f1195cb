package io.berth.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The cross-origin requests that browsers may send. Each list may contain {@code *}.
 *
 * @param maxAgeS how long browsers may cache a preflight response, or {@link #NO_MAX_AGE}.
 */
public record Cors(
        List<String> origins,
        List<String> methods,
        List<String> headers,
        List<String> exposedHeaders,
        boolean allowsCredentials,
        int maxAgeS) {
    public static final int NO_MAX_AGE = -1;

    private static final int MAX_VALUES = 100;
    private static final Pattern VALUE = Pattern.compile("[!-~][ -~]{0,252}");

    public Cors {
        origins = checked(origins);
        methods = checked(methods);
        headers = checked(headers);
        exposedHeaders = checked(exposedHeaders);
    }

    private static List<String> checked(final List<String> values) {
        if (values.size() > MAX_VALUES
                || !values.stream().allMatch(one -> VALUE.matcher(one).matches())) {
            throw new IllegalArgumentException(
                    "a CORS setting has at most "
                            + MAX_VALUES
                            + " values, each of 1 to 253 ASCII characters");
        }
        return List.copyOf(values);
    }

    /** Reads the {@code Cors} object of Lambda's API. Returns null if it is missing or empty. */
    public static Cors of(final JsonNode json) {
        return json.isEmpty()
                ? null
                : new Cors(
                        SiteJson.texts(json.path("AllowOrigins")),
                                SiteJson.texts(json.path("AllowMethods")),
                        SiteJson.texts(json.path("AllowHeaders")),
                                SiteJson.texts(json.path("ExposeHeaders")),
                        json.path("AllowCredentials").asBoolean(),
                                json.path("MaxAge").asInt(NO_MAX_AGE));
    }

    /** Returns the {@code Cors} object of Lambda's API. */
    public ObjectNode toJson() {
        final ObjectNode json = JsonNodeFactory.instance.objectNode();
        SiteJson.putTexts(json, "AllowOrigins", origins);
        SiteJson.putTexts(json, "AllowMethods", methods);
        SiteJson.putTexts(json, "AllowHeaders", headers);
        SiteJson.putTexts(json, "ExposeHeaders", exposedHeaders);
        json.put("AllowCredentials", allowsCredentials);
        return maxAgeS == NO_MAX_AGE ? json : json.put("MaxAge", maxAgeS);
    }
}
