package io.berth.front.jwt;

/** Why a token does not admit its request. */
public enum TokenRefusal {
    MISSING("the request has no token"),
    MALFORMED("the token is not a JWT with kid and exp"),
    ALGORITHM("the token is not signed with RSA or ECDSA"),
    ISSUER("the token does not have a valid issuer"),
    ISSUER_NOT_ALLOWED("the operator has not allowed this issuer"),
    KEYS_UNAVAILABLE("the keys of the issuer cannot be fetched"),
    UNKNOWN_KEY("the issuer has no usable key with the kid of the token"),
    SIGNATURE("the signature of the token is not valid"),
    EXPIRED("the token has expired"),
    NOT_YET_VALID("the token is not valid yet"),
    AUDIENCE("the token does not have a valid audience"),

    TOKEN_USE("a route with scopes needs an access token, and any other an ID token"),
    SCOPE("the token has none of the expected scopes");

    private final String description;

    TokenRefusal(final String description) {
        this.description = description;
    }

    /** Returns a text for the caller, which needs no escaping in a header's quoted string. */
    public String description() {
        return description;
    }

    /** Ends the check of a token. It has no stack trace, because any caller can cause it. */
    public static final class Thrown extends RuntimeException {
        private final TokenRefusal refusal;

        Thrown(final TokenRefusal refusal) {
            super(refusal.description, null, false, false);
            this.refusal = refusal;
        }

        public TokenRefusal refusal() {
            return refusal;
        }
    }
}
