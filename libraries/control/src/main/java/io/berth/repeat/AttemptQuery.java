package io.berth.repeat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.storage.Sha256;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * A query that asks workers whether any attempt of a retried request has started. It also fences
 * off earlier attempts: a worker that has seen the query refuses to run them.
 *
 * @param request the request's hash, see {@link #requestOf}.
 * @param attempt the number of the querying attempt, starting at 1.
 * @param reachMs how far back an earlier attempt may have finished.
 * @param workerId the worker that is queried.
 * @param roster the sender's version of the worker list, see {@link #rosterOf}.
 */
public record AttemptQuery(long request, int attempt, long reachMs, long workerId, long roster) {
    /** The path of the query on the control services of nodes and workers. */
    public static final String PATH = "/attempts";

    private static final int BYTES = 4 * Long.BYTES + Integer.BYTES;
    private static final int CELL_EPOCH_SHIFT = 48;

    /** Hashes tenant and request name. Nodes do this, so no tenant can query another's runs. */
    public static long requestOf(final String tenant, final String name) {
        final byte[] text = (tenant.length() + ":" + tenant + name).getBytes(UTF_8);
        return ByteBuffer.wrap(Sha256.start().digest(text)).getLong() & Long.MAX_VALUE;
    }

    /** Returns the roster: a version of the worker list that grows with each registration. */
    public static long rosterOf(final long cellEpoch, final long registrationEpoch) {
        return cellEpoch << CELL_EPOCH_SHIFT | registrationEpoch;
    }

    /** Returns the same query, addressed to the given worker. */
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
     * @throws IOException if the bytes are not a valid query.
     */
    public static AttemptQuery read(final InputStream bytes) throws IOException {
        final DataInputStream in = new DataInputStream(bytes);
        final AttemptQuery look =
                new AttemptQuery(
                        in.readLong(), in.readInt(), in.readLong(), in.readLong(), in.readLong());
        if (look.request < 0 || look.attempt < 1 || look.reachMs < 0) {
            throw new IOException("an attempt query has a field out of range");
        }
        return look;
    }
}
