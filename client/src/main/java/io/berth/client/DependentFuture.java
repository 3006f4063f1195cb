package io.berth.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A stage that is chained to a call. Like the call, it refuses to block the client's thread. */
final class DependentFuture<T> extends CompletableFuture<T> {
    private final InvocationFuture call;

    DependentFuture(final InvocationFuture call) {
        this.call = call;
    }

    @Override
    public T join() {
        beforeWait();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        beforeWait();
        return super.get();
    }

    @Override
    public T get(final long timeout, final TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (timeout > 0) {
            beforeWait();
        }
        return super.get(timeout, unit);
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new DependentFuture<>(call);
    }

    private void beforeWait() {
        if (!isDone()) {
            call.refuseClientThread();
        }
    }
}
