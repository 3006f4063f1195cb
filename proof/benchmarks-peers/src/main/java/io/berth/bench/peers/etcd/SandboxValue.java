package io.berth.bench.peers.etcd;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The value stored in etcd for a sandbox. It is about as large as a Berth placement.
 *
 * @param invocationId the running invocation, or 0 if the sandbox is idle.
 * @param token the token of the last grant.
 * @param worker the ID of the sandbox's worker.
 */
record SandboxValue(long invocationId, long token, long worker, String endpoint) {
    private static final int FIXED_LENGTH = 3 * Long.BYTES;
    private static final String KEY_PREFIX = "berth/sandbox/";

    static ByteString key(final int sandbox) {
        return ByteString.copyFromUtf8(KEY_PREFIX + String.format("%08d", sandbox));
    }

    boolean isIdle() {
        return invocationId == 0;
    }

    SandboxValue granted(final long toInvocation, final long byToken) {
        return new SandboxValue(toInvocation, byToken, worker, endpoint);
    }

    SandboxValue freed() {
        return new SandboxValue(0, token, worker, endpoint);
    }

    ByteString encode() {
        final byte[] text = endpoint.getBytes(StandardCharsets.US_ASCII);
        final ByteBuffer buffer = ByteBuffer.allocate(FIXED_LENGTH + text.length);
        buffer.putLong(invocationId).putLong(token).putLong(worker).put(text).flip();
        return ByteString.copyFrom(buffer);
    }

    static SandboxValue decode(final ByteString bytes) {
        final ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
        return new SandboxValue(
                buffer.getLong(),
                buffer.getLong(),
                buffer.getLong(),
                StandardCharsets.US_ASCII.decode(buffer).toString());
    }
}
