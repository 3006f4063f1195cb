package io.berth.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.routes.Cors;
import io.berth.routes.HostNames;
import java.net.URL;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.List;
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

    public boolean exists() {
        return function.note(URL).isObject();
    }

    /** Returns a copy of the settings, as fields of Lambda's API. */
    public ObjectNode fields() {
        return function.note(URL).<ObjectNode>deepCopy().remove(List.of(ID, HAS_HOST));
    }

    public String id() {
        return function.note(URL).path(ID).asText();
    }

    /** Returns whether the URL can be called without an access key. */
    public boolean isPublic() {
        return "NONE".equals(function.note(URL).path(AUTH).asText());
    }

    public boolean isStreamed() {
        return "RESPONSE_STREAM".equals(function.note(URL).path(MODE).asText());
    }

    public Cors cors() {
        return Cors.of(function.note(URL).path(CORS));
    }

    /**
     * Returns whether a public URL is older than hosts, so that its owner counts on its random ID.
     */
    public boolean isSecret() {
        return isPublic() && !function.note(URL).path(HAS_HOST).asBoolean();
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
        return HostNames.labelOfFunction(function.name().name(), function.name().qualifier());
    }

    /** Returns the fields for editing, and creates the URL if there is none. */
    public ObjectNode edit() {
        final String now = Instant.now().toString();
        if (!exists()) {
            function.qualifier(); // This throws if the function or alias is gone.
            function.edit()
                    .putObject(URL)
                    .put(ID, UUID.randomUUID().toString().replace("-", ""))
                    .put(HAS_HOST, true)
                    .put("CreationTime", now);
        }
        return function.edit().withObjectProperty(URL).put(MODIFIED, now);
    }

    /** Sets who may call it, and returns the fields for further edits. */
    public ObjectNode setPublic(final boolean isPublic) {
        return edit().put(AUTH, isPublic ? "NONE" : "AWS_IAM");
    }

    /** Gives a {@link #isSecret secret} URL its host. */
    public void addHost() {
        edit().put(HAS_HOST, true);
    }

    public void delete() {
        function.edit().remove(URL);
    }
}
