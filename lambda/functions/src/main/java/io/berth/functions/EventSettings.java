package io.berth.functions;

import io.berth.aws.FunctionName;
import io.berth.client.ClusterHandle;
import io.berth.concurrent.TenantPool;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.events.Broker;
import io.berth.events.EventClient;
import io.berth.events.EventStoreException;
import io.berth.events.InvokeConfig;
import io.berth.events.Mapping;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.events.QueueArn;
import io.berth.events.ScheduleInfo;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The settings of functions that the event store keeps. A cluster need not have one. Thread-safe.
 */
public final class EventSettings {
    /** The message for a cluster without an event store. */
    public static final String NO_STORE =
            "the cluster has no event store; add one with 'berth cluster start --event-members 1',"
                    + " or on servers with 'berth events init'";

    /** The message for {@link Outcome#LEVEL_TOO_LOW}. */
    public static final String LEVEL_TOO_LOW =
            "an event with a tenant ID needs feature level "
                    + NewEvent.TENANT_ID_LEVEL
                    + ": upgrade the event store's members, and see 'berth cluster status'";

    public final EventClient store;

    /** This client does not wait for a leader. */
    public final EventClient quick;

    private final boolean isServer;
    private final Consumer<String> warnings;
    private final TenantPool removals = new TenantPool("berth-event-settings", 4);

    /** A server finishes a slow removal in the background, which a command cannot. */
    EventSettings(
            final ClusterHandle cluster,
            final Duration timeout,
            final boolean isServer,
            final Consumer<String> warnings) {
        store = new EventClient(cluster, timeout);
        quick = new EventClient(cluster, Duration.ZERO);
        this.isServer = isServer;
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
     * Sends the queue that a user has named, even if it is unchanged. Returns why that failed, if
     * it did.
     */
    public Optional<String> confirmDeadLetterQueue(final FunctionName name, final String arn) {
        return failureOf(
                () -> require(store.copyDeadLetter(name.tenant(), name.name(), arn), null));
    }

    /**
     * Returns the qualified names whose provisioned concurrency follows a schedule, as far as the
     * store responds.
     */
    public Set<String> provisionedBySchedule(final String tenant) {
        final Set<String> names = new HashSet<>();
        failureOf(
                () ->
                        Page.all(cursor -> quick.schedules(tenant, "", cursor, Page.MAX_ITEMS))
                                .filter(
                                        info ->
                                                info.schedule().provisions()
                                                        && info.nextMs() != ScheduleInfo.NEVER)
                                .forEach(
                                        info ->
                                                names.add(
                                                        info.schedule().target().qualifiedName())));
        return names;
    }

    /**
     * Sends the supplied queue, unless it is null. A failure only warns, since the store also
     * follows by itself.
     */
    void offerDeadLetterQueue(final FunctionName name, final Supplier<String> queue) {
        final Consumer<String> copy =
                arn -> require(quick.copyDeadLetter(name.tenant(), name.name(), arn), null);
        failureOf(() -> Optional.ofNullable(queue.get()).ifPresent(copy))
                .ifPresent(why -> warn(name, "its dead-letter queue is not confirmed: " + why));
    }

    /** Throws if the store is down, so that {@link #onDeleted} could not do its work. */
    void requireRemovable(final FunctionName name) {
        try {
            store.configs(name.tenant(), name.name());
        } catch (final EventStoreException ex) {
            // If the key lacks the right, the balancer refuses the deletion itself.
            if (ex.outcome() == Outcome.UNAVAILABLE || ex.outcome() == Outcome.UNKNOWN) {
                throw new Failure(
                        Failure.Kind.UNAVAILABLE,
                        "%s is not deleted, because the event store does not respond, and a successor with this name would get its destinations: start the store, or use 'berth functions delete --force'"
                                .formatted(name.inCluster()));
            }
        }
    }

    /**
     * Removes the settings that a new function or alias of this name would inherit. It never
     * throws.
     */
    void onDeleted(final FunctionName name) {
        final long deletedAtMs = System.currentTimeMillis();
        final Consumer<String> leftOver =
                why ->
                        warn(
                                name,
                                "if it had an event configuration, remove that with 'berth events config NAME --reset': "
                                        + why);
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        // Once the deletion has returned, the name may be in use again.
        final Predicate<InvokeConfig> isOld =
                config -> !ended.isDone() || config.modifiedAtMs() <= deletedAtMs;
        final Runnable removal =
                () -> {
                    failureOf(() -> remove(isServer ? store : quick, name, isOld))
                            .ifPresent(leftOver);
                    ended.complete(true);
                };
        failureOf(() -> removals.of(name.tenant()).execute(removal)).ifPresent(leftOver);
        ended.completeOnTimeout(isServer, isServer ? 250 : 3_000, TimeUnit.MILLISECONDS);
        if (!ended.join()) {
            leftOver.accept("the event store did not respond");
        }
    }

    private static void remove(
            final EventClient from, final FunctionName name, final Predicate<InvokeConfig> isOld) {
        final String qualifier = name.qualifier();
        if (qualifier == null) {
            from.copyDeadLetter(name.tenant(), name.name(), "");
        }
        from.configs(name.tenant(), name.name()).stream()
                .filter(isOld)
                .map(InvokeConfig::target)
                .filter(target -> qualifier == null || qualifier.equals(target.qualifier()))
                .forEach(from::deleteConfig);
    }

    private void warn(final FunctionName name, final String text) {
        warnings.accept("function " + name.tenant() + '/' + name.inCluster() + ": " + text);
    }

    private static Optional<String> failureOf(final Runnable requests) {
        try {
            requests.run();
            return Optional.empty();
        } catch (final EventStoreException ex) {
            return Optional.of(ex.getMessage()).filter(any -> ex.outcome() != Outcome.NO_STORE);
        } catch (final Failure | UserError | IllegalArgumentException ex) {
            return Optional.of(Errors.reason(ex));
        }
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
                    case TENANT_ID ->
                            "give --tenant-id if the function has --tenant-isolation, and only then; see 'berth functions describe'";
                    case LEVEL_TOO_LOW -> LEVEL_TOO_LOW;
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
