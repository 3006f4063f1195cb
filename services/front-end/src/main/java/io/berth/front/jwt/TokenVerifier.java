package io.berth.front.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.nimbusds.jose.jwk.JWK;
import io.berth.concurrent.TenantPool;
import io.berth.concurrent.Throttle;
import io.berth.errors.Errors;
import io.berth.metrics.Samples;
import io.berth.routes.Authorizer;
import io.berth.routes.Issuers;
import io.berth.storage.Sha256;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Decides whether a token admits a request to a route. It never blocks: a token that it has seen
 * costs a digest and a look-up, and a new one is parsed and verified in a thread pool. Thread-safe.
 */
public final class TokenVerifier {
    /** The limit on the estimated size of the cached tokens. */
    private static final int MAX_CACHED_BYTES = 32 << 20;

    private static final int MAX_WAITING = 4_096;

    private final Map<String, IssuerKeys> allowed = new HashMap<>();
    private final InstantSource time;
    private final Consumer<String> log;
    private final Throttle complaints;
    private final TokenPatterns patterns = new TokenPatterns();
    private final Cache<Key, VerifiedToken> verified;
    private final LongAdder accepted = new LongAdder();
    private final Map<TokenRefusal, LongAdder> refused = new EnumMap<>(TokenRefusal.class);
    private final TenantPool pool =
            new TenantPool(
                    "berth-front-jwt",
                    Math.max(2, Runtime.getRuntime().availableProcessors() / 2),
                    MAX_WAITING);

    /** {@code token} is a digest, because tokens are secrets. */
    private record Key(String token, Authorizer.Jwt.Kind kind) {}

    /**
     * @param clock measures the age of keys, in nanoseconds.
     * @param time is compared with the times in tokens.
     */
    public TokenVerifier(
            final JwtSettings settings,
            final LongSupplier clock,
            final InstantSource time,
            final Consumer<String> log) {
        this.time = time;
        this.log = log;
        complaints = new Throttle(TimeUnit.MINUTES.toNanos(5), clock);
        if (!settings.issuers().isEmpty()) {
            final ProviderClient client = new ProviderClient(settings, ProviderClient.TIME_LIMIT);
            for (final String issuer : settings.issuers()) {
                allowed.put(issuer, new IssuerKeys(issuer, client, clock, log));
            }
        }
        for (final TokenRefusal refusal : TokenRefusal.values()) {
            refused.put(refusal, new LongAdder());
        }
        verified =
                Caffeine.newBuilder()
                        .executor(Runnable::run)
                        .ticker(clock::getAsLong)
                        .maximumWeight(MAX_CACHED_BYTES)
                        .weigher((Key key, VerifiedToken token) -> token.estimatedBytes())
                        .expireAfterAccess(Duration.ofMinutes(10))
                        .build();
    }

    /** Returns a verifier that allows no issuer. */
    public static TokenVerifier withoutIssuers() {
        return new TokenVerifier(
                JwtSettings.NONE, System::nanoTime, InstantSource.system(), line -> {});
    }

    /**
     * Completes with the token, or fails with {@link TokenRefusal.Thrown}. If the tenant has too
     * many tokens waiting, it throws or fails with a {@link io.berth.errors.Failure}.
     *
     * @param token is empty if the request has none.
     */
    public CompletableFuture<VerifiedToken> check(
            final String tenant, final Authorizer.Jwt route, final String token) {
        return verify(tenant, route, token)
                .thenApply(
                        signed -> {
                            final TokenRefusal refusal =
                                    signed.refusalBy(route, time.millis(), patterns);
                            if (refusal != null) {
                                throw new TokenRefusal.Thrown(refusal);
                            }
                            return signed;
                        })
                .whenComplete(this::count);
    }

    private void count(final VerifiedToken token, final Throwable failure) {
        if (failure == null) {
            accepted.increment();
        } else if (Errors.causeOf(failure) instanceof final TokenRefusal.Thrown thrown) {
            refused.get(thrown.refusal()).increment();
        }
    }

    private CompletableFuture<VerifiedToken> verify(
            final String tenant, final Authorizer.Jwt route, final String text) {
        if (text.isEmpty()) {
            return CompletableFuture.failedFuture(new TokenRefusal.Thrown(TokenRefusal.MISSING));
        }
        final Key key = new Key(Sha256.of(text.getBytes(UTF_8)), route.kind());
        final VerifiedToken known = verified.getIfPresent(key);
        if (known != null && isPublished(known.issuer(), known.key())) {
            return CompletableFuture.completedFuture(known);
        }
        final Executor threads = pool.of(tenant);
        return CompletableFuture.supplyAsync(
                        () -> {
                            final SignedToken token = SignedToken.parse(text);
                            return checkOrFetch(
                                    token, issuerOf(token, tenant, route), key, threads);
                        },
                        threads)
                .thenCompose(result -> result);
    }

    /** A wrong signature causes a fetch too, because a provider may give a new key an old ID. */
    private CompletableFuture<VerifiedToken> checkOrFetch(
            final SignedToken token, final String issuer, final Key key, final Executor threads) {
        final IssuerKeys keys = allowed.get(issuer);
        final List<JWK> tried = keys.withId(token.keyId());
        try {
            return CompletableFuture.completedFuture(checkSignature(token, issuer, key));
        } catch (final TokenRefusal.Thrown refusal) {
            return keys.fetchForToken()
                    .thenApplyAsync(
                            fetched -> {
                                if (!tried.isEmpty() && tried.equals(keys.withId(token.keyId()))) {
                                    throw refusal;
                                }
                                return checkSignature(token, issuer, key);
                            },
                            threads);
        }
    }

    private boolean isPublished(final String issuer, final JWK key) {
        return allowed.get(issuer).withId(key.getKeyID()).contains(key);
    }

    /** Returns the token's issuer, if both the route and the operator accept it. */
    private String issuerOf(
            final SignedToken token, final String tenant, final Authorizer.Jwt route) {
        final String issuer =
                route.issuers().stream()
                        .filter(one -> Issuers.isNamedBy(one, token.claims().getIssuer()))
                        .findFirst()
                        .orElseThrow(() -> new TokenRefusal.Thrown(TokenRefusal.ISSUER));
        if (!allowed.containsKey(issuer)) {
            if (complaints.admits(tenant + ' ' + issuer)) {
                log.accept(
                        "a route of the tenant %s refuses the tokens of %s, because that issuer is not in %s"
                                .formatted(tenant, issuer, JwtSettings.ISSUERS));
            }
            throw new TokenRefusal.Thrown(TokenRefusal.ISSUER_NOT_ALLOWED);
        }
        return issuer;
    }

    private VerifiedToken checkSignature(
            final SignedToken token, final String issuer, final Key key) {
        final IssuerKeys keys = allowed.get(issuer);
        final List<JWK> named = keys.withId(token.keyId());
        if (named.isEmpty() && keys.state() != IssuerKeys.State.CURRENT) {
            throw new TokenRefusal.Thrown(TokenRefusal.KEYS_UNAVAILABLE);
        }
        final VerifiedToken result =
                VerifiedToken.of(token, issuer, token.signerAmong(named), key.kind);
        verified.put(key, result);
        return result;
    }

    /** Starts the fetches of keys that are due. Call it about once a second. */
    public void refresh() {
        allowed.values().forEach(IssuerKeys::refresh);
    }

    /** Adds the metrics. They name no issuer, because anybody can read them. */
    public void collect(final Samples samples) {
        final Map<String, Long> results = new HashMap<>(Map.of("accepted", accepted.sum()));
        refused.forEach((refusal, count) -> results.put(labelOf(refusal), count.sum()));
        samples.addEach(
                "berth_front_jwt_checks_total",
                "Requests for routes with a JWT authorizer, by the result of checking their token",
                "result",
                results);
        for (final IssuerKeys.State state : IssuerKeys.State.values()) {
            samples.add(
                    "berth_front_jwt_issuers",
                    "Allowed issuers, by whether their keys are current, stale or unavailable",
                    allowed.values().stream().filter(keys -> keys.state() == state).count(),
                    "keys",
                    labelOf(state));
        }
    }

    private static String labelOf(final Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
