package io.berth.isolation;

import io.netty.buffer.ByteBuf;
import java.net.ProtocolException;

/**
 * Decodes what the agent of a micro-VM sends, which is untrusted. A report has a type (1 byte), a
 * flag that the function has run out of memory (1), a length (4), and that many bytes. The decoder
 * allocates nothing. Not thread safe.
 */
final class VmReports {
    static final int OUTPUT = 1;
    static final int EXTENSION_OUTPUT = 2;
    static final int SYNCED = 3;
    static final int EXITED = 4;
    static final int HEADER_BYTES = 6;
    static final int MAX_OUTPUT_BYTES = 64 << 10;

    private final Listener listener;
    private int type;
    private int remaining;

    /** Receives the reports in order. */
    interface Listener {
        /** Reads up to {@code count} bytes, and returns how many had room. */
        int onOutput(boolean isOfExtension, ByteBuf bytes, int count);

        void onOutOfMemory();

        void onSynced(long peakBytes) throws ProtocolException;

        void onExited(long peakBytes, int status);
    }

    VmReports(final Listener listener) {
        this.listener = listener;
    }

    /**
     * Consumes all input but an incomplete header or number.
     *
     * @return false if it stopped earlier, because the listener has no room for output.
     */
    boolean decode(final ByteBuf input) throws ProtocolException {
        while (input.isReadable(neededBytes())) {
            if (remaining == 0) {
                readHeader(input);
            } else if (type == SYNCED) {
                remaining = 0;
                listener.onSynced(input.readLong());
            } else if (type == EXITED) {
                remaining = 0;
                listener.onExited(input.readLong(), input.readUnsignedByte());
            } else {
                final int taken =
                        listener.onOutput(
                                type == EXTENSION_OUTPUT,
                                input,
                                Math.min(remaining, input.readableBytes()));
                if (taken == 0) {
                    return false;
                }
                remaining -= taken;
            }
        }
        return true;
    }

    private int neededBytes() {
        if (remaining == 0) {
            return HEADER_BYTES;
        }
        return type == SYNCED || type == EXITED ? remaining : 1;
    }

    private void readHeader(final ByteBuf input) throws ProtocolException {
        if (type == EXITED) {
            throw new ProtocolException("a report after its exit");
        }
        type = input.readUnsignedByte();
        final boolean isOutOfMemory = input.readBoolean();
        final long length = input.readUnsignedInt();
        final boolean isValid =
                switch (type) {
                    case OUTPUT, EXTENSION_OUTPUT -> length > 0 && length <= MAX_OUTPUT_BYTES;
                    case SYNCED -> length == Long.BYTES;
                    case EXITED -> length == Long.BYTES + 1;
                    default -> false;
                };
        if (!isValid) {
            throw new ProtocolException("a report of type " + type + " and " + length + " bytes");
        }
        remaining = (int) length;
        if (isOutOfMemory) {
            listener.onOutOfMemory();
        }
    }
}
