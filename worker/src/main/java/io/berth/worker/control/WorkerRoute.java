package io.berth.worker.control;

import java.util.concurrent.CompletableFuture;

/** Answers one kind of question of nodes. The same question may come twice. */
@FunctionalInterface
public interface WorkerRoute {
    /**
     * Called on the one thread of the service, so it must not block.
     *
     * @param question at most 16 KiB.
     * @return completed from any thread, after any time; cancelled when the node hangs up. Its
     *     bytes are not copied. Of a failure, the node is told the message.
     */
    CompletableFuture<byte[]> answer(byte[] question);
}
