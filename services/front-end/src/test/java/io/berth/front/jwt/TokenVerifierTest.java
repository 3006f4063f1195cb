package io.berth.front.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.berth.errors.Errors;
import io.berth.front.Healthy;
import io.berth.metrics.MetricsServer;
import io.berth.metrics.Samples;
import io.berth.routes.Authorizer;
import io.berth.routes.Issuers;
import io.berth.testing.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When keys are fetched, and how long they serve. */
class TokenVerifierTest implements Healthy {
    private static RSAKey first;
    private static RSAKey second;

    private final AtomicLong nowNs = new AtomicLong();
    private final List<String> log = new CopyOnWriteArrayList<>();
    @AutoClose private FaultyProvider provider;
    private TokenVerifier verifier;

    @BeforeAll
    static void generateKeys() throws JOSEException {
        first = new RSAKeyGenerator(2_048).keyID("first").generate();
        second = new RSAKeyGenerator(2_048).keyID("second").generate();
    }

    @BeforeEach
    void start() throws IOException {
        provider = new FaultyProvider(null);
        publish(first);
        allow(provider.issuer);
    }

    private void allow(final String... issuers) {
        verifier =
                new TokenVerifier(
                        new JwtSettings(List.of(issuers), List.of(), List.of()),
                        nowNs::get,
                        InstantSource.system(),
                        log::add);
    }

    private void publish(final JWK... keys) {
        provider.serve(FaultyProvider.KEYS, 200, new JWKSet(List.of(keys)).toString());
    }

    private void pass(final Duration time) {
        nowNs.addAndGet(time.toNanos());
    }

    private String token(final RSAKey key, final String keyId) throws JOSEException {
        final SignedJWT jwt =
                new SignedJWT(
                        new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(keyId).build(),
                        new JWTClaimsSet.Builder()
                                .issuer(provider.issuer)
                                .audience("shop")
                                .claim("jti", 7)
                                .expirationTime(new Date(4_102_444_800_000L))
                                .build());
        jwt.sign(new RSASSASigner(key.toPrivateKey(), Set.of(AllowWeakRSAKey.getInstance())));
        return jwt.serialize();
    }

    private CompletableFuture<TokenRefusal> begin(final String token) {
        return verifier.check(
                        "acme",
                        new Authorizer.Jwt(provider.issuer, List.of("shop"), List.of()),
                        token)
                .handle(
                        (accepted, failure) ->
                                failure == null
                                        ? null
                                        : ((TokenRefusal.Thrown) Errors.causeOf(failure))
                                                .refusal());
    }

    private TokenRefusal check(final String token) {
        return begin(token).orTimeout(30, TimeUnit.SECONDS).join();
    }

    private void assertMetric(final String line) {
        assertTrue(metrics().contains(line), metrics());
    }

    private String metrics() {
        return new String(assertDoesNotThrow(() -> MetricsServer.scrape(this)), UTF_8);
    }

    @Override
    public void collect(final Samples samples) {
        verifier.collect(samples);
    }

    @Test
    void shouldNotContactAnIssuerThatIsNotAllowed() throws Exception {
        allow(provider.issuer + "/other-realm");
        final String token = token(first, "first");

        assertEquals(TokenRefusal.ISSUER_NOT_ALLOWED, check(token));
        assertEquals(TokenRefusal.ISSUER_NOT_ALLOWED, check(token));

        assertEquals(List.of(), provider.requests);
        assertEquals(
                List.of(
                        "a route of the tenant acme refuses the tokens of %s, because that issuer is not in berth.front.jwt.issuers"
                                .formatted(provider.issuer)),
                log);
        assertMetric("berth_front_jwt_checks_total{result=\"issuer-not-allowed\"} 2.0");
        assertFalse(metrics().contains(provider.issuer));
    }

    @Test
    void shouldShareOneFetchAndAnswerAKnownTokenOnTheCallersThread() throws Exception {
        final CompletableFuture<Void> release = new CompletableFuture<>();
        final String keys = new JWKSet(first).toString();
        provider.handlers.put(
                FaultyProvider.KEYS,
                exchange -> {
                    release.join();
                    FaultyProvider.send(exchange, 200, keys);
                });
        final String token = token(first, "first");
        final List<CompletableFuture<TokenRefusal>> waiting = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            waiting.add(begin(token));
        }
        assertEquals(TokenRefusal.MALFORMED, check("no thread waits for the provider"));
        assertTrue(waiting.stream().noneMatch(CompletableFuture::isDone));

        release.complete(null);

        waiting.forEach(one -> assertNull(one.join()));
        assertEquals(1, provider.fetches());
        assertNull(begin(token).getNow(TokenRefusal.MISSING));
        assertMetric("berth_front_jwt_checks_total{result=\"accepted\"} 21.0");
    }

    @Test
    void shouldRefuseACachedTokenOnceItsKeyIsWithdrawnOrReplaced() throws Exception {
        final String old = token(first, "first");
        assertNull(check(old));
        publish(new RSAKey.Builder(second).keyID("first").build());
        verifier.refresh();
        assertNull(check(old));

        pass(Duration.ofMinutes(5));
        verifier.refresh();
        Eventually.await(
                Duration.ofSeconds(30), () -> log, () -> check(old) == TokenRefusal.SIGNATURE);

        final String next = token(second, "first");
        assertNull(check(next));
        publish(second);
        assertNull(check(token(second, "second")));
        assertEquals(TokenRefusal.UNKNOWN_KEY, check(next));
    }

    @Test
    void shouldFetchARenewedKeyAfterAWrongSignatureAtALimitedPace() throws Exception {
        assertNull(check(token(first, "first")));
        final String renewed = token(second, "first");
        for (int i = 0; i < 10; i++) {
            assertEquals(TokenRefusal.SIGNATURE, check(renewed));
        }
        assertEquals(3, provider.fetches());

        publish(new RSAKey.Builder(second).keyID("first").build());
        pass(Duration.ofSeconds(5));
        assertNull(check(renewed));
    }

    @Test
    void shouldRespectTheOperationsOfAKeyAndLogUnknownOnes() throws Exception {
        final String keys =
                new JWKSet(
                                List.<JWK>of(
                                        new RSAKey.Builder(first)
                                                .keyOperations(Set.of(KeyOperation.VERIFY))
                                                .build(),
                                        new RSAKey.Builder(second)
                                                .keyOperations(Set.of(KeyOperation.ENCRYPT))
                                                .build(),
                                        new RSAKey.Builder(second)
                                                .keyID("third")
                                                .keyOperations(Set.of(KeyOperation.WRAP_KEY))
                                                .build()))
                        .toString();
        provider.serve(FaultyProvider.KEYS, 200, keys.replace("wrapKey", "attest"));

        assertNull(check(token(first, "first")));
        assertEquals(TokenRefusal.UNKNOWN_KEY, check(token(second, "second")));
        assertEquals(
                1,
                log.stream()
                        .filter(line -> line.matches(".*cannot be used: kid third.*attest"))
                        .count(),
                log::toString);
    }

    @Test
    void shouldPaceTheFetchesThatUnknownKeysCause() throws Exception {
        final String valid = token(first, "first");
        for (int i = 0; i < 30; i++) {
            assertEquals(TokenRefusal.UNKNOWN_KEY, check(token(second, "invented-" + i)));
            assertNull(check(valid));
        }
        assertEquals(3, provider.fetches());

        publish(first, second);
        pass(Duration.ofSeconds(5));
        assertNull(check(token(second, "second")));
        assertEquals(TokenRefusal.UNKNOWN_KEY, check(token(second, "invented")));
        assertEquals(4, provider.fetches());
    }

    @Test
    void shouldServeWithItsKeysForTwoHoursWhileTheProviderIsDown() throws Exception {
        final String token = token(first, "first");
        assertNull(check(token));
        provider.serve(Issuers.DISCOVERY_PATH, 503, "");

        pass(Duration.ofMinutes(119));
        verifier.refresh();
        Eventually.await(Duration.ofSeconds(30), () -> log, () -> log.size() == 2);
        assertEquals(
                "cannot fetch the keys of the issuer %s, so the previous keys serve for another 1 min: %1$s%s returned status 503"
                        .formatted(provider.issuer, Issuers.DISCOVERY_PATH),
                log.get(1));
        assertNull(check(token));
        assertEquals(TokenRefusal.KEYS_UNAVAILABLE, check(token(second, "second")));
        assertMetric("berth_front_jwt_issuers{keys=\"stale\"} 1.0");

        pass(Duration.ofMinutes(1));
        assertEquals(TokenRefusal.KEYS_UNAVAILABLE, check(token));
        assertMetric("berth_front_jwt_issuers{keys=\"unavailable\"} 1.0");

        provider.describe(provider.issuer, provider.issuer + FaultyProvider.KEYS);
        pass(Duration.ofSeconds(30));
        verifier.refresh();
        Eventually.await(
                Duration.ofSeconds(30),
                () -> log,
                () -> metrics().contains("{keys=\"current\"} 1.0"));
        assertNull(check(token));
        assertEquals(
                "has fetched the keys of the issuer " + provider.issuer, log.get(log.size() - 1));
    }

    @Test
    void shouldUseNoKeyThatIsWeakOrMeantForSomethingElse() throws Exception {
        final RSAKey weak = new RSAKeyGenerator(1_024, true).keyID("weak").generate();
        publish(
                weak,
                new RSAKey.Builder(first).keyUse(KeyUse.ENCRYPTION).build(),
                new RSAKey.Builder(second).algorithm(JWSAlgorithm.PS256).build());
        for (final RSAKey key : List.of(weak, first, second)) {
            assertEquals(
                    TokenRefusal.UNKNOWN_KEY, check(token(key, key.getKeyID())), key.getKeyID());
        }
        assertEquals(TokenRefusal.MALFORMED, check(token(first, null)));
    }
}
