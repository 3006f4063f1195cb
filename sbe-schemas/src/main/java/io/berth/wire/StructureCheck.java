package io.berth.wire;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Validates the structure of an SBE message before it is decoded: header, block lengths, groups,
 * variable data and total length. After {@link #OK}, the generated decoders can read it in order
 * without an exception; the caller must still validate the values.
 *
 * <p>The check is strict: it requires the exact schema, a known version, that version's templates
 * and block lengths, and no trailing bytes. The layouts are read from the schema itself, so they
 * cannot get out of date.
 *
 * <p>Immutable and thread-safe. A check never allocates or throws, whatever the input.
 */
public final class StructureCheck {
    /** The message is well-formed. */
    public static final int OK = 0;

    /** The schema id is wrong. */
    public static final int BAD_SCHEMA = 1;

    /** The schema version is not accepted. */
    public static final int BAD_VERSION = 2;

    /** The template id is unknown. */
    public static final int UNKNOWN_TEMPLATE = 3;

    /** The block length of the message or of a group entry is wrong. */
    public static final int BAD_BLOCK_LENGTH = 4;

    /** The message ends before its structure does. */
    public static final int TRUNCATED = 5;

    /** There are extra bytes after the end of the message's structure. */
    public static final int TRAILING_BYTES = 6;

    /** Variable data is longer than its type allows. */
    public static final int VAR_TOO_LONG = 7;

    /** A group has fewer or more entries than its type allows. */
    public static final int BAD_GROUP_COUNT = 8;

    /** The caller passed an offset and length that lie outside the buffer. */
    public static final int BAD_RANGE = 9;

    /** The length of the message header in bytes, which is the same in every schema. */
    public static final int HEADER_LENGTH = 8;

    private static final int BLOCK_LENGTH_OFFSET = 0;
    private static final int TEMPLATE_ID_OFFSET = 2;
    private static final int SCHEMA_ID_OFFSET = 4;
    private static final int VERSION_OFFSET = 6;

    private final int schemaId;
    private final int newestVersion;
    private final SchemaLayouts schema;

    StructureCheck(final SchemaLayouts schema) {
        this.schema = schema;
        schemaId = schema.schemaId();
        newestVersion = schema.version();
    }

    /** Returns the check for messages between the nodes and clients, workers or operators. */
    public static StructureCheck protocol() {
        return Protocol.INSTANCE;
    }

    /** Returns the check for messages between clients and workers. */
    public static StructureCheck payload() {
        return Payload.INSTANCE;
    }

    /** Returns the check for the records of a snapshot. */
    public static StructureCheck snapshot() {
        return Snapshot.INSTANCE;
    }

    /** Checks a message with its header. Returns {@link #OK} or the code of the first error. */
    public int check(final DirectBuffer buffer, final int offset, final int length) {
        return check(buffer, offset, length, newestVersion);
    }

    /** Checks a message with its header, rejecting schema versions above {@code upToVersion}. */
    public int check(
            final DirectBuffer buffer, final int offset, final int length, final int upToVersion) {
        if (offset < 0 || length < 0 || (long) offset + length > buffer.capacity()) {
            return BAD_RANGE;
        }
        if (length < HEADER_LENGTH) {
            return TRUNCATED;
        }
        if (uint16(buffer, offset + SCHEMA_ID_OFFSET) != schemaId) {
            return BAD_SCHEMA;
        }
        final int version = uint16(buffer, offset + VERSION_OFFSET);
        if (version < 1 || version > upToVersion || version > newestVersion) {
            return BAD_VERSION;
        }
        return checkBody(buffer, offset, length, version);
    }

    /**
     * Returns the lowest schema version in which a message has its layout, or 0 if it is malformed.
     * Stock codecs write their schema's version into every header, so a later version than the
     * newest is accepted if the message has not changed since.
     */
    public int lowestVersion(final DirectBuffer buffer, final int offset, final int length) {
        final int code = check(buffer, offset, length);
        final boolean isLater =
                code == BAD_VERSION && uint16(buffer, offset + VERSION_OFFSET) > newestVersion;
        if (isLater ? checkBody(buffer, offset, length, newestVersion) != OK : code != OK) {
            return 0;
        }
        return lowestVersion(
                uint16(buffer, offset + TEMPLATE_ID_OFFSET),
                Math.min(newestVersion, uint16(buffer, offset + VERSION_OFFSET)));
    }

    /** Returns the lowest schema version in which a template has the layout of this version. */
    int lowestVersion(final int templateId, final int version) {
        final BlockLayout layout = layout(templateId, version);
        int lowest = version;
        while (lowest > 1 && layout.isSameAs(layout(templateId, lowest - 1))) {
            lowest--;
        }
        return lowest;
    }

    private int checkBody(
            final DirectBuffer buffer, final int offset, final int length, final int version) {
        final BlockLayout layout =
                schema.layoutByTemplate(version).get(uint16(buffer, offset + TEMPLATE_ID_OFFSET));
        if (layout == null) {
            return UNKNOWN_TEMPLATE;
        }
        if (uint16(buffer, offset + BLOCK_LENGTH_OFFSET) != layout.blockLength()) {
            return BAD_BLOCK_LENGTH;
        }
        final int limit = offset + length;
        final int end = layout.walk(buffer, offset + HEADER_LENGTH, limit);
        if (end < 0) {
            return -end;
        }
        return end == limit ? OK : TRAILING_BYTES;
    }

    /** Checks a message with its header. Returns its template id, or -1 if it is malformed. */
    public int templateOf(final DirectBuffer buffer, final int offset, final int length) {
        return check(buffer, offset, length) == OK
                ? uint16(buffer, offset + TEMPLATE_ID_OFFSET)
                : -1;
    }

    /** Returns a message's layout in the newest schema version. */
    public BlockLayout layout(final int templateId) {
        return layout(templateId, newestVersion);
    }

    /** Returns a message's layout in a schema version, or null if that version lacks it. */
    public BlockLayout layout(final int templateId, final int version) {
        return schema.layoutByTemplate(version).get(templateId);
    }

    /** Describes a result code in words. */
    public static String describe(final int code) {
        return switch (code) {
            case OK -> "sound";
            case BAD_SCHEMA -> "another schema id";
            case BAD_VERSION -> "a schema version that is not accepted";
            case UNKNOWN_TEMPLATE -> "an unknown template";
            case BAD_BLOCK_LENGTH -> "a wrong block length";
            case TRUNCATED -> "truncated";
            case TRAILING_BYTES -> "bytes after its end";
            case VAR_TOO_LONG -> "variable data that is too long";
            case BAD_GROUP_COUNT -> "too few or too many entries in a group";
            case BAD_RANGE -> "outside its buffer";
            default -> "code " + code;
        };
    }

    private static int uint16(final DirectBuffer buffer, final int index) {
        return buffer.getShort(index, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
    }

    private static final class Protocol {
        private static final StructureCheck INSTANCE =
                new StructureCheck(SchemaLayouts.fromResource("/sbe/berth-protocol.xml"));
    }

    private static final class Payload {
        private static final StructureCheck INSTANCE =
                new StructureCheck(SchemaLayouts.fromResource("/sbe/berth-payload.xml"));
    }

    private static final class Snapshot {
        private static final StructureCheck INSTANCE =
                new StructureCheck(SchemaLayouts.fromResource("/sbe/berth-snapshot.xml"));
    }
}
