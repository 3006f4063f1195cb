package io.berth.front.pool;

import io.berth.client.loans.PoolLane;
import io.berth.client.loans.SlotRequest;
import io.berth.front.http.LambdaError;
import io.berth.front.http.PassRecord;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.openai.OpenAiApi;
import io.berth.front.openai.TokenCounter;
import io.berth.routes.Pool;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One request for a pool: whose it is, what it needs, and what it used. Runs on its loop. */
public final class PoolRequest {
    /** A first turn waits only for an idle slot to return from a health check or a front end. */
    private static final long FIRST_WAIT_MS = 50;

    private final ServedPool pool;
    private final Request request;
    private final PoolMeter meter;
    private final PassRecord record = new PassRecord();

    /** Null if the pool has no teams. */
    private final ServedPool.Key key;

    private PoolLane lane;
    private long conversation;
    private boolean waitsForHome = true;

    /** Null unless the responses report tokens. */
    private TokenCounter tokens;

    private Runnable watcher;
    private boolean isEnded;

    /**
     * Finds the request's team, or throws a {@link LambdaError}.
     *
     * @param claim what the route's authorizer names as the team, or null if the route has none.
     */
    public PoolRequest(
            final ServedPool pool,
            final Request request,
            final String function,
            final String claim,
            final PoolMeter meter) {
        this.pool = pool;
        this.request = request;
        this.meter = meter;
        key = pool.admit(request, claim);
        lane = new PoolLane(function, key == null ? "" : key.team(), "");
        record.team = key == null ? null : key.team();
        record.requestBytes = request.body().length;
        request.passed(record);
    }

    /**
     * Finds the request's model and conversation.
     *
     * @return the response if no server is needed for it, or else null.
     */
    public CompletableFuture<Response> prepare(final String path, final boolean hasStickyKey) {
        final Pool settings = pool.settings;
        final Response own =
                settings.isOpenAi() ? OpenAiApi.describe(request, path, settings.models()) : null;
        if (own != null || !settings.isOpenAi()) {
            return CompletableFuture.completedFuture(own);
        }
        return OpenAiApi.read(request, settings.models())
                .thenApply(
                        asked -> {
                            record.model = asked.model();
                            final String model =
                                    OpenAiApi.modelFor(request, asked, settings.models());
                            lane = new PoolLane(lane.function(), lane.team(), model);
                            if (settings.isStickyByPrefix()
                                    && !hasStickyKey
                                    && asked.fields() != null) {
                                conversation = pool.conversations.begin(asked.fields());
                                waitsForHome = asked.fields().isFollowUp();
                            }
                            // The tokens could not be read from a compressed response.
                            request.headers().remove(HttpHeaderNames.ACCEPT_ENCODING);
                            tokens = new TokenCounter();
                            return null;
                        });
    }

    public PoolLane lane() {
        return lane;
    }

    public PassRecord record() {
        return record;
    }

    /** Returns the sticky key of its conversation, or 0. */
    public long conversation() {
        return conversation;
    }

    public long homeWaitNs() {
        final long waitMs = pool.settings.homeWaitMs();
        return waitMs < 0
                ? SlotRequest.NO_HOME_WAIT
                : TimeUnit.MILLISECONDS.toNanos(
                        waitsForHome ? waitMs : Math.min(waitMs, FIRST_WAIT_MS));
    }

    /** Returns whether a worker may send the request, although that knows no teams or models. */
    public boolean mayUseWorker() {
        return key == null && pool.settings.models().size() < 2;
    }

    /** Returns the error if the pool has lost its key or its model meanwhile, or else null. */
    public LambdaError revocation() {
        return pool.recheck(key, lane.model());
    }

    public Response inOwnProtocol(final Response error) {
        return pool.inOwnProtocol(error);
    }

    public boolean readsResponse() {
        return tokens != null;
    }

    public void onContent(final ByteBuf part) {
        tokens.add(part);
    }

    /**
     * Runs this on any thread whenever the pool changes, instead of the former. Null stops that.
     */
    public void watch(final Runnable onChange) {
        if (watcher != null) {
            pool.watchers.remove(watcher);
        }
        watcher = onChange;
        if (watcher != null) {
            pool.watchers.add(watcher);
        }
    }

    /** Counts the request, unless that is done. */
    public void end() {
        watch(null);
        if (!isEnded) {
            isEnded = true;
            pool.conversations.end(conversation);
            record.tokens = tokens == null ? null : tokens.count();
            meter.count(lane, record);
        }
    }
}
