package io.berth.events;

import io.berth.client.ClusterHandle;
import io.berth.control.ControlChannel;
import io.berth.events.wire.Cbor;
import io.berth.events.wire.Operation;
import io.berth.events.wire.Ranges;
import io.berth.wire.Identity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Submits asynchronous invocations, and manages events and schedules. It is thread-safe, and holds
 * no session that would have to be closed.
 *
 * <p>All methods except {@link #submit} block. They throw {@link EventStoreException} if the store
 * cannot be reached or refuses the key, and {@link IllegalArgumentException} for an invalid value.
 * A caller's key may submit and find its tenants' events, an owner's key may do everything within
 * its tenants, and the whole store needs an operator's key. The cursor of a first page is empty.
 */
public final class EventClient {
    private final StoreLeader leader;
    private final Submitter submitter;
    private final long timeoutNs;

    /** Creates a client that waits up to 10 s for a leader. It connects on first use. */
    public EventClient(final ClusterHandle cluster) {
        this(cluster, Duration.ofSeconds(10));
    }

    public EventClient(final ClusterHandle cluster, final Duration timeout) {
        this(cluster.ingress(), cluster::identity, timeout);
    }

    /** Creates a client with a supplier of its key, which returns null if there is none. */
    public EventClient(final String ingress, final Supplier<Identity> key, final Duration timeout) {
        timeoutNs = timeout.toNanos();
        leader = new StoreLeader(ingress, key);
        submitter = new Submitter(leader, timeoutNs);
    }

    /** Submits an event. The future never fails, and its callbacks must not block. */
    public CompletableFuture<Outcome> submit(final NewEvent event) {
        return submitter.submit(event);
    }

    public Optional<EventInfo> find(final String tenant, final UUID id) {
        return first(ask(Operation.FIND, id, "tenant", tenant), EventInfo[].class);
    }

    /** Returns the payload of an event that waits, runs or has failed. */
    public Optional<byte[]> payload(final String tenant, final UUID id) {
        return first(ask(Operation.PAYLOAD, id, "tenant", tenant), byte[][].class);
    }

    /** Lists a function's events in one state: waiting ones by due time, others oldest first. */
    public Page<EventInfo> list(
            final String tenant,
            final String function,
            final EventState state,
            final String cursor,
            final int limit) {
        return Cbor.read(
                ask(
                        Operation.LIST,
                        state,
                        "tenant",
                        tenant,
                        "function",
                        function,
                        "cursor",
                        cursor,
                        "limit",
                        limit),
                Page.class,
                EventInfo.class);
    }

    /** Lists the functions that have events or are paused. An empty tenant stands for all. */
    public Page<QueueInfo> queues(final String tenant, final String cursor) {
        return Cbor.read(
                ask(Operation.QUEUES, null, "tenant", tenant, "cursor", cursor),
                Page.class,
                QueueInfo.class);
    }

    /** Lets up to {@link Page#MAX_ITEMS} failed events start again, with all their retries. */
    public List<Outcome> replay(final String tenant, final List<UUID> ids) {
        return outcomes(ask(Operation.REPLAY, ids, "tenant", tenant));
    }

    /**
     * Cancels up to {@link Page#MAX_ITEMS} waiting or failed events, and deletes their payloads.
     */
    public List<Outcome> cancel(final String tenant, final List<UUID> ids) {
        return outcomes(ask(Operation.CANCEL, ids, "tenant", tenant));
    }

    /**
     * Pauses or resumes the runs of a function's events. They are still accepted, and still age.
     */
    public Outcome pause(final String tenant, final String function, final boolean paused) {
        Ranges.name("tenant", tenant, 1);
        return change(Operation.PAUSE, paused, "tenant", tenant, "function", function);
    }

    /** Pauses or resumes all runs and schedules. */
    public void pauseStore(final boolean paused) {
        change(Operation.PAUSE, paused);
    }

    public StoreInfo status() {
        return Cbor.read(ask(Operation.STATUS, null), StoreInfo.class);
    }

    /** Returns the members' control endpoints, as {@code 0=host:port,1=host:port}. */
    public String endpoints() {
        return leader.endpoints();
    }

    public void setLimits(final StoreLimits limits) {
        change(Operation.SET_LIMITS, limits);
    }

    /** Returns the configurations of a function and of its versions and aliases. */
    public List<InvokeConfig> configs(final String tenant, final String function) {
        return List.of(
                Cbor.read(
                        ask(Operation.CONFIGS, null, "tenant", tenant, "function", function),
                        InvokeConfig[].class));
    }

    /** Replaces a configuration. Returns NOT_FOUND unless its function and destinations exist. */
    public Outcome putConfig(final InvokeConfig config) {
        return change(Operation.PUT_CONFIG, config);
    }

    public Outcome deleteConfig(final Target target) {
        return change(Operation.DELETE_CONFIG, target);
    }

    public Optional<ScheduleInfo> schedule(
            final String tenant, final String group, final String name) {
        return first(
                ask(Operation.SCHEDULE, null, "tenant", tenant, "group", group, "name", name),
                ScheduleInfo[].class);
    }

    /** Lists the schedules whose {@code GROUP/NAME} starts with the prefix. A page may be short. */
    public Page<ScheduleInfo> schedules(
            final String tenant, final String prefix, final String cursor, final int limit) {
        return Cbor.read(
                ask(
                        Operation.SCHEDULES,
                        null,
                        "tenant",
                        tenant,
                        "prefix",
                        prefix,
                        "cursor",
                        cursor,
                        "limit",
                        limit),
                Page.class,
                ScheduleInfo.class);
    }

    /** Returns CONFLICT if the name is in use with another token. The function need not exist. */
    public Outcome createSchedule(final Schedule schedule) {
        return change(Operation.CREATE_SCHEDULE, schedule);
    }

    /** Replaces a schedule, or returns NOT_FOUND. */
    public Outcome updateSchedule(final Schedule schedule) {
        return change(Operation.UPDATE_SCHEDULE, schedule);
    }

    public Outcome deleteSchedule(final String tenant, final String group, final String name) {
        return change(
                Operation.DELETE_SCHEDULE, null, "tenant", tenant, "group", group, "name", name);
    }

    /**
     * Throws {@link IllegalArgumentException} unless the tenant has a broker for the queue with
     * this ARN.
     */
    public void checkQueue(final String tenant, final String arn) {
        change(Operation.CHECK_QUEUE, null, "tenant", tenant, "queue", arn);
    }

    /**
     * Sets the queue that gets the payload of each failed event of a function and its versions,
     * unless the function's configuration names one. An empty ARN removes it.
     */
    public Outcome setDeadLetter(final String tenant, final String function, final String arn) {
        return deadLetter(tenant, function, arn, false);
    }

    /**
     * Like {@link #setDeadLetter}, for the queue that the function's configuration names. Berth's
     * own tools call this.
     */
    public Outcome copyDeadLetter(final String tenant, final String function, final String arn) {
        return deadLetter(tenant, function, arn, true);
    }

    private Outcome deadLetter(
            final String tenant, final String function, final String arn, final boolean isCopy) {
        final Object[] query = {
            "tenant", tenant, "function", function, "queue", arn, "copy", isCopy
        };
        return change(Operation.SET_DEAD_LETTER, null, query);
    }

    /** Returns the client for brokers and event source mappings. */
    public SourceClient sources() {
        return new SourceClient(this);
    }

    /** Returns the client for the usage history. */
    public UsageClient usage() {
        return new UsageClient(this);
    }

    Outcome change(final Operation operation, final Object body, final Object... parameters) {
        return outcomes(ask(operation, body, parameters)).get(0);
    }

    /** Like {@link #change}, for a body that must not cross a network in clear text. */
    Outcome changePrivately(final Operation operation, final Object body) {
        return outcomes(
                        leader.ask(
                                        operation.path(),
                                        Cbor.write(body),
                                        true,
                                        System.nanoTime() + timeoutNs)
                                .body())
                .get(0);
    }

    byte[] ask(final Operation operation, final Object body, final Object... parameters) {
        return leader.ask(
                        ControlChannel.request(operation.path(), parameters),
                        body == null ? null : Cbor.write(body),
                        System.nanoTime() + timeoutNs)
                .body();
    }

    private static List<Outcome> outcomes(final byte[] response) {
        return List.of(Cbor.read(response, Outcome[].class));
    }

    static <T> Optional<T> first(final byte[] response, final Class<T[]> type) {
        return Stream.of(Cbor.read(response, type)).findFirst();
    }
}
