package io.berth.events.state;

import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The brokers and the event source mappings. */
final class SourceTable {
    private final Rows rows;
    private final Quotas quotas;

    SourceTable(final Rows rows, final Quotas quotas) {
        this.rows = rows;
        this.quotas = quotas;
    }

    List<Broker> brokers() {
        return all(Keys.broker(), Broker.MAX_BROKERS, Broker.class);
    }

    /** Returns the mappings of a tenant, or of {@link TenantRow#ALL}. */
    List<Mapping> mappings(final String tenant) {
        return all(
                tenant.isEmpty() ? Keys.mappings() : Keys.mappings(tenant),
                Mapping.MAX_MAPPINGS,
                Mapping.class);
    }

    Mapping mapping(final String tenant, final UUID id) {
        return rows.get(Keys.mapping(tenant, id), Mapping.class);
    }

    private <T> List<T> all(final byte[] prefix, final int limit, final Class<T> type) {
        return rows.keys(prefix, Keys.end(prefix), limit).stream()
                .map(key -> rows.get(key, type))
                .toList();
    }

    Outcome put(final Broker broker) {
        final byte[] key = Keys.broker(broker.name());
        if (rows.get(key, Broker.class) == null && brokers().size() >= Broker.MAX_BROKERS) {
            return Outcome.TOO_MANY;
        }
        if (brokers().stream().anyMatch(broker::isMistakenFor)) {
            return Outcome.CONFLICT;
        }
        rows.put(key, broker);
        return Outcome.OK;
    }

    Outcome deleteBroker(final String name) {
        if (rows.get(Keys.broker(name), Broker.class) == null) {
            return Outcome.NOT_FOUND;
        }
        rows.delete(Keys.broker(name));
        return Outcome.OK;
    }

    Outcome put(final Mapping mapping, final boolean creates) {
        final String tenant = mapping.target().tenant();
        final Mapping old = mapping(tenant, mapping.id());
        if (creates && old != null) {
            return old.source().equals(mapping.source()) ? Outcome.OK : Outcome.CONFLICT;
        }
        if (!creates && (old == null || !old.source().equals(mapping.source()))) {
            return Outcome.NOT_FOUND;
        }
        final List<Mapping> own = mappings(tenant);
        if (own.stream().anyMatch(mapping::conflictsWith) || sharesOffsets(mapping)) {
            return Outcome.CONFLICT;
        }
        if (creates
                && (own.size() >= Mapping.MAX_PER_TENANT
                        || mappings(TenantRow.ALL).size() >= Mapping.MAX_MAPPINGS)) {
            return Outcome.TOO_MANY;
        }
        final Outcome outcome = quotas.charge(tenant, creates ? Event.ROW_BYTES : 0);
        if (outcome == Outcome.OK) {
            rows.put(Keys.mapping(tenant, mapping.id()), mapping);
        }
        return outcome;
    }

    /**
     * Returns whether another mapping, of any tenant, commits to the same group on the same broker.
     */
    private boolean sharesOffsets(final Mapping mapping) {
        final Mapping.Source source = mapping.source();
        final List<Broker> brokers = brokers();
        final Optional<Broker> broker = Broker.ofMapping(brokers, mapping);
        return source.kind() == Broker.Kind.KAFKA
                && broker.isPresent()
                && mappings(TenantRow.ALL).stream()
                        .filter(
                                other ->
                                        other.source().group().equals(source.group())
                                                && other.source().topic().equals(source.topic()))
                        .filter(
                                other ->
                                        !other.id().equals(mapping.id())
                                                || !other.target()
                                                        .tenant()
                                                        .equals(mapping.target().tenant()))
                        .flatMap(other -> Broker.ofMapping(brokers, other).stream())
                        .anyMatch(broker.get()::sharesServerWith);
    }

    Outcome deleteMapping(final String tenant, final UUID id) {
        if (mapping(tenant, id) == null) {
            return Outcome.NOT_FOUND;
        }
        rows.delete(Keys.mapping(tenant, id));
        return quotas.charge(tenant, -Event.ROW_BYTES);
    }
}
