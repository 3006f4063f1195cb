package io.berth.events.sources;

import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;

/**
 * Ends a poll once it has uncompressed enough. Kafka's own limits count compressed bytes or
 * records. When a deserializer throws after the first record, the client returns what it has, and
 * offers the same record to the next poll.
 */
final class KafkaPollBudget implements Deserializer<ByteBuffer> {
    private static final int MAX_BYTES = 1 << 20;

    /** What a header takes in an event, besides its name and value. */
    private static final int HEADER_BYTES = 8;

    private long bytes;

    /** Identifies the current record, whose key and value arrive separately. */
    private Headers current;

    /** Begins a poll. */
    void renew() {
        bytes = 0;
        current = null;
    }

    @Override
    public ByteBuffer deserialize(
            final String topic, final Headers headers, final ByteBuffer data) {
        if (headers != current) {
            if (bytes >= MAX_BYTES) {
                throw new SerializationException("the poll is full");
            }
            current = headers;
            bytes += bytesOf(headers);
        }
        bytes += data.remaining();
        return data;
    }

    @Override
    public ByteBuffer deserialize(final String topic, final byte[] data) {
        return ByteBuffer.wrap(data);
    }

    /** Returns a lower bound on the size of these headers in an event. */
    static long bytesOf(final Headers headers) {
        long sum = 0;
        for (final Header header : headers) {
            sum +=
                    HEADER_BYTES
                            + header.key().length()
                            + (header.value() == null ? 0 : 2L * header.value().length - 1);
        }
        return sum;
    }
}
