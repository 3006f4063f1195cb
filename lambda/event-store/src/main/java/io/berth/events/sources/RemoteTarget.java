package io.berth.events.sources;

import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.RunResult;
import io.berth.requests.FunctionCapacity;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** Passes the requests of pollers to the member, where a {@link PollerRequests} serves them. */
final class RemoteTarget implements BatchTarget {
    private static final long CAPACITY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final PollerLink link;
    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, CompletableFuture<RunResult>> runs = new ConcurrentHashMap<>();
    private final Map<Long, CompletableFuture<Outcome>> keeps = new ConcurrentHashMap<>();
    private final Map<Long, CompletableFuture<Boolean>> loops = new ConcurrentHashMap<>();
    private final Map<Target, FunctionCapacity> capacities = new ConcurrentHashMap<>();
    private final Map<Target, Long> askedNs = new ConcurrentHashMap<>();

    RemoteTarget(final PollerLink link) {
        this.link = link;
    }

    @Override
    public FunctionCapacity capacity(final Target target) {
        final Long lastNs = askedNs.get(target);
        if (lastNs == null || System.nanoTime() - lastNs >= CAPACITY_INTERVAL_NS) {
            askedNs.put(target, System.nanoTime());
            link.send(new PollerMessage.AskCapacity(target));
        }
        return capacities.get(target);
    }

    @Override
    public CompletableFuture<Boolean> stopsLoops(final Target target) {
        return ask(loops, id -> new PollerMessage.AskLoops(id, target));
    }

    @Override
    public CompletableFuture<RunResult> run(
            final Target target, final byte[] payload, final String traceId) {
        return payload.length > Poller.MAX_RECORD_BYTES
                ? Poller.tooLarge()
                : ask(runs, id -> new PollerMessage.Run(id, target, payload, traceId));
    }

    @Override
    public CompletableFuture<Outcome> keep(final Command.KeepFailed record) {
        return ask(keeps, id -> new PollerMessage.Keep(id, record));
    }

    private <T> CompletableFuture<T> ask(
            final Map<Long, CompletableFuture<T>> open, final LongFunction<PollerMessage> request) {
        final long id = ids.incrementAndGet();
        final CompletableFuture<T> response = new CompletableFuture<>();
        open.put(id, response);
        link.send(request.apply(id));
        return response;
    }

    void onResponse(final PollerMessage message) {
        if (message instanceof PollerMessage.Ran ran) {
            runs.remove(ran.id()).complete(ran.result());
        } else if (message instanceof PollerMessage.Kept kept) {
            keeps.remove(kept.id()).complete(kept.outcome());
        } else if (message instanceof PollerMessage.Loops setting) {
            loops.remove(setting.id()).complete(setting.stopped());
        } else if (message instanceof PollerMessage.Capacity known) {
            capacities.put(known.target(), known.capacity());
        }
    }

    /** Forgets the functions that no mapping calls any more. */
    void retain(final Set<Target> targets) {
        capacities.keySet().retainAll(targets);
        askedNs.keySet().retainAll(targets);
    }
}
