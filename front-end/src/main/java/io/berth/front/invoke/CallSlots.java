package io.berth.front.invoke;

import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import io.berth.front.http.Shares;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps one tenant from taking every call slot of a front end. Safe from any thread.
 *
 * <p>The cluster grants a client a fixed number of slots, and a lone tenant may use them all. So
 * the reserve lies in a second client, whose slots are divided by {@link Shares}. A call that gets
 * a slot in neither client waits in the queue of the first.
 */
public final class CallSlots implements Invoker {
    private final int slots;
    private final AtomicInteger inFirst = new AtomicInteger();
    private final Shares inSecond;
    private final CountingInvoker first;
    private final Invoker second;

    /**
     * @param slots the number that each of the two clients has.
     */
    public CallSlots(final Invoker first, final Invoker second, final int slots) {
        this.slots = slots;
        this.first = new CountingInvoker(first, inFirst::decrementAndGet);
        this.second = second;
        // With the reserve of a quarter, this makes up the slots of the second client.
        inSecond = new Shares(slots * 4L / 5);
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        return takeSlot(call).invoke(call);
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        return takeSlot(call).stream(call);
    }

    private Invoker takeSlot(final Invocation call) {
        if (inFirst.incrementAndGet() <= slots) {
            return first;
        }
        final Shares.Share share = inSecond.of(call.function().tenant());
        if (!share.tryTake(1)) {
            return first;
        }
        inFirst.decrementAndGet();
        return new CountingInvoker(second, () -> share.release(1));
    }
}
