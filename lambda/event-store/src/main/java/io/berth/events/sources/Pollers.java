package io.berth.events.sources;

import io.berth.events.Broker;
import io.berth.events.Mapping;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps one poller running for each enabled mapping of a poller process. No method blocks.
 * Thread-safe.
 */
final class Pollers {
    /** Longer than any call, so that only a poller that its broker holds up is cut off. */
    private static final long LAST_BATCH_MS = TimeUnit.MINUTES.toMillis(17);

    private final Shared shared;
    private final Map<MappingKey, Poller> pollers = new HashMap<>();

    /** The pollers of removed mappings, whose last batches may still run. */
    private final List<Poller> removed = new ArrayList<>();

    private PollerMessage.Assign assigned;
    private long assignedMs;

    /** What all pollers of a process share. Thread-safe. */
    static final class Shared {

        /** The threads of SQS pollers beyond the first of each. */
        final Semaphore moreThreads = new Semaphore(1_000);

        final BatchTarget target;
        final Consumer<String> log;
        volatile int sharePercent;

        private final HeldBytes all = new HeldBytes();
        private final Map<String, HeldBytes> tenants = new ConcurrentHashMap<>();

        Shared(final BatchTarget target, final Consumer<String> log) {
            this.target = target;
            this.log = log;
        }

        HeldBytes newHeldBytes(final String tenant) {
            return tenants.computeIfAbsent(tenant, added -> all.part()).part();
        }
    }

    Pollers(final BatchTarget target, final Consumer<String> log) {
        shared = new Shared(target, log);
    }

    /** Starts, replaces and stops pollers to match the assignment. */
    synchronized void update(final PollerMessage.Assign wanted) {
        assigned = wanted;
        assignedMs = Poller.nowMs();
        shared.sharePercent = wanted.sharePercent();
        final Set<MappingKey> absent = new HashSet<>(pollers.keySet());
        for (final Mapping mapping : wanted.mappings()) {
            absent.remove(MappingKey.of(mapping));
            update(mapping, wanted.brokerOf(mapping).orElse(null));
        }
        absent.forEach(key -> removed.add(pollers.remove(key)));
        removed.forEach(Poller::abandon);
    }

    /** A null broker stops the mapping. */
    private void update(final Mapping mapping, final Broker broker) {
        final Poller old = pollers.get(MappingKey.of(mapping));
        if (old != null && old.serves(mapping, broker)) {
            return;
        }
        if (old != null) {
            old.finish();
        }
        if (broker != null) {
            final Poller poller =
                    broker.kind() == Broker.Kind.SQS
                            ? new SqsPoller(mapping, broker, shared)
                            : new KafkaPoller(mapping, broker, shared);
            pollers.put(MappingKey.of(mapping), poller);
            poller.startAfter(old);
        }
    }

    synchronized PollerMessage.Status status() {
        return new PollerMessage.Status(
                assigned == null ? 0 : assigned.revision(),
                pollers.values().stream().map(Poller::progress).toList());
    }

    /** Returns whether all mappings were removed and their last batches have ended. */
    synchronized boolean haveEnded() {
        removed.removeIf(Poller::hasEnded);
        return assigned != null
                && assigned.mappings().isEmpty()
                && (removed.isEmpty() || Poller.nowMs() - assignedMs > LAST_BATCH_MS);
    }
}
