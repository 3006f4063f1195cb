package io.berth.wire;

import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;

/**
 * Converts a message in place to an older schema version by dropping the fields, groups and
 * variable data that were appended since. Encoders always write the newest version, which older
 * peers reject. Single-threaded and allocation-free.
 */
public final class Downgrade {
    private static final int BLOCK_LENGTH_OFFSET = 0;
    private static final int TEMPLATE_ID_OFFSET = 2;
    private static final int VERSION_OFFSET = 6;

    private final StructureCheck structure;

    private MutableDirectBuffer buffer;
    private int limit;
    private int from;
    private int to;

    public Downgrade(final StructureCheck structure) {
        this.structure = structure;
    }

    /** Returns the schema version in the header at the start of the buffer. */
    public static int versionOf(final MutableDirectBuffer message) {
        return uint16(message, VERSION_OFFSET);
    }

    /** Sets the header's schema version. The message must have the same layout in that version. */
    public static void setVersion(final MutableDirectBuffer message, final int version) {
        message.putShort(VERSION_OFFSET, (short) version, ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Converts a well-formed message for an older peer. The header gets the lowest version with the
     * resulting layout, exactly as the release of that version wrote it.
     *
     * @param message starts with the header.
     * @param version the newest version that the peer reads.
     * @return the new length including the header, or 0 if that version has no such message.
     */
    public int to(final int version, final MutableDirectBuffer message, final int length) {
        final int written = versionOf(message);
        if (written <= version) {
            return length;
        }
        final int templateId = uint16(message, TEMPLATE_ID_OFFSET);
        final BlockLayout older = structure.layout(templateId, version);
        if (older == null) {
            return 0;
        }
        buffer = message;
        limit = length;
        from = StructureCheck.HEADER_LENGTH;
        to = from;
        copy(structure.layout(templateId, written), older);

        message.putShort(BLOCK_LENGTH_OFFSET, (short) older.blockLength(), ByteOrder.LITTLE_ENDIAN);
        setVersion(message, structure.lowestVersion(templateId, version));
        return to;
    }

    private void copy(final BlockLayout newer, final BlockLayout older) {
        keep(older.blockLength());
        from += newer.blockLength() - older.blockLength();
        for (int i = 0; i < newer.groups.length; i++) {
            if (i < older.groups.length) {
                copy(newer.groups[i], older.groups[i]);
            } else {
                from = newer.groups[i].walk(buffer, from, limit);
            }
        }
        for (int i = 0; i < newer.varData.length; i++) {
            final int end = newer.varData[i].walk(buffer, from, limit);
            if (i < older.varData.length) {
                keep(end - from);
            }
            from = end;
        }
    }

    private void copy(final BlockLayout.Group newer, final BlockLayout.Group older) {
        final long entries = newer.count().read(buffer, from);
        newer.blockLength().write(buffer, from, older.entry().blockLength());
        keep(newer.headerLength());
        for (long i = 0; i < entries; i++) {
            copy(newer.entry(), older.entry());
        }
    }

    private void keep(final int bytes) {
        if (to != from) {
            buffer.putBytes(to, buffer, from, bytes);
        }
        from += bytes;
        to += bytes;
    }

    private static int uint16(final MutableDirectBuffer message, final int index) {
        return message.getShort(index, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
    }
}
