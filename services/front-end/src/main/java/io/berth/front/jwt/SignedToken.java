package io.berth.front.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyType;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A token whose form is valid, but whose signature is not checked yet. Keys and URLs in its header
 * are never used.
 *
 * @param payload the claims as they were written.
 */
record SignedToken(SignedJWT jwt, JWTClaimsSet claims, Map<String, Object> payload) {
    private static final int MIN_RSA_BITS = 2_048;
    private static final Set<JWSAlgorithm> ALGORITHMS =
            Set.of(
                    JWSAlgorithm.RS256,
                    JWSAlgorithm.RS384,
                    JWSAlgorithm.RS512,
                    JWSAlgorithm.PS256,
                    JWSAlgorithm.PS384,
                    JWSAlgorithm.PS512,
                    JWSAlgorithm.ES256,
                    JWSAlgorithm.ES384,
                    JWSAlgorithm.ES512);

    /** Throws {@link TokenRefusal.Thrown} for any other text. */
    static SignedToken parse(final String text) {
        final SignedToken token;
        try {
            token = JWTParser.parse(text) instanceof final SignedJWT jwt ? of(jwt) : null;
        } catch (final ParseException | RuntimeException ex) {
            throw new TokenRefusal.Thrown(TokenRefusal.MALFORMED);
        }
        if (token == null || !ALGORITHMS.contains(token.jwt.getHeader().getAlgorithm())) {
            throw new TokenRefusal.Thrown(TokenRefusal.ALGORITHM);
        }
        if (token.keyId() == null || token.claims.getExpirationTime() == null) {
            throw new TokenRefusal.Thrown(TokenRefusal.MALFORMED);
        }
        return token;
    }

    private static SignedToken of(final SignedJWT jwt) throws ParseException {
        final Map<String, Object> payload = jwt.getPayload().toJSONObject();
        // Some providers write a number here, and Berth does not use the claim.
        final Map<String, Object> checked = new HashMap<>(payload);
        checked.remove("jti");
        return new SignedToken(jwt, JWTClaimsSet.parse(checked), payload);
    }

    String keyId() {
        return jwt.getHeader().getKeyID();
    }

    /** Returns the key that has signed the token, or throws {@link TokenRefusal.Thrown}. */
    JWK signerAmong(final List<JWK> keys) {
        final JWSAlgorithm algorithm = jwt.getHeader().getAlgorithm();
        final KeyType type = KeyType.forAlgorithm(algorithm);
        final JWKMatcher suitable =
                new JWKMatcher.Builder()
                        .keyType(type)
                        .keyUses(KeyUse.SIGNATURE, null)
                        .algorithms(algorithm, null)
                        .minKeySize(type.equals(KeyType.RSA) ? MIN_RSA_BITS : 0)
                        .build();
        final List<JWK> candidates =
                keys.stream()
                        .filter(suitable::matches)
                        .filter(SignedToken::isForSignatures)
                        .toList();
        return candidates.stream()
                .filter(this::isSignedBy)
                .findFirst()
                .orElseThrow(
                        () ->
                                new TokenRefusal.Thrown(
                                        candidates.isEmpty()
                                                ? TokenRefusal.UNKNOWN_KEY
                                                : TokenRefusal.SIGNATURE));
    }

    private static boolean isForSignatures(final JWK key) {
        final Set<KeyOperation> operations = key.getKeyOperations();
        return operations == null
                || operations.isEmpty()
                || operations.contains(KeyOperation.VERIFY)
                || operations.contains(KeyOperation.SIGN);
    }

    private boolean isSignedBy(final JWK key) {
        try {
            return jwt.verify(
                    new DefaultJWSVerifierFactory()
                            .createJWSVerifier(
                                    jwt.getHeader(), ((AsymmetricJWK) key).toPublicKey()));
        } catch (final JOSEException ex) {
            return false;
        }
    }
}
