package io.berth.cluster;

import static io.berth.schemas.protocol.MessageHeaderDecoder.BYTE_ORDER;

import io.berth.migration.LevelRule;
import io.berth.placement.snapshot.SnapshotSink;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes the audit log in snapshots. A record is an SBE header with a dedicated schema id, then
 * 64-bit numbers, then strings with a 32-bit length prefix.
 */
final class AuditRecords {
    private static final int SCHEMA_ID = 0xA0D1;
    private static final int ENTRY = 1;
    private static final int ACTOR = 2;
    private static final int BODY = MessageHeaderEncoder.ENCODED_LENGTH;

    private final DirectBuffer buffer;
    private int position;

    /** Receives the audit records of a snapshot. */
    interface Reader {
        void onEntry(AuditLog.Kept kept);

        void onActor(long sessionId, long correlationId, String accessKey);
    }

    private AuditRecords(final DirectBuffer buffer, final int position) {
        this.buffer = buffer;
        this.position = position;
    }

    static void write(final AuditLog.Kept kept, final SnapshotSink sink) {
        final AuditEntry entry = kept.entry();
        write(
                sink,
                ENTRY,
                new long[] {
                    kept.fingerprint(), kept.followsGap() ? 1 : 0, entry.number(), entry.timeMs()
                },
                entry.keyName(),
                entry.publicKey(),
                entry.accessKey(),
                entry.tenant(),
                entry.action(),
                entry.target(),
                entry.details());
    }

    static void writeActor(
            final long sessionId,
            final long correlationId,
            final String accessKey,
            final SnapshotSink sink) {
        write(sink, ACTOR, new long[] {sessionId, correlationId}, accessKey);
    }

    /** Returns whether the record belongs to the audit log. */
    static boolean read(
            final DirectBuffer buffer, final int offset, final int length, final Reader reader) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        if (length < BODY || header.schemaId() != SCHEMA_ID) {
            return false;
        }
        final AuditRecords in = new AuditRecords(new UnsafeBuffer(buffer, offset, length), BODY);
        if (header.templateId() == ACTOR) {
            reader.onActor(in.number(), in.number(), in.text());
            return true;
        }
        final long fingerprint = in.number();
        final boolean followsGap = in.number() != 0;
        final AuditEntry entry =
                new AuditEntry(
                        in.number(),
                        in.number(),
                        in.text(),
                        in.text(),
                        in.text(),
                        in.text(),
                        in.text(),
                        in.text(),
                        in.text());
        reader.onEntry(new AuditLog.Kept(entry, fingerprint, followsGap));
        return true;
    }

    private static void write(
            final SnapshotSink sink, final int kind, final long[] numbers, final String... texts) {
        final ExpandableArrayBuffer out = new ExpandableArrayBuffer(512);
        new MessageHeaderEncoder()
                .wrap(out, 0)
                .blockLength(numbers.length * Long.BYTES)
                .templateId(kind)
                .schemaId(SCHEMA_ID)
                .version(LevelRule.AUDIT_LOG.level());
        int length = BODY;
        for (final long number : numbers) {
            out.putLong(length, number, BYTE_ORDER);
            length += Long.BYTES;
        }
        for (final String text : texts) {
            length += out.putStringUtf8(length, text, BYTE_ORDER);
        }
        sink.onRecord(out, 0, length);
    }

    private long number() {
        position += Long.BYTES;
        return buffer.getLong(position - Long.BYTES, BYTE_ORDER);
    }

    private String text() {
        final int length = buffer.getInt(position, BYTE_ORDER);
        position += Integer.BYTES + length;
        return buffer.getStringWithoutLengthUtf8(position - length, length);
    }
}
