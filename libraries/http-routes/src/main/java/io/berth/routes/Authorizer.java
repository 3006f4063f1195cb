package io.berth.routes;

import java.util.List;
import java.util.regex.Pattern;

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
     * @param reason what cannot be enforced, such as {@code Cognito authorizer}.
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
        private static final int MAX_PATTERN = 1_024;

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

        /** Front ends match tokens with RE2, whose time is linear for any expression. */
        private static void checkPattern(final String pattern) {
            // RE2 expands counted repetitions, so nested ones could fill a front end's memory.
            if (pattern.length() > MAX_PATTERN
                    || Pattern.compile("\\{\\d.*\\)\\{\\d").matcher(pattern).find()) {
                throw new IllegalArgumentException(
                        "a token's regular expression has at most "
                                + MAX_PATTERN
                                + " characters and no nested repetition counts");
            }
            try {
                com.google.re2j.Pattern.compile(pattern);
            } catch (final com.google.re2j.PatternSyntaxException ex) {
                throw new IllegalArgumentException(
                        "the token's regular expression is not valid in RE2: "
                                + ex.getDescription(),
                        ex);
            }
        }

        @Override
        public String toString() {
            return "authorizer " + function;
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
