package io.berth.client;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.Rejection;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.agrona.DirectBuffer;

/** A call in progress, which is also the future that its caller holds. */
final class PendingCall extends InvocationFuture implements PayloadSource {
    private static final String DEFAULT_TENANT = "default/";

    private final BerthClient owner;
    final String function;
    private final PayloadSource payload;
    final InvokeOptions options;
    final long startedNs;
    volatile boolean cancelAsked;

    /** Accessed only by the client's thread. */
    long callId;

    /** The neighbours in the client's list of taken calls. */
    PendingCall older;

    PendingCall newer;

    /** The result stream, set before the call is enqueued; null if the result is not streamed. */
    ResultStream stream;

    PendingCall(
            final BerthClient owner,
            final String function,
            final PayloadSource payload,
            final InvokeOptions options) {
        this.owner = owner;
        this.function = function.indexOf('/') < 0 ? DEFAULT_TENANT + function : function;
        this.payload = payload;
        this.options = options;
        startedNs =
                options.intendedStartNs() == InvokeRequest.NOT_SCHEDULED
                        ? System.nanoTime()
                        : options.intendedStartNs();
    }

    void refuse() {
        if (!isDone()) {
            end(EndReason.CLIENT_CLOSED, owner.failure());
        }
    }

    void end(final EndReason reason, final String problem) {
        complete(
                InvocationResult.local(
                        ClientEnd.NOT_RUN, reason, function, new Rejection(), problem));
    }

    @Override
    void refuseClientThread() {
        if (owner.isOwnThread()) {
            throw new IllegalStateException(
                    "a callback on the client's thread cannot wait for a call of "
                            + function
                            + ": chain the calls with thenCompose, or use an Async stage");
        }
    }

    @Override
    public InvocationResult join() {
        spin();
        return super.join();
    }

    @Override
    public InvocationResult get() throws InterruptedException, ExecutionException {
        spin();
        return super.get();
    }

    @Override
    public InvocationResult get(final long timeout, final TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (unit.toNanos(timeout) > BerthClient.SPIN_NS) {
            spin();
        } else if (timeout > 0) {
            beforeWait();
        }
        return super.get(timeout, unit);
    }

    private void spin() {
        beforeWait();
        if (!isDone()) {
            owner.spinFor(this);
        }
    }

    @Override
    public void requestCancel() {
        if (!isDone() && !cancelAsked) {
            cancelAsked = true;
            owner.requestCancel(this);
        }
    }

    @Override
    public boolean cancel(final boolean mayInterruptIfRunning) {
        final boolean cancelled = completeExceptionally(new CancellationException());
        if (cancelled && !cancelAsked) {
            cancelAsked = true;
            owner.requestCancel(this);
        }
        return cancelled || isCancelled();
    }

    @Override
    public DirectBuffer payloadBuffer() {
        return payload.payloadBuffer();
    }

    @Override
    public int payloadOffset() {
        return payload.payloadOffset();
    }

    @Override
    public int payloadLength() {
        return payload.payloadLength();
    }

    @Override
    public int payloadAvailable() {
        return payload.payloadAvailable();
    }

    @Override
    public boolean isAbandoned() {
        return payload.isAbandoned();
    }
}
