package io.berth.front.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.client.FunctionVersions;
import io.berth.code.CodeClient;
import io.berth.front.url.FunctionUrl;
import io.berth.json.Json;
import io.berth.routes.HostNames;
import java.time.Instant;

/**
 * The URL of a function or alias, for the command line, which reads and edits it without a front
 * end. An edit takes effect when the result of {@link #store} is set as the function's document.
 */
public final class StoredUrl {
    private final Documents documents;
    private final StoredFunction function;

    /** Reads the URL of the function itself. */
    public StoredUrl(final CodeClient nodes, final FunctionVersions read) {
        documents = new Documents(nodes);
        function = StoredFunction.read(documents, read);
    }

    StoredUrl(final Documents documents, final StoredFunction function) {
        this.documents = documents;
        this.function = function;
    }

    /** Returns the URL of an alias of this function, or of the function itself for null. */
    public StoredUrl of(final String alias) {
        return new StoredUrl(documents, function.as(alias));
    }

    public boolean exists() {
        return function.note(UrlConfigRoutes.URL).isObject();
    }

    /** Returns whether the URL can be called without an access key. */
    public boolean isPublic() {
        return "NONE".equals(function.note(UrlConfigRoutes.URL).path("AuthType").asText());
    }

    /** Returns the part of the URL that follows the address of a front end. */
    public String path() {
        final String id = function.note(UrlConfigRoutes.URL).path(UrlConfigRoutes.ID).asText();
        return new FunctionUrl(function.name(), id).path() + '/';
    }

    /** Returns the first label of the URL's own host. */
    public String label() {
        return HostNames.labelOfFunction(function.name().name(), function.name().qualifier());
    }

    /** Returns whether the URL has no host yet, because only its random path protects it. */
    public boolean isSecret() {
        return UrlConfigRoutes.isSecret(function.note(UrlConfigRoutes.URL));
    }

    /** Gives a {@link #isSecret secret} URL its host. */
    public void addHost() {
        function.edit().withObjectProperty(UrlConfigRoutes.URL).put(UrlConfigRoutes.HAS_HOST, true);
    }

    /** Sets the auth type, and creates the URL if there is none. Its other settings are kept. */
    public void set(final boolean isPublic) {
        final ObjectNode settings =
                Json.object()
                        .put(UrlConfigRoutes.MODIFIED, Instant.now().toString())
                        .put("AuthType", isPublic ? "NONE" : "AWS_IAM");
        if (function.note(UrlConfigRoutes.URL) instanceof ObjectNode url) {
            url.setAll(settings);
        } else {
            function.edit().set(UrlConfigRoutes.URL, UrlConfigRoutes.withNewId(settings));
        }
    }

    public boolean isStreamed() {
        return "RESPONSE_STREAM"
                .equals(function.note(UrlConfigRoutes.URL).path("InvokeMode").asText());
    }

    /** Returns the {@code Cors} object of Lambda's API, which is empty if none is set. */
    public JsonNode cors() {
        return function.note(UrlConfigRoutes.URL).path("Cors");
    }

    /** Replaces all settings, and creates the URL if there is none. {@code cors} may be null. */
    public void replace(final boolean isPublic, final boolean isStreamed, final ObjectNode cors) {
        set(isPublic);
        function.edit()
                .withObjectProperty(UrlConfigRoutes.URL)
                .put("InvokeMode", isStreamed ? "RESPONSE_STREAM" : "BUFFERED")
                .<ObjectNode>set("Cors", cors)
                .removeNulls();
    }

    public void delete() {
        function.edit().remove(UrlConfigRoutes.URL);
    }

    /** Stores the edits on the nodes, and returns the function with its new document. */
    public FunctionVersions store() {
        return function.versions()
                .withDocument(documents.store(function.name().tenant(), function.notes()));
    }
}
