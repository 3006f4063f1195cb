package io.berth.client;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.InvokeRequest;
import io.berth.config.JdkAccess;
import io.berth.transport.AdaptiveSpin;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.collections.Object2IntHashMap;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Calls functions from any thread. One thread of its own does the work, down to the sockets;
 * callers hand over to it through a lock-free queue. Every future completes normally with an {@link
 * InvocationResult}, exactly once; cancelling a future cancels the call, {@link
 * InvocationFuture#requestCancel} does so and waits for how it ended. Callbacks chained to a future
 * run on the client's thread and must be short.
 */
public final class BerthClient implements AutoCloseable {
    private static final int QUEUE_CAPACITY = 64 * 1024;

    /**
     * Calls taken between two turns of the client. What is more than it can serve must reach it,
     * too, to be refused in time: in the queue nobody looks at its deadline.
     */
    private static final int DRAIN_LIMIT = 4_096;

    /** As {@link InvokeClient#function} says where there is no room for another name. */
    private static final int UNKNOWN = -1;

    /** A booked call of a quick function nearby is over within this. */
    private static final long SPIN_NS = 150_000;

    private static final byte[] NOTHING = new byte[0];
    private static final int MAX_PAYLOAD = ClientProtocol.MAX_PAYLOAD_LENGTH;

    private final ManyToOneConcurrentArrayQueue<PendingCall> handOver =
            new ManyToOneConcurrentArrayQueue<>(QUEUE_CAPACITY);
    private final AtomicInteger entering = new AtomicInteger();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AdaptiveSpin spin = new AdaptiveSpin(SPIN_NS);
    private final InvokeRequest request = new InvokeRequest();
    private final Object2IntHashMap<String> handles = new Object2IntHashMap<>(UNKNOWN);
    private final Consumer<PendingCall> taker = this::take;
    private final ErrorHandler errorHandler;
    private final InvokeClient client;
    private final Thread thread;
    private volatile boolean closing;
    private volatile boolean ready;

    private BerthClient(final InvokeClientContext context) {
        errorHandler = context.errorHandler();
        client = InvokeClient.connect(context.clone().runsDriver(true).listener(new Listener()));
        thread = new Thread(this::run, "berth-client");
        thread.setDaemon(true);
    }

    /** Connects with the defaults. @param ingressEndpoints {@code 0=host:port,1=host:port,…}. */
    public static BerthClient connect(final String ingressEndpoints) {
        return connect(new InvokeClientContext().ingressEndpoints(ingressEndpoints));
    }

    /**
     * Starts connecting; calls wait within their deadlines until it is. @param context its listener
     * is not used.
     */
    public static BerthClient connect(final InvokeClientContext context) {
        JdkAccess.require();
        final BerthClient berth = new BerthClient(context);
        berth.thread.start();
        return berth;
    }

    /** Calls {@code tenant/function} with the defaults. */
    public InvocationFuture invoke(final String function, final byte[] payload) {
        return invoke(function, payload, InvokeOptions.defaults());
    }

    /**
     * Calls a function.
     *
     * @param function {@code tenant/function}.
     * @param payload at most 65,536 bytes; must not change until the future is complete.
     */
    public InvocationFuture invoke(
            final String function, final byte[] payload, final InvokeOptions options) {
        final int slash = function.indexOf('/');
        if (slash < 1 || slash == function.length() - 1) {
            throw new IllegalArgumentException(
                    "function must be <tenant>/<function>, not '" + function + "'");
        }
        if (payload.length > MAX_PAYLOAD) {
            return refused(function, options, EndReason.PAYLOAD_TOO_LARGE);
        }
        final PendingCall call = new PendingCall(this, function, payload, options);
        entering.incrementAndGet();
        try {
            if (closing) {
                call.end(EndReason.CLIENT_CLOSED);
            } else if (handOver.offer(call)) {
                client.wake();
            } else {
                call.end(EndReason.CLIENT_QUEUE_FULL);
            }
        } finally {
            entering.decrementAndGet();
        }
        return call;
    }

    /**
     * @return whether the balancer has answered on the current session.
     */
    public boolean isReady() {
        return ready;
    }

    /**
     * Completes every open future as far as its end is known, says goodbye, and frees everything.
     */
    @Override
    public void close() {
        closing = true;
        client.wake();
        if (Thread.currentThread() == thread) {
            return;
        }
        boolean interrupted = false;
        while (true) {
            try {
                ended.await();
                break;
            } catch (final InterruptedException ignored) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!closing && !client.isClosed()) {
                int work = handOver.drain(taker, DRAIN_LIMIT);
                clearInterrupt();
                work += client.doWork();
                ready = client.isReady();
                client.idle(work, Long.MAX_VALUE);
            }
        } catch (final RuntimeException ex) {
            errorHandler.onError(ex);
        } finally {
            closing = true;
            ready = false;
            try {
                client.close();
            } finally {
                refuseLate();
                ended.countDown();
            }
        }
    }

    /** A callback may have interrupted its thread: to send then would close the sockets. */
    private static void clearInterrupt() {
        Thread.interrupted();
    }

    /** Whoever saw the client open has its call in the queue once it has left. */
    private void refuseLate() {
        while (entering.get() > 0 || !handOver.isEmpty()) {
            final PendingCall call = handOver.poll();
            if (call != null) {
                call.refuse();
            }
            Thread.onSpinWait();
        }
    }

    private void take(final PendingCall call) {
        if (call.cancelAsked) {
            if (call.callId > 0) {
                client.cancel(call.callId);
            } else {
                call.end(EndReason.CANCELLED); // nothing has left this process
            }
            return;
        }
        try {
            call.options.applyTo(request.reset());
            request.functionHandle(handleOf(call.function)).intendedStartNs(call.startedNs);
            final long callId = client.invoke(request, call);
            call.callId = callId;
        } catch (final IllegalArgumentException ex) {
            call.end(EndReason.INVALID_ARGUMENT);
        }
    }

    /** Names are taken apart once. */
    private int handleOf(final String function) {
        int handle = handles.getValue(function);
        if (handle == UNKNOWN) {
            final int slash = function.indexOf('/');
            handle = client.function(function.substring(0, slash), function.substring(slash + 1));
            if (handle != UNKNOWN) {
                handles.put(function, handle);
            }
        }
        return handle;
    }

    private void requestCancel(final PendingCall call) {
        entering.incrementAndGet();
        try {
            if (!closing) {
                // A full queue loses the cancel: the call then ends by its deadline, which holds in
                // any case.
                handOver.offer(call);
                client.wake();
            }
        } finally {
            entering.decrementAndGet();
        }
    }

    private PendingCall refused(
            final String function, final InvokeOptions options, final EndReason reason) {
        final PendingCall call = new PendingCall(this, function, NOTHING, options);
        call.end(reason);
        return call;
    }

    private static final class Listener implements CallListener {
        @Override
        public void onCallEnded(final CallOutcome outcome) {
            final PendingCall call = (PendingCall) outcome.attachment();
            call.invocationId(outcome.invocationId());
            call.complete(InvocationResult.of(outcome, call.function));
            clearInterrupt();
        }

        @Override
        public void onInvocationKnown(
                final long callId, final PayloadSource attachment, final long invocationId) {
            ((PendingCall) attachment).invocationId(invocationId);
        }
    }

    /** A call on its way through the client; the future that its caller holds. */
    private static final class PendingCall extends InvocationFuture implements PayloadSource {
        private final BerthClient owner;
        private final String function;
        private final UnsafeBuffer payload;
        private final InvokeOptions options;
        private final long startedNs;
        private volatile boolean cancelAsked;

        /** Only the client's thread touches it. */
        private long callId;

        PendingCall(
                final BerthClient owner,
                final String function,
                final byte[] payload,
                final InvokeOptions options) {
            this.owner = owner;
            this.function = function;
            this.payload = new UnsafeBuffer(payload);
            this.options = options;
            startedNs =
                    options.intendedStartNs() == InvokeRequest.NOT_SCHEDULED
                            ? System.nanoTime()
                            : options.intendedStartNs();
        }

        void refuse() {
            if (!isDone()) {
                end(EndReason.CLIENT_CLOSED);
            }
        }

        void end(final EndReason reason) {
            complete(InvocationResult.notRun(function, reason));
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
            if (unit.toNanos(timeout) > SPIN_NS) {
                spin();
            }
            return super.get(timeout, unit);
        }

        private void spin() {
            if (!isDone()) {
                owner.spin.until(this::isDone);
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
            return payload;
        }

        @Override
        public int payloadOffset() {
            return 0;
        }

        @Override
        public int payloadLength() {
            return payload.capacity();
        }
    }
}
