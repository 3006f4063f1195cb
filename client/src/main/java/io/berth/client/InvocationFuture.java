package io.berth.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A call in progress. The future completes normally with the outcome, exactly once. Only {@link
 * #cancel} completes it exceptionally, with a {@link java.util.concurrent.CancellationException}.
 * All methods are thread-safe.
 *
 * <p>Callbacks run on the client's thread, which cannot wait for a call that it must finish itself.
 * There, {@code join} and {@code get} of an open call, or of a stage chained to one, throw an
 * {@link IllegalStateException}.
 */
public abstract class InvocationFuture extends CompletableFuture<InvocationResult> {
    private volatile long invocationId;

    InvocationFuture() {}

    static InvocationFuture of(final InvocationResult end) {
        final InvocationFuture ended =
                new InvocationFuture() {
                    @Override
                    public void requestCancel() {
                        // the call has already finished
                    }

                    @Override
                    public boolean cancel(final boolean mayInterruptIfRunning) {
                        return false;
                    }
                };
        ended.invocationId(end.invocationId());
        ended.complete(end);
        return ended;
    }

    /**
     * Returns the id for {@link AdminClient#describeInvocation} and {@link
     * AdminClient#cancelInvocation}, or 0 if it is not known yet. A retry gets a new id.
     */
    public final long invocationId() {
        return invocationId;
    }

    final void invocationId(final long id) {
        invocationId = id;
    }

    /**
     * Cancels the call and lets the future report the outcome: NOT_RUN(CANCELLED) if it had not
     * started, RAN(CANCELLED) if the worker stopped it, or its normal outcome if it finished first.
     * Calling this again has no effect.
     */
    public abstract void requestCancel();

    /**
     * Cancels the call and completes the future immediately, without reporting the outcome.
     *
     * @param mayInterruptIfRunning ignored: a running call is always interrupted.
     */
    @Override
    public abstract boolean cancel(boolean mayInterruptIfRunning);

    @Override
    public final <U> CompletableFuture<U> newIncompleteFuture() {
        return new DependentFuture<>(this);
    }

    /** Throws if the call is open and only the current thread could finish it. */
    final void beforeWait() {
        if (!isDone()) {
            refuseClientThread();
        }
    }

    /** Throws on the client's thread. */
    void refuseClientThread() {}

    /**
     * A stage that is chained to a call. Like the call, it refuses to block the client's thread.
     */
    private static final class DependentFuture<T> extends CompletableFuture<T> {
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
}
