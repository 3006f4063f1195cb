package io.berth.repeat;

import io.berth.wire.ResultAttributes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * What a {@link AttemptQuery} has found, at one worker or at all. After ENDED comes a {@link
 * PastRun}.
 *
 * @param workerId where the run was found.
 * @param roster the newest that is known.
 * @param memberMs for how long the worker has been in the cell; of all, the longest.
 */
public record AttemptStatus(Kind kind, long workerId, long roster, long memberMs) {
    /** Of several answers the last in this order counts. Its place is its code. */
    public enum Kind {
        /** No attempt has begun, and none before the one that looks ever will. */
        ABSENT,
        /** An attempt may have run of which nobody knows any more. */
        UNTRACEABLE,
        /** Somebody has not answered: worth another look. */
        SILENT,
        /** A later attempt has looked. */
        BARRED,
        RUNNING,
        /** An attempt has run, and its result is not kept. */
        RESULT_GONE,
        ENDED
    }

    public static final AttemptStatus NONE = new AttemptStatus(Kind.SILENT, 0, 0, 0);

    /** Whether an attempt has begun. */
    public boolean isRun() {
        return kind.compareTo(Kind.RUNNING) >= 0;
    }

    /**
     * @param rest follows it.
     */
    public byte[] toBytes(final byte[] rest) {
        return ByteBuffer.allocate(1 + 3 * Long.BYTES + rest.length)
                .put((byte) kind.ordinal())
                .putLong(workerId)
                .putLong(roster)
                .putLong(memberMs)
                .put(rest)
                .array();
    }

    /**
     * @throws IOException where the bytes are no sighting.
     */
    public static AttemptStatus read(final InputStream bytes) throws IOException {
        final DataInputStream in = new DataInputStream(bytes);
        final int kind = in.readUnsignedByte();
        if (kind >= Kind.values().length) {
            throw new IOException("a sighting of the unknown kind " + kind);
        }
        return new AttemptStatus(Kind.values()[kind], in.readLong(), in.readLong(), in.readLong());
    }

    /**
     * Why a worker has held an attempt back: BARRED, or SILENT if it is too new to know.
     *
     * @return null: this is the end of a real run.
     */
    public static AttemptStatus ofHeldBack(final ResultAttributes attributes, final byte[] body) {
        try {
            return attributes.isHeldBack() ? read(new ByteArrayInputStream(body)) : null;
        } catch (final IOException malformed) {
            return null;
        }
    }
}
