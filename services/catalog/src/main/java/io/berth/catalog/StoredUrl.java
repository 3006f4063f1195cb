package io.berth.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.routes.Cors;
import io.berth.routes.HostNames;
import io.berth.routes.UrlPermission;
import java.net.URL;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** The URL of a function or alias, which may not exist. It is a part of the function's notes. */
public record StoredUrl(StoredFunction function) {
    public static final String AUTH = "AuthType";
    public static final String MODE = "InvokeMode";
    public static final String CORS = "Cors";
    public static final String MODIFIED = "LastModifiedTime";
    private static final String URL = "Url";
    private static final String ID = "Id";
    private static final String HAS_HOST = "HasHost";
    private static final String CHOSE_HOST = "ChoseHost";
    private static final String NEEDS_PERMISSION = "NeedsPermission";
    private static final Set<String> ANONYMOUS =
            Set.of("lambda:FunctionUrlAuthType=NONE", "lambda:InvokedViaFunctionUrl=true");

    /** Returns a random ID for a new URL. */
    public static String newId() {
        return UUID.randomUUID().toString().replace("-", "");
    }

    public boolean exists() {
        return function.note(URL).isObject();
    }

    /** Returns a copy of the settings, as fields of Lambda's API. */
    public ObjectNode fields() {
        return function.note(URL)
                .<ObjectNode>deepCopy()
                .remove(List.of(ID, HAS_HOST, CHOSE_HOST, NEEDS_PERMISSION));
    }

    public String id() {
        return function.note(URL).path(ID).asText();
    }

    /** Returns whether the URL can be called without an access key. */
    public boolean isPublic() {
        return asksForNoKey() && !lacksPermission();
    }

    /** Returns whether the URL is closed although its auth type is NONE, as it is in Lambda. */
    public boolean lacksPermission() {
        return asksForNoKey()
                && function.note(URL).path(NEEDS_PERMISSION).asBoolean()
                && !isPermitted();
    }

    /** Returns whether the policy lets anybody call the URL. */
    public boolean isPermitted() {
        return function.note(StoredFunction.POLICY).valueStream().anyMatch(StoredUrl::isOpenedBy);
    }

    /** A condition on the caller's account or source holds for no anonymous request. */
    public static boolean isOpenedBy(final JsonNode statement) {
        return statement.path("Principal").asText().equals("*")
                && UrlPermission.isCoveredBy(statement.path("Action").asText())
                && statement
                        .path("Condition")
                        .valueStream()
                        .flatMap(JsonNode::propertyStream)
                        .map(test -> test.getKey() + '=' + test.getValue().asText())
                        .allMatch(ANONYMOUS::contains);
    }

    /** Leaves it to the policy whether a URL with the auth type NONE is public. */
    public void requirePermission() {
        function.edit().withObjectProperty(URL).put(NEEDS_PERMISSION, true);
    }

    public boolean asksForNoKey() {
        return "NONE".equals(function.note(URL).path(AUTH).asText());
    }

    public boolean isStreamed() {
        return "RESPONSE_STREAM".equals(function.note(URL).path(MODE).asText());
    }

    public Cors cors() {
        return Cors.of(function.note(URL).path(CORS));
    }

    /** Returns whether it is published at a host that is just the function's name. */
    public boolean hasNamedHost() {
        return function.note(URL).path(HAS_HOST).asBoolean() && !hasLostNamedHost();
    }

    /** Returns whether a public URL was stored with that host although its owner never chose it. */
    public boolean hasLostNamedHost() {
        final JsonNode url = function.note(URL);
        return url.path(HAS_HOST).asBoolean()
                && !url.path(CHOSE_HOST).asBoolean()
                && asksForNoKey();
    }

    /** Returns whether nothing but its random ID protects the URL. */
    public boolean isSecret() {
        return asksForNoKey() && !hasNamedHost();
    }

    /** Returns the part of the URL that follows the address of a front end. */
    public String path() {
        return pathOf(function.name(), id()) + '/';
    }

    public static String pathOf(final FunctionName name, final String id) {
        final String tenant = URLEncoder.encode(name.tenant(), UTF_8).replace("+", "%20");
        return "/url/" + tenant + '/' + name.inCluster() + '/' + id;
    }

    /** Returns the first label of the URL's own host. */
    public String label() {
        return hasNamedHost() ? namedLabel() : secretLabel();
    }

    public String namedLabel() {
        return HostNames.labelOfFunction(function.name().name(), function.name().qualifier());
    }

    public String secretLabel() {
        return HostNames.labelOfUrl(function.name().name(), function.name().qualifier(), id());
    }

    /** Creates the URL with an ID from {@link #newId}. */
    public void create(final String id) {
        function.qualifier(); // This throws if the function or alias is gone.
        function.edit().putObject(URL).put(ID, id).put("CreationTime", Instant.now().toString());
    }

    /** Returns the fields for editing, and creates the URL if there is none. */
    public ObjectNode edit() {
        if (!exists()) {
            create(newId());
        }
        return function.edit().withObjectProperty(URL).put(MODIFIED, Instant.now().toString());
    }

    /** Sets who may call it, whatever the policy says, and returns the fields for further edits. */
    public ObjectNode setPublic(final boolean isPublic) {
        return edit().put(AUTH, isPublic ? "NONE" : "AWS_IAM").without(NEEDS_PERMISSION);
    }

    public void setNamedHost(final boolean hasHost) {
        edit().put(HAS_HOST, hasHost).put(CHOSE_HOST, hasHost);
    }

    public void delete() {
        function.edit().remove(URL);
    }
}
