package io.berth.invoker;

import io.berth.client.BerthClient;
import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Failure;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A client that connects on its first call and disconnects when idle, because a cluster has a
 * limited number of sessions. Thread-safe.
 */
public final class OnDemandClient implements Invoker, AutoCloseable {
    /** The number of consecutive idle {@link #closeIfIdle} calls after which the client closes. */
    public static final int IDLE_CHECKS = 60;

    /** Connects on a new thread, because connecting is too slow for an event loop. */
    private static final Executor OWN_THREAD =
            task -> BackgroundThread.daemons("berth-connect").newThread(task).start();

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
            throw new Failure(
                    Failure.Kind.UNAVAILABLE, "The function has not run: its caller is stopping.");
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
            throw new Failure(
                    Failure.Kind.UNAVAILABLE,
                    "The function has not run: a client of the cluster could not be opened: "
                            + failure.getMessage());
        }
        return new CountingInvoker(Invoker.of(connected), this::release);
    }

    private synchronized void release() {
        openCalls--;
    }

    /**
     * Closes the client once it has been idle long enough. Call this every second; it may block.
     */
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

    /** Closes the client, which terminates all open calls. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        close(detach());
    }

    /** The caller must not hold this object's lock: the client's thread needs it to end calls. */
    private static void close(final CompletableFuture<BerthClient> detached) {
        final BerthClient connected =
                detached == null ? null : detached.exceptionally(failure -> null).join();
        if (connected != null) {
            connected.close();
        }
    }
}
