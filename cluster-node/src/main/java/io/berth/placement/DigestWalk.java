package io.berth.placement;

import static io.berth.placement.state.PlacementState.CELL;

import io.berth.placement.message.OperatorMessages.DigestMarkReply;
import io.berth.placement.state.ClientTable;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.DeadlineHeap;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.RecordTable;
import io.berth.placement.state.RequestSlotTable;
import io.berth.placement.state.SettingsColumns;
import io.berth.placement.state.StateDigest;
import io.berth.placement.state.StructuralDigest;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes the structural digest for a digest mark (rule 37). A large state is digested over
 * several log entries, a bounded number of records each, with the cursor and partial hash kept in
 * the state. Every node reaches each record at the same entry, so equal states give equal digests.
 * A mark that arrives during a walk gets that walk's result.
 */
public final class DigestWalk {
    /** Records digested per log entry. A state this small is digested in the mark's own entry. */
    static final int MAX_RECORDS = 4_096;

    private static final int NO_WALK = 0;

    private final PlacementCore core;
    private final PlacementState state;
    private final ClusterTable cell;
    private final RecordTable[] tables;
    private final int slotPart;
    private final int laterPart;
    private final StateDigest digest = new StateDigest();

    DigestWalk(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.cell = state.cell;
        final List<RecordTable> all = new ArrayList<>(state.tables);
        all.add(0, cell);
        tables = all.toArray(RecordTable[]::new);
        slotPart = tables.length;
        laterPart = slotPart + state.deadlines.kinds();
    }

    /** Returns the last part of the walk. The later tables come last. */
    private int lastPart() {
        return laterPart - 1 + state.laterTablesInForce().size();
    }

    /** Returns the part's table, or null if the part is the request slots or a deadline heap. */
    private RecordTable tableOf(final int part) {
        if (part >= laterPart) {
            return state.laterTables.get(part - laterPart);
        }
        return part < slotPart ? tables[part] : null;
    }

    // ---- the mark

    /** Handles an operator's digest mark, responding immediately or when the walk finishes. */
    public void mark(
            final long sessionId,
            final long correlationId,
            final long entries,
            final StateDigest rolling) {
        if (cell.get(ClusterTable.MARK_PART) == NO_WALK && records() <= MAX_RECORDS) {
            publish(sessionId, correlationId, entries, rolling.value(), StructuralDigest.of(state));
            return;
        }
        cell.set(ClusterTable.MARK_SESSION, sessionId);
        cell.set(ClusterTable.MARK_CORRELATION, correlationId);
        if (cell.get(ClusterTable.MARK_PART) == NO_WALK) {
            cell.set(ClusterTable.MARK_PART, 1);
            cell.set(ClusterTable.MARK_AT, 0);
            cell.set(ClusterTable.MARK_HASH, StateDigest.START);
        }
    }

    private long records() {
        long records = state.slots.shared();
        for (final RecordTable table : state.laterTables) {
            records += 2L * table.highWater();
        }
        for (final RecordTable table : tables) {
            records += 2L * table.highWater();
        }
        for (int client = 0; client < state.clients.highWater(); client++) {
            records += slotsOf(client);
        }
        return records;
    }

    private void publish(
            final long sessionId,
            final long correlationId,
            final long entries,
            final long rolling,
            final long structural) {
        core.output.digestMarked(entries, rolling, structural);
        final DigestMarkReply answer = new DigestMarkReply();
        answer.entries = entries;
        answer.rollingDigest = rolling;
        answer.structuralDigest = structural;
        core.operators.send(answer, sessionId, correlationId);
    }

    // ---- the walk

    boolean hasWork() {
        return cell.get(ClusterTable.MARK_PART) != NO_WALK;
    }

    /** Continues the walk at the end of a log entry, and publishes the digest once complete. */
    void step(final long entries, final StateDigest rolling) {
        digest.reset(cell.get(ClusterTable.MARK_HASH));
        int left = MAX_RECORDS;
        while (left > 0 && cell.get(ClusterTable.MARK_PART) != NO_WALK) {
            left -= take(left);
        }
        cell.set(ClusterTable.MARK_HASH, digest.value());
        if (cell.get(ClusterTable.MARK_PART) == NO_WALK) {
            final long sessionId = cell.get(ClusterTable.MARK_SESSION);
            final long correlationId = cell.get(ClusterTable.MARK_CORRELATION);
            cell.set(ClusterTable.MARK_SESSION, RecordTable.NO_SESSION);
            cell.set(ClusterTable.MARK_CORRELATION, 0);
            cell.set(ClusterTable.MARK_HASH, 0);
            publish(sessionId, correlationId, entries, rolling.value(), digest.value());
        }
    }

    /** Digests about {@code most} records of the current part and returns how many it digested. */
    private int take(final int most) {
        final int part = cell.get(ClusterTable.MARK_PART) - 1;
        final int end = sizeOf(part);
        int at = cell.get(ClusterTable.MARK_AT);
        int taken = 0;
        while (at < end && taken < most) {
            taken += add(part, at);
            at++;
        }
        cell.set(ClusterTable.MARK_AT, at);
        if (at >= end && taken < most) {
            taken++;
            cell.set(ClusterTable.MARK_AT, 0);
            cell.set(ClusterTable.MARK_PART, part < lastPart() ? part + 2 : NO_WALK);
            addEnd(part);
        }
        return taken;
    }

    private int sizeOf(final int part) {
        if (tableOf(part) != null) {
            return tableOf(part).highWater();
        }
        return part == slotPart ? state.clients.highWater() : deadlines(part).highWater();
    }

    /** Returns the deadline heap of a part that follows the request slots. */
    private DeadlineHeap deadlines(final int part) {
        return state.deadlines.ofKind(part - slotPart);
    }

    private int add(final int part, final int at) {
        if (part == slotPart) {
            return 1 + addSlots(at);
        }
        if (tableOf(part) != null) {
            addRecord(tableOf(part), at);
        } else if (deadlines(part).isLive(at)) {
            digest.add(deadlines(part).keyOf(at));
        }
        return tableOf(part) == state.sandboxes ? 1 + state.slots.besideRow(at) : 1;
    }

    private int slotsOf(final int client) {
        return state.clients.isLive(client) ? state.clients.get(client, ClientTable.SLOT_COUNT) : 0;
    }

    private int addSlots(final int client) {
        final int count = slotsOf(client);
        final int base = count == 0 ? 0 : state.clients.get(client, ClientTable.SLOT_BASE);
        for (int slot = base; slot < base + count; slot++) {
            if (state.requestSlots.get(slot, RequestSlotTable.SEQUENCE) != 0) {
                digest.add(slot);
                state.requestSlots.digestRecord(slot, digest);
            }
        }
        return count;
    }

    private void addRecord(final RecordTable table, final int index) {
        if (!table.isLive(index)) {
            digest.add(table.generation(index))
                    .add(table.isFree(index) ? table.nextFree(index) : RecordTable.NONE);
        } else if (table != cell) {
            table.digestRecord(index, digest);
        }
    }

    private void addEnd(final int part) {
        if (tableOf(part) != null) {
            digest.add(tableOf(part).highWater()).add(tableOf(part).size());
        }
        if (part < lastPart()) {
            return;
        }
        // The cluster record changes with every step of the walk, so it is digested last.
        SettingsColumns.add(digest, state.settings);
        SettingsColumns.add(digest, state.policy);
        state.labels.digest(digest);
        cell.digestRecord(CELL, digest);
    }
}
