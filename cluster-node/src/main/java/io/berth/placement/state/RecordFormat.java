package io.berth.placement.state;

import io.berth.schemas.snapshot.GroupSizeEncodingDecoder;
import io.berth.schemas.snapshot.GroupSizeEncodingEncoder;
import io.berth.schemas.snapshot.MessageHeaderEncoder;
import io.berth.wire.BlockLayout;
import io.berth.wire.StructureCheck;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/**
 * Maps a table's rows to snapshot messages, one row per message or many in a repeating group. Field
 * offsets come from the SBE schema. Unless every field has exactly one column that fits it, the
 * table's class fails to initialise.
 */
final class RecordFormat {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    /** A column and its field. It repeats the column's position, so that encoding needs no call. */
    private record Saved(
            Column column, int offset, int length, int word, int shift, long mask, long bias) {
        Saved(final Column column, final int offset, final int length) {
            this(
                    column,
                    offset,
                    length,
                    column.word(),
                    column.shift(),
                    column.mask(),
                    column.bias());
        }
    }

    private final MessageEncoderFlyweight message;
    private final int blockLength;
    private final boolean isGroup;
    private final boolean hasIndex;
    private final Map<String, BlockLayout.Field> fieldsLeft;
    private final Queue<String> textsLeft = new ArrayDeque<>();
    private final List<TextColumn> texts = new ArrayList<>();
    private final List<Saved> declared = new ArrayList<>();
    private Saved[] columns = {};

    RecordFormat(final MessageEncoderFlyweight message) {
        this.message = message;
        final BlockLayout layout = StructureCheck.snapshot().layout(message.sbeTemplateId());
        isGroup = !layout.groups().isEmpty();
        final BlockLayout row = isGroup ? layout.groups().get(0).entry() : layout;
        blockLength = row.blockLength();
        fieldsLeft = new TreeMap<>(row.fields());
        row.varData().forEach(text -> textsLeft.add(text.name()));
        hasIndex = fieldsLeft.remove("recordIndex") != null;
        if (fieldsLeft.containsKey("generation")) {
            add("generation", RowLayout.GENERATION);
        }
    }

    /** Maps a column to a field, or several columns to the elements of an array field. */
    void add(final String name, final Column... ofField) {
        final BlockLayout.Field field = fieldsLeft.remove(name);
        if (field == null) {
            throw mistake("no field, or a second column, for " + name);
        }
        final int length = field.length() / ofField.length;
        for (int i = 0; i < ofField.length; i++) {
            if (ofField[i].bits() > length * Byte.SIZE) {
                throw mistake("too narrow a field for " + name);
            }
            if (length == Long.BYTES
                    && ofField[i] instanceof IntColumn
                    && ofField[i].bits() == Integer.SIZE) {
                throw mistake("too wide a field for the signed " + name);
            }
            declared.add(new Saved(ofField[i], field.offset() + i * length, length));
        }
        declared.sort(Comparator.comparingInt(Saved::offset));
        columns = declared.toArray(new Saved[0]);
    }

    /** Maps a text column to its field. Text columns must be declared in schema order. */
    void add(final String name, final TextColumn text) {
        if (!name.equals(textsLeft.poll())) {
            throw mistake("another text than " + name);
        }
        texts.add(text);
    }

    /** Checks that every field has a column. It changes nothing, as threads share a format. */
    void close() {
        if (!fieldsLeft.isEmpty() || !textsLeft.isEmpty()) {
            throw mistake("no column for " + fieldsLeft.keySet() + textsLeft);
        }
        int end = hasIndex ? Integer.BYTES : 0;
        for (final Saved saved : columns) {
            if (saved.offset != end) {
                throw mistake("a gap at offset " + end);
            }
            end += saved.length;
        }
        if (end != blockLength) {
            throw mistake("a gap at offset " + end);
        }
    }

    private IllegalStateException mistake(final String what) {
        return new IllegalStateException(
                "snapshot record " + message.getClass().getSimpleName() + " has " + what);
    }

    int templateId() {
        return message.sbeTemplateId();
    }

    /** Returns the number of rows that fit in a message of this size. */
    int rowsIn(final int bytes) {
        return isGroup ? bytes / blockLength : 1;
    }

    /** Returns the offset of the first row in a message. */
    int firstRow() {
        return MessageHeaderEncoder.ENCODED_LENGTH
                + (isGroup ? GroupSizeEncodingEncoder.ENCODED_LENGTH : 0);
    }

    void writeHeader(final MutableDirectBuffer to, final int rows) {
        new MessageHeaderEncoder()
                .wrap(to, 0)
                .blockLength(message.sbeBlockLength())
                .templateId(message.sbeTemplateId())
                .schemaId(message.sbeSchemaId())
                .version(message.sbeSchemaVersion());
        if (isGroup) {
            new GroupSizeEncodingEncoder()
                    .wrap(to, MessageHeaderEncoder.ENCODED_LENGTH)
                    .blockLength(blockLength)
                    .numInGroup(rows);
        }
    }

    /** Returns the number of rows in the message. */
    int rows(final DirectBuffer from, final int offset) {
        return isGroup
                ? new GroupSizeEncodingDecoder()
                        .wrap(from, offset + MessageHeaderEncoder.ENCODED_LENGTH)
                        .numInGroup()
                : 1;
    }

    /** Returns the table index of the row encoded at this offset. */
    int index(final DirectBuffer from, final int at) {
        return hasIndex ? from.getInt(at, ORDER) : PlacementState.CELL;
    }

    /**
     * Encodes a row and returns the offset after it. To be quick, this checks the bounds once and
     * writes every field as eight bytes, whose excess the next field overwrites. The buffer
     * therefore needs eight spare bytes after the row.
     */
    int write(final RecordTable table, final int index, final UnsafeBuffer to, final int at) {
        Objects.checkFromIndexSize(at, blockLength + Long.BYTES, to.capacity());
        final byte[] bytes = to.byteArray();
        final long address = to.addressOffset() + at;
        final long[] chunk = table.chunkOf(index);
        final int row = table.at(index, 0);
        if (hasIndex) {
            UnsafeApi.putLong(bytes, address, StateDigest.littleEndian(index));
        }
        for (final Saved saved : columns) {
            final long value = (chunk[row + saved.word] >>> saved.shift & saved.mask) - saved.bias;
            UnsafeApi.putLong(bytes, address + saved.offset, StateDigest.littleEndian(value));
        }
        return texts.isEmpty() ? at + blockLength : writeTexts(table, index, to, at + blockLength);
    }

    private int writeTexts(
            final RecordTable table, final int index, final UnsafeBuffer to, final int at) {
        int end = at;
        for (final TextColumn text : texts) {
            final byte[] bytes = table.get(index, text).getBytes(StandardCharsets.UTF_8);
            to.putShort(end, (short) bytes.length, ORDER);
            to.putBytes(end + Short.BYTES, bytes);
            end += Short.BYTES + bytes.length;
        }
        return end;
    }

    /** Decodes a row into a live record and returns the offset after it. */
    int read(final DirectBuffer from, final int at, final RecordTable table, final int index) {
        for (final Saved saved : columns) {
            final int place = at + saved.offset;
            table.put(
                    index,
                    saved.column,
                    switch (saved.length) {
                        case Byte.BYTES -> from.getByte(place);
                        case Short.BYTES -> from.getShort(place, ORDER);
                        case Integer.BYTES -> from.getInt(place, ORDER);
                        default -> from.getLong(place, ORDER);
                    });
        }
        int end = at + blockLength;
        for (final TextColumn text : texts) {
            final int length = from.getShort(end, ORDER) & 0xFFFF;
            table.set(index, text, from.getStringWithoutLengthUtf8(end + Short.BYTES, length));
            end += Short.BYTES + length;
        }
        return end;
    }
}
