package io.berth.cluster;

import io.berth.placement.message.IngressMessage;
import io.berth.schemas.protocol.BooleanType;
import org.agrona.DirectBuffer;
import org.agrona.sbe.MessageDecoderFlyweight;

/**
 * Reads messages of the log whose structure has been checked, and checks what the structure leaves
 * open. Single threaded.
 */
abstract class IngressDecoder {
    /** Copies the next text of a message and returns its length. */
    interface TextField {
        int copy(byte[] to, int offset, int most);
    }

    EntryFrame entry;
    long session;
    boolean isSound;

    /** As long as the schema allows a text to be. */
    private final byte[] scratch = new byte[512];

    private DirectBuffer buffer;
    private int body;

    /**
     * @return the message, filled again by the next call, or null where it is of no kind that is
     *     read here, or a value is none that the state machine takes.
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

    /** An unsigned number that has to fit the {@code int} that the state machine takes. */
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
