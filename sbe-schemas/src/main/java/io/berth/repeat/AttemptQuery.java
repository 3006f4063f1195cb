package io.berth.repeat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Asks whether any attempt at a request has begun, and bars the attempts before this one.
 *
 * @param request see {@link #requestOf}.
 * @param attempt that looks, from 1.
 * @param reachMs how long ago another attempt may have ended.
 * @param workerId who is asked.
 * @param roster that the asker has, see {@link #rosterOf}.
 */
public record AttemptQuery(long request, int attempt, long reachMs, long workerId, long roster) {
    /** At the control services of nodes and workers. */
    public static final String PATH = "/attempts";

    private static final int BYTES = 4 * Long.BYTES + Integer.BYTES;
    private static final int CELL_EPOCH_SHIFT = 48;

    /**
     * The number of a request. Nodes compute it themselves, so nobody looks into another tenant.
     */
    public static long requestOf(final String tenant, final String name) {
        try {
            final byte[] text = (tenant.length() + ":" + tenant + name).getBytes(UTF_8);
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text)).getLong()
                    & Long.MAX_VALUE;
        } catch (final NoSuchAlgorithmException ex) {
            throw new IllegalStateException("this Java runtime has no SHA-256", ex);
        }
    }

    /** A number for the workers of a cell, which grows with each one that registers. */
    public static long rosterOf(final long cellEpoch, final long registrationEpoch) {
        return cellEpoch << CELL_EPOCH_SHIFT | registrationEpoch;
    }

    /** The same question for this worker. */
    public AttemptQuery to(final long worker) {
        return new AttemptQuery(request, attempt, reachMs, worker, roster);
    }

    public byte[] toBytes() {
        return ByteBuffer.allocate(BYTES)
                .putLong(request)
                .putInt(attempt)
                .putLong(reachMs)
                .putLong(workerId)
                .putLong(roster)
                .array();
    }

    /**
     * @throws IOException where the bytes are no look.
     */
    public static AttemptQuery read(final InputStream bytes) throws IOException {
        final DataInputStream in = new DataInputStream(bytes);
        final AttemptQuery look =
                new AttemptQuery(
                        in.readLong(), in.readInt(), in.readLong(), in.readLong(), in.readLong());
        if (look.request < 0 || look.attempt < 1 || look.reachMs < 0) {
            throw new IOException("a look has a number out of range");
        }
        return look;
    }
}
