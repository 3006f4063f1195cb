package io.berth.routes;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Finds the route for a request, in a time that does not grow with the number of other routes. At
 * each part of the path, text takes precedence over {@code {name}}, and that over {@code {name+}}.
 * The site's {@link ApiKind} decides the rest. Immutable.
 */
public final class RouteTree {
    private final Node root = new Node();

    /** The same routes in lower case, as frameworks such as Express see them. */
    private final Node caselessRoot = new Node();

    /** The authorizers of the protected routes that have another method than POST. */
    private final Set<Authorizer> besidesPost = new HashSet<>();

    /** For each path with a prefix before {@code {proxy+}}, the number of parts in that prefix. */
    private final Map<String, Integer> prefixLengths = new HashMap<>();

    private final ApiKind api;
    private final boolean isPublic;
    private final boolean hasStagePath;
    private Leaf fallback;

    /**
     * A route that matches a request.
     *
     * @param parameters the values of the path's parameters, percent-encoded as they were sent.
     */
    public record Match(HttpRoute route, Map<String, String> parameters) {}

    private record Leaf(HttpRoute route, List<String> pattern) {}

    /** The routes that a search considers. */
    private enum Search {
        /** Routes without {@code {name+}}. */
        FULL,
        /** Routes with {@code {name+}}, which may be empty after a slash. */
        GREEDY,
        /** All routes, where {@code {name+}} needs at least one part. */
        ALL
    }

    private static final class Node {
        private final Map<String, Node> byText = new HashMap<>(2);
        private final Map<String, Leaf> byMethod = new HashMap<>(2);
        private Node parameter;
        private Node greedy;

        Node child(final String segment, final UnaryOperator<String> spelling) {
            if (PathPattern.isGreedy(segment)) {
                greedy = greedy == null ? new Node() : greedy;
                return greedy;
            }
            if (PathPattern.isParameter(segment)) {
                parameter = parameter == null ? new Node() : parameter;
                return parameter;
            }
            return byText.computeIfAbsent(
                    spelling.apply(Spellings.decoded(segment)), first -> new Node());
        }

        Leaf leaf(final String method) {
            final Leaf own = byMethod.get(method);
            if (own != null) {
                return own;
            }
            // Frameworks run the handler for GET on HEAD, so HEAD needs the authorizer of GET.
            return method.equals("HEAD") ? leaf("GET") : byMethod.get(HttpRoute.ANY);
        }
    }

    public RouteTree(final Site site) {
        api = site.api();
        hasStagePath = !site.stagePath().isEmpty();
        isPublic = site.routes().stream().allMatch(HttpRoute::isPublic);
        for (final HttpRoute route : site.routes()) {
            if (!route.isPublic() && !route.method().equals("POST")) {
                besidesPost.add(route.authorizer());
            }
            if (route.path().equals(HttpRoute.DEFAULT)) {
                fallback = new Leaf(route, List.of());
                continue;
            }
            final List<String> pattern = PathPattern.segments(route.path());
            final int prefixLength =
                    Math.max(pattern.indexOf("{proxy+}"), pattern.indexOf("{proxy}"));
            if (prefixLength > 0 && mayOpenAnother(site, route)) {
                prefixLengths.put(route.path(), prefixLength);
            }
            Node node = root;
            Node caseless = caselessRoot;
            for (final String segment : pattern) {
                node = node.child(segment, UnaryOperator.identity());
                caseless = caseless.child(segment, RouteTree::lowerCase);
            }
            final Leaf leaf = new Leaf(route, pattern);
            node.byMethod.put(route.method(), leaf);
            caseless.byMethod.merge(
                    route.method(), leaf, (first, next) -> first.route.isPublic() ? next : first);
        }
    }

    private static boolean mayOpenAnother(final Site site, final HttpRoute route) {
        return route.format() == PayloadFormat.V1
                && site.routes().stream().anyMatch(other -> isOpenedBy(other, route));
    }

    private static boolean isOpenedBy(final HttpRoute guarded, final HttpRoute route) {
        return !guarded.isPublic()
                && !guarded.authorizer().equals(route.authorizer())
                && guarded.sharesFunctionWith(route);
    }

    /**
     * Returns the most specific route, or null if none matches. In doubt, it is a protected one.
     */
    public Match find(final String method, final RequestPath path) {
        Leaf leaf = null;
        for (final Leaf candidate : candidates(method, path)) {
            if (leaf == null || leaf.route.isPublic() && !candidate.route.isPublic()) {
                leaf = candidate;
            }
        }
        return leaf == null ? null : new Match(leaf.route, parameters(leaf.pattern, path));
    }

    /**
     * Returns whether a function could take the request for that of a protected route other than
     * the one that matches. Frameworks differ in how they {@link RequestPath#readings read a path},
     * and some convert the method to upper case, so such a request could otherwise bypass an
     * authorizer.
     */
    public boolean isAmbiguous(
            final String method, final RequestPath path, final HttpRoute matched) {
        if (isPublic) {
            return false;
        }
        final String upperCase = method.toUpperCase(Locale.ROOT);
        final List<Leaf> own = candidates(method, path);
        for (final RequestPath reading : path.readings()) {
            // Behind the stage, /../prod/admin would resolve to the function's path for /admin.
            if (hasStagePath && reading.hasDotSegments()) {
                return true;
            }
            // An authorizer may distinguish paths and methods, so these can mislead it too.
            final boolean isDisguised = reading.hasDotSegments() || !upperCase.equals(method);
            final List<Leaf> others = candidates(upperCase, reading);
            final List<String> caseless =
                    reading.segments().stream().map(RouteTree::lowerCase).toList();
            for (final Leaf other : candidates(caselessRoot, upperCase, reading, caseless)) {
                // A site whose routes differ only in case relies on the difference.
                if (!other.route.path().equalsIgnoreCase(matched.path())) {
                    others.add(other);
                }
            }
            for (final Leaf other : others) {
                final boolean isEnforced =
                        !isDisguised
                                && own.contains(other)
                                && other.route.authorizer().equals(matched.authorizer());
                if (!other.route.isPublic() && !isEnforced) {
                    return true;
                }
            }
        }
        return path.readings().isEmpty();
    }

    /**
     * Returns whether the parameter {@code proxy} of the route that matches is the path of a route
     * with another authorizer and the same function. In format 1.0, serverless-express takes that
     * parameter for the whole path.
     */
    public boolean isProtectedWithoutPrefix(
            final String method, final RequestPath path, final HttpRoute matched) {
        final Integer first = prefixLengths.get(matched.path());
        if (first == null
                || first == path.segments().size()
                || matched.format() != PayloadFormat.V1) {
            return false;
        }
        final int last = matched.path().endsWith("{proxy+}") ? path.segments().size() - 1 : first;
        final List<RequestPath> readings = new RequestPath('/' + path.raw(first, last)).readings();
        final String upperCase = method.toUpperCase(Locale.ROOT);
        for (final RequestPath reading : readings) {
            final List<String> caseless =
                    reading.segments().stream().map(RouteTree::lowerCase).toList();
            final List<Leaf> others = candidates(upperCase, reading);
            others.addAll(candidates(caselessRoot, upperCase, reading, caseless));
            if (others.stream().anyMatch(other -> isOpenedBy(other.route, matched))) {
                return true;
            }
        }
        return readings.isEmpty();
    }

    /** Returns false if no other method can take a POST of this route to another authorizer. */
    public boolean hasOtherAuthorizerThan(final HttpRoute route) {
        return besidesPost.size() > (besidesPost.contains(route.authorizer()) ? 1 : 0);
    }

    /** Returns the routes that may claim a request, the preferred one first. Some may repeat. */
    private List<Leaf> candidates(final String method, final RequestPath path) {
        return candidates(root, method, path, path.segments());
    }

    private List<Leaf> candidates(
            final Node tree,
            final String method,
            final RequestPath path,
            final List<String> segments) {
        final Walk walk = new Walk(method, segments, path.hasTrailingSlash() || segments.isEmpty());
        final List<Leaf> found = new ArrayList<>(3);
        if (api != ApiKind.HTTP) {
            addOrDefault(found, walk.find(tree, 0, Search.ALL));
        }
        if (api != ApiKind.REST) {
            final Leaf full = walk.find(tree, 0, Search.FULL);
            if (full != null && path.hasTrailingSlash()) {
                // API Gateway gives such a path only to a greedy route, but many frameworks
                // ignore the slash. Both routes claim it, unless the greedy one is more general.
                final Leaf greedy = walk.find(tree, 0, Search.GREEDY);
                if (greedy != null
                        && (greedy.pattern.size() > full.pattern.size()
                                || walk.find(tree, 0, Search.ALL) != full)) {
                    found.add(greedy);
                }
            }
            addOrDefault(found, full == null ? walk.find(tree, 0, Search.GREEDY) : full);
            if (!isPublic && full != null && full.route.isPublic()) {
                // A function that has both routes may read /admin/x as its protected directory,
                // although API Gateway would give it to the public /{user}/{post}.
                final Leaf leftmost = walk.find(tree, 0, Search.ALL);
                if (!leftmost.route.isPublic() && leftmost.route.sharesFunctionWith(full.route)) {
                    found.add(leftmost);
                }
            }
        }
        return found;
    }

    private static String lowerCase(final String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    private void addOrDefault(final List<Leaf> found, final Leaf leaf) {
        if (leaf != null || fallback != null) {
            found.add(leaf == null ? fallback : leaf);
        }
    }

    /** Searches the tree for one request, depth first and in the order of precedence. */
    private record Walk(String method, List<String> segments, boolean endsInSlash) {
        Leaf find(final Node node, final int index, final Search search) {
            if (node == null) {
                return null;
            }
            if (index == segments.size()) {
                if (search != Search.GREEDY) {
                    return node.leaf(method);
                }
                return endsInSlash ? greedyOf(node) : null;
            }
            Leaf leaf = find(node.byText.get(segments.get(index)), index + 1, search);
            if (leaf == null) {
                leaf = find(node.parameter, index + 1, search);
            }
            return leaf == null && search != Search.FULL ? greedyOf(node) : leaf;
        }

        private Leaf greedyOf(final Node node) {
            return node.greedy == null ? null : node.greedy.leaf(method);
        }
    }

    private static Map<String, String> parameters(
            final List<String> pattern, final RequestPath path) {
        final Map<String, String> parameters = new LinkedHashMap<>();
        for (int i = 0; i < pattern.size(); i++) {
            final String segment = pattern.get(i);
            if (PathPattern.isParameter(segment)) {
                parameters.put(
                        PathPattern.nameOf(segment),
                        path.raw(
                                i, PathPattern.isGreedy(segment) ? path.segments().size() - 1 : i));
            }
        }
        return parameters;
    }

    /** Returns whether no route is protected. */
    public boolean isPublic() {
        return isPublic;
    }
}
