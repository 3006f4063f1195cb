package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.snapshot.SnapshotSink;
import io.berth.schemas.snapshot.DeadlinesEncoder;
import io.berth.schemas.snapshot.FreeRecordsEncoder;
import io.berth.schemas.snapshot.LabelEncoder;
import io.berth.schemas.snapshot.LevelEncoder;
import io.berth.schemas.snapshot.MessageHeaderEncoder;
import io.berth.schemas.snapshot.PolicyEncoder;
import io.berth.schemas.snapshot.SettingsEncoder;
import io.berth.schemas.snapshot.SharedSlotsEncoder;
import io.berth.schemas.snapshot.SnapshotEndEncoder;
import io.berth.schemas.snapshot.SnapshotHeaderEncoder;
import io.berth.wire.RecordFields;
import io.berth.wire.ServerLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes the state as snapshot records of at most 8 KiB, ordered by template ID and row index. */
public final class StateSnapshotWriter {
    private static final int BUFFER_BYTES = 8192;
    private static final int FIXED_BYTES = 32;

    private final PlacementState state;
    private final SnapshotSink sink;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[BUFFER_BYTES]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final StateDigest recordsDigest = new StateDigest();
    private long records;

    public StateSnapshotWriter(final PlacementState state, final SnapshotSink sink) {
        this.state = state;
        this.sink = sink;
    }

    public void write(
            final long logPosition,
            final long entries,
            final long rollingDigest,
            final long digestBefore) {
        final SnapshotHeaderEncoder first =
                new SnapshotHeaderEncoder().wrapAndApplyHeader(buffer, 0, header);
        first.logPosition(logPosition)
                .entries(entries)
                .rollingDigest(rollingDigest)
                .digestBefore(digestBefore);
        put(first.encodedLength());
        if (state.isInitialised()) {
            final SettingsEncoder settings =
                    new SettingsEncoder().wrapAndApplyHeader(buffer, 0, header);
            RecordFields.write(state.settings, settings);
            put(settings.encodedLength());
        }
        write(state.cell);
        write(state.tenants);
        write(state.functions);
        write(state.workers);
        write(state.sandboxes);
        write(state.clients);
        write(state.invocations);
        write(state.commands);
        write(state.requestSlots);
        state.tables.forEach(this::writeFree);
        state.laterTables.forEach(this::writeFree);
        writeDeadlines();
        writePolicy();
        write(state.histograms);
        if (state.level.has(LevelRule.RECORDED_LEVEL)) {
            writeLevel();
            List.of(state.functions, state.workers, state.clients, state.invocations, state.cell)
                    .forEach(table -> write(table, LevelRule.RECORDED_LEVEL.level()));
            state.secondTables.forEach(this::write);
            writeShared();
        }
        for (int level = LevelRule.RECORDED_LEVEL.level() + 1;
                level <= Math.min(state.level.inForce(), FeatureLevel.NEWEST);
                level++) {
            writeColumnsOf(level);
            if (level == LevelRule.SERVERS.level()) {
                write(state.servers);
            } else if (level == ServerLimits.POOL_LEVEL) {
                write(state.borrowers);
                write(state.loans);
                write(state.teams);
            }
        }
        writeEnd();
    }

    private void writePolicy() {
        if (state.isInitialised()) {
            final PolicyEncoder policy = new PolicyEncoder().wrapAndApplyHeader(buffer, 0, header);
            SettingsColumns.write(state.policy, policy);
            put(policy.encodedLength());
        }
        final LabelEncoder label = new LabelEncoder();
        for (int bit = 0; bit < state.labels.size(); bit++) {
            label.wrapAndApplyHeader(buffer, 0, header);
            label.bit(bit).name(state.labels.name(bit));
            put(label.encodedLength());
        }
    }

    private void writeLevel() {
        final LevelEncoder level = new LevelEncoder().wrapAndApplyHeader(buffer, 0, header);
        level.featureLevel(state.level.inForce());
        put(level.encodedLength());
    }

    private void writeShared() {
        write(state.sandboxes, 2);
        write(state.commands, 2);
        final SharedSlotsEncoder message = new SharedSlotsEncoder();
        for (int sandbox = 0; sandbox < state.sandboxes.highWater(); sandbox++) {
            if (state.slots.besideRow(sandbox) > 0) {
                state.slots.write(sandbox, message.wrapAndApplyHeader(buffer, 0, header));
                put(message.encodedLength());
            }
        }
    }

    private void writeEnd() {
        final SnapshotEndEncoder end =
                new SnapshotEndEncoder().wrapAndApplyHeader(buffer, 0, header);
        end.records(records)
                .structuralDigest(StructuralDigest.of(state, sink::onProgress))
                .recordsDigest(recordsDigest.value());
        sink.onRecord(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + end.encodedLength());
    }

    private void put(final int encodedLength) {
        final int length = MessageHeaderEncoder.ENCODED_LENGTH + encodedLength;
        addBytes(recordsDigest, buffer, 0, length);
        records++;
        sink.onRecord(buffer, 0, length);
    }

    /** Digests the bytes as 64-bit words, then any remaining bytes, then the length. */
    static void addBytes(
            final StateDigest digest,
            final org.agrona.DirectBuffer bytes,
            final int offset,
            final int length) {
        final int words = offset + (length & -Long.BYTES);
        digest.addWords(bytes, offset, words - offset);
        for (int at = words; at < offset + length; at++) {
            digest.add(bytes.getByte(at));
        }
        digest.add(length);
    }

    // ---- tables

    private void write(final RecordTable table) {
        write(table, FeatureLevel.FIRST);
    }

    private void writeColumnsOf(final int level) {
        final List<RecordTable> tables = new ArrayList<>(state.savedTables);
        tables.removeIf(table -> table.format(level) == null);
        tables.sort(Comparator.comparingInt(table -> table.format(level).templateId()));
        tables.forEach(table -> write(table, level));
    }

    private void write(final RecordTable table, final int level) {
        final RecordFormat format = table.format(level);
        final int most = format.rowsIn(BUFFER_BYTES - FIXED_BYTES);
        int rows = 0;
        int end = format.firstRow();
        for (int index = 0; index < table.highWater(); index++) {
            if (table.isSaved(index, level)) {
                end = format.write(table, index, buffer, end);
                rows++;
                if (rows == most) {
                    put(format, rows, end);
                    rows = 0;
                    end = format.firstRow();
                }
            }
        }
        if (rows > 0) {
            put(format, rows, end);
        }
    }

    private void put(final RecordFormat format, final int rows, final int end) {
        format.writeHeader(buffer, rows);
        put(end - MessageHeaderEncoder.ENCODED_LENGTH);
    }

    private static int inOne(final int recordBytes, final int left) {
        final int most = (BUFFER_BYTES - FIXED_BYTES) / recordBytes;
        return left < most ? left : most;
    }

    private void writeFree(final RecordTable table) {
        final FreeRecordsEncoder message = new FreeRecordsEncoder();
        int left = table.highWater() - table.size();
        int index = table.firstFree();
        int retired = 0;
        while (left > 0) {
            final int count = inOne(FreeRecordsEncoder.RecordsEncoder.sbeBlockLength(), left);
            message.wrapAndApplyHeader(buffer, 0, header);
            message.tableTemplateId(table.format().templateId());
            final FreeRecordsEncoder.RecordsEncoder to = message.recordsCount(count);
            for (int i = 0; i < count; i++) {
                if (index == NONE) {
                    while (!table.isRetired(retired)) {
                        retired++;
                    }
                    to.next().recordIndex(retired).generation(table.generation(retired));
                    retired++;
                } else {
                    to.next().recordIndex(index).generation(table.generation(index));
                    index = table.nextFree(index);
                }
            }
            put(message.encodedLength());
            left -= count;
        }
    }

    private void writeDeadlines() {
        final DeadlinesEncoder message = new DeadlinesEncoder();
        for (int kind = 1; kind < state.deadlines.kinds(); kind++) {
            final DeadlineHeap heap = state.deadlines.ofKind(kind);
            int at = 0;
            while (at < heap.size()) {
                final int count =
                        inOne(DeadlinesEncoder.RecordsEncoder.sbeBlockLength(), heap.size() - at);
                message.wrapAndApplyHeader(buffer, 0, header);
                final DeadlinesEncoder.RecordsEncoder to = message.recordsCount(count);
                for (int i = 0; i < count; i++, at++) {
                    final int owner = heap.ownerAt(at);
                    to.next().keyDeadlineNs(heap.keyAt(at)).deadlineNs(heap.deadlineNs(owner));
                    to.kind(kind).owner(owner);
                }
                put(message.encodedLength());
            }
        }
    }
}
