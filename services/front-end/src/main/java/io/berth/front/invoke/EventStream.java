package io.berth.front.invoke;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.front.http.Chunks;
import io.berth.front.http.Response;
import io.berth.json.Json;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.zip.CRC32;

/** A streamed result as an AWS event stream: PayloadChunk events, then one InvokeComplete. */
final class EventStream implements Chunks {
    static final String CONTENT_TYPE = "application/vnd.amazon.eventstream";

    private static final int STRING = 7;
    private static final int FRAMING = 4 * Integer.BYTES;
    private static final byte[] CHUNK = headers("PayloadChunk", "application/octet-stream");
    private static final byte[] COMPLETE = headers("InvokeComplete", Response.JSON);

    private final Chunks bytes;
    private final Supplier<ObjectNode> completion;
    private volatile boolean isComplete;

    /** {@code completion} supplies the InvokeComplete payload after the last chunk. */
    EventStream(final Chunks bytes, final Supplier<ObjectNode> completion) {
        this.bytes = bytes;
        this.completion = completion;
    }

    @Override
    public CompletableFuture<byte[]> next() {
        return isComplete
                ? CompletableFuture.completedFuture(null)
                : bytes.next().thenApply(this::event);
    }

    @Override
    public void abandon() {
        bytes.abandon();
    }

    private byte[] event(final byte[] chunk) {
        isComplete = chunk == null;
        return isComplete ? frame(COMPLETE, Json.bytes(completion.get())) : frame(CHUNK, chunk);
    }

    private static byte[] frame(final byte[] headers, final byte[] payload) {
        final ByteBuffer frame = ByteBuffer.allocate(FRAMING + headers.length + payload.length);
        putChecksum(frame.putInt(frame.capacity()).putInt(headers.length));
        putChecksum(frame.put(headers).put(payload));
        return frame.array();
    }

    private static void putChecksum(final ByteBuffer frame) {
        final CRC32 checksum = new CRC32();
        checksum.update(frame.array(), 0, frame.position());
        frame.putInt((int) checksum.getValue());
    }

    private static byte[] headers(final String eventType, final String contentType) {
        final ByteBuffer headers = ByteBuffer.allocate(256);
        putHeader(headers, ":message-type", "event");
        putHeader(headers, ":event-type", eventType);
        putHeader(headers, ":content-type", contentType);
        return Arrays.copyOf(headers.array(), headers.position());
    }

    private static void putHeader(final ByteBuffer headers, final String name, final String value) {
        headers.put((byte) name.length()).put(name.getBytes(UTF_8));
        headers.put((byte) STRING).putShort((short) value.length()).put(value.getBytes(UTF_8));
    }
}
