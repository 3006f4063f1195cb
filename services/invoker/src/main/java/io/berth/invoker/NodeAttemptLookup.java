package io.berth.invoker;

import io.berth.concurrent.TenantPool;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.repeat.AttemptQuery;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends queries through a node, and switches to another node only when that one fails. */
public final class NodeAttemptLookup implements AttemptLookup {
    private static final int THREADS = 16;
    private static final int LIMIT_MS = 6_000;
    private static final int MAX_WAITING = 1 << 16;

    private final AnyNode nodes;
    private final TenantPool threads = new TenantPool("berth-front-look", THREADS, MAX_WAITING);

    public NodeAttemptLookup(final AnyNode nodes) {
        this.nodes = nodes;
    }

    @Override
    public CompletableFuture<Answer> look(final Question question, final long afterMs) {
        // A query that times out while it waits for a thread is never sent.
        return CompletableFuture.supplyAsync(
                        () -> ask(question),
                        CompletableFuture.delayedExecutor(
                                afterMs, TimeUnit.MILLISECONDS, threads.of(question.tenant())))
                .completeOnTimeout(Answer.NONE, afterMs + 2 * LIMIT_MS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> Answer.NONE);
    }

    private Answer ask(final Question question) {
        final String request =
                ControlChannel.request(
                        AttemptQuery.PATH,
                        "tenant",
                        question.tenant(),
                        "request",
                        question.request(),
                        "attempt",
                        question.attempt(),
                        "reach",
                        question.reachMs(),
                        "worker",
                        question.workerId());
        try {
            return nodes.ask(request, null, LIMIT_MS, Answer::read);
        } catch (final IOException silent) {
            return Answer.NONE;
        }
    }
}
