package io.berth.front.http;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/** A request's body buffer, and the memory reserved for it until the handler completes. */
final class Upload {
    private final Account account;
    private final Endpoint route;
    private int maxLength;
    private final long announced;
    private int expected;
    private byte[] bytes = {};
    private int length;
    private int reserved;
    private int copied;

    /**
     * @param announced the request's Content-Length, or -1 if it has none.
     * @param first how much of a streamed body is buffered, or 0 if all of it is.
     */
    Upload(final Account account, final Endpoint route, final long announced, final int first) {
        this.account = account;
        this.route = route;
        this.announced = announced;
        maxLength = route.maxBody();
        expected = (int) Math.min(announced < 0 ? maxLength : announced, first);
        if (first == 0) {
            checkAnnounced();
        }
    }

    void allow(final int length) {
        maxLength = length;
    }

    /** Prepares for all of the body, or throws if that is too large. */
    void checkAnnounced() {
        check(announced);
        expected = announced < 0 ? maxLength : (int) announced;
    }

    private void check(final long wanted) {
        if (wanted > maxLength) {
            throw maxLength == route.maxBody()
                    ? route.tooLarge()
                    : LambdaError.tooLarge("The body must have at most " + maxLength + " bytes.");
        }
    }

    /** Appends bytes. Memory is reserved as they arrive, so a Content-Length alone holds none. */
    void add(final ByteBuf part) {
        final int needed = length + part.readableBytes();
        check(needed);
        if (needed > reserved) {
            final int grown = (int) Math.max(needed, Math.min(expected, 4L * reserved));
            reserve(reserved, grown);
            reserved = grown;
        }
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, reserved);
        }
        part.readBytes(bytes, length, needed - length);
        length = needed;
    }

    void countCopy(final int copyLength) {
        reserve(copied, copied + copyLength);
        copied += copyLength;
    }

    private void reserve(final int oldLength, final int newLength) {
        if (!account.reserveUpload(oldLength, newLength)) {
            throw LambdaError.busy(
                    "large requests and responses use all of berth.front.body.memory");
        }
    }

    int length() {
        return length;
    }

    byte[] whole() {
        if (length < bytes.length) {
            bytes = Arrays.copyOf(bytes, length);
        }
        return bytes;
    }

    void release() {
        account.releaseBody(reserved);
        account.releaseBody(copied);
    }
}
