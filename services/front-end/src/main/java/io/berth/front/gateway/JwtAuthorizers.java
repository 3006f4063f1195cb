package io.berth.front.gateway;

import io.berth.errors.Errors;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.jwt.TokenRefusal;
import io.berth.front.jwt.TokenVerifier;
import io.berth.front.jwt.VerifiedToken;
import io.berth.front.url.EventContext;
import io.berth.json.Json;
import io.berth.routes.Authorizer;
import io.berth.routes.IdentitySource;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Enforces JWT and Cognito authorizers, with API Gateway's events and refusals. Thread-safe. */
final class JwtAuthorizers {
    private static final String BEARER = "Bearer ";

    private final TokenVerifier verifier;

    JwtAuthorizers(final TokenVerifier verifier) {
        this.verifier = verifier;
    }

    /** Completes with what the function is told about the caller, or fails with the refusal. */
    CompletableFuture<EventContext.Claims> check(
            final Request request, final ServedSite site, final Authorizer.Jwt authorizer) {
        return verifier.check(site.tenant(), authorizer, tokenOf(request, authorizer.source()))
                .handle(
                        (token, failure) -> {
                            if (failure == null) {
                                return claimsOf(token, authorizer);
                            }
                            final Throwable cause = Errors.causeOf(failure);
                            throw new CompletionException(
                                    cause instanceof final TokenRefusal.Thrown thrown
                                            ? errorOf(thrown.refusal(), authorizer)
                                            : cause);
                        });
    }

    /** Several values count as none, because the function might trust one that was not checked. */
    private static String tokenOf(final Request request, final IdentitySource source) {
        final List<String> values =
                source.place() == IdentitySource.Place.HEADER
                        ? request.headers().getAll(source.name())
                        : request.query().getOrDefault(source.name(), List.of());
        final String value = values.size() == 1 ? values.get(0).strip() : "";
        return value.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? value.substring(BEARER.length()).strip()
                : value;
    }

    private static EventContext.Claims claimsOf(
            final VerifiedToken token, final Authorizer.Jwt authorizer) {
        final StringBuilder json = new StringBuilder("{\"claims\":").append(token.claimsJson());
        if (authorizer.kind() == Authorizer.Jwt.Kind.JWT) {
            // API Gateway lists the token's scopes only if the route asks for one.
            json.append(",\"scopes\":")
                    .append(
                            authorizer.scopes().isEmpty()
                                    ? "null"
                                    : Json.MAPPER.valueToTree(token.scopes()).toString());
        }
        return new EventContext.Claims(json.append('}').toString());
    }

    private static LambdaError errorOf(
            final TokenRefusal refusal, final Authorizer.Jwt authorizer) {
        final boolean isCognito = authorizer.kind() == Authorizer.Jwt.Kind.COGNITO;
        final LambdaError error;
        if (isCognito && refusal == TokenRefusal.EXPIRED) {
            error = GatewayErrors.of(401, "The incoming token has expired");
        } else if (!isCognito && refusal == TokenRefusal.SCOPE) {
            error = GatewayErrors.forbidden();
        } else {
            error = GatewayErrors.unauthorized();
        }
        final Response response =
                GatewayErrors.responseTo(error)
                        .header(HttpHeaderNames.WWW_AUTHENTICATE, challenge(refusal, authorizer));
        return new LambdaError(error.status(), "TokenRefused", error.getMessage()).sentAs(response);
    }

    /** API Gateway separates the parameters by spaces alone. */
    private static String challenge(final TokenRefusal refusal, final Authorizer.Jwt authorizer) {
        final String scopes = String.join(" ", authorizer.scopes());
        final String form = "Bearer scope=\"%s\" error=\"%s\" error_description=\"%s\"";
        return switch (refusal) {
            case MISSING -> "Bearer";
            case SCOPE ->
                    form.formatted(
                            scopes, "insufficient_scope", "expected scopes: [" + scopes + ']');
            default -> form.formatted(scopes, "invalid_token", refusal.description());
        };
    }
}
