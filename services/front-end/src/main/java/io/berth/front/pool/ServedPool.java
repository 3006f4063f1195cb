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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/** One version of a pool's settings, prepared for serving. Thread-safe. */
public final class ServedPool {
    private static final String BEARER = "Bearer ";

    final Pool settings;
    final Conversations conversations;

    /** What each waiting request of any version does when the pool changes. */
    final Set<Runnable> watchers;

    private final AtomicReference<ServedPool> newest;

    /** The team of each key, by its digest. */
    private final Map<String, String> teams = new HashMap<>();

    /** A team, and the digest of its key. That is null if an authorizer has named the team. */
    record Key(String team, String digest) {}

    /** Replaces the former version, which is null for a new pool. */
    public ServedPool(final Pool settings, final ServedPool former) {
        this.settings = settings;
        watchers = former == null ? ConcurrentHashMap.newKeySet() : former.watchers;
        conversations = former == null ? new Conversations() : former.conversations;
        newest = former == null ? new AtomicReference<>() : former.newest;
        settings.keys().forEach((team, digests) -> digests.forEach(one -> teams.put(one, team)));
        newest.set(this);
        watchers.forEach(Runnable::run);
    }

    public boolean isAwaited() {
        return !watchers.isEmpty();
    }

    /** Returns the error if a newer version has dropped the key or the model, or else null. */
    LambdaError recheck(final Key key, final String model) {
        final ServedPool now = newest.get();
        if (key != null && key.digest != null && !key.team.equals(now.teams.get(key.digest))) {
            return unknownKey();
        }
        final List<String> models = now.settings.models();
        return settings.models().contains(model) && !models.isEmpty() && !models.contains(model)
                ? OpenAiApi.unknownModel(model, models)
                : null;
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
            return new Key(claim, null);
        }
        if (!header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            throw refusal(
                    401,
                    "The request needs a team's key in the header 'Authorization: Bearer KEY'");
        }
        final String secret = header.substring(BEARER.length()).strip();
        final String digest = Sha256.of(secret.getBytes(ISO_8859_1));
        if (!teams.containsKey(digest)) {
            throw unknownKey();
        }
        // Some clients also send the key as api-key or x-api-key.
        request.headers().entries().stream()
                .filter(
                        one ->
                                one.getValue().equals(secret)
                                        && one.getKey().toLowerCase(Locale.ROOT).endsWith("key"))
                .forEach(one -> request.headers().remove(one.getKey()));
        return new Key(teams.get(digest), digest);
    }

    private static LambdaError unknownKey() {
        return refusal(401, "The key belongs to no team of this pool, or has been revoked");
    }

    private static LambdaError refusal(final int status, final String message) {
        final Response response = Response.json(status, Map.of("message", message));
        return new LambdaError(status, "PoolError", message)
                .sentAs(
                        status == 401
                                ? response.header(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer")
                                : response);
    }
}
