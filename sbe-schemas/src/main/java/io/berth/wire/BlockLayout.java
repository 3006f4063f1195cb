package io.berth.wire;

import java.nio.ByteOrder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The immutable layout of an SBE message or group entry: fixed block, groups, variable data. */
public final class BlockLayout {
    private static final long MAX_UINT32 = 0xFFFF_FFFFL;

    private final int blockLength;
    private final Map<String, Field> fields;
    final Group[] groups;
    final VarData[] varData;

    BlockLayout(
            final int blockLength,
            final Map<String, Field> fields,
            final List<Group> groups,
            final List<VarData> varData) {
        this.blockLength = blockLength;
        this.fields = fields;
        this.groups = groups.toArray(new Group[0]);
        this.varData = varData.toArray(new VarData[0]);
    }

    /** Returns the length of the fixed fields in bytes. */
    public int blockLength() {
        return blockLength;
    }

    /** Returns the fixed fields by name. */
    public Map<String, Field> fields() {
        return Collections.unmodifiableMap(fields);
    }

    public List<Group> groups() {
        return List.of(groups);
    }

    public List<VarData> varData() {
        return List.of(varData);
    }

    /** Returns the position after this layout, or a negated {@link StructureCheck} error code. */
    int walk(final DirectBuffer buffer, final int start, final int limit) {
        if (limit - start < blockLength) {
            return -StructureCheck.TRUNCATED;
        }
        int position = start + blockLength;
        for (final Group group : groups) {
            position = group.walk(buffer, position, limit);
            if (position < 0) {
                return position;
            }
        }
        for (final VarData data : varData) {
            position = data.walk(buffer, position, limit);
            if (position < 0) {
                return position;
            }
        }
        return position;
    }

    /** Whether this layout adds nothing to an older version of the same block. */
    boolean isSameAs(final BlockLayout older) {
        boolean isSame =
                older != null
                        && older.blockLength == blockLength
                        && older.groups.length == groups.length
                        && older.varData.length == varData.length;
        for (int i = 0; isSame && i < groups.length; i++) {
            isSame = groups[i].entry.isSameAs(older.groups[i].entry);
        }
        return isSame;
    }

    /** A fixed field, with its offset in the block and its length, both in bytes. */
    public record Field(int offset, int length) {}

    /** An unsigned number inside a composite. */
    public record Number(int offset, int size) {
        long read(final DirectBuffer buffer, final int position) {
            final int index = position + offset;
            return switch (size) {
                case 1 -> buffer.getByte(index) & 0xFF;
                case 2 -> buffer.getShort(index, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
                default -> buffer.getInt(index, ByteOrder.LITTLE_ENDIAN) & MAX_UINT32;
            };
        }

        void write(final MutableDirectBuffer buffer, final int position, final int value) {
            for (int i = 0; i < size; i++) {
                buffer.putByte(position + offset + i, (byte) (value >>> i * Byte.SIZE));
            }
        }
    }

    /** An SBE repeating group: a dimensions header followed by the entries. */
    public record Group(
            String name,
            int headerLength,
            Number blockLength,
            Number count,
            long minCount,
            long maxCount,
            BlockLayout entry) {
        int walk(final DirectBuffer buffer, final int start, final int limit) {
            if (limit - start < headerLength) {
                return -StructureCheck.TRUNCATED;
            }
            if (blockLength.read(buffer, start) != entry.blockLength) {
                return -StructureCheck.BAD_BLOCK_LENGTH;
            }
            final long entries = count.read(buffer, start);
            if (entries < minCount || entries > maxCount) {
                return -StructureCheck.BAD_GROUP_COUNT;
            }
            int position = start + headerLength;
            for (long i = 0; i < entries && position >= 0; i++) {
                position = entry.walk(buffer, position, limit);
            }
            return position;
        }
    }

    /** An SBE variable-length field: a length followed by that many bytes. */
    public record VarData(String name, int headerLength, Number length, long maxLength) {
        int walk(final DirectBuffer buffer, final int start, final int limit) {
            if (limit - start < headerLength) {
                return -StructureCheck.TRUNCATED;
            }
            final long bytes = length.read(buffer, start);
            if (bytes > maxLength) {
                return -StructureCheck.VAR_TOO_LONG;
            }
            final int position = start + headerLength;
            return limit - position < bytes ? -StructureCheck.TRUNCATED : position + (int) bytes;
        }
    }
}
