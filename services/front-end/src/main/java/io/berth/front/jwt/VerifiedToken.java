package io.berth.front.jwt;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jwt.JWTClaimsSet;
import io.berth.json.Json;
import io.berth.routes.Authorizer;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A token that its issuer has signed. Whether it admits a request depends on the route and the
 * time.
 *
 * @param startMs the later of {@code nbf} and {@code iat}, in milliseconds since the epoch.
 * @param audiences {@code aud}, or {@code client_id} if the token has no {@code aud}.
 * @param use Cognito's {@code token_use}, or null.
 * @param claimsJson the claims as a function gets them.
 */
public record VerifiedToken(
        String issuer,
        JWK key,
        long startMs,
        long expiryMs,
        List<String> audiences,
        List<String> scopes,
        Object use,
        String claimsJson) {
    /** A token is used right after it was issued, perhaps by a clock that is ahead of ours. */
    private static final long CLOCK_SKEW_MS = Duration.ofMinutes(1).toMillis();

    private static final Set<String> TIMES = Set.of("exp", "iat", "nbf");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("EEE MMM dd HH:mm:ss 'UTC' yyyy", Locale.US)
                    .withZone(ZoneOffset.UTC);

    static VerifiedToken of(
            final SignedToken token,
            final String issuer,
            final JWK key,
            final Authorizer.Jwt.Kind kind) {
        final JWTClaimsSet claims = token.claims();
        final Map<String, Object> payload = token.payload();
        return new VerifiedToken(
                issuer,
                key,
                Stream.of(claims.getNotBeforeTime(), claims.getIssueTime())
                        .filter(Objects::nonNull)
                        .mapToLong(Date::getTime)
                        .max()
                        .orElse(0),
                claims.getExpirationTime().getTime(),
                texts(payload.get(payload.containsKey("aud") ? "aud" : "client_id")).toList(),
                Stream.concat(texts(payload.get("scope")), texts(payload.get("scp")))
                        .flatMap(list -> Stream.of(list.split(" ")))
                        .filter(scope -> !scope.isEmpty())
                        .distinct()
                        .toList(),
                payload.get("token_use"),
                claimsForEvent(payload, kind));
    }

    private static Stream<String> texts(final Object claim) {
        return (claim instanceof final List<?> list ? list.stream() : Stream.ofNullable(claim))
                .filter(String.class::isInstance)
                .map(String.class::cast);
    }

    int estimatedBytes() {
        return 512 + 2 * claimsJson.length() + 64 * (audiences.size() + scopes.size());
    }

    /** Returns why the token does not meet a route's demands, or null if it does. */
    TokenRefusal refusalBy(
            final Authorizer.Jwt route, final long nowMs, final TokenPatterns patterns) {
        if (!route.issuers().contains(issuer)) {
            return TokenRefusal.ISSUER;
        }
        if (nowMs >= expiryMs) {
            return TokenRefusal.EXPIRED;
        }
        if (nowMs + CLOCK_SKEW_MS < startMs) {
            return TokenRefusal.NOT_YET_VALID;
        }
        final String pattern = route.audiencePattern();
        if (!route.audiences().isEmpty() && Collections.disjoint(route.audiences(), audiences)
                || !pattern.isEmpty()
                        && audiences.stream().noneMatch(one -> patterns.matches(pattern, one))) {
            return TokenRefusal.AUDIENCE;
        }
        // The tokens of a provider that replaces a user pool have no token_use.
        if (route.kind() == Authorizer.Jwt.Kind.COGNITO
                && use != null
                && !use.equals(route.scopes().isEmpty() ? "id" : "access")) {
            return TokenRefusal.TOKEN_USE;
        }
        return !route.scopes().isEmpty() && Collections.disjoint(route.scopes(), scopes)
                ? TokenRefusal.SCOPE
                : null;
    }

    /** As in API Gateway, every value becomes a string. */
    private static String claimsForEvent(
            final Map<String, Object> claims, final Authorizer.Jwt.Kind kind) {
        final ObjectNode json = Json.object();
        new TreeMap<>(claims)
                .forEach(
                        (name, value) -> {
                            if (value != null) {
                                json.put(
                                        name,
                                        kind == Authorizer.Jwt.Kind.JWT
                                                ? inHttpApi(value)
                                                : inRestApi(name, value));
                            }
                        });
        return json.toString();
    }

    /** A list becomes {@code [a b]}, and an object {@code map[key:value]}. */
    private static String inHttpApi(final Object value) {
        if (value instanceof final List<?> list) {
            return list.stream()
                    .map(VerifiedToken::inHttpApi)
                    .collect(Collectors.joining(" ", "[", "]"));
        }
        if (value instanceof final Map<?, ?> map) {
            return new TreeMap<>(map)
                    .entrySet().stream()
                            .map(entry -> entry.getKey() + ":" + inHttpApi(entry.getValue()))
                            .collect(Collectors.joining(" ", "map[", "]"));
        }
        return value == null ? "<nil>" : scalar(value);
    }

    /** A list becomes {@code a,b}, an object stays JSON, and the token's times become dates. */
    private static String inRestApi(final String name, final Object value) {
        if (value instanceof final List<?> list) {
            return list.stream().map(item -> inRestApi("", item)).collect(Collectors.joining(","));
        }
        if (value instanceof final Number seconds && TIMES.contains(name)) {
            return TIME.format(Instant.ofEpochMilli(seconds.longValue() * 1_000));
        }
        return value instanceof Map ? Json.MAPPER.valueToTree(value).toString() : scalar(value);
    }

    private static String scalar(final Object value) {
        return value instanceof final Double number && Double.isFinite(number)
                ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
                : String.valueOf(value);
    }
}
