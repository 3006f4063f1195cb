package io.berth.front.http;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/** The body of a request while it arrives and is used, and the room that it holds. */
final class Upload {
    private final Account account;
    private final int maxLength;
    private final int expected;
    private byte[] bytes = {};
    private int length;
    private int reserved;
    private int copied;

    /**
     * @param announced its Content-Length; -1: it has none.
     */
    Upload(final Account account, final int maxLength, final long announced) {
        this.account = account;
        this.maxLength = maxLength;
        check(announced);
        expected = announced < 0 ? maxLength : (int) announced;
    }

    private void check(final long wanted) {
        if (wanted > maxLength) {
            throw LambdaError.tooLarge(
                    "Request must be at most " + maxLength + " bytes for this operation.");
        }
    }

    /** Room is taken as bytes arrive, so that a peer holds none by announcing them. */
    void add(final ByteBuf part) {
        final int needed = length + part.readableBytes();
        check(needed);
        if (needed > reserved) {
            final int grown = (int) Math.max(needed, Math.min(expected, 4L * reserved));
            reserve(reserved, grown);
            reserved = grown;
            bytes = Arrays.copyOf(bytes, grown);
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
