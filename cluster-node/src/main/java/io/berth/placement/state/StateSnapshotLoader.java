package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.snapshot.SnapshotException;
import io.berth.placement.snapshot.SnapshotLoader;
import io.berth.schemas.snapshot.CellDecoder;
import io.berth.schemas.snapshot.DeadlinesDecoder;
import io.berth.schemas.snapshot.FreeRecordsDecoder;
import io.berth.schemas.snapshot.LabelDecoder;
import io.berth.schemas.snapshot.LevelDecoder;
import io.berth.schemas.snapshot.MessageHeaderDecoder;
import io.berth.schemas.snapshot.PolicyDecoder;
import io.berth.schemas.snapshot.SettingsDecoder;
import io.berth.schemas.snapshot.SharedSlotsDecoder;
import io.berth.schemas.snapshot.SnapshotEndDecoder;
import io.berth.schemas.snapshot.SnapshotEndEncoder;
import io.berth.schemas.snapshot.SnapshotHeaderDecoder;
import io.berth.wire.RecordFields;
import io.berth.wire.StructureCheck;
import org.agrona.DirectBuffer;

/** Loads a snapshot into a fresh state. Rejects truncated, altered, misordered or unknown data. */
public abstract class StateSnapshotLoader implements SnapshotLoader {
    private static final int MAX_COMMANDS_OF_A_SLOT = 8;
    private static final int MORE_COMMANDS = 1 << 16;

    private final StructureCheck structure = StructureCheck.snapshot();
    private final PlacementState state;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final StateDigest recordsDigest = new StateDigest();
    private long records;
    private long logPosition;
    private int lastTemplateId;
    private int freeTable;
    private int lastFree = NONE;
    private boolean hasCell;
    private boolean isDone;

    public StateSnapshotLoader(final PlacementState state) {
        this.state = state;
    }

    /** Restores the entry count and the rolling digests. */
    protected abstract void restoreLog(long entries, long rollingDigest, long digestBefore);

    /** Installs the snapshot's policy. */
    protected abstract void apply(PolicySettings policy);

    @Override
    public boolean isDone() {
        return isDone;
    }

    @Override
    public long logPosition() {
        return logPosition;
    }

    @Override
    public void onRecord(final DirectBuffer buffer, final int offset, final int length) {
        if (isDone) {
            throw refused("a record after the end record");
        }
        final int code = structure.check(buffer, offset, length);
        if (code != StructureCheck.OK) {
            throw refused(StructureCheck.describe(code));
        }
        header.wrap(buffer, offset);
        final int templateId = header.templateId();
        final boolean isInOrder =
                lastTemplateId == 0
                        ? templateId == SnapshotHeaderDecoder.TEMPLATE_ID
                        : templateId >= lastTemplateId
                                && (templateId > SettingsDecoder.TEMPLATE_ID + 1
                                        || templateId > lastTemplateId);
        if (!isInOrder) {
            throw refused("template " + templateId + " after template " + lastTemplateId);
        }
        lastTemplateId = templateId;
        try {
            read(templateId, buffer, offset);
        } catch (final IndexOutOfBoundsException | NegativeArraySizeException e) {
            throw new SnapshotException(
                    "snapshot refused: record " + records + " refers to an index outside its table",
                    e);
        }
        if (!isDone) {
            StateSnapshotWriter.addBytes(recordsDigest, buffer, offset, length);
            records++;
        }
    }

    private SnapshotException refused(final String why) {
        return new SnapshotException("snapshot refused: record " + records + ": " + why);
    }

    private void read(final int templateId, final DirectBuffer buffer, final int offset) {
        switch (templateId) {
            case SnapshotHeaderDecoder.TEMPLATE_ID:
                readHeader(new SnapshotHeaderDecoder().wrapAndApplyHeader(buffer, offset, header));
                break;
            case SettingsDecoder.TEMPLATE_ID:
                readSettings(new SettingsDecoder().wrapAndApplyHeader(buffer, offset, header));
                break;
            case CellDecoder.TEMPLATE_ID:
                readRows(state.cell, state.cell.format(), buffer, offset);
                hasCell = true;
                break;

            case FreeRecordsDecoder.TEMPLATE_ID:
                readFree(new FreeRecordsDecoder().wrapAndApplyHeader(buffer, offset, header));
                break;
            case DeadlinesDecoder.TEMPLATE_ID:
                readDeadlines(
                        new DeadlinesDecoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .records());
                break;
            case PolicyDecoder.TEMPLATE_ID:
                readPolicy(new PolicyDecoder().wrapAndApplyHeader(buffer, offset, header));
                break;
            case LabelDecoder.TEMPLATE_ID:
                readLabel(new LabelDecoder().wrapAndApplyHeader(buffer, offset, header));
                break;
            case LevelDecoder.TEMPLATE_ID:
                state.raiseLevel(
                        new LevelDecoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .featureLevel());
                break;
            case SharedSlotsDecoder.TEMPLATE_ID:
                if (!state.slots.read(
                        new SharedSlotsDecoder().wrapAndApplyHeader(buffer, offset, header))) {
                    throw refused("shared slots do not match their sandbox");
                }
                break;
            case SnapshotEndDecoder.TEMPLATE_ID:
                finish(new SnapshotEndDecoder().wrapAndApplyHeader(buffer, offset, header));
                break;
            default:
                final RecordTable table = tableOf(templateId);
                readRows(table, table.formatOf(templateId), buffer, offset);
                break;
        }
    }

    private void readHeader(final SnapshotHeaderDecoder from) {
        logPosition = from.logPosition();
        restoreLog(from.entries(), from.rollingDigest(), from.digestBefore());
    }

    private void readSettings(final SettingsDecoder from) {
        final ClusterSettings settings = RecordFields.read(ClusterSettings.class, from);
        if (!SettingsRanges.areValid(settings)) {
            throw refused("settings out of range");
        }
        state.apply(settings);
    }

    private void readPolicy(final PolicyDecoder from) {
        final PolicySettings policy = SettingsColumns.read(from);
        if (!policy.isValid()) {
            throw refused("policy out of range");
        }
        apply(policy);
    }

    private void readLabel(final LabelDecoder from) {
        final int bit = from.bit();
        if (bit != state.labels.size() || bit >= LabelNames.MAX_LABELS) {
            throw refused("label " + bit + " out of order");
        }
        state.labels.add(from.name());
    }

    /**
     * Returns the table's index limit. The unbounded command table gets a derived limit, so that
     * one corrupt index cannot allocate hundreds of megabytes.
     */
    private int mostOf(final RecordTable table) {
        return table == state.commands
                ? Math.max(state.sandboxes.capacity(), state.invocations.capacity())
                                * MAX_COMMANDS_OF_A_SLOT
                        + MORE_COMMANDS
                : table.capacity();
    }

    private void readRows(
            final RecordTable table,
            final RecordFormat format,
            final DirectBuffer buffer,
            final int offset) {
        int at = offset + format.firstRow();
        for (int left = format.rows(buffer, offset); left > 0; left--) {
            final int index = open(table, format, format.index(buffer, at));
            at = format.read(buffer, at, table, index);
            if (table == state.clients && format == table.format()) {
                openSlots(index);
            }
        }
    }

    /** Makes a row live. The cluster row, request slots and later-level rows must be already. */
    private int open(final RecordTable table, final RecordFormat format, final int index) {
        final boolean isOpen =
                table == state.cell || table == state.requestSlots || format != table.format();
        if (index < 0 || index >= mostOf(table) || table.isLive(index) != isOpen) {
            throw refused("index " + index + " is invalid for its table");
        }
        if (!isOpen) {
            table.restoreLive(index, 0);
        }
        return index;
    }

    private void openSlots(final int client) {
        final int base = state.clients.get(client, ClientTable.SLOT_BASE);
        final int count = state.clients.get(client, ClientTable.SLOT_COUNT);
        if (count < 1 || !state.slotBlocks.takeAt(base, count)) {
            throw refused("request slots of a client overlap");
        }
        state.requestSlots.openBlock(base, count);
    }

    private void readFree(final FreeRecordsDecoder from) {
        final RecordTable table = tableOf(from.tableTemplateId());
        if (table == state.cell || table == state.requestSlots) {
            throw refused("template " + from.tableTemplateId() + " has no free records");
        }
        if (from.tableTemplateId() != freeTable) {
            freeTable = from.tableTemplateId();
            lastFree = NONE;
        }
        final FreeRecordsDecoder.RecordsDecoder rows = from.records();
        while (rows.hasNext()) {
            rows.next();
            final int index = rows.recordIndex();
            if (index < 0 || index >= mostOf(table) || table.isLive(index) || table.isFree(index)) {
                throw refused("index " + index + " can't be free in its table");
            }
            lastFree = table.restoreFree(index, rows.generation(), lastFree);
        }
    }

    private RecordTable tableOf(final int templateId) {
        for (final RecordTable table : state.savedTables) {
            if (table.formatOf(templateId) != null) {
                return table;
            }
        }
        throw refused("template " + templateId + " matches no table");
    }

    private void readDeadlines(final DeadlinesDecoder.RecordsDecoder from) {
        while (from.hasNext()) {
            from.next();
            if (!state.deadlines.restore(
                    from.kind(), from.owner(), from.keyDeadlineNs(), from.deadlineNs())) {
                throw refused("a deadline has no valid record or is out of heap order");
            }
        }
    }

    private void finish(final SnapshotEndDecoder end) {
        // No digest covers this record, and no encoder writes it with a later version.
        if (end.actingVersion() > SnapshotEndEncoder.SCHEMA_VERSION) {
            throw refused("the end record has version " + end.actingVersion());
        }
        if (end.records() != records) {
            throw refused(
                    "the end record counts "
                            + end.records()
                            + " records, "
                            + records
                            + " were read");
        }
        if (end.recordsDigest() != recordsDigest.value()) {
            throw refused("checksum mismatch: the snapshot is corrupt");
        }
        if (!hasCell) {
            throw refused("the cluster record is missing");
        }
        if (state.isInitialised() != (state.policy != null)) {
            throw refused("settings without a policy, or a policy without settings");
        }
        if (!IndexRebuilder.rebuild(state)) {
            throw refused("the records are inconsistent with each other");
        }
        if (end.structuralDigest() != StructuralDigest.of(state)) {
            throw refused("the digest of the state differs from the one written");
        }
        isDone = true;
    }
}
