package io.berth.routes;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides who may call a route. */
public sealed interface Authorizer {
    Authorizer PUBLIC = new Public();
    Authorizer IAM = new Iam();

    /** Anybody may call the route. */
    record Public() implements Authorizer {
        @Override
        public String toString() {
            return "public";
        }
    }

    /** Requests must be signed with an access key of the tenant. */
    record Iam() implements Authorizer {
        @Override
        public String toString() {
            return "iam";
        }
    }

    /**
     * Nobody may call the route, because Berth cannot enforce its authorizer.
     *
     * @param reason what cannot be enforced, such as {@code an API key}.
     */
    record Closed(String reason) implements Authorizer {
        private static final int MAX_REASON = 256;

        public Closed {
            reason = reason.substring(0, Math.min(reason.length(), MAX_REASON));
        }

        @Override
        public String toString() {
            return "closed (" + reason + ")";
        }
    }

    /**
     * A Lambda authorizer.
     *
     * @param function {@code NAME} or {@code NAME:QUALIFIER}, in the route's tenant.
     * @param sources what a request must contain, and the key under which results are cached.
     * @param tokenPattern a regular expression that a {@code TOKEN} must match, or empty.
     * @param cacheS how long a result is cached. Nothing is cached without sources.
     */
    record Lambda(
            String function,
            Style style,
            List<IdentitySource> sources,
            String tokenPattern,
            int cacheS)
            implements Authorizer {
        public static final int MAX_CACHE_S = 3_600;

        private static final int MAX_SOURCES = 16;

        public Lambda {
            HttpRoute.checkFunction(function);
            sources = List.copyOf(sources);
            if (style == Style.TOKEN && sources.size() != 1) {
                throw new IllegalArgumentException(
                        "a token authorizer needs exactly one identity source");
            }
            if (sources.size() > MAX_SOURCES) {
                throw new IllegalArgumentException(
                        "an authorizer has at most " + MAX_SOURCES + " identity sources");
            }
            if (cacheS < 0 || cacheS > MAX_CACHE_S) {
                throw new IllegalArgumentException(
                        "an authorizer's results can be cached for 0 to "
                                + MAX_CACHE_S
                                + " seconds");
            }
            checkPattern(tokenPattern);
        }

        @Override
        public String toString() {
            return "authorizer " + function;
        }
    }

    /**
     * Requests need a JSON Web Token that one of the issuers has signed.
     *
     * @param issuers the URLs of OpenID providers, which are {@link Issuers#normalized normalized}.
     * @param audiences a token must be meant for one of them. Only a user pool may have none.
     * @param audiencePattern a regular expression that a token's audience must match, or empty.
     * @param scopes a token needs one of them, unless there are none.
     * @param source the header or query parameter with the token.
     */
    record Jwt(
            Kind kind,
            List<String> issuers,
            List<String> audiences,
            String audiencePattern,
            List<String> scopes,
            IdentitySource source)
            implements Authorizer {
        public static final int MAX_VALUES = 50;

        private static final Pattern AUDIENCE = Pattern.compile("\\P{Cc}{1,1024}");

        /** What OAuth allows, which also fits into the header WWW-Authenticate. */
        private static final Pattern SCOPE = Pattern.compile("[!-~&&[^\"\\\\]]{1,256}");

        /** The authorizer of API Gateway whose events and refusals apply. */
        public enum Kind {
            /** The JWT authorizer of an HTTP API. */
            JWT,
            /** The user pool authorizer of a REST API. */
            COGNITO
        }

        public Jwt {
            issuers = issuers.stream().map(Issuers::normalized).distinct().toList();
            audiences = audiences.stream().map(String::strip).distinct().toList();
            scopes = scopes.stream().map(String::strip).distinct().toList();
            require(!issuers.isEmpty(), "a JWT authorizer needs an issuer");
            // Any provider but a user pool also signs tokens for other applications.
            require(
                    !audiences.isEmpty()
                            || kind == Kind.COGNITO
                                    && (!audiencePattern.isEmpty()
                                            || issuers.stream().allMatch(Issuers::isUserPool)),
                    "a JWT authorizer needs an audience");
            require(
                    Stream.of(issuers, audiences, scopes).allMatch(all -> all.size() <= MAX_VALUES),
                    "a route has at most " + MAX_VALUES + " issuers, audiences and scopes each");
            require(
                    audiences.stream().allMatch(AUDIENCE.asMatchPredicate()),
                    "an audience must be one line of 1 to 1,024 characters");
            require(
                    scopes.stream().allMatch(SCOPE.asMatchPredicate()),
                    "a scope must have 1 to 256 ASCII characters, without spaces, quotes or backslashes");
            require(
                    source.place() == IdentitySource.Place.HEADER
                            || source.place() == IdentitySource.Place.QUERY,
                    "a token must come from a header or a query parameter");
            checkPattern(audiencePattern);
        }

        /** Creates a JWT authorizer that takes its token from the header Authorization. */
        public Jwt(final String issuer, final List<String> audiences, final List<String> scopes) {
            this(Kind.JWT, List.of(issuer), audiences, "", scopes, IdentitySource.AUTHORIZATION);
        }

        private static void require(final boolean condition, final String otherwise) {
            if (!condition) {
                throw new IllegalArgumentException(otherwise);
            }
        }

        public Jwt withScopes(final List<String> others) {
            return new Jwt(kind, issuers, audiences, audiencePattern, others, source);
        }

        @Override
        public String toString() {

            final String audience =
                    audiences.isEmpty()
                            ? audiencePattern.isEmpty()
                                    ? "any audience"
                                    : "audience matching " + audiencePattern
                            : "audience " + String.join(" or ", audiences);
            return "%s (%s, %s%s)"
                    .formatted(
                            kind.name().toLowerCase(Locale.ROOT),
                            String.join(" or ", issuers),
                            audience,
                            scopes.isEmpty() ? "" : ", scope " + String.join(" or ", scopes));
        }
    }

    /** Front ends match tokens with RE2, whose time is linear for any expression. */
    private static void checkPattern(final String pattern) {
        final int maxLength = 1_024;
        // RE2 expands counted repetitions, so nested ones could fill a front end's memory.
        if (pattern.length() > maxLength
                || Pattern.compile("\\{\\d.*\\)\\{\\d").matcher(pattern).find()) {
            throw new IllegalArgumentException(
                    "a token's regular expression has at most "
                            + maxLength
                            + " characters and no nested repetition counts");
        }
        try {
            com.google.re2j.Pattern.compile(pattern);
        } catch (final com.google.re2j.PatternSyntaxException ex) {
            throw new IllegalArgumentException(
                    "the token's regular expression is not valid in RE2: " + ex.getDescription(),
                    ex);
        }
    }

    /** The event that a Lambda authorizer gets, and what it returns. */
    enum Style {
        /** Gets one header's value, and returns an IAM policy. */
        TOKEN,
        /** Gets the request in format 1.0, and returns an IAM policy. */
        REQUEST_V1,
        /** Gets the request in format 2.0, and returns an IAM policy. */
        REQUEST_V2,
        /** Gets the request in format 2.0, and returns {@code isAuthorized}. */
        SIMPLE
    }
}
