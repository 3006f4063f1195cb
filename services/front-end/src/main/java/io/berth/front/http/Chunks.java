package io.berth.front.http;

import java.util.concurrent.CompletableFuture;

/** A streamed response body. Each chunk is requested after the previous one has been sent. */
public interface Chunks {
    /**
     * Requests the next chunk without blocking.
     *
     * @return a future that completes with null at the end of the body. A failure aborts the
     *     connection, so that the client does not mistake a truncated body for a complete one.
     */
    CompletableFuture<byte[]> next();

    /** Signals that no more chunks will be requested, usually because the client disconnected. */
    void abandon();
}
