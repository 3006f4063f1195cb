package io.berth.front.trace;

import io.berth.aws.FunctionName;
import io.berth.client.InvocationResult;
import io.berth.front.http.Response;
import io.berth.invoker.Invocation;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Collects the times and the outcome of one sampled call, from which its spans are made later. It
 * is finished, and no longer changes, once the response has begun and the run has ended. It holds
 * no payload, because it may wait for the collector. Times are on {@link System#nanoTime}.
 * Thread-safe.
 */
public final class CallTrace implements Invocation.Trace {
    /** How a function is called. */
    public enum Trigger {
        INVOKE,
        URL,
        /** The function runs after the response, so the call has no span for the run. */
        EVENT
    }

    final TraceContext caller;
    final String traceState;
    final FunctionName function;
    final Trigger trigger;
    final String requestId;
    final String frontEndSpanId = TraceContext.newSpanId();

    /** Chosen beforehand, so that the function can name it as the parent of its own spans. */
    final String runSpanId = TraceContext.newSpanId();

    long arrivedNs;
    long endedNs;
    int status;

    /** Null if the request did not reach the balancer, or got the result of an earlier attempt. */
    CallFacts facts;

    private final long clockOffsetNs =
            ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()) - System.nanoTime();
    private final Consumer<CallTrace> finished;

    /** Counts the response, and each call that has been sent and has not ended. */
    private int pending = 1;

    CallTrace(
            final TraceContext caller,
            final String traceState,
            final FunctionName function,
            final Trigger trigger,
            final String requestId,
            final Consumer<CallTrace> finished) {
        this.caller = caller;
        this.traceState = traceState;
        this.function = function;
        this.trigger = trigger;
        this.requestId = requestId;
        this.finished = finished;
    }

    TraceContext forFunction() {
        return caller.at(trigger == Trigger.EVENT ? frontEndSpanId : runSpanId);
    }

    long epochNs(final long timeNs) {
        return timeNs + clockOffsetNs;
    }

    /** Notes that the call goes to the cluster's client now. Returns what must be told its end. */
    @Override
    public synchronized BiConsumer<InvocationResult, Throwable> onSend() {
        pending++;
        final long sentNs = System.nanoTime();
        return (result, failure) -> onEnd(sentNs, result);
    }

    private synchronized void onEnd(final long sentNs, final InvocationResult result) {
        if (result != null && !result.attributes().isHeldBack()) {
            facts = CallFacts.of(sentNs, result);
        }
        countDown();
    }

    /**
     * Notes that the front end itself sends the request to a server. {@link #onServed} must follow.
     */
    public synchronized void onPassed(final long askedNs, final long sentNs) {
        pending++;
        facts = CallFacts.passed(askedNs, sentNs, sentNs, null);
    }

    /** {@code failure} is null if the server has sent a whole response. */
    public synchronized void onServed(final long servedNs, final String failure) {
        facts = CallFacts.passed(facts.sentNs(), facts.waitedUntilNs(), servedNs, failure);
        countDown();
    }

    synchronized void onResponse(final Response response, final long requestNs) {
        status = response.status();
        arrivedNs = requestNs;
        countDown();
    }

    private void countDown() {
        if (--pending == 0) {
            endedNs = System.nanoTime();
            finished.accept(this);
        }
    }

    int spanCount() {
        return 1 + (facts == null ? 0 : facts.spanCount());
    }
}
