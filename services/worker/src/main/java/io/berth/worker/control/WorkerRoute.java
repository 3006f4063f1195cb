package io.berth.worker.control;

import java.util.concurrent.CompletableFuture;

/** Handles one kind of query from the nodes. A query may arrive twice. */
@FunctionalInterface
public interface WorkerRoute {
    /**
     * Handles a query while all other queries wait, so it must not block.
     *
     * @param question at most 16 KiB.
     * @return the response, whose bytes are not copied. Any thread may complete it at any time; it
     *     is cancelled if the node disconnects. On failure the node receives the exception's
     *     message.
     */
    CompletableFuture<byte[]> answer(byte[] question);
}
