package io.berth.front.proxy;

import io.berth.client.loans.PoolLane;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.Rejection;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.pool.PoolRequest;

/**
 * A request for a function's servers, and what becomes of it. Its methods run on the request's
 * loop.
 */
public interface PassedCall {
    /** Returns the request, whose headers are the end-to-end ones that the server gets. */
    Request request();

    PoolLane lane();

    /** Returns null unless the function is a pool with settings for front ends. */
    PoolRequest pooled();

    /** Returns the path and the query that the server gets. */
    String target();

    /** Returns the hash of the sticky key, or 0. */
    long keyHash();

    /** Returns whether the caller has asked for a WebSocket. */
    boolean isUpgrade();

    /** Returns whether the caller has said that it reads trailers. */
    boolean readsTrailers();

    /** Has a worker send the request. Exactly one of this and the next two methods is called. */
    void passToWorker();

    void refuse(EndReason reason, Rejection details);

    void respond(Response response);

    /** Tells that a server is getting the request, so that {@link #onServed} will follow. */
    void onSent(long askedNs, long sentNs);

    /**
     * Tells that a server is done with the request.
     *
     * @param failure why the caller has not got its whole response, or null.
     */
    void onServed(long sentNs, long endedNs, String failure);
}
