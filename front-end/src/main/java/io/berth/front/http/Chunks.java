package io.berth.front.http;

import java.util.concurrent.CompletableFuture;

/** A body that is sent as it comes. A chunk is asked for when the one before it has left. */
public interface Chunks {
    /**
     * Must not block.
     *
     * @return completes with null at the end. A failure cuts the connection, so that the peer does
     *     not take the body for whole.
     */
    CompletableFuture<byte[]> next();

    /** The peer has gone, and nothing more is asked for. */
    void abandon();
}
