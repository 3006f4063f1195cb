package io.berth.events.member;

import io.berth.concurrent.BackgroundThread;
import io.berth.concurrent.TenantPool;
import io.berth.concurrent.Throttle;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.errors.Failure;
import io.berth.events.Target;
import io.berth.requests.FunctionCapacity;
import io.berth.requests.ProvisionedMemory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Caches what the placement leader says about functions. Thread-safe. */
final class Capacities {
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_CACHED = 20_000;
    private static final int RESPONSE_MS = 2_000;
    private static final long WAIT_MS = 500;

    private final AnyNode nodes;
    private final Runnable onUpdate;
    private final Consumer<String> log;
    private final TenantPool threads = new TenantPool("berth-events-capacity", 4, MAX_CACHED);
    private final Executor ownThread = BackgroundThread.onDemand("berth-events-provisioned");
    private final Map<List<String>, Entry> entries = new ConcurrentHashMap<>();
    private final Throttle warnings = new Throttle(TimeUnit.MINUTES.toNanos(1), System::nanoTime);

    private final class Entry {
        private final Target target;
        private volatile FunctionCapacity known;
        private volatile boolean hasFailed;
        private volatile long updatedNs = System.nanoTime() - FRESH_NS;
        private CompletableFuture<Void> update = CompletableFuture.completedFuture(null);

        Entry(final Target target) {
            this.target = target;
        }

        long ageNs() {
            return System.nanoTime() - updatedNs;
        }

        /** Starts a query unless one is under way or the last is younger than this. */
        synchronized CompletableFuture<Void> renew(final long ageNs) {
            if (update.isDone() && ageNs() >= ageNs) {
                try {
                    update = CompletableFuture.runAsync(this::ask, threads.of(target.tenant()));
                } catch (final Failure tooMany) {
                    // The next use tries again.
                }
            }
            return update;
        }

        private void ask() {
            try {
                final String request =
                        ControlChannel.request(
                                FunctionCapacity.PATH,
                                "tenant",
                                target.tenant(),
                                "function",
                                target.qualifiedName());
                known =
                        ControlJson.read(
                                nodes.ask(request, null, RESPONSE_MS), FunctionCapacity.class);
                hasFailed = false;
            } catch (final IOException failure) {
                hasFailed = true;
                if (warnings.admits("")) {
                    log.accept(
                            "warning: no node tells the limits of functions, so events may wait: "
                                    + failure.getMessage());
                }
            }
            updatedNs = System.nanoTime();
            onUpdate.run();
        }
    }

    Capacities(final AnyNode nodes, final Runnable onUpdate, final Consumer<String> log) {
        this.nodes = nodes;
        this.onUpdate = onUpdate;
        this.log = log;
    }

    private Entry entryOf(final Target target) {
        if (entries.size() >= MAX_CACHED) {
            entries.values()
                    .removeIf(
                            entry ->
                                    entry.ageNs() >= FRESH_NS
                                            || entry.known == null
                                            || !entry.known.exists());
        }
        return entries.computeIfAbsent(
                List.of(target.tenant(), target.qualifiedName()), key -> new Entry(target));
    }

    /** Returns the last known limits without blocking, or null if there are none yet. */
    FunctionCapacity recent(final Target target) {
        final Entry entry = entryOf(target);
        // A function that was missing may have been deployed since, and would then have no limits.
        final FunctionCapacity known =
                entry.known == null || entry.known.exists() || entry.ageNs() < FRESH_NS
                        ? entry.known
                        : null;
        if (entry.ageNs() >= FRESH_NS / 2) {
            entry.renew(FRESH_NS / 2);
        }
        return known;
    }

    /**
     * Returns false only if the leader has just denied it, so that events are accepted while it is
     * away. May block briefly.
     */
    boolean mayExist(final Target target) {
        return !target.isQueue() && mayHold(target, FunctionCapacity::exists);
    }

    /**
     * Like {@link #mayExist}, for whether the function takes calls with a tenant ID, or without
     * one.
     */
    boolean mayTake(final Target target, final boolean hasTenantId) {
        return mayHold(
                target, known -> !known.exists() || known.isolatesTenantIds() == hasTenantId);
    }

    private boolean mayHold(final Target target, final Predicate<FunctionCapacity> condition) {
        final Entry entry = entryOf(target);
        if (entry.ageNs() < FRESH_NS
                && (entry.hasFailed || entry.known != null && condition.test(entry.known))) {
            entry.renew(FRESH_NS / 2);
            return true;
        }
        final boolean isAnswered =
                entry.renew(0)
                        .thenApply(done -> true)
                        .completeOnTimeout(
                                false, entry.hasFailed ? 0 : WAIT_MS, TimeUnit.MILLISECONDS)
                        .join();
        entry.hasFailed |= !isAnswered;
        return !isAnswered || entry.hasFailed || entry.known == null || condition.test(entry.known);
    }

    /** Asks what is provisioned now. The future fails if no leader responds. */
    CompletableFuture<List<ProvisionedMemory>> provisioned() {
        final CompletableFuture<List<ProvisionedMemory>> all = new CompletableFuture<>();
        ownThread.execute(
                () -> {
                    try {
                        all.complete(
                                List.of(
                                        ControlJson.read(
                                                nodes.ask(
                                                        ProvisionedMemory.PATH, null, RESPONSE_MS),
                                                ProvisionedMemory[].class)));
                    } catch (final IOException | RuntimeException failure) {
                        all.completeExceptionally(failure);
                    }
                    onUpdate.run();
                });
        return all;
    }
}
