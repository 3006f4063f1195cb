package io.berth.repeat;

import io.berth.wire.ResultAttributes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * The response of one or all workers to an {@link AttemptQuery}. If the kind is ENDED, a {@link
 * PastRun} follows it.
 *
 * @param workerId the worker on which the run was found.
 * @param roster the newest known version of the worker list.
 * @param memberMs how long the worker has been in the cluster; the maximum if merged.
 */
public record AttemptStatus(Kind kind, long workerId, long roster, long memberMs) {
    /** When responses are merged, the kind declared last wins. The ordinal is the wire code. */
    public enum Kind {
        /** No attempt has started, and attempts before the querying one never will. */
        ABSENT,
        /** An attempt may have run, but its worker is gone or has dropped the record. */
        UNTRACEABLE,
        /** A node or worker did not respond, so the query should be retried. */
        SILENT,
        /** A later attempt has fenced off this one. */
        BARRED,
        RUNNING,
        /** An attempt has run, but its result is no longer kept. */
        RESULT_GONE,
        ENDED
    }

    public static final AttemptStatus NONE = new AttemptStatus(Kind.SILENT, 0, 0, 0);

    /** Whether an attempt has started. */
    public boolean isRun() {
        return kind.compareTo(Kind.RUNNING) >= 0;
    }

    /**
     * @param rest bytes to append, such as an encoded {@link PastRun}.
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
     * @throws IOException if the bytes are not a valid response.
     */
    public static AttemptStatus read(final InputStream bytes) throws IOException {
        final DataInputStream in = new DataInputStream(bytes);
        final int kind = in.readUnsignedByte();
        if (kind >= Kind.values().length) {
            throw new IOException("unknown kind of attempt status: " + kind);
        }
        return new AttemptStatus(Kind.values()[kind], in.readLong(), in.readLong(), in.readLong());
    }

    /**
     * Decodes why a worker refused to run an attempt: BARRED, or SILENT if it joined too recently.
     *
     * @return null if the attempt was not refused.
     */
    public static AttemptStatus ofHeldBack(final ResultAttributes attributes, final byte[] body) {
        try {
            return attributes.isHeldBack() ? read(new ByteArrayInputStream(body)) : null;
        } catch (final IOException malformed) {
            return null;
        }
    }
}
