package io.berth.front.invoke;

import io.berth.client.InvocationResult;
import io.berth.client.ResultStream;
import io.berth.concurrent.TenantShares;
import io.berth.invoker.CountingInvoker;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Prevents one tenant from taking all call slots of a front end. Thread-safe.
 *
 * <p>The cluster grants each client a fixed number of slots, and one tenant may use all of the
 * first client's. A second client provides a reserve, which is divided by {@link TenantShares}. A
 * call that gets a slot in neither client waits in the first client's queue.
 */
public final class CallSlots implements Invoker {
    private final int slots;
    private final AtomicInteger inFirst = new AtomicInteger();
    private final TenantShares inSecond;
    private final CountingInvoker first;
    private final Invoker second;

    /** {@code slots} is the number of call slots that each of the two clients has. */
    public CallSlots(final Invoker first, final Invoker second, final int slots) {
        this.slots = slots;
        this.first = new CountingInvoker(first, inFirst::decrementAndGet);
        this.second = second;
        // Shares adds a reserve of a quarter, so 4/5 results in exactly the second client's slots.
        inSecond = new TenantShares(slots * 4L / 5);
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
        final TenantShares.Share share = inSecond.of(call.function().tenant());
        if (!share.tryTake(1)) {
            return first;
        }
        inFirst.decrementAndGet();
        return new CountingInvoker(second, () -> share.release(1));
    }
}
