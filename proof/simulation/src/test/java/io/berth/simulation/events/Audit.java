package io.berth.simulation.events;

import io.berth.events.Counts;
import io.berth.events.EventState;
import io.berth.events.state.Event;
import io.berth.events.state.EventView;
import io.berth.events.state.Keys;
import io.berth.events.state.MemoryStore;
import io.berth.events.state.TenantRow;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/** Compares a member's whole store with the ledger. */
final class Audit {
    /** The first bytes of the keys of events, payloads, IDs and the two indexes. */
    private static final String EVENT_TABLES = "epifx";

    private Audit() {}

    static void check(final EventSimulation world, final Group.Member member) {
        final EventView view = member.machine.view();
        final Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        for (final Ledger.Fact fact : world.ledger.facts.values()) {
            if (!fact.isForgotten) {
                final Event row = world.ledger.compare(fact, 1, member.store);
                final String tenant = fact.target.tenant();
                world.check(row.equals(view.find(tenant, fact.id)), 1, "the ID is lost", fact);
                keys.add(Keys.event(fact.number));
                keys.add(Keys.id(tenant, fact.id));
                keys.add(Keys.with(Keys.byState(fact.state), row.sweptMs(), fact.number));
                keys.add(
                        Keys.with(
                                Keys.byFunction(tenant, fact.target.function(), fact.state),
                                row.listedMs(),
                                fact.number));
                if (fact.state.hasPayload()) {
                    keys.add(Keys.payload(fact.number));
                }
            }
        }
        for (final byte[] key : member.store.rows().keySet()) {
            world.check(
                    EVENT_TABLES.indexOf(key[0]) < 0 || keys.remove(key),
                    7,
                    "a key is left over in table",
                    (char) key[0]);
        }
        world.check(keys.isEmpty(), 7, "keys are missing", keys.size());
        for (final String tenant : List.of("a", "b", "c", TenantRow.ALL)) {
            checkCounts(world, tenant, view);
        }
        world.ledger.dueTimes.audit(view);
    }

    private static void checkCounts(
            final EventSimulation world, final String tenant, final EventView view) {
        final Counts stored = view.counts(tenant);
        final int forgotten = EventState.values().length;
        final long[] states = new long[forgotten + 1];
        long bytes = 0;
        for (final Ledger.Fact fact : world.ledger.facts.values()) {
            if (tenant.equals(TenantRow.ALL) || tenant.equals(fact.target.tenant())) {
                states[fact.isForgotten ? forgotten : fact.state.ordinal()]++;
                bytes +=
                        fact.state.hasPayload() ? Event.ROW_BYTES + chargeOf(world, fact, view) : 0;
            }
        }
        final Counts expected =
                new Counts(
                        Arrays.stream(states).sum(),
                        states[0],
                        states[1],
                        states[2],
                        states[3],
                        states[4],
                        states[forgotten],
                        bytes,
                        stored.failures());
        world.check(
                expected.equals(stored), 2, "the counts differ", List.of(tenant, expected, stored));
    }

    /** From level 4, a record counts with the room that was reserved for it. */
    private static int chargeOf(
            final EventSimulation world, final Ledger.Fact fact, final EventView view) {
        final Event.Origin origin = view.find(fact.target.tenant(), fact.id).origin();
        if (origin.escapedBytes() == 0 || origin.depth() == 0 && !fact.target.isQueue()) {
            return fact.payload.length;
        }
        world.check(
                origin.escapedBytes() >= fact.payload.length, 2, "a record exceeds its room", fact);
        return origin.escapedBytes();
    }

    static long hash(final MemoryStore store) {
        final CRC32C hash = new CRC32C();
        store.rows()
                .forEach(
                        (key, value) -> {
                            hash.update(key);
                            hash.update(value);
                        });
        return hash.getValue();
    }
}
