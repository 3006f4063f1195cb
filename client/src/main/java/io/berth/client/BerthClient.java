package io.berth.client;

import io.berth.client.loans.Borrowing;
import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.LeaderContact;
import io.berth.client.protocol.Rejection;
import io.berth.config.JdkAccess;
import io.berth.transport.AdaptiveSpin;
import io.berth.transport.DutyCycle;
import io.berth.wire.PayloadLimits;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.collections.Object2IntHashMap;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

/**
 * A thread-safe client for invoking functions. One background thread does all the work, including
 * I/O, and receives calls through a lock-free queue. Every future completes normally with an {@link
 * InvocationResult}, exactly once. Cancelling a future cancels the call; {@link
 * InvocationFuture#requestCancel} also cancels it but still reports the outcome. Callbacks chained
 * to a future run on the client's thread. They must be short, and {@linkplain InvocationFuture
 * cannot wait for another call}.
 */
public final class BerthClient implements FunctionCaller, AutoCloseable {
    private static final int QUEUE_CAPACITY = 64 * 1024;

    /**
     * The maximum number of calls taken from the queue in one duty cycle. It is high because excess
     * calls must be rejected in time, and deadlines are not checked inside the queue.
     */
    private static final int DRAIN_LIMIT = 4_096;

    /** The handle that {@link InvokeClient#function} returns when its name table is full. */
    private static final int UNKNOWN = -1;

    /** How long to spin before blocking: enough for a booked call of a fast, nearby function. */
    static final long SPIN_NS = 150_000;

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
    private final DutyCycle cycle;
    private final Borrowing borrowing;
    private final boolean isLocal;
    private final Thread thread;

    /** The newest of the calls that the protocol has taken and not finished. */
    private PendingCall newest;

    private volatile boolean closing;
    private volatile boolean ready;
    private volatile boolean isLeaderSilent;
    private volatile long sessions;

    private BerthClient(final InvokeClientContext context) {
        errorHandler = context.errorHandler();
        isLocal = context.localWorker() != null;
        client = InvokeClient.connect(context.clone().runsDriver(true).listener(new Listener()));
        cycle = client.dutyCycle();
        borrowing = new Borrowing(cycle::wake);
        client.attach(borrowing);
        thread = new Thread(this::run, "berth-client");
        thread.setDaemon(true);
    }

    /** Connects with default settings to {@code 0=host:port,1=host:port,…}. */
    public static BerthClient connect(final String ingressEndpoints) {
        return connect(new InvokeClientContext().ingressEndpoints(ingressEndpoints));
    }

    /**
     * Starts connecting. Calls wait for the connection until their deadlines. The context's
     * listener is not used.
     */
    public static BerthClient connect(final InvokeClientContext context) {
        JdkAccess.require();
        final BerthClient berth = new BerthClient(context);
        berth.thread.start();
        return berth;
    }

    /** Calls a function with the default options. */
    @Override
    public InvocationFuture invoke(final String function, final byte[] payload) {
        return invoke(function, payload, InvokeOptions.defaults());
    }

    /**
     * Calls a function.
     *
     * @param function {@code tenant/function}, or only the name if the tenant is {@code default}.
     * @param payload at most 6,291,556 bytes, or the cluster's limit if that is lower. It must not
     *     change until the future is complete.
     */
    @Override
    public InvocationFuture invoke(
            final String function, final byte[] payload, final InvokeOptions options) {
        return invoke(function, PayloadSource.of(payload), options);
    }

    /**
     * Calls a function with a payload from a file, a stream or a buffer: see {@link
     * PayloadSource#of(java.nio.file.Path)}.
     */
    public InvocationFuture invoke(
            final String function, final PayloadSource payload, final InvokeOptions options) {
        return start(new PendingCall(this, function, payload, options), payload.payloadLength());
    }

    /**
     * Calls a function and sends the payload while this thread reads it from the stream. Returns
     * when the payload has been read or the call has finished.
     *
     * @param length the number of bytes to read.
     * @throws IOException if the stream fails or is too short; the call then does not run.
     */
    public InvocationFuture invoke(
            final String function,
            final InputStream in,
            final long length,
            final InvokeOptions options)
            throws IOException {
        if (length < 0) {
            throw new IllegalArgumentException("length must be 0 or more, not " + length);
        }
        final ArrayPayload payload =
                new ArrayPayload(length > MAX_PAYLOAD ? NOTHING : new byte[(int) length], 0);
        while (length <= PayloadLimits.INLINE && !payload.isFull()) {
            payload.readFrom(in);
        }
        final PendingCall call = start(new PendingCall(this, function, payload, options), length);
        try {
            while (!payload.isFull() && !call.isDone()) {
                payload.readFrom(in);
                cycle.wake();
            }
        } finally {
            if (!payload.isFull()) {
                call.requestCancel();
            }
        }
        return call;
    }

    /** Calls a function and streams its result, up to 200 MiB. The deadline covers all of it. */
    public ResultStream stream(
            final String function, final byte[] payload, final InvokeOptions options) {
        return stream(function, PayloadSource.of(payload), options);
    }

    /** Calls a function with a payload from a file, stream or buffer, and streams its result. */
    public ResultStream stream(
            final String function, final PayloadSource payload, final InvokeOptions options) {
        final PendingCall call = new PendingCall(this, function, payload, options);
        call.stream = new ResultStream(call, cycle::wake);
        return start(call, payload.payloadLength()).stream;
    }

    private PendingCall start(final PendingCall call, final long length) {
        final String function = call.function;
        final int slash = function.indexOf('/');
        if (slash < 1 || slash == function.length() - 1) {
            throw new IllegalArgumentException(
                    "function must be <function> or <tenant>/<function>, not '" + function + "'");
        }
        if (length > MAX_PAYLOAD) {
            final Rejection rejection = new Rejection().tooLarge(length, MAX_PAYLOAD);
            call.complete(
                    InvocationResult.local(
                            ClientEnd.NOT_RUN, rejection.reason(), function, rejection, ""));
            return call;
        }
        entering.incrementAndGet();
        try {
            if (closing) {
                call.refuse();
            } else if (handOver.offer(call)) {
                cycle.wake();
            } else {
                call.end(
                        EndReason.CLIENT_QUEUE_FULL,
                        "the client's thread is " + QUEUE_CAPACITY + " calls behind");
            }
        } finally {
            entering.decrementAndGet();
        }
        return call;
    }

    /** Whether the cluster has accepted this client on the current session. */
    public boolean isReady() {
        return ready;
    }

    /** Whether the client is ready, and no response is overdue by the silence limit. */
    public boolean isAnswered() {
        return ready && !isLeaderSilent;
    }

    /** Returns the number of sessions that this client has opened with the cluster. */
    public long sessions() {
        return sessions;
    }

    /**
     * Returns the last contact with a leader, which only a client with standing bookings tracks.
     */
    public LeaderContact leaderContact() {
        return client.leaderContact();
    }

    /** Whether a leader that this client cannot reach has ended its standing bookings. */
    public boolean isCutOff() {
        return client.isCutOff();
    }

    /** Returns the number of calls so far, which may be slightly out of date. */
    public long submittedCalls() {
        return client.counters().calls();
    }

    /** Whether the client was closed, or has failed and reported that to the error handler. */
    public boolean isClosed() {
        return closing;
    }

    /** Completes all open futures as NOT_RUN or UNKNOWN, disconnects and frees all resources. */
    @Override
    public void close() {
        closing = true;
        cycle.wake();
        if (isOwnThread()) {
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

    /**
     * Returns the client's duty cycle, so that the event loops of Berth's front end can borrow it.
     * This method is internal, and may change in any release.
     */
    public DutyCycle dutyCycle() {
        return cycle;
    }

    /**
     * Returns the slots of servers that Berth's front end borrows through this client. This method
     * is internal, and may change in any release.
     */
    public Borrowing borrowing() {
        return borrowing;
    }

    private void run() {
        try {
            cycle.run(new Turns());
        } catch (final RuntimeException | Error ex) {
            client.onFailure(ex.toString().lines().findFirst().orElse(""));
            closing = true;
            errorHandler.onError(ex);
        } finally {
            closing = true;
            ready = false;
            try {
                client.close();
            } finally {
                abandonTaken();
                refuseLate();
                ended.countDown();
            }
        }
    }

    /** Completes the calls that a protocol which failed in the middle of a step has lost. */
    private void abandonTaken() {
        while (newest != null) {
            final PendingCall call = newest;
            unlist(call);
            call.complete(
                    InvocationResult.local(
                            ClientEnd.UNKNOWN,
                            EndReason.CLIENT_CLOSED,
                            call.function,
                            new Rejection(),
                            client.failure()));
        }
    }

    private void list(final PendingCall call) {
        call.older = newest;
        if (newest != null) {
            newest.newer = call;
        }
        newest = call;
    }

    private void unlist(final PendingCall call) {
        if (call.older != null) {
            call.older.newer = call.newer;
        }
        if (call.newer != null) {
            call.newer.older = call.older;
        } else if (newest == call) {
            newest = call.older;
        }
        call.older = null;
        call.newer = null;
    }

    String failure() {
        return client.failure();
    }

    void spinFor(final PendingCall call) {
        spin.until(call::isDone);
    }

    boolean isOwnThread() {
        return Thread.currentThread() == thread || cycle.isInTurn();
    }

    /** Clears an interrupt left by a callback, which would close the sockets on the next send. */
    private static void clearInterrupt() {
        Thread.interrupted();
    }

    /** Rejects the calls of threads that saw the client open, waiting until they are enqueued. */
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
                call.end(EndReason.CANCELLED, ""); // no request has been sent yet
            }
            return;
        }
        list(call);
        try {
            call.options.applyTo(request.reset().wantsStream(call.stream != null));
            request.functionHandle(handleOf(call.function)).intendedStartNs(call.startedNs);
            final long callId = client.invoke(request, call);
            call.callId = callId;
        } catch (final IllegalArgumentException ex) {
            unlist(call);
            call.end(EndReason.INVALID_ARGUMENT, String.valueOf(ex.getMessage()));
        }
    }

    /** Returns the handle of {@code tenant/function}, cached so that each name is parsed once. */
    private int handleOf(final String function) {
        int handle = handles.getValue(function);
        if (handle == UNKNOWN) {
            final int slash = function.indexOf('/');
            final String tenant = function.substring(0, slash);
            final String name = function.substring(slash + 1);
            handle = client.function(tenant, name);
            if (handle == UNKNOWN) {
                handle = client.replaceFunction(tenant, name);
                handles.values().remove(handle);
            }
            if (handle != UNKNOWN) {
                handles.put(function, handle);
            }
        }
        return handle;
    }

    void requestCancel(final PendingCall call) {
        entering.incrementAndGet();
        try {
            if (!closing) {
                // If the queue is full the cancellation is lost, and the call still finishes by its
                // deadline.
                handOver.offer(call);
                cycle.wake();
            }
        } finally {
            entering.decrementAndGet();
        }
    }

    private final class Turns implements DutyCycle.Duty {
        @Override
        public int doWork() {
            final int taken = handOver.drain(taker, DRAIN_LIMIT);
            clearInterrupt();
            // A call to the worker in this process leaves nothing for a further turn.
            final int work = client.doWork() + (isLocal && taken < DRAIN_LIMIT ? 0 : taken);
            ready = client.isReady();
            if (isLeaderSilent != client.isLeaderSilent()) {
                isLeaderSilent = !isLeaderSilent;
            }
            if (sessions != client.sessions()) {
                sessions = client.sessions();
            }
            return work;
        }

        @Override
        public void idle(final int work) {
            client.idle(work, Long.MAX_VALUE);
        }

        @Override
        public long longestWaitNs() {
            return client.untilDueNs();
        }

        @Override
        public boolean isOver() {
            return closing || client.isClosed();
        }
    }

    private final class Listener implements CallListener {
        @Override
        public void onCallEnded(final CallOutcome outcome) {
            final PendingCall call = (PendingCall) outcome.attachment();
            final InvocationResult result = InvocationResult.of(outcome, call.function);
            unlist(call);
            call.invocationId(outcome.invocationId());
            call.complete(result);
            clearInterrupt();
        }

        @Override
        public void onResultBegins(
                final PayloadSource attachment, final String contentType, final int version) {
            ((PendingCall) attachment).stream.begin(contentType, version);
        }

        @Override
        public void onResultPart(
                final PayloadSource attachment,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            ((PendingCall) attachment).stream.add(buffer, offset, length);
            clearInterrupt();
        }

        @Override
        public int resultUnread(final PayloadSource attachment) {
            return ((PendingCall) attachment).stream.available();
        }

        @Override
        public void onInvocationKnown(
                final long callId, final PayloadSource attachment, final long invocationId) {
            ((PendingCall) attachment).invocationId(invocationId);
        }
    }
}
