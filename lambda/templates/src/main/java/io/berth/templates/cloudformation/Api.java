package io.berth.templates.cloudformation;

import io.berth.routes.ApiKind;
import io.berth.routes.Authorizer;
import io.berth.routes.Cors;
import io.berth.routes.HostNames;
import io.berth.routes.HttpRoute;
import io.berth.routes.KeySource;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** One API of API Gateway, while its parts are collected. It becomes a site. */
final class Api {
    /**
     * What a route calls, and how.
     *
     * @param callee null for an OpenAPI operation that leaves its integration to an event.
     * @param tenantId null if the route sends none.
     */
    record Backend(Callee callee, PayloadFormat format, boolean isStreamed, KeySource tenantId) {
        Backend(final Callee callee, final PayloadFormat format, final boolean isStreamed) {
            this(callee, format, isStreamed, null);
        }

        static Backend none(final String obstacle) {
            return new Backend(Callee.none(obstacle), PayloadFormat.V1, false);
        }
    }

    /** A route as it is written, with each part of the template that defines it. */
    record Draft(
            List<Property> sources,
            String method,
            String path,
            Backend backend,
            Authorizer authorizer) {
        Draft with(final Authorizer other) {
            return new Draft(sources, method, path, backend, other);
        }
    }

    private final Resource resource;
    private final String label;
    private final Map<String, Draft> drafts = new LinkedHashMap<>();
    private final Map<String, Cors> corsByPath = new HashMap<>();
    private final Map<String, String> variables = new LinkedHashMap<>();
    private final Set<String> binaryTypes = new LinkedHashSet<>();
    private final Set<String> hosts = new LinkedHashSet<>();
    private Property stageName;
    private Cors cors;
    private String closedBy;
    private boolean awaitsDefinition;

    Api(final Resource resource, final String label) {
        this.resource = resource;
        this.label = label;
    }

    Resource resource() {
        return resource;
    }

    String label() {
        return label;
    }

    boolean isRest() {
        return resource.type().equals(Apis.SAM_REST) || resource.type().equals(Apis.REST);
    }

    /** Names the stage. Returns false if the API already has one. */
    boolean nameStage(final Property name) {
        final boolean isFirst = stageName == null;
        stageName = isFirst ? name : stageName;
        return isFirst;
    }

    String stage() {
        final String usual = isRest() ? "Prod" : Site.Stage.DEFAULT.name();
        return stageName == null ? usual : stageName.known().text(usual);
    }

    Map<String, String> variables() {
        return variables;
    }

    void addBinaryTypes(final Property types) {
        types.texts().forEach(type -> binaryTypes.add(type.replace("~1", "/")));
    }

    /** Adds a custom host, unless the API is mapped below its root. */
    void addHost(final Property source, final Property name, final List<String> basePaths) {
        final String host = name.known().text(null);
        if (!basePaths.stream().allMatch(one -> one.matches("/?|\\(none\\)"))) {
            source.leaveOut("a site is the root of its host, and cannot have a base path", true);
        } else if (host != null) {
            try {
                hosts.add(HostNames.custom(host));
            } catch (final IllegalArgumentException ex) {
                source.leaveOut(ex.getMessage(), true);
            }
        }
    }

    void setCors(final Cors other) {
        cors = other == null ? cors : other;
    }

    /** Takes the CORS settings of one path from the mock integration that {@code source} has. */
    void setCors(final Property source, final String path, final Cors other) {
        source.note("it becomes the CORS settings of the routes at " + path, false);
        corsByPath.put(probe(source, HttpRoute.ANY, path).shape(), other);
    }

    /** Closes every route, because of a protection such as "a resource policy". */
    void close(final String protection) {
        closedBy = closedBy == null ? protection : closedBy;
    }

    /** Closes every route if {@code protection} is present. */
    void closeIf(final Property protection, final String description) {
        if (protection.isPresent()) {
            protection.accept();
            close(description);
        }
    }

    /** Closes every route if {@code authorizer} is a closed one. */
    void closeLike(final Authorizer authorizer) {
        if (authorizer instanceof final Authorizer.Closed closed) {
            close(closed.reason());
        }
    }

    void awaitDefinition() {
        awaitsDefinition = true;
        close("the security of a definition that is missing");
    }

    boolean awaitsDefinition() {
        return awaitsDefinition;
    }

    /** Uses a route's method or path, which the API needs even if the route is left out. */
    Value need(final Property part) {
        final Value value = part.use();
        resource.entry().ask(value.missing());
        return value;
    }

    List<Draft> drafts() {
        return List.copyOf(drafts.values());
    }

    private static HttpRoute probe(final Property source, final String method, final String path) {
        return source.checked(() -> new HttpRoute(method, path, Callee.UNKNOWN, PayloadFormat.V1));
    }

    /** Returns the route that matches the same requests, or null. */
    Draft find(final Property source, final String method, final String path) {
        return drafts.get(probe(source, method, path).shape());
    }

    void add(
            final Property source,
            final String method,
            final String path,
            final Backend backend,
            final Authorizer authorizer) {
        final Draft other = find(source, method, path);
        if (other != null) {
            throw source.error(
                    "the route %s %s matches the same requests as that in line %s: remove one"
                            .formatted(method, path, other.sources().get(0).position().line()));
        }
        put(new Draft(List.of(source), method, path, backend, authorizer));
    }

    /** Adds or replaces a route. */
    void put(final Draft draft) {
        final Property source = draft.sources().get(0);
        drafts.put(probe(source, draft.method(), draft.path()).shape(), draft);
        if (drafts.size() > Site.MAX_ROUTES) {
            throw source.error("an API has at most " + Site.MAX_ROUTES + " routes");
        }
    }

    /** Returns the site, or null after leaving out an API without a route that can be deployed. */
    Site toSite(final String application, final String region) {
        final List<HttpRoute> routes = new ArrayList<>();
        final List<HttpRoute> leftOut = new ArrayList<>();
        for (final Draft draft : drafts.values()) {
            final HttpRoute written = probe(resource.entry(), draft.method(), draft.path());
            final Callee callee =
                    Objects.requireNonNullElse(
                            draft.backend().callee(), Callee.none("it has no integration"));
            if (callee.exists()) {
                routes.add(toRoute(draft, written));
            } else {
                draft.sources()
                        .forEach(
                                source ->
                                        source.leaveOut(
                                                "the route "
                                                        + written.key()
                                                        + " is left out: "
                                                        + callee.obstacle(),
                                                true));
                leftOut.add(written);
            }
        }
        if (routes.isEmpty()) {
            return null;
        }
        routes.addAll(barriers(leftOut, routes));
        final ApiKind api = isRest() ? ApiKind.REST : ApiKind.HTTP;
        final Site.Stage stage =
                resource.entry()
                        .checked(
                                () -> new Site.Stage(stage(), variables, List.copyOf(binaryTypes)));
        return resource.entry()
                .checked(
                        () ->
                                new Site(
                                        label,
                                        application,
                                        List.copyOf(hosts),
                                        stage,
                                        routes,
                                        api,
                                        region));
    }

    private HttpRoute toRoute(final Draft draft, final HttpRoute written) {
        final Authorizer authorizer =
                closedBy == null ? draft.authorizer() : new Authorizer.Closed(closedBy);
        if (authorizer instanceof final Authorizer.Closed closed) {
            draft.sources()
                    .get(0)
                    .note(
                            "the route %s is closed, because Berth cannot enforce %s"
                                    .formatted(written.key(), closed.reason()),
                            true);
        }
        final Backend backend = draft.backend();
        return new HttpRoute(
                written.method(),
                written.path(),
                backend.callee().name(),
                backend.format(),
                authorizer,
                corsByPath.getOrDefault(
                        probe(resource.entry(), HttpRoute.ANY, draft.path()).shape(), cors),
                backend.isStreamed(),
                null,
                backend.tenantId());
    }

    /**
     * Returns closed routes in place of those that are left out, if their requests could otherwise
     * reach a more general route, which may be public. A closed route never calls its function.
     */
    private static List<HttpRoute> barriers(
            final List<HttpRoute> leftOut, final List<HttpRoute> routes) {
        final boolean hasPattern =
                routes.stream()
                        .anyMatch(
                                one ->
                                        one.path().contains("{")
                                                || one.path().equals(HttpRoute.DEFAULT));
        final Set<String> paths = routes.stream().map(HttpRoute::path).collect(Collectors.toSet());
        final Authorizer closed = new Authorizer.Closed("left out of the deployment");
        return leftOut.stream()
                .filter(one -> hasPattern || paths.contains(one.path()))
                .map(
                        one ->
                                new HttpRoute(
                                        one.method(),
                                        one.path(),
                                        routes.get(0).function(),
                                        PayloadFormat.V1,
                                        closed,
                                        null,
                                        false))
                .toList();
    }
}
