package io.berth.wire;

import io.berth.schemas.protocol.RejectReason;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.regex.Pattern;

/**
 * The ID of a request that a front end has given a server's slot itself. The balancer knows no such
 * request, so the ID holds what {@code berth explain} says of it.
 *
 * @param function the {@link #hashOf hash} of {@code tenant/function}; likewise the team and the
 *     model.
 * @param ahead the requests of its team and model that its front end had queued before it.
 * @param cause what it has waited for, or NONE.
 * @param server N of {@code server-N}, or 0 if it has got none.
 * @param home likewise for the server that has its conversation, or 0 if it has asked for none.
 */
public record PassId(
        long arrivedMs,
        long queuedUs,
        int function,
        int team,
        int model,
        int ahead,
        RejectReason cause,
        int server,
        int home) {
    private static final String PREFIX = "r.";
    private static final int BYTES = 25;
    private static final Pattern FORM = Pattern.compile("r\\.[\\w-]{34}");
    private static final int MOST_AHEAD = 0xFFFF;

    public static int hashOf(final String name) {
        return name.hashCode();
    }

    /** Parses the output of {@link #toString}. Returns null for any other text. */
    public static PassId parse(final String text) {
        if (!FORM.matcher(text).matches()) {
            return null;
        }
        final ByteBuffer bytes =
                ByteBuffer.wrap(Base64.getUrlDecoder().decode(text.substring(PREFIX.length())));
        final long first = bytes.getLong();
        return new PassId(
                first >>> Short.SIZE,
                (long) bytes.getFloat(),
                bytes.getInt(),
                bytes.getShort(),
                bytes.getShort(),
                (int) (first & MOST_AHEAD),
                RejectReason.get(bytes.get()),
                bytes.getShort(),
                bytes.getShort());
    }

    /** Returns whether this is the ID's team or model, of which it has only half the hash. */
    public static boolean isNamed(final int hash, final String name) {
        return (short) hash == (short) hashOf(name);
    }

    @Override
    public String toString() {
        final ByteBuffer bytes =
                ByteBuffer.allocate(BYTES)
                        .putLong(arrivedMs << Short.SIZE | Math.min(ahead, MOST_AHEAD))
                        .putFloat(queuedUs)
                        .putInt(function)
                        .putShort((short) team)
                        .putShort((short) model)
                        .put((byte) cause.value())
                        .putShort((short) server)
                        .putShort((short) home);
        return PREFIX.concat(Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array()));
    }
}
