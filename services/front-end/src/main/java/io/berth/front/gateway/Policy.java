package io.berth.front.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** Evaluates the IAM policy that a Lambda authorizer returns. */
final class Policy {
    private static final String ACTION = "execute-api:invoke";

    private Policy() {}

    /**
     * Returns whether a statement allows the route and none denies it. Berth evaluates no
     * conditions, so a statement that has one can deny but not allow.
     */
    static boolean allows(final JsonNode document, final RouteArns arns) {
        boolean isAllowed = false;
        for (final JsonNode statement : listOf(document.path("Statement"))) {
            final boolean isAllow = statement.path("Effect").asText().equalsIgnoreCase("Allow");
            if (covers(statement, "Action", ACTION, true)
                    && coversResource(statement, arns, isAllow)) {
                if (!isAllow) {
                    return false;
                }
                isAllowed |= statement.path("Condition").isEmpty();
            }
        }
        return isAllowed;
    }

    private static boolean coversResource(
            final JsonNode statement, final RouteArns arns, final boolean isAllow) {
        final Predicate<String> isCovered = arn -> covers(statement, "Resource", arn, false);
        if (!isAllow) {
            return arns.toDeny().stream().anyMatch(isCovered);
        }
        // An exception to a permission must hold for every spelling, as a denial does.
        return statement.has("NotResource")
                ? arns.toDeny().stream().allMatch(isCovered)
                : arns.toAllow().stream().anyMatch(isCovered);
    }

    private static boolean covers(
            final JsonNode statement,
            final String field,
            final String value,
            final boolean ignoresCase) {
        final boolean isNegated = statement.has("Not" + field);
        return isNegated
                != listOf(statement.path(isNegated ? "Not" + field : field)).stream()
                        .map(JsonNode::asText)
                        .anyMatch(
                                pattern ->
                                        matches(
                                                ignoresCase
                                                        ? pattern.toLowerCase(Locale.ROOT)
                                                        : pattern,
                                                value));
    }

    private static List<JsonNode> listOf(final JsonNode value) {
        return value.isArray() ? value.valueStream().toList() : List.of(value);
    }

    /** Matches {@code *} and {@code ?}, and returns only to the last {@code *} after a mismatch. */
    static boolean matches(final String pattern, final String text) {
        int at = 0;
        int star = -1;
        int resumeAt = 0;
        for (int i = 0; i < text.length(); ) {
            if (at < pattern.length() && pattern.charAt(at) == '*') {
                star = at++;
                resumeAt = i;
            } else if (at < pattern.length()
                    && (pattern.charAt(at) == '?' || pattern.charAt(at) == text.charAt(i))) {
                at++;
                i++;
            } else if (star >= 0) {
                at = star + 1;
                i = ++resumeAt;
            } else {
                return false;
            }
        }
        return pattern.chars().skip(at).allMatch(c -> c == '*');
    }
}
