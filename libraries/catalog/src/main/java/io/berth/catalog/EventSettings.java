package io.berth.catalog;

import io.berth.aws.FunctionName;
import io.berth.concurrent.TenantPool;
import io.berth.errors.Failure;
import io.berth.events.Broker;
import io.berth.events.EventClient;
import io.berth.events.EventStoreException;
import io.berth.events.InvokeConfig;
import io.berth.events.Mapping;
import io.berth.events.Outcome;
import io.berth.events.QueueArn;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The settings of functions that the event store keeps. A cluster need not have one. Thread-safe.
 */
public final class EventSettings {
    /** The message for a cluster without an event store. */
    public static final String NO_STORE =
            "the cluster has no event store; add one with 'berth cluster start --event-members 1',"
                    + " or on servers with 'berth events init'";

    public final EventClient store;
    private final Duration removalWait;
    private final Consumer<String> warnings;
    private final TenantPool removals = new TenantPool("berth-event-settings", 4);

    /** {@code removalWait} is how long a deletion waits for the removal of its settings. */
    public EventSettings(
            final EventClient store, final Duration removalWait, final Consumer<String> warnings) {
        this.store = store;
        this.removalWait = removalWait;
        this.warnings = warnings;
    }

    /** Throws unless the ARN is empty, or failed events could be sent to that queue. */
    public void checkDeadLetterQueue(final String tenant, final String arn) {
        if (arn.isEmpty()) {
            return;
        }
        if (QueueArn.parse(arn).isEmpty()) {
            throw new IllegalArgumentException(
                    "Berth supports only SQS queues in DeadLetterConfig: use an ARN such as arn:aws:sqs:us-east-1:000000000000:NAME.");
        }
        store.checkQueue(tenant, arn);
    }

    /**
     * Tells the store the queue of a function's manifest. The function has changed by now, so a
     * failure only warns.
     */
    public void copyDeadLetterQueue(final FunctionName name, final String arn) {
        try {
            require(store.copyDeadLetter(name.tenant(), name.name(), arn), null);
        } catch (final EventStoreException | Failure | IllegalArgumentException failure) {
            warnOfStaleQueue(name, failure);
        }
    }

    void warnOfStaleQueue(final FunctionName name, final RuntimeException cause) {
        if (!(cause instanceof final EventStoreException known)
                || known.outcome() != Outcome.NO_STORE) {
            warnings.accept(
                    "%s/%s is changed, but the event store has not confirmed its dead-letter queue: %s"
                            .formatted(name.tenant(), name.name(), cause.getMessage()));
        }
    }

    /**
     * Removes the settings that a new function or alias of this name would inherit. It never
     * throws.
     */
    void onDeleted(final FunctionName name) {
        final long deletedAtMs = System.currentTimeMillis();
        final AtomicBoolean hasReturned = new AtomicBoolean();
        final AtomicBoolean mayRemain = new AtomicBoolean();
        final Runnable removal =
                () -> {
                    store.endpoints(); // This throws without a store, which deserves no warning.
                    mayRemain.set(true);
                    // Once the deletion has returned, the name may be in use again.
                    remove(
                            name,
                            config -> !hasReturned.get() || config.modifiedAtMs() <= deletedAtMs);
                    mayRemain.set(false);
                };
        CompletableFuture.completedFuture(name)
                .thenRunAsync(removal, removals.of(name.tenant()))
                .orTimeout(removalWait.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> null)
                .join();
        hasReturned.set(true);
        if (mayRemain.get()) {
            warnings.accept(
                    "the event store did not respond; if %s/%s still has an event configuration, remove it with 'berth events config NAME --reset'"
                            .formatted(name.tenant(), name.inCluster()));
        }
    }

    private void remove(final FunctionName name, final Predicate<InvokeConfig> isOld) {
        if (name.qualifier() == null) {
            store.copyDeadLetter(name.tenant(), name.name(), "");
        }
        store.configs(name.tenant(), name.name()).stream()
                .filter(isOld)
                .map(InvokeConfig::target)
                .filter(
                        target ->
                                name.qualifier() == null
                                        || name.qualifier().equals(target.qualifier()))
                .forEach(store::deleteConfig);
    }

    /**
     * Throws unless the change was made. {@code notFound} is the message for that outcome, or null
     * to accept it.
     */
    public static void require(final Outcome outcome, final String notFound) {
        final String problem =
                switch (outcome) {
                    case OK, DUPLICATE -> null;
                    case NOT_FOUND -> notFound;
                    case CONFLICT -> "the idempotency key was already used with another payload";
                    case NOT_ALLOWED -> "your key is not allowed to do this; see 'berth keys list'";
                    case TENANT_FULL ->
                            "the tenant's quota in the event store is used up; cancel events, or see 'berth events limits'";
                    case STORE_FULL ->
                            "the event store is full; cancel events, or see 'berth events limits'";
                    case TOO_MANY ->
                            "the store holds at most %s brokers and %s mappings, %s of them for one tenant; delete some"
                                    .formatted(
                                            Broker.MAX_BROKERS,
                                            Mapping.MAX_MAPPINGS,
                                            Mapping.MAX_PER_TENANT);
                    case DISK_FULL ->
                            "the disk of the event store's leader is nearly full; free up space";
                    case NO_STORE -> NO_STORE;
                    case UNAVAILABLE ->
                            "the event store is unavailable, and nothing was stored; see 'berth cluster status'";
                    case UNKNOWN ->
                            "the event store did not respond, so the change may or may not have been made";
                };
        if (problem != null) {
            throw new Failure(problem);
        }
    }
}
