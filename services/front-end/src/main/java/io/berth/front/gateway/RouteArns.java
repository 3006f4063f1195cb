package io.berth.front.gateway;

import io.berth.routes.RequestPath;
import io.berth.routes.RouteTree;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The names of one request in a policy. Their paths are decoded, or encoding one letter would
 * bypass a statement that denies the request.
 *
 * @param primary the ARN in the authorizer's event.
 * @param toAllow a policy must allow one of these.
 * @param toDeny everything that the function may take the request for. A policy must deny none of
 *     these.
 */
record RouteArns(String primary, List<String> toAllow, Set<String> toDeny) {
    /** API Gateway's limit. */
    private static final int MAX_LENGTH = 1_600;

    /** Limits the time to evaluate a policy. */
    private static final int MAX_TOTAL_LENGTH = 16 * MAX_LENGTH;

    static RouteArns of(
            final String stage,
            final String method,
            final RequestPath path,
            final RouteTree.Match match) {

        final String routedMethod =
                method.equals("HEAD") && !match.route().method().equals("HEAD") ? "GET" : method;
        final Set<String> toDeny = new HashSet<>();
        for (final RequestPath reading : path.readings()) {
            for (final String one : List.of(method, routedMethod)) {
                final String arn = arnOf(stage, one, reading);
                toDeny.add(arn);
                if (reading.hasTrailingSlash()) {
                    toDeny.add(arn + '/');
                }
            }
        }
        final String arn = arnOf(stage, routedMethod, path);
        // A permission for books/* must not open the route /books, nor the other way round.
        if (!path.hasTrailingSlash() || !match.route().isCatchAll()) {
            return new RouteArns(arn, List.of(arn), toDeny);
        }
        final boolean isRestEmpty = match.parameters().containsValue("");
        final String primary = isRestEmpty ? arn + '/' : arn;
        return new RouteArns(primary, List.of(primary, arn + '/'), toDeny);
    }

    private static String arnOf(final String stage, final String method, final RequestPath path) {
        return stage + method + '/' + String.join("/", path.segments());
    }

    boolean isTooLong() {
        return primary.length() > MAX_LENGTH
                || toDeny.stream().mapToInt(String::length).sum() > MAX_TOTAL_LENGTH;
    }

    /** Returns whether a policy that repeats the ARN would also cover other requests. */
    boolean hasWildcard() {
        return primary.indexOf('*') >= 0 || primary.indexOf('?') >= 0;
    }
}
