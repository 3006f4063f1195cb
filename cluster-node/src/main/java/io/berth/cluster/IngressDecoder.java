package io.berth.cluster;

import io.berth.placement.message.IngressMessage;
import io.berth.schemas.protocol.BooleanType;
import org.agrona.DirectBuffer;
import org.agrona.sbe.MessageDecoderFlyweight;

/** Decodes log messages of valid structure and validates their values. Single-threaded. */
abstract class IngressDecoder {
    /** Copies the next text of a message and returns its length. */
    interface TextField {
        int copy(byte[] to, int offset, int most);
    }

    EntryFrame entry;
    long session;
    boolean isSound;

    /** A buffer for the longest string that the schema allows. */
    private final byte[] scratch = new byte[512];

    private DirectBuffer buffer;
    private int body;

    /**
     * Returns the decoded message, which the next call may overwrite, or null if this decoder does
     * not handle its type or a value is invalid.
     */
    final IngressMessage read(final EntryFrame ofEntry, final DirectBuffer from, final int at) {
        entry = ofEntry;
        buffer = from;
        body = at;
        session = ofEntry.sessionId;
        isSound = true;
        final IngressMessage message = read(ofEntry.templateId);
        return isSound ? message : null;
    }

    abstract IngressMessage read(int templateId);

    final <T extends MessageDecoderFlyweight> T of(final T decoder) {
        decoder.wrap(buffer, body, entry.blockLength, entry.version);
        return decoder;
    }

    /** Narrows an unsigned number, and marks the message invalid if it does not fit. */
    final int toInt(final long value) {
        isSound &= FieldChecks.fitsInt(value);
        return (int) value;
    }

    final boolean toBoolean(final BooleanType value) {
        isSound &= value == BooleanType.TRUE || value == BooleanType.FALSE;
        return value == BooleanType.TRUE;
    }

    final String text(final TextField field) {
        final String read = FieldChecks.text(scratch, field.copy(scratch, 0, scratch.length));
        isSound &= read != null;
        return read;
    }
}
