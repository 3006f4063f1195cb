package io.berth.front.pool;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.openai.Conversations;
import io.berth.front.openai.OpenAiApi;
import io.berth.routes.Pool;
import io.berth.storage.Sha256;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** One version of a pool's settings, prepared for serving. Thread-safe. */
public final class ServedPool {
    private static final String BEARER = "Bearer ";

    final Pool settings;
    final Conversations conversations;

    /** The open requests of all versions. */
    final AtomicInteger open;

    /** By digest. A key is the same object in all versions that have it. */
    private final Map<String, Key> keys = new HashMap<>();

    /** A team's key, or an authorizer's word for a team. */
    static final class Key {
        final String team;
        volatile boolean isRevoked;

        Key(final String team) {
            this.team = team;
        }
    }

    /** Revokes the keys that only the former version has. That is null for a new pool. */
    public ServedPool(final Pool settings, final ServedPool former) {
        this.settings = settings;
        open = former == null ? new AtomicInteger() : former.open;
        conversations = former == null ? new Conversations() : former.conversations;
        settings.keys()
                .forEach(
                        (team, digests) -> {
                            for (final String digest : digests) {
                                final Key known = former == null ? null : former.keys.get(digest);
                                keys.put(
                                        digest,
                                        known != null && known.team.equals(team)
                                                ? known
                                                : new Key(team));
                            }
                        });
        if (former != null) {
            former.keys.forEach((digest, key) -> key.isRevoked = keys.get(digest) != key);
        }
    }

    /** Returns whether a request may be waiting whose key could be revoked. */
    public boolean hasKeysInUse() {
        return !keys.isEmpty() && open.get() > 0;
    }

    public Pool settings() {
        return settings;
    }

    /** Returns an error of the front end as the pool's clients expect it. */
    public Response inOwnProtocol(final Response error) {
        return settings.isOpenAi() ? OpenAiApi.translate(error) : error;
    }

    /**
     * Returns the request's key and takes it out of the headers, or throws. It is null if the pool
     * has no teams.
     *
     * @param claim what the route's authorizer names as the team, or null if the route has none.
     */
    Key admit(final Request request, final String claim) {
        if (settings.keys().isEmpty()) {
            return null;
        }
        final String header = request.headers().get(HttpHeaderNames.AUTHORIZATION, "");
        request.headers().remove(HttpHeaderNames.AUTHORIZATION);
        if (claim != null) {
            if (!settings.keys().containsKey(claim)) {
                throw refusal(
                        403,
                        "The claim '"
                                + settings.teamClaim()
                                + "' of the authorizer's result names no team of this pool");
            }
            return new Key(claim);
        }
        if (!header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            throw refusal(
                    401,
                    "The request needs a team's key in the header 'Authorization: Bearer KEY'");
        }
        final String secret = header.substring(BEARER.length()).strip();
        final Key key = keys.get(Sha256.of(secret.getBytes(ISO_8859_1)));
        if (key == null) {
            throw unknownKey();
        }
        // Some clients also send the key as api-key or x-api-key.
        request.headers().entries().stream()
                .filter(
                        one ->
                                one.getValue().equals(secret)
                                        && one.getKey().toLowerCase(Locale.ROOT).endsWith("key"))
                .forEach(one -> request.headers().remove(one.getKey()));
        return key;
    }

    static LambdaError unknownKey() {
        return refusal(401, "The key belongs to no team of this pool, or has been revoked");
    }

    static LambdaError refusal(final int status, final String message) {
        final Response response = Response.json(status, Map.of("message", message));
        return new LambdaError(status, "PoolError", message)
                .sentAs(
                        status == 401
                                ? response.header(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer")
                                : response);
    }
}
