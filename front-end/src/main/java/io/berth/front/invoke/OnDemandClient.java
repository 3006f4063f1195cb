package io.berth.front.invoke;

import io.berth.client.BerthClient;
import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import io.berth.front.http.LambdaError;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A client that connects for its first call and is closed when it is no longer used, because the
 * sessions of a cluster are few. Safe from any thread.
 */
public final class OnDemandClient implements Invoker, AutoCloseable {
    /** The client is closed after this many calls of {@link #closeIfIdle} without a use. */
    static final int IDLE_CHECKS = 60;

    /** To connect takes too long for a thread that serves connections. */
    private static final Executor OWN_THREAD =
            task -> new DefaultThreadFactory("berth-front-connect", true).newThread(task).start();

    private final Supplier<BerthClient> connector;
    private CompletableFuture<BerthClient> client;
    private int openCalls;
    private int idleChecks;
    private boolean isClosed;

    public OnDemandClient(final Supplier<BerthClient> connector) {
        this.connector = connector;
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        return acquire().thenCompose(invoker -> invoker.invoke(call));
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        return acquire().thenCompose(invoker -> invoker.stream(call));
    }

    private synchronized CompletableFuture<Invoker> acquire() {
        if (isClosed) {
            throw LambdaError.service("The function has not run: the front end is stopping.");
        }
        if (client == null
                || client.isCompletedExceptionally()
                || client.isDone() && client.join().isClosed()) {
            client = CompletableFuture.supplyAsync(connector, OWN_THREAD);
        }
        openCalls++;
        idleChecks = 0;
        return client.handle(this::counted);
    }

    private Invoker counted(final BerthClient connected, final Throwable failure) {
        if (failure != null) {
            release();
            throw LambdaError.service(
                    "The function has not run: the front end could not open a second client: "
                            + failure.getMessage());
        }
        return new CountingInvoker(Invoker.of(connected), this::release);
    }

    private synchronized void release() {
        openCalls--;
    }

    /** Call it every second. It may block. */
    public void closeIfIdle() {
        close(detachIfIdle());
    }

    private synchronized CompletableFuture<BerthClient> detachIfIdle() {
        return client != null && openCalls == 0 && ++idleChecks >= IDLE_CHECKS ? detach() : null;
    }

    private synchronized CompletableFuture<BerthClient> detach() {
        final CompletableFuture<BerthClient> detached = client;
        client = null;
        return detached;
    }

    /** Ends every open call. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        close(detach());
    }

    /** The caller must not hold the lock, which the client's thread needs to end its calls. */
    private static void close(final CompletableFuture<BerthClient> detached) {
        final BerthClient connected =
                detached == null ? null : detached.exceptionally(failure -> null).join();
        if (connected != null) {
            connected.close();
        }
    }
}
