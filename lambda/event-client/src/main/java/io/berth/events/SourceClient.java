package io.berth.events;

import io.berth.errors.Failure;
import io.berth.events.wire.Cbor;
import io.berth.events.wire.Operation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Manages brokers, which need an operator's key, and event source mappings and queues, which need
 * an owner's. It behaves like {@link EventClient}, which supplies it.
 */
public final class SourceClient {
    private static final int QUEUE_LEVEL = 4;

    /** The leader waits three seconds for a broker in each. */
    private static final int BROKER_ATTEMPTS = 4;

    private final EventClient store;

    SourceClient(final EventClient store) {
        this.store = store;
    }

    /** Returns the brokers without their secrets. An empty tenant stands for all. */
    public List<Broker> brokers(final String tenant) {
        return List.of(
                Cbor.read(store.ask(Operation.BROKERS, null, "tenant", tenant), Broker[].class));
    }

    /**
     * Adds or replaces a broker. Its mappings connect again. A login needs a master key, and TLS
     * unless the store is on this host.
     */
    public Outcome putBroker(final Broker broker) {
        if (broker.secrets().isEmpty()) {
            return store.change(Operation.PUT_BROKER, broker);
        }

        return store.changePrivately(Operation.PUT_BROKER, broker);
    }

    /**
     * Encrypts all logins under the current master key, and returns the brokers whose login the
     * store cannot read.
     */
    public List<String> resealBrokers() {
        return List.of(Cbor.read(store.ask(Operation.RESEAL_BROKERS, null), String[].class));
    }

    /** Deletes a broker. Its mappings stay, and report the problem. */
    public Outcome deleteBroker(final String name) {
        return store.change(Operation.DELETE_BROKER, null, "name", name);
    }

    /** Returns a tenant's mappings. */
    public List<MappingInfo> mappings(final String tenant) {
        return List.of(
                Cbor.read(
                        store.ask(Operation.MAPPINGS, null, "tenant", tenant),
                        MappingInfo[].class));
    }

    public Optional<MappingInfo> mapping(final String tenant, final UUID id) {
        return EventClient.first(
                store.ask(Operation.MAPPING, id, "tenant", tenant), MappingInfo[].class);
    }

    /**
     * Returns NOT_FOUND unless the function exists, and CONFLICT if the mapping {@link
     * Mapping#conflictsWith} another.
     *
     * @throws IllegalArgumentException if the tenant has no such broker, or the broker has no such
     *     queue.
     */
    public Outcome createMapping(final Mapping mapping) {
        return store.change(Operation.CREATE_MAPPING, mapping);
    }

    /** Replaces a mapping. Returns NOT_FOUND unless the mapping exists, and a new target too. */
    public Outcome updateMapping(final Mapping mapping) {
        return store.change(Operation.UPDATE_MAPPING, mapping);
    }

    public Outcome deleteMapping(final String tenant, final UUID id) {
        return store.change(Operation.DELETE_MAPPING, id, "tenant", tenant);
    }

    /**
     * Asks the tenant's broker for a queue.
     *
     * @throws Failure if the broker is down or refuses.
     */
    public Optional<BrokerQueueState> queue(final String tenant, final String arn) {
        return askBroker(Operation.BROKER_QUEUE, tenant, "", named(arn));
    }

    /**
     * Creates a queue for an application, or changes it if that application created it. Returns its
     * state, which has the old value of each attribute that the broker refuses to change.
     *
     * @throws Failure if the broker is down or refuses.
     */
    public BrokerQueueState putQueue(
            final String tenant, final String application, final BrokerQueue queue) {
        return askBroker(Operation.PUT_BROKER_QUEUE, tenant, application, queue)
                .orElseThrow(
                        () -> new Failure("the broker does not show the new queue yet: try again"));
    }

    /**
     * Deletes a queue with its messages, if it exists.
     *
     * @throws Failure if the application did not create it, or the broker is down or refuses.
     */
    public void deleteQueue(final String tenant, final String application, final String arn) {
        if (askBroker(Operation.DELETE_BROKER_QUEUE, tenant, application, named(arn)).isPresent()) {
            throw new Failure("application " + application + " did not create it");
        }
    }

    private static BrokerQueue named(final String arn) {
        return new BrokerQueue(arn, Map.of(), BrokerQueue.Redrive.NONE);
    }

    private Optional<BrokerQueueState> askBroker(
            final Operation operation,
            final String tenant,
            final String application,
            final BrokerQueue queue) {
        for (int attempt = 1; ; attempt++) {
            final BrokerReply reply =
                    Cbor.read(
                            store.ask(
                                    operation, queue, "tenant", tenant, "application", application),
                            BrokerReply.class);
            if (reply.problem().isEmpty()) {
                return reply.found().stream().findFirst();
            }
            if (!reply.isLate() || attempt == BROKER_ATTEMPTS) {
                throw new Failure(reply.problem());
            }
        }
    }

    /** Returns whether the store's feature level lets it create and delete queues. */
    public boolean managesQueues(final String tenant) {
        return level(tenant) >= QUEUE_LEVEL;
    }

    /** Throws {@link IllegalArgumentException} unless the store can apply the filters. */
    public void checkFilters(final Mapping mapping) {
        mapping.checkFilters(level(mapping.target().tenant()));
    }

    /** Returns the store's feature level to an owner of the tenant. */
    public int level(final String tenant) {
        return Cbor.read(store.ask(Operation.LEVEL, null, "tenant", tenant), Integer.class);
    }
}
