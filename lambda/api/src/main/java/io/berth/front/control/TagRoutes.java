package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.StoredFunction;
import io.berth.front.http.LambdaError;
import io.berth.front.http.NameParser;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** The Lambda API routes for the tags of functions and event source mappings. */
public final class TagRoutes {
    static final String TAGS = "Tags";
    private static final String PATH = "/2017-03-31/tags/{name}";

    /** Lambda's ARN pattern, which error messages quote. Berth also accepts names with a dot. */
    private static final String RESOURCE =
            "arn:(aws[a-zA-Z-]*):lambda:(eusc-)?[a-z]{2}((-gov)|(-iso([a-z]?)))?-[a-z]+-\\d{1}:\\d{12}:"
                    + "(function:[a-zA-Z0-9-_]+(:(\\$LATEST|[a-zA-Z0-9-_]+))?|layer:([a-zA-Z0-9-_]+)|code-signing-config:csc-[a-z0-9]{17}"
                    + "|event-source-mapping:[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}"
                    + "|capacity-provider:[a-zA-Z0-9-_]+)";

    private final Catalog catalog;
    private final MappingTags events;

    TagRoutes(final Catalog catalog, final MappingTags events) {
        this.events = events;
        this.catalog = catalog;
    }

    void addTo(final Routes routes) {
        routes.addBlocking("GET", PATH, this::list);
        routes.addBlocking("POST", PATH, this::tag);
        routes.addBlocking("DELETE", PATH, this::untag);
    }

    private Response list(final Request request) {
        return Response.json(
                200,
                Map.of(
                        TAGS,
                        isMapping(request)
                                ? events.tagsOf(request.caller(), request.parameter("name"))
                                : catalog.read(nameOf(request)).existing().tags()));
    }

    private Response tag(final Request request) {
        final Function<Consumer<ObjectNode>, Response> change = changeOf(request);
        final Map<String, String> tags = Input.of(request).require(TAGS).texts(TAGS);
        if (tags.isEmpty()) {
            throw LambdaError.invalidParameter("Tags must have at least one entry.");
        }
        return change.apply(own -> StoredFunction.addTags(own, tags));
    }

    private Response untag(final Request request) {
        final List<String> keys = request.query().get("tagKeys");
        if (keys == null) {
            throw Input.missing("tagKeys");
        }
        return changeOf(request).apply(own -> own.remove(keys));
    }

    /** Checks the resource's name, and returns what changes its tags. */
    private Function<Consumer<ObjectNode>, Response> changeOf(final Request request) {
        final FunctionName name = isMapping(request) ? null : nameOf(request);
        return change -> {
            if (name == null) {
                events.changeTags(request.caller(), request.parameter("name"), change);
            } else {
                catalog.edit(
                        name,
                        function -> {
                            change.accept(function.existing().tags());
                            function.advanceRevision();
                        });
            }
            return Response.empty(204);
        };
    }

    private static boolean isMapping(final Request request) {
        return request.parameter("name").matches("arn:.+:event-source-mapping:[\\p{XDigit}-]{36}");
    }

    private static FunctionName nameOf(final Request request) {
        if (!request.parameter("name").matches("arn:.+:function:.+")) {
            Input.matching(request.parameter("name"), "Resource", RESOURCE);
            final String arn = request.parameter("name");
            throw switch (arn.split(":")[5]) {
                case "capacity-provider" ->
                        LambdaError.notFound("Capacity provider not found: " + arn);
                default -> LambdaError.unsupported("A tag on anything but a function");
            };
        }
        final FunctionName name = NameParser.of(request);
        if (name.qualifier() != null) {
            throw LambdaError.invalidParameter(
                    "Tags on function aliases and versions are not supported. Please specify a function ARN.");
        }
        return name;
    }
}
