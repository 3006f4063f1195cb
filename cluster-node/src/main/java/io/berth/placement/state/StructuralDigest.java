package io.berth.placement.state;

import io.berth.migration.LevelRule;

/**
 * The digest of the state (rule 37): settings, policy, labels, cluster record, each table by index
 * with its free list, used request slots by client, and deadlines. Derived data is excluded.
 */
public final class StructuralDigest {
    private StructuralDigest() {}

    public static long of(final PlacementState state) {
        return of(state, () -> {});
    }

    /** Runs {@code progress} after every few thousand rows. */
    static long of(final PlacementState state, final Runnable progress) {
        final StateDigest digest = new StateDigest();
        if (state.level.has(LevelRule.RECORDED_LEVEL)) {
            digest.add(state.level.inForce());
            state.laterTablesInForce().forEach(table -> table.digest(digest, progress));
        }
        SettingsColumns.add(digest, state.settings);
        SettingsColumns.add(digest, state.policy);
        state.labels.digest(digest);
        state.cell.digestRecord(PlacementState.CELL, digest);
        state.tables.forEach(table -> table.digest(digest, progress));
        addRequestSlots(state, digest);
        state.deadlines.digest(digest);
        return digest.value();
    }

    private static void addRequestSlots(final PlacementState state, final StateDigest digest) {
        final ClientTable clients = state.clients;
        for (int client = 0; client < clients.highWater(); client++) {
            if (clients.isLive(client)) {
                final int base = clients.get(client, ClientTable.SLOT_BASE);
                for (int slot = base;
                        slot < base + clients.get(client, ClientTable.SLOT_COUNT);
                        slot++) {
                    if (state.requestSlots.get(slot, RequestSlotTable.SEQUENCE) != 0) {
                        digest.add(slot);
                        state.requestSlots.digestRecord(slot, digest);
                    }
                }
            }
        }
    }
}
